# What herdc knows about the official images of databases. It applies to each service and app whose image is one of them,
# or is built on one. See docs/how-to/official-images.md.
#
# Each key is the end of a repository, so `library/postgres` also matches mirror.gcr.io/library/postgres.
#
#   init_env         The variables that the entry point uses only while the data directory is empty. Each also counts with
#                    the suffix _FILE.
#   data_path        The directory at or below which the data is mounted. Any other image counts as this one if a service or an
#                    app has a writable volume there, and sets one of `init_env`.
#   data_variable    The variable that moves the data elsewhere.
#   data_option      The argument that does so, if there is no such variable.
#   data_defaults    Where the data is without either. MAJOR is the first number of the tag, and an entry with `since`
#                    replaces the earlier ones from that number on.
#   versions         The variables of the image that identify the format of its data. Two images are compatible if the first
#                    match of `pattern` is the same in both. A pattern must be valid for POSIX and for RE2. The ledger
#                    takes the match from the start of the tag, or else the suffix of the tag that matches `in_tag`.
#                    Where the pattern of a `base system` matches nothing, the hosts compare /etc/alpine-release.
#   password_change  The command in the container that changes a password.
#   replica_words    Strings in an argument, a variable or a generated file which show that the user has set up replication.
#                    Without one, `replication` is "single".
#   may_be_cache     Whether the program keeps no data unless it has a writable volume.

# Source: github.com/docker-library/postgres at 6edb0a8c4d.
library/postgres:
  # `docker_setup_env`, `docker_init_database_dir` and `pg_setup_hba_conf` in docker-entrypoint.sh.
  init_env: [POSTGRES_USER, POSTGRES_PASSWORD, POSTGRES_DB, POSTGRES_INITDB_ARGS, POSTGRES_INITDB_WALDIR,
             POSTGRES_HOST_AUTH_METHOD]
  # The Dockerfiles. Their VOLUME is its subdirectory `data` until version 17.
  data_path: /var/lib/postgresql
  data_variable: PGDATA
  data_defaults: [/var/lib/postgresql/data, /var/lib/postgresql/MAJOR/docker since 18]
  # The Dockerfiles. PG_VERSION is 17.9-1.pgdg13+1 on Debian 13, earlier with pgdg130, and 17.9 on Alpine. Another C library
  # sorts strings differently, which corrupts indexes: wiki.postgresql.org/wiki/Locale_data_changes.
  versions:
    - { variable: PG_MAJOR, pattern: '[0-9]+', subject: major version }
    - { variable: PG_VERSION, pattern: 'pgdg[0-9][0-9]', subject: base system,
        in_tag: 'buster|bullseye|bookworm|trixie|forky|alpine[0-9]+\.[0-9]+' }
  password_change: psql -U USER -d postgres -c "ALTER ROLE CURRENT_USER PASSWORD 'NEW'"
  # "Log-Shipping Standby Servers" in the manual.
  replica_words: [primary_conninfo, pg_basebackup]

# Source: github.com/docker-library/mysql at 7f30fdb.
library/mysql:
  # `docker_setup_db` and `mysql_expire_root_user` in docker-entrypoint.sh.
  init_env: [MYSQL_USER, MYSQL_PASSWORD, MYSQL_DATABASE, MYSQL_ROOT_PASSWORD, MYSQL_ROOT_HOST,
             MYSQL_RANDOM_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD, MYSQL_ONETIME_PASSWORD]
  data_path: /var/lib/mysql
  data_option: --datadir
  data_defaults: [/var/lib/mysql]
  # Dockerfile.oracle. MYSQL_VERSION is 8.4.10-1.el9, while MYSQL_MAJOR can be `innovation`.
  versions:
    - { variable: MYSQL_VERSION, pattern: '[0-9]+\.[0-9]+', subject: major version }
  # `docker_setup_db` creates root for both hosts, and MYSQL_USER for '%'.
  password_change: >-
    mysql -u root -p -e "ALTER USER IF EXISTS 'USER'@'%' IDENTIFIED BY 'NEW', 'USER'@'localhost' IDENTIFIED BY 'NEW'"
  # "Setting Up Replicas" in the manual: each server needs its own ID.
  replica_words: [server-id, server_id]

