"""The inputs of the benchmarks: projects of any size, each of which grows in another direction.

Each function returns the files of a project by path. Two values of `edit` give sources that differ by one edit.
"""
import shutil
from typing import Callable, NamedTuple

from measure import HERE

CLUSTER = 'cluster bench { domain = "example.com", registry = "registry.example.com:5000" }\n'
TEST = """
test "the project has its name" { require contains(artifact("project.conf").text, "bench") }
"""

# apps.pkl describes the same apps.
APPS = """
app web for n in 1..{size} {{
  name      = "web-\\(n)"
  image     = std.debian.image
  instances = 1 + mod(n, 5)
  cpus      = 0.25
  memory    = 128MiB
  args      = ["serve", "--port", "8080"]
  env {{ NAME = self.name, LEVEL = "info" }}
  labels {{ team = "t\\(mod(n, 50))" }}
  ports {{ http = 8080 }}
}}
"""

MESOS = """
allow HERD7001 because "no image is built"
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
slaves cattle { hosts = "cow[1..200]", address = "10.0.1.\\(host.number)", masters = mesos }
volume zk-data { host_path = "/srv/zk/data" }
volume zk-log { host_path = "/srv/zk/log" }
volume mesos-data { host_path = "/srv/mesos" }
service zk from std.zookeeper.server {
  on = ops, memory = 2GiB, cpus = 1, mounts { "/data" = zk-data, "/data-log" = zk-log }
}
service mesos from std.mesos.master {
  on = ops, memory = 1GiB, cpus = 1, zookeeper = zk, mounts { "/workdir" = mesos-data }
}
service marathon from std.marathon.server { on = ops, memory = 1GiB, cpus = 1, zookeeper = zk, masters = mesos }
"""

NOMAD = """
allow HERD7001 because "Nomad is not downloaded"
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
volume data { host_path = "/srv/nomad" }
service nomad from std.nomad.server { on = ops, memory = 1GiB, cpus = 1, mounts { "/data" = data } }
slaves workers {
  hosts   = "worker[1..200]"
  address = cidr_host("10.1.0.0/16", host.number)
  cpus    = 64
  memory  = 256GiB
  masters = nomad
}
"""

ONE_HOST = 'allow HERD4101 because "it may be down"'

TEAM = """
component service server {
  image  = std.debian.image
  memory = 64MiB
  cpus   = 0.1
  args   = ["serve"]
}

component group team {
  param node : string
  allow HERD4101 because "it may be down"
  volume data { host_path = "/srv/data" }
  service store from server { on = node, ports { sql = 5432 }, mounts { "/data" = data } }
  service api from server { on = node, ports { http = 8080 }, env { STORE = store.ports.sql.endpoint } }
  service worker from server { on = node, env { API = api.ports.http.endpoint } }
}
"""

INSTALLATION = """
allow HERD7001 because "no image is built"
network lan { subnet = "10.0.0.0/16", gateway = "10.0.0.1", dynamic { first = "10.0.200.1", last = "10.0.200.250" } }
machines servers { hosts = "node[1..3]", address = "10.0.0.\\(host.number + 1)" }
machines workers {
  hosts    = csv("hosts.csv")
  os       = std.host.image
  ssh_keys = ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAdt+Ih/6outD0RJkCX7+sZWXG6l2LYkPrSk2oK++8h6"]
  disk "/" { device = "/dev/disk/by-path/ata-1" }
  disk "/disk/ssd" { device = "/dev/disk/by-path/ata-2" }
}
dns bind { on = servers }
dhcp kea { on = servers }
pxe boot { on = servers }
"""


def source(*parts, cluster=CLUSTER):
    return {"cluster.herd": cluster + TEST + "".join(parts)}


def block(head, *fields):
    return f"\n{head} {{\n" + "".join(f"  {field}\n" for field in fields) + "}\n"


def machines(count):
    return block("machines servers", f'hosts = "node[1..{count}]"', 'address = cidr_host("10.1.0.0/16", host.number)')


def service(name, *fields, on="servers", image="std.debian.image"):
    return block(f"service {name}", f"image = {image}", f"on = {on}", "memory = 64MiB", "cpus = 0.1",
                 'args = ["serve"]', *fields)


def with_data(name, number, *fields, **options):
    """Returns a service with a volume of its own."""
    return (block(f"volume data{number}", f'host_path = "/srv/data{number}"')
            + service(name, f'mounts {{ "/data" = data{number} }}', *fields, **options))


def app(name, level):
    return block(f"app {name}", "image = std.debian.image", "instances = 2", "cpus = 0.25", "memory = 128MiB",
                 'args = ["serve", "--port", "8080"]', f'env {{ NAME = "{name}", LEVEL = "{level}" }}',
                 'labels { team = "shop" }', "ports { http = 8080 }")


