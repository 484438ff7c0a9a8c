#include "compiler/model/database_facts.h"

#include <initializer_list>

namespace herdc::model {
namespace {

/// The entry points also read each variable from the file that NAME_FILE names.
std::vector<std::string> with_file_variants(std::initializer_list<std::string> names) {
  std::vector<std::string> variables;
  for (const auto& name : names) variables.insert(variables.end(), {name, name + "_FILE"});
  return variables;
}

// Source: github.com/docker-library/postgres at 6edb0a8c4d.
DatabaseFacts postgres_facts() {
  return {
      .repository = "library/postgres",
      // `docker_setup_env`, `docker_init_database_dir` and `pg_setup_hba_conf` in docker-entrypoint.sh.
      .init_env =
          with_file_variants({"POSTGRES_USER", "POSTGRES_PASSWORD", "POSTGRES_DB", "POSTGRES_INITDB_ARGS",
                              "POSTGRES_INITDB_WALDIR", "POSTGRES_HOST_AUTH_METHOD"}),
      // The Dockerfiles. Their VOLUME is its subdirectory `data` until version 17.
      .data_path = "/var/lib/postgresql",
      .data_variable = "PGDATA",
      .data_defaults = {"/var/lib/postgresql/data", "/var/lib/postgresql/MAJOR/docker since 18"},
      // The Dockerfiles. PG_VERSION is 17.9-1.pgdg13+1 on Debian 13, earlier with pgdg130, and 17.9 on
      // Alpine. Another C library sorts strings differently, which corrupts indexes:
      // wiki.postgresql.org/wiki/Locale_data_changes.
      .versions = {{"PG_MAJOR", "[0-9]+", "major version"},
                   {"PG_VERSION", "pgdg[0-9][0-9]", "base system",
                    R"(buster|bullseye|bookworm|trixie|forky|alpine[0-9]+\.[0-9]+)"}},
      .password_change = R"(psql -U USER -d postgres -c "ALTER ROLE CURRENT_USER PASSWORD 'NEW'")",
      // "Log-Shipping Standby Servers" in the manual.
      .replica_words = {"primary_conninfo", "pg_basebackup"},
  };
}

// Source: github.com/docker-library/mysql at 7f30fdb.
DatabaseFacts mysql_facts() {
  return {
      .repository = "library/mysql",
      // `docker_setup_db` and `mysql_expire_root_user` in docker-entrypoint.sh.
      .init_env = with_file_variants({"MYSQL_USER", "MYSQL_PASSWORD", "MYSQL_DATABASE", "MYSQL_ROOT_PASSWORD",
                                      "MYSQL_ROOT_HOST", "MYSQL_RANDOM_ROOT_PASSWORD",
                                      "MYSQL_ALLOW_EMPTY_PASSWORD", "MYSQL_ONETIME_PASSWORD"}),
      .data_path = "/var/lib/mysql",
      .data_option = "--datadir",
      .data_defaults = {"/var/lib/mysql"},
      // Dockerfile.oracle. MYSQL_VERSION is 8.4.10-1.el9, while MYSQL_MAJOR can be `innovation`.
      .versions = {{"MYSQL_VERSION", R"([0-9]+\.[0-9]+)", "major version"}},
      // `docker_setup_db` creates root for both hosts, and MYSQL_USER for '%'.
      .password_change = R"(mysql -u root -p -e "ALTER USER IF EXISTS )"
                         R"('USER'@'%' IDENTIFIED BY 'NEW', 'USER'@'localhost' IDENTIFIED BY 'NEW'")",
      // "Setting Up Replicas" in the manual: each server needs its own ID.
      .replica_words = {"server-id", "server_id"},
  };
}

