# Most keys that have an exact equivalent, with strings that a shell, Compose or herd could change.
name: options
services:
  everything:
    image: 127.0.0.1:5000/acme/shop:1
    restart: on-failure:4
    entrypoint: [sh, -c]
    command: ["sleep infinity # $$HOME \\(x) \"é\"", "two words", ""]
    environment: { PLAIN: "a 'b' $${c} \\n", LINES: "1\n2", API_TOKEN: "t0ken $$with \"quotes\" ", EMPTY: "" }
    labels: { "tls.domains[0].main": example.com }
    user: "1000:1000"
    working_dir: /tmp
    hostname: inside
    init: true
    read_only: true
    tty: true
    stop_signal: SIGQUIT
    stop_grace_period: 1m5s
    mem_limit: 128m
    mem_reservation: 64m
    cpus: 0.25
    cpu_shares: 512
    pids_limit: 100
    shm_size: 32m
    ulimits: { nofile: { soft: 1000, hard: 2000 } }
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE]
    group_add: ["44"]
    dns: [192.0.2.53]
    dns_search: [example.com]
    sysctls: { net.core.somaxconn: 512 }
    devices: ["/dev/zero:/dev/other:r"]
    tmpfs: ["/scratch:size=1m"]
    logging: { options: { max-size: 1m, max-file: "2" } }
    healthcheck: { test: "true || false", interval: 2s, timeout: 1s, retries: 5, start_period: 3s }
    ports: ["127.0.0.1:9080:80", "0.0.0.0:9053:53/udp"]
    volumes:
      - /srv/options/a@b.db:/a.db
      - /var/run/docker.sock:/var/run/docker.sock:ro
      - /srv/options/data:/seen:ro
      - kept:/kept
    networks: [outer]
volumes:
  kept:
networks:
  outer: { external: true }
