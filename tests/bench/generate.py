#!/usr/bin/python3
"""Writes a cluster of any size to standard output.

  generate.py --apps N [--comprehension] [--hosts N]

Each app is a separate block, or with --comprehension one `for` declares them all. --hosts adds N agents, and three
machines with ZooKeeper, Mesos masters and Marathon. Base images are pinned in the herd.lock next to this file.
"""
import argparse

HEAD = """\
cluster bench { domain = "example.com", registry = "registry.example.com:5000" }

component app common {
  param number : int
  image     = std.debian.image
  instances = 1 + mod(number, 5)
  cpus      = 0.25
  memory    = 128MiB
  args      = ["serve", "--port", "8080"]
  env { NAME = self.name, LEVEL = "info" }
  labels { team = "t\\(mod(number, 50))" }
  ports { http = 8080 }
}
"""
BLOCK = """
app web-{n} {{
  image     = std.debian.image
  instances = {instances}
  cpus      = 0.25
  memory    = 128MiB
  args      = ["serve", "--port", "8080"]
  env {{ NAME = "web-{n}", LEVEL = "info" }}
  labels {{ team = "t{team}" }}
  ports {{ http = 8080 }}
}}
"""
PLATFORM = """
machines ops {{ hosts = "ops[1..3]", address = "10.1.0.\\(host.number)", cpus = 16, memory = 64GiB }}
volume data {{ host_path = "/srv/data" }}
volume log {{ host_path = "/srv/log" }}
volume workdir {{ host_path = "/srv/workdir" }}

service zookeeper from std.zookeeper.server {{
  on = ops, memory = 2GiB, cpus = 1
  mounts {{ "/data" = data, "/data-log" = log }}
}}
service masters from std.mesos.master {{
  on = ops, memory = 1GiB, cpus = 1, zookeeper = zookeeper
  mounts {{ "/workdir" = workdir }}
}}
service marathon from std.marathon.server {{
  on = ops, memory = 1GiB, cpus = 1, zookeeper = zookeeper, masters = masters
}}
slaves cattle {{ hosts = "cow[1..{hosts}]", address = cidr_host("10.128.0.0/9", host.number), \
cpus = 8, memory = 32GiB, masters = masters }}
"""


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--apps", type=int, required=True)
    parser.add_argument("--comprehension", action="store_true")
    parser.add_argument("--hosts", type=int, default=0)
    asked = parser.parse_args()
    print(HEAD if asked.comprehension else HEAD.split("\n\n")[0])
    if asked.hosts:
        print(PLATFORM.format(hosts=asked.hosts))
    if asked.comprehension:
        print(f"app web for n in 1..{asked.apps} from common {{ name = \"web-\\(n)\", number = n }}")
    else:
        for n in range(1, asked.apps + 1):
            print(BLOCK.format(n=n, instances=1 + n % 5, team=n % 50), end="")


if __name__ == "__main__":
    main()