// Source: github.com/MariaDB/mariadb-docker at 1b6429b.
DatabaseFacts mariadb_facts() {
  return {
      .repository = "library/mariadb",
      // `docker_setup_env` and `docker_setup_db` in docker-entrypoint.sh, which also accept the names of
      // MySQL.
      .init_env = with_file_variants({"MARIADB_USER",
                                      "MARIADB_USER_HOST",
                                      "MARIADB_PASSWORD",
                                      "MARIADB_PASSWORD_HASH",
                                      "MARIADB_DATABASE",
                                      "MARIADB_ROOT_PASSWORD",
                                      "MARIADB_ROOT_PASSWORD_HASH",
                                      "MARIADB_ROOT_HOST",
                                      "MARIADB_RANDOM_ROOT_PASSWORD",
                                      "MARIADB_ALLOW_EMPTY_ROOT_PASSWORD",
                                      "MARIADB_REPLICATION_USER",
                                      "MARIADB_REPLICATION_PASSWORD",
                                      "MARIADB_REPLICATION_PASSWORD_HASH",
                                      "MARIADB_MASTER_HOST",
                                      "MARIADB_MASTER_PORT",
                                      "MYSQL_USER",
                                      "MYSQL_PASSWORD",
                                      "MYSQL_DATABASE",
                                      "MYSQL_ROOT_PASSWORD",
                                      "MYSQL_ROOT_HOST",
                                      "MYSQL_RANDOM_ROOT_PASSWORD",
                                      "MYSQL_ALLOW_EMPTY_PASSWORD"}),
      .data_path = "/var/lib/mysql",
      .data_option = "--datadir",
      .data_defaults = {"/var/lib/mysql"},
      // The Dockerfiles have 1:11.8.8+maria~ubu2404 or 11.8.8. `_check_if_upgrade_is_needed` compares the
      // first two numbers.
      .versions = {{"MARIADB_VERSION", R"([0-9]+\.[0-9]+)", "major version"}},
      .password_change = R"(mariadb -u root -p -e "ALTER USER IF EXISTS )"
                         R"('USER'@'%' IDENTIFIED BY 'NEW', 'USER'@'localhost' IDENTIFIED BY 'NEW'")",
      // "Setting Up Replication" and "Galera Cluster System Variables" in the manual.
      .replica_words = {"server-id", "server_id", "wsrep"},
  };
}

// Source: github.com/docker-library/mongo at 2c69a57b9.
DatabaseFacts mongo_facts() {
  return {
      .repository = "library/mongo",
      // `shouldPerformInitdb` in docker-entrypoint.sh.
      .init_env = with_file_variants(
          {"MONGO_INITDB_ROOT_USERNAME", "MONGO_INITDB_ROOT_PASSWORD", "MONGO_INITDB_DATABASE"}),
      .data_path = "/data/db",
      .data_option = "--dbpath",
      .data_defaults = {"/data/db"},
      // The Dockerfiles. MONGO_VERSION is 7.0.37.
      .versions = {{"MONGO_VERSION", R"([0-9]+\.[0-9]+)", "major version"}},
      .password_change = R"sh(mongosh -u USER admin --eval "db.changeUserPassword('USER', 'NEW')")sh",
      // "Deploy a Self-Managed Replica Set" in the manual.
      .replica_words = {"replSet"},
  };
}

// Source: github.com/redis/docker-library-redis at e5650da9. Its entry point reads no variable.
DatabaseFacts redis_facts() {
  return {
      .repository = "library/redis",
      .data_option = "--dir",
      .data_defaults = {"/data"},
      // The Dockerfiles. Some images of 8.0 and 8.2 lack the variable, so they count as a version of their
      // own. RDB_VERSION in src/rdb.h has grown with 7.4 and with 8.8, and a server refuses a file with a
      // later one.
      .versions = {{"REDIS_VERSION", R"([0-9]+\.[0-9]+)", "release series"}},
      // redis.conf and sentinel.conf.
      .replica_words = {"replicaof", "slaveof", "cluster-enabled", "sentinel"},
      .may_be_cache = true,
  };
}

// Source: github.com/valkey-io/valkey-container at ae6141e. Its entry point reads VALKEY_EXTRA_FLAGS at every
// start.
DatabaseFacts valkey_facts() {
  return {
      .repository = "valkey/valkey",
      .data_option = "--dir",
      .data_defaults = {"/data"},
      // The Dockerfiles. RDB_VERSION_MAP in src/rdb.h has a new format for 9.0, and another one for 9.2.
      .versions = {{"VALKEY_VERSION", R"([0-9]+\.[0-9]+)", "release series"}},
      // valkey.conf and sentinel.conf.
      .replica_words = {"replicaof", "slaveof", "cluster-enabled", "sentinel"},
      .may_be_cache = true,
  };
}

}  // namespace

const std::vector<DatabaseFacts>& all_database_facts() {
  static const std::vector table = {postgres_facts(), mysql_facts(), mariadb_facts(),
                                    mongo_facts(),    redis_facts(), valkey_facts()};
  return table;
}

}  // namespace herdc::model
