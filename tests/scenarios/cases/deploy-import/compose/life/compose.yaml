# Each service has a shape that works under Compose, and that an import can break without a failed command.
name: life
x-image: &image
  image: 127.0.0.1:5000/acme/shop:1
  init: true
services:
  # Exits with status 0, and nothing waits for its completion.
  init:
    <<: *image
    restart: on-failure
    command: sh -c 'echo initialized >/state/init'
    volumes: ["state:/state"]
  # Is healthy only once `two` has joined.
  one:
    <<: *image
    command: sh -c 'echo joined >/tmp/answer && exec busybox httpd -f -p 80 -h /tmp'
    healthcheck: { test: "busybox wget -q -O /dev/null http://two/index.html", interval: 1s, retries: 2 }
    ports: ["80"]
  two:
    <<: *image
    command: busybox httpd -f -p 80 -h /www
    depends_on: [one]
  # Can write its directory only as a member of the group.
  writer:
    <<: *image
    user: "1000:1000"
    command: sh -c 'echo uploaded >/uploads/answer && exec busybox httpd -f -p 8000 -h /uploads'
    volumes: ["./uploads:/uploads"]
    entrypoint: []
    pids_limit: -1
  # Needs its full name, writes /etc/hosts, and reads a secret after it has dropped from root.
  named:
    <<: *image
    hostname: box
    domainname: example.test
    secrets: [API_Key]
    command:
      - sh
      - -ec
      - |
        echo 192.0.2.9 added >>/etc/hosts
        { hostname -f; getent hosts added | cut -d ' ' -f 1; } >/tmp/answer
        setpriv --reuid=999 --regid=999 --clear-groups cat /run/secrets/API_Key >>/tmp/answer
        echo >>/tmp/answer
        exec busybox httpd -f -p 80 -h /tmp
  base:
    build: base
    image: life/base
    scale: 0
  web:
    build: { context: ., dockerfile: web/Dockerfile }
    image: life/web
    init: true
    environment: { SALT: "${SALT}" }
    labels: { traefik.docker.network: life_default }
    ports: ["8081:80"]
    volumes: ["state:/state:ro"]
volumes:
  state:
secrets:
  API_Key: { file: key.txt }
