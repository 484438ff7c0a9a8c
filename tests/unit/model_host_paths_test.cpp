#include "compiler/model/host_paths.h"

#include "compiler/model/host_layout.h"
#include "tests/unit/catch.h"

namespace herdc::model {
namespace {

TEST_CASE("system directories, their contents and their parents expose the host") {
  for (const auto* path : {"/",
                           "/var",
                           "/var/lib",
                           "/var/lib/herd",
                           "/var/lib/herd/secrets",
                           "/var/lib/herd/tree/x",
                           "/var/lib/herd/data",
                           "/var/lib/herd/data/edge",
                           "/var/lib/herd/data/../secrets",
                           "/var/lib/kubelet",
                           "//var/./run/docker.sock",
                           "/lib/modules",
                           "/root",
                           "/home",
                           "/home/ann",
                           "/home/ann/.ssh",
                           "/home/ann/bin",
                           "/var/spool/cron/crontabs",
                           "/opt",
                           "/opt/cni/bin",
                           "/tmp",
                           "/var/log/../../etc"}) {
    INFO(path);
    CHECK(exposes_host(path, false));
  }
  for (const auto* path : {"/var/log", "/etc/localtime"}) {
    INFO(path);
    CHECK(exposes_host(path, true));
    CHECK_FALSE(exposes_host(path, false));
  }
}

TEST_CASE("the files in the table of a host's layout expose the host") {
  for (const auto* path : {"/var/cache/herd", "/var/cache/herd/image-ids/x", "/var/tmp/herd-reinstall",
                           "/var/lib/herd/not-in-the-table"}) {
    INFO(path);
    CHECK(exposes_host(path, false));
  }
  CHECK_FALSE(exposes_host("/var/cache/herdsman", true));
  CHECK_FALSE(exposes_host("/var/tmp/app", true));
  CHECK_FALSE(is_private_runtime_directory("/var/run/herd"));
  CHECK(is_private_runtime_directory("/var/run/mesos"));
}

TEST_CASE("only the directory of one server counts as its storage") {
  CHECK(server_storage("edge") == "/var/lib/herd/data/edge");
  CHECK(is_server_storage("/var/lib/herd/data/edge/acme"));
  for (const auto* path : {"/var/lib/herd/data", "/var/lib/herd/data/.", "/var/lib/herd/data/../secrets"}) {
    INFO(path);
    CHECK_FALSE(is_server_storage(path));
  }
}

TEST_CASE("ordinary directories do not expose the host") {
  for (const auto* path :
       {"/srv", "/srv/x", "/data", "/mnt/x", "/opt/app", "/var/lib/postgresql", "/var/www", "/var/log/nginx",
        "/var/lib/docker-registry", "/home/ann/photos", "/etcd", "sandbox"}) {
    INFO(path);
    CHECK_FALSE(exposes_host(path, true));
  }
}

}  // namespace
}  // namespace herdc::model