# Source: github.com/MariaDB/mariadb-docker at 1b6429b.
library/mariadb:
  # `docker_setup_env` and `docker_setup_db` in docker-entrypoint.sh, which also accept the names of MySQL.
  init_env: [MARIADB_USER, MARIADB_USER_HOST, MARIADB_PASSWORD, MARIADB_PASSWORD_HASH, MARIADB_DATABASE,
             MARIADB_ROOT_PASSWORD, MARIADB_ROOT_PASSWORD_HASH, MARIADB_ROOT_HOST, MARIADB_RANDOM_ROOT_PASSWORD,
             MARIADB_ALLOW_EMPTY_ROOT_PASSWORD, MARIADB_REPLICATION_USER, MARIADB_REPLICATION_PASSWORD,
             MARIADB_REPLICATION_PASSWORD_HASH, MARIADB_MASTER_HOST, MARIADB_MASTER_PORT,
             MYSQL_USER, MYSQL_PASSWORD, MYSQL_DATABASE, MYSQL_ROOT_PASSWORD, MYSQL_ROOT_HOST,
             MYSQL_RANDOM_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD]
  data_path: /var/lib/mysql
  data_option: --datadir
  data_defaults: [/var/lib/mysql]
  # The Dockerfiles have 1:11.8.8+maria~ubu2404 or 11.8.8. `_check_if_upgrade_is_needed` compares the first two numbers.
  versions:
    - { variable: MARIADB_VERSION, pattern: '[0-9]+\.[0-9]+', subject: major version }
  password_change: >-
    mariadb -u root -p -e "ALTER USER IF EXISTS 'USER'@'%' IDENTIFIED BY 'NEW', 'USER'@'localhost' IDENTIFIED BY 'NEW'"
  # "Setting Up Replication" and "Galera Cluster System Variables" in the manual.
  replica_words: [server-id, server_id, wsrep]

# Source: github.com/docker-library/mongo at 2c69a57b9.
library/mongo:
  # `shouldPerformInitdb` in docker-entrypoint.sh.
  init_env: [MONGO_INITDB_ROOT_USERNAME, MONGO_INITDB_ROOT_PASSWORD, MONGO_INITDB_DATABASE]
  data_path: /data/db
  data_option: --dbpath
  data_defaults: [/data/db]
  # The Dockerfiles. MONGO_VERSION is 7.0.37.
  versions:
    - { variable: MONGO_VERSION, pattern: '[0-9]+\.[0-9]+', subject: major version }
  password_change: mongosh -u USER admin --eval "db.changeUserPassword('USER', 'NEW')"
  # "Deploy a Self-Managed Replica Set" in the manual.
  replica_words: [replSet]

# Source: github.com/redis/docker-library-redis at e5650da9. Its entry point reads no variable.
library/redis:
  data_option: --dir
  data_defaults: [/data]
  # The Dockerfiles. Some images of 8.0 and 8.2 lack the variable, so they count as a version of their own. RDB_VERSION in
  # src/rdb.h has grown with 7.4 and with 8.8, and a server refuses a file with a later one.
  versions:
    - { variable: REDIS_VERSION, pattern: '[0-9]+\.[0-9]+', subject: release series }
  # redis.conf and sentinel.conf.
  replica_words: [replicaof, slaveof, cluster-enabled, sentinel]
  may_be_cache: true

# Source: github.com/valkey-io/valkey-container at ae6141e. Its entry point reads VALKEY_EXTRA_FLAGS at every start.
valkey/valkey:
  data_option: --dir
  data_defaults: [/data]
  # The Dockerfiles. RDB_VERSION_MAP in src/rdb.h has a new format for 9.0, and another one for 9.2.
  versions:
    - { variable: VALKEY_VERSION, pattern: '[0-9]+\.[0-9]+', subject: release series }
  # valkey.conf and sentinel.conf.
  replica_words: [replicaof, slaveof, cluster-enabled, sentinel]
  may_be_cache: true
