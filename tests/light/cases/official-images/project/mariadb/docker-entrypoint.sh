#!/bin/bash
# Imitates `_main` of docker-entrypoint.sh in github.com/MariaDB/mariadb-docker at 1b6429b.
set -euo pipefail
if [[ $1 == -* ]]; then
  set -- mariadbd "$@"
fi
data=$("$@" --verbose --help 2>/dev/null | awk '$1 == "datadir" { print $2 }')
install -d -o mysql "$data" /run/mysqld

if [[ ! -d $data/mysql ]]; then
  password=${MYSQL_ROOT_PASSWORD:-$(<"$MARIADB_ROOT_PASSWORD_FILE")}
  mariadb-install-db --user=mysql --datadir="$data" --auth-root-authentication-method=normal --skip-test-db
  "$@" --user=mysql --skip-networking &
  until mariadb-admin ping 2>/dev/null; do sleep 1; done
  mariadb --execute="DROP USER IF EXISTS root@'127.0.0.1', root@'::1', root@'$HOSTNAME';
    SET PASSWORD FOR root@localhost = PASSWORD('$password');
    GRANT ALL ON *.* TO root@'%' IDENTIFIED BY '$password' WITH GRANT OPTION"
  if [[ -n ${MARIADB_USER-} ]]; then
    MYSQL_PWD=$password mariadb --execute="CREATE DATABASE $MARIADB_DATABASE;
      GRANT ALL ON $MARIADB_DATABASE.* TO $MARIADB_USER@'%' IDENTIFIED BY '$MARIADB_PASSWORD'"
  fi
  kill "$!"
  wait "$!"
fi
exec "$@" --user=mysql
