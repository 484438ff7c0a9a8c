name: shop
services:
  db:
    image: 127.0.0.1:5000/acme/shop:1
    restart: unless-stopped
    user: postgres
    stop_signal: SIGINT
    command:
      - bash
      - -c
      - >-
        [ -e $$PGDATA ] || { initdb --auth=scram-sha-256 --pwfile=<(echo "$$PGPASSWORD") && echo host all all all scram-sha-256 >>$$PGDATA/pg_hba.conf; };
        exec postgres -h 0.0.0.0
    environment: { PGPASSWORD: "${DB_PASSWORD}" }
    healthcheck: { test: pg_isready, interval: 1s, start_period: 30s }
    volumes: ["db_data:/data"]
    networks: { backend: { aliases: [sql_server] } }
  web_app:
    image: 127.0.0.1:5000/acme/shop:1
    restart: always
    init: true
    command: busybox httpd -f -p 80 -h /www
    environment: { DATABASE_URL: "postgres://postgres:${DB_PASSWORD}@sql_server/postgres" }
    healthcheck: { test: [CMD, test, -e, /www/index.html], interval: 1s }
    depends_on: { db: { condition: service_healthy } }
    ports: ["8080:80"]
    volumes: [/uploads]
    networks: [default, backend]
  outsider:
    image: 127.0.0.1:5000/acme/shop:1
    init: true
    command: sleep infinity
volumes:
  db_data:
networks:
  backend: { internal: true }