def web_services(count):
    return (service(f"web{n}", f'ports {{ http = {{ listen = {8080 + n}, allow_from = "cluster" }} }}')
            for n in range(count))


def edited_service(edit, on='"node1"'):
    """On one host, it causes a warning, which most real projects have too."""
    return service("edited", f'env {{ LEVEL = "{edit}" }}', on=on)


def mesos_cluster(size):
    return source(MESOS, APPS.format(size=size))


def apps(size, edit, scheduler=MESOS):
    return source(scheduler, APPS.format(size=size), app("edited", edit))


def blocks(size, edit):
    return source(MESOS, *(app(f"web-{n}", "info") for n in range(size)), app("edited", edit))


def nomad(size, edit):
    return apps(size, edit, NOMAD)


def kubernetes(size, edit):
    return apps(size, edit, block("kubernetes k8s", 'context = "bench"', 'namespace = "bench"'))


def services(size, edit):
    """Each host has a database and its client."""
    pairs = (with_data(f"db{n}", n, "ports { sql = 5432 }", ONE_HOST, on=f'"node{n}"')
             + service(f"web{n}", f"env {{ DB = db{n}.ports.sql.endpoint }}", ONE_HOST, on=f'"node{n}"')
             for n in range(1, size // 2 + 1))
    return source(machines(size // 2), *pairs, edited_service(edit))


def hosts(size, edit):
    return source(machines(size), *web_services(10), edited_service(edit))


def routes(size, edit):
    lines = (f'route "site{n}.example.com" {{ to = web{n % 10}.ports.http }}' for n in range(size))
    return source(machines(3), *web_services(10), block("proxy edge", "on = servers", *lines), edited_service(edit))


def images(size, edit):
    users = (block(f"image code{n}", f'dockerfile = "code{n}/Dockerfile"') + service(f"web{n}", image=f"code{n}")
             for n in range(size))
    files = source(machines(3), *users, edited_service(edit))
    for n in range(size):
        files[f"code{n}/Dockerfile"] = "FROM std.debian.base\nCOPY src /app\n"
        files |= {f"code{n}/src/{part}.js": f"exports.number = {n * 30 + part};\n" * 200 for part in range(30)}
    return files


def environments(size, edit):
    stages = (block(f"environment stage{n}",
                    f'change servers {{ hosts = "stage{n}-node[1..3]", address = "10.2.{n}.\\(host.number)" }}')
              for n in range(size))
    return source(machines(3), *web_services(29), edited_service(edit, on="servers"), *stages)


def components(size, edit):
    teams = (block(f"group team{n} from team", f'node = "node{n}"') for n in range(1, size + 1))
    return source(machines(size), TEAM, *teams, edited_service(edit))


def rename(size, edit):
    return source(machines(32), *(with_data(f"db{n}-v{edit}", n) for n in range(size)))


def installation(size, edit):
    rows = (f"worker{n},10.0.{n // 250 + 1}.{n % 250 + 1},52:54:00:00:{n // 256:02x}:{n % 256:02x},r{n // 40},uefi\n"
            for n in range(size))
    files = source(INSTALLATION, edited_service(edit), cluster='cluster bench { domain = "example.com" }\n')
    return files | {"hosts.csv": "name,address,mac,rack,firmware\n" + "".join(rows)}


class Shape(NamedTuple):
    files: Callable
    size: int
    unit: str
    description: str
    is_default: bool = True


SHAPES = {
    "apps": Shape(apps, 10_000, "apps", "Marathon apps from one comprehension, on 203 hosts"),
    "blocks": Shape(blocks, 2_000, "apps", "Marathon apps with a block for each, on 203 hosts"),
    "services": Shape(services, 1_000, "services", "Services on half as many hosts; every second one has data"),
    "hosts": Shape(hosts, 1_000, "hosts", "Ten services on all hosts"),
    "routes": Shape(routes, 4_000, "routes", "A proxy with routes to ten services"),
    "images": Shape(images, 200, "images", "Images with a build context of 30 files and a service each"),
    "environments": Shape(environments, 20, "environments", "Environments of 30 services"),
    "components": Shape(components, 200, "groups", "Groups of three services from a component"),
    "rename": Shape(rename, 32, "services", "Services with data on 32 hosts; the edit renames all services"),
    "nomad": Shape(nomad, 10_000, "apps", "Apps on Nomad", is_default=False),
    "kubernetes": Shape(kubernetes, 10_000, "apps", "Apps on Kubernetes", is_default=False),
    "installation": Shape(installation, 10_000, "hosts", "DNS, DHCP and PXE for a CSV inventory", is_default=False),
}


def write_project(directory, files, lock=HERE / "herd.lock"):
    """Writes the files and a copy of the lock to `directory`, and returns it."""
    shutil.copy(lock, directory)
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)
    return directory
