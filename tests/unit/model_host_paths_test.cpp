#include "compiler/model/host_paths.h"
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
