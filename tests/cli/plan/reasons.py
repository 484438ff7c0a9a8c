"""Tests that `herdc plan` finds the edit that caused a change when the defining line itself is unchanged."""
import json
import re
import shutil

from herdc import ROOT, main
from plan.changes import CLUSTER, Plan

MORE = """\
param size : bytes = 64MiB
environment production { size = 128MiB }
let sites = yaml("sites.yml")
service web {
  image  = std.debian.base
  on     = ops
  memory = size
  cpus   = 0.5
  env { NAME = host.name }
  ports { http = 8080 }
}
proxy edge {
  on = ops
  route "web.example.com" { to = web.ports.http }
  route "\\(name).example.com" for name, server in sites { servers = [server] }
}
"""


ALLOWED = """\
let word = "k3Yf0rT3sts"
service tried {
  image  = std.debian.base
  on     = ops
  memory = 64MiB
  cpus   = 0.1
  env { DB_PASSWORD = word }
  allow HERD4116 because "it opens nothing"
}
"""


class Allowed(Plan):
    def source(self):
        return CLUSTER + ALLOWED

    def test_alone(self):
        """The build succeeds, so there is a plan."""
        self.edit(("heap = 512MiB", "heap = 768MiB"))
        self.assert_code(self.herdc("plan"), 0)

    def test_beside_an_error(self):
        """A suppression still applies when there is another error."""
        self.edit(("let word", "service second { image = std.debian.base, on = ops, memory = 64MiB, cpus = 0.1, "
                               "ports { client = 2181 } }\nlet word"))
        result = self.herdc("plan")
        self.assert_code(result, 1)
        self.assertIn("HERD6008", result.err)
        self.assertNotIn("HERD4116", result.err)


class Reasons(Plan):
    def source(self):
        self.write("sites.yml", "shop: 10.0.9.1:80\nblog: 10.0.9.2:80\n")
        return CLUSTER + MORE

    def commit(self):
        self.assert_code(self.herdc("build", "--quiet", "--env=production"), 0)
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message=x")

    def because(self, name, resource):
        """Returns the location and the cause of one change."""
        changes = [change for step in self.steps("--env=production") if step["name"] == resource
                   for change in step["changes"] if change["name"] == name]
        self.assertTrue(changes, name)
        return changes[0]["location"], changes[0].get("because", "")

    def line(self, text):
        lines = (self.directory / "cluster.herd").read_text().splitlines()
        return f"cluster.herd:{next(number for number, line in enumerate(lines, 1) if text in line)}"

    def test_lines_in_the_order_of_the_file(self):
        """Removed lines appear next to their replacements."""
        self.edit(('  route "web', '  max_connections = 100\n  route "web'), ("8080", "8081"))
        lines = next(change["lines"] for step in self.steps("--env=production") if step["name"] == "edge"
                     for change in step["changes"] if change["name"] == "haproxy/edge.cfg")
        old = (self.directory / "generated/demo-production/haproxy/edge.cfg").read_text().splitlines()
        self.assert_code(self.herdc("build", "--quiet", "--env=production"), 0)
        now = (self.directory / "generated/demo-production/haproxy/edge.cfg").read_text().splitlines()
        signs = "".join(line[0] for line in lines)
        self.assertRegex(signs, "-\\+.*-\\+")
        for sign, file in (("-", old), ("+", now)):
            at = 0
            for line in lines:
                if line[0] == sign:
                    at = file.index(line[2:].rpartition("  (")[0], at) + 1

    def test_another_order(self):
        """The HAProxy configuration contains a digest of its other lines, which is not reported as the change."""
        servers = 'route "old.example.com" { servers = ["10.0.9.8:80", "10.0.9.9:80"] }'
        self.edit(('  route "web', f'  {servers}\n  route "web'))
        self.commit()
        self.edit(('"10.0.9.8:80", "10.0.9.9:80"', '"10.0.9.9:80", "10.0.9.8:80"'))
        text, line = self.herdc("plan", "--env=production").out, self.line("old.example.com")
        self.assertIn(f"reload           service edge on ops1, ops2 and ops3\n"
                      f"    haproxy/edge.cfg: reordered  ({line})\n"
                      f"        backend old.example.com\n"
                      f"      ~   server 10.0.9.8:80 10.0.9.8:80 check  ({line})\n\n", text)

    def test_who_may_come_in_at_another_route(self):
        """A line that moves to another section is not a reordering: one route is now unrestricted."""
        allowed = ', allow_from = ["10.0.0.0/8"]'
        route = 'route "old.example.com" { servers = ["10.0.9.8:80"] }'
        self.edit(('  route "web', f'  {route}\n  route "web'),
                  ("to = web.ports.http", "to = web.ports.http" + allowed))
        self.commit()
        self.edit((allowed, ""), ('"10.0.9.8:80"]', '"10.0.9.8:80"]' + allowed))
        old, web = self.line("old.example.com"), self.line("web.example.com")
        self.assertIn(f"""\
    haproxy/edge.cfg: 2 added, 2 removed  ({old})
        backend old.example.com
      +   acl allowed src 10.0.0.0/8  ({old})
      +   http-request deny deny_status 403 unless allowed  ({old})
        backend web.example.com
      -   acl allowed src 10.0.0.0/8  ({web} in old revision)
      -   http-request deny deny_status 403 unless allowed  ({web} in old revision)
""", self.herdc("plan", "--env=production").out)

    def test_a_route_of_another_name(self):
        """The content of the backend is shown only if it also changed."""
        self.edit(("web.example.com", "www.example.com"))
        line = self.line("www.example.com")
        self.assertIn(f"""\
      - backend web.example.com  ({line} in old revision)
      + backend www.example.com  ({line}, only renamed)
    haproxy/edge.map:\
""", self.herdc("plan", "--env=production").out)
        self.edit(("8080", "8081"))
        self.assertNotIn("only renamed", self.herdc("plan", "--env=production").out)

    def test_another_order_of_machines(self):
        """prepare.sh rewrites /etc/hosts, so the action is not `keep`."""
        self.edit(('"ops[1..3]"', '["ops3", "ops1", "ops2"]'))
        step = next(step for step in self.steps("--env=production") if step["kind"] == "machines")
        self.assertEqual(step["action"], "update in place")
        self.assertEqual(self.because("/etc/hosts", "ops"), (self.line("machines ops"), ""))

    def test_one_machine_less(self):
        """The remaining hosts keep their order, although they are written differently."""
        self.edit(('"ops[1..3]"', '{ "ops[1..3]" = { rack = "a" }, "ops[4..5]" = { rack = "b" } }'))
        self.commit()
        self.edit(("ops[4..5]", "ops4"))
        lines = next(change["lines"] for step in self.steps("--env=production") if step["name"] == "ops"
                     for change in step["changes"] if change["name"] == "/etc/hosts")
        self.assertEqual([line.partition("  (")[0] for line in lines], ["- 10.0.0.5 ops5.example.com ops5"])

    def test_what_is_gone(self):
        """A removed block is reported once, not field by field."""
        before = self.line("service web")
        text = (self.directory / "cluster.herd").read_text()
        begin = text.index("service web")
        text = text[:begin] + text[text.index("}\n}\n", begin) + 4:]
        self.write("cluster.herd", text.replace('  route "web.example.com" { to = web.ports.http }\n', "").replace(
            "change web", "change zookeeper"))
        self.assertIn(f"web was removed, {before} in old revision", self.because("haproxy/edge.cfg", "edge")[1])

    def test_of_two_changes_the_one_that_is_read(self):
        self.edit(("8080", "8081"), ("cpus   = 0.5", "cpus   = 0.7"))
        self.assertEqual(self.because("haproxy/edge.cfg", "edge")[1], f"web.ports changed, {self.line('8081')}")
        self.assertEqual(self.because("cpus", "web"), (self.line("0.7"), ""))

    def test_what_is_gone_says_all(self):
        place = self.line("NAME")
        self.edit(("  env { NAME = host.name }\n", ""), ("cpus   = 0.5", "cpus   = 0.7"))
        self.assertEqual(self.because("env NAME", "web"), (f"{place} in old revision", ""))

    def test_after_fmt(self):
        """A line with only whitespace changes counts as unchanged."""
        self.edit(("heap = 512MiB", "heap = 768MiB"), ("  cpus   = 1\n", "  cpus   = 1\n  stop_timeout = 1min\n"))
        self.assert_code(self.herdc("fmt"), 0)
        reason = f"heap changed, {self.line('let heap')}"
        self.assertEqual(self.because("memory", "zookeeper"), (self.line("memory       = heap * 2"), reason))
        self.assertEqual(self.because("env ZK_HEAP_MIB", "zookeeper")[1], reason)
        self.assertEqual(self.because("stop-timeout", "zookeeper"), (self.line("stop_timeout"), ""))

    def test_a_value_that_the_earlier_one_begins_with(self):
        for old, new in ("= 512MiB", "= 512MiB * 2"), ("= 512MiB * 2", "= 512MiB"):
            self.edit((old, new))
            self.assertEqual(self.because("memory", "zookeeper")[1], f"heap changed, {self.line('let heap')}")
            self.commit()

    def test_an_environment(self):
        self.edit(("size = 128MiB", "size = 256MiB"))
        self.assertEqual(self.because("memory", "web"),
                         (self.line("memory = size"), f"environment production changed, {self.line('256MiB')}"))

    def test_an_environment_of_another_name(self):
        self.edit(("  env { NAME = host.name }", "  env { NAME = environment.name }"))
        self.commit()
        self.edit(("environment production", "environment live"))
        changes = json.loads(self.herdc("plan", "--env", "live", "--format", "json").out)["clusters"][0][
            "steps"][0]["changes"]
        self.assertEqual([(change["name"], change["because"]) for change in changes],
                         [("env NAME", f"environment live changed, {self.line('environment live')}")])

    def test_a_data_file(self):
        self.write("sites.yml", "shop: 10.0.9.1:80\nblog: 10.0.9.3:80\n")
        self.assertEqual(self.because("haproxy/edge.cfg", "edge")[1], "sites.yml:2 changed")
        self.write("sites.yml", "shop: 10.0.9.1:80\n")
        self.assertEqual(self.because("haproxy/edge.cfg", "edge")[1], "a line was removed, sites.yml:2 in old revision")

    def test_the_lock(self):
        text = (self.directory / "herd.lock").read_text()
        self.write("herd.lock", re.sub(r"sha256:\w+", "sha256:" + "0" * 64, text))
        self.assertRegex(self.because("images/haproxy/Dockerfile", "haproxy")[1], r"herd.lock:\d+ changed")

    def test_the_tag_of_a_base(self):
        """A new herd.lock entry is only a consequence, but a new digest in an existing entry is a cause."""
        row = '"docker.io/library/debian:bookworm-%s-slim": "sha256:%s"'
        base = 'base deb { repository = "docker.io/library/debian", tag = "bookworm-1-slim" }'
        lock = (self.directory / "herd.lock").read_text()

        def record(*rows):
            self.write("herd.lock",
                       lock.replace('"bases": {', '"bases": {\n' + "".join(row % one + ",\n" for one in rows), 1))

        record(("1", "1" * 64))
        self.edit(("let heap", f"{base}\nimage tools {{ base = deb }}\nlet heap"), ("std.debian.base", "tools"))
        self.commit()
        self.edit(("bookworm-1", "bookworm-2"))
        record(("1", "1" * 64), ("2", "2" * 64))
        reason = f"deb.tag changed, {self.line('base deb')}"
        self.assertEqual(self.because("images/tools/Dockerfile", "tools")[1], reason)
        self.assertEqual(self.because("image", "web")[1], reason)
        self.edit(("bookworm-2", "bookworm-1"))
        record(("1", "3" * 64))
        self.assertRegex(self.because("image", "web")[1], r"^herd.lock:\d+ changed$")

    def test_the_registry(self):
        self.edit(('domain = "example.com"', 'domain = "example.com", registry = "other.example.com:5000"'))
        self.assertEqual(self.because("image", "edge")[1], "cluster.registry changed, cluster.herd:1")

    def test_two_causes(self):
        """Both causes are named, and a third, unrelated edit is not."""
        self.edit(("heap = 512MiB", "heap = 768MiB"), ("= heap * 2", "= heap * times"),
                  ("cpus   = 0.5", "cpus   = 0.7"))
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text() + "let times = 2\n")
        self.commit()
        self.edit(("heap = 768MiB", "heap = 512MiB"), ("times = 2", "times = 4"), ("cpus   = 0.7", "cpus   = 0.5"))
        self.assertEqual(self.because("memory", "zookeeper")[1],
                         f"heap changed, {self.line('let heap')}; times changed, {self.line('let times')}")


BEHIND = """\
param homes : list(string) = ["box1", "box2"]
machines box { hosts = "box[1..3]", address = "10.0.2.\\(host.number)" }
slaves cattle { hosts = "cow[1..2]", address = "10.0.1.\\(host.number)", masters = master }
secret token { file = "/etc/herd/secrets/token" }
volume files { host_path = "/srv/files" }
service web {
  image   = std.debian.image
  on      = homes
  memory  = 64MiB
  cpus    = 0.5
  args    = ["sleep", "infinity"]
  secrets = [token]
  mounts { "/files" = files }
  config { files = ["web.conf"], to = "/etc/web" }
}
proxy edge {
  on      = ops
  network = "bridge"
  route "web.example.com" { servers = ["10.0.9.1:80"] }
}
"""


class Behind(Plan):
    """Covers causes in a different declaration from the one in which the change is shown."""
    beside = ("web.conf",)

    def source(self):
        return CLUSTER + BEHIND

    def because(self, name, resource, *edit):
        """Returns the causes of one change after one edit, then reverts the edit."""
        self.edit(edit)
        found = {change.get("because", "") for step in self.steps() if step["name"] == resource
                 for change in step["changes"] if change["name"] == name}
        self.write("cluster.herd", self.source())
        return found

    def line(self, text):
        return f"cluster.herd:{next(n for n, line in enumerate(self.source().splitlines(), 1) if text in line)}"

    def test_of_a_service(self):
        self.assertEqual(self.because("mount", "web", "/srv/files", "/srv/other"),
                         {f"files.host_path changed, {self.line('volume files')}"})
        self.assertEqual(self.because("secret token", "web", "secrets/token", "secrets/other"),
                         {f"token.file changed, {self.line('secret token')}"})

    def test_two_directories_that_trade_places(self):
        """Each line also occurs in the old source, but in another block."""
        self.edit(("/srv/data", "/srv/x"), ("/srv/log", "/srv/data"), ("/srv/x", "/srv/log"))
        step = next(step for step in self.steps() if step["name"] == "zookeeper")
        mount = next(change for change in step["changes"] if change["name"] == "mount")
        self.assertEqual(mount["because"], f"data.host_path changed, {self.line('volume data')}; "
                                           f"log.host_path changed, {self.line('volume log')}")

    def test_in_a_component(self):
        """Each data centre has its own `ops`."""
        source = (ROOT / "examples/two-datacentres/cluster.herd").read_text()
        for name, text in ("before", source), ("now", source.replace("w-ops[1..3]", "w-ops[1..4]")):
            shutil.copytree(ROOT / "examples/two-datacentres", self.directory / name,
                            ignore=shutil.ignore_patterns("generated"))
            self.write(f"{name}/cluster.herd", text)
        result = self.herdc("plan", "--format=json", "--from=before", "now/cluster.herd")
        steps = [step for cluster in json.loads(result.out)["clusters"] for step in cluster["steps"]]
        line = next(number for number, line in enumerate(source.splitlines(), 1) if "w-ops" in line)
        self.assertEqual({step["because"] for step in steps if step["action"] == "add"},
                         {f"cluster.herd:{line} changed"})

    def test_hosts_of_another_service(self):
        """The cause is the change to the other service's hosts."""
        source = self.source().replace("on        = ops\n  memory    = 1GiB",
                                       "on        = web.hosts\n  memory    = 1GiB")
        self.write("cluster.herd", source)
        self.commit()
        self.edit(("on      = homes", "on      = ops"))
        step = next(step for step in self.steps() if (step["action"], step["name"]) == ("add", "master"))
        self.assertEqual((step["host"], step["because"]),
                         ("ops1",
                          f"web gained ops1, ops2 and ops3 and lost box1 and box2, {self.line('on      = homes')}"))

    def test_of_machines(self):
        self.assertEqual(self.because("zk", "cattle", "ops[1..3]", "ops[1..4]"),
                         {f"ops gained ops4, {self.line('machines ops')}"})
        self.assertEqual(self.because("/etc/hosts", "box", "example.com", "example.org"),
                         {f"cluster.domain changed, {self.line('cluster demo')}"})

    def test_names_of_other_machines(self):
        """Each group is configured with the addresses of the others."""
        self.edit(("10.0.0.", "10.0.7."))
        places = {change["location"] for step in self.steps() if step["name"] == "box" for change in step["changes"]}
        self.assertEqual(places, {self.line("machines ops")})

    def test_address_of_a_published_port(self):
        self.assertEqual(self.because("publish", "edge", "10.0.0.", "10.0.7."),
                         {f"ops.address changed, {self.line('machines ops')}"})

    def test_hosts_from_a_param(self):
        self.edit(('"box2"]', '"box2", "box3"]'))
        step = next(step for step in self.steps() if (step["action"], step["name"]) == ("add", "web"))
        self.assertEqual((step["host"], step["because"]), ("box3", f"homes changed, {self.line('param homes')}"))

    def test_a_vip(self):
        """With a virtual IP, HAProxy must listen on all addresses."""
        self.assertEqual(self.because("publish", "edge", '= "bridge"', '= "bridge", vip { address = "10.0.0.100" }'),
                         {f"{self.line('network = ')} changed"})

    def test_a_mount_of_the_configuration(self):
        """The location is the `config` block, not the `mounts` line."""
        self.edit(('to = "/etc/web"', 'to = "/etc/site"'))
        mount = next(change for step in self.steps() if step["name"] == "web" for change in step["changes"]
                     if change["name"] == "mount")
        self.assertEqual(mount["location"], self.line("config {"))
        self.assertEqual([line.rpartition("  (")[2] for line in mount["lines"]],
                         [f"{self.line('config {')} in old revision)", f"{self.line('config {')})"])

    def test_a_block_of_several_lines(self):
        """A multi-line block counts as one cause."""
        block = '  config {\n    files = ["web.conf"]\n    to = "/etc/web"\n    reload = "SIGHUP"\n  }\n'
        self.edit(('  config { files = ["web.conf"], to = "/etc/web" }\n', block))
        self.commit()
        self.edit((block, ""))
        mount = next(change for step in self.steps() for change in step["changes"] if change["name"] == "mount")
        line = int(self.line("config {").partition(":")[2])
        self.assertEqual((mount["location"], mount["because"]),
                         (f"cluster.herd:{line} in old revision",
                          f"web.config changed, cluster.herd:{line + 1} in old revision"))

    def test_a_volume_that_is_gone(self):
        """The volume was removed rather than edited, so the locations are in the old revision."""
        self.edit(('volume files { host_path = "/srv/files" }\n', ""), ("  mounts { \"/files\" = files }\n", ""))
        volume, mounts = self.line("volume files"), self.line("= files")
        changes = {change["name"]: change for step in self.steps() for change in step["changes"]}
        self.assertEqual(changes["directory /srv/files"]["location"], f"{volume} in old revision")
        self.assertEqual(changes["mount"]["location"], f"{mounts} in old revision")
        self.assertEqual(changes["mount"]["because"], f"files was removed, {volume} in old revision")
        self.assertIn(f"directory /srv/files: set -> left behind  ({volume} in old revision)",
                      self.herdc("plan", "--verbose").out)

    def test_lines_that_say_nothing(self):
        """herdc cannot recognize comments in a project file, so it hides no lines."""
        settings = "".join(f"setting{number} = 1\n" for number in range(1, 10))
        self.write("web.conf", "# of today\n#!strict\n" + settings)
        change, = [change for step in self.steps() if (step["name"], step["host"]) == ("web", "box1")
                   for change in step["changes"] if change["name"] == "core/web/web.conf"]
        self.assertEqual([line.partition("  (")[0] for line in change["lines"] if line[0] == "+"],
                         ["+ # of today", "+ #!strict", *("+ " + line for line in settings.splitlines())])
        self.write("web.conf", "-----BEGIN PGP PUBLIC KEY BLOCK-----\n" + settings)
        self.assertIn("+ setting9 = 1", self.herdc("plan").out)
        self.write("web.conf", "# of today\n-----BEGIN PGP PUBLIC KEY BLOCK-----\n")
        self.assertIn("+ # of today", self.herdc("plan").out)

    def test_a_file_that_is_named_no_more(self):
        """The file itself is unchanged, so its lines are not causes."""
        self.write("log.conf", "level = 1\nsize = 2\n")
        self.edit(('["web.conf"]', '["web.conf", "log.conf"]'))
        self.commit()
        self.edit(('["web.conf", "log.conf"]', '["web.conf"]'))
        found = {change["because"] for step in self.steps() for change in step["changes"]
                 if change["name"] == "core/web/log.conf"}
        self.assertEqual(found, {f"web.config changed, {self.line('config {')} in old revision"})

    def test_one_route_of_several(self):
        """The location of a changed file is the current source of its changed line."""
        routes = "".join(f'  route "r{n}.example.com" {{ servers = ["10.0.8.{n}:80"] }}\n' for n in (1, 2, 3))
        self.edit(('  route "web', f'{routes}  route "web'))
        self.commit()
        self.edit(("10.0.8.2:80", "10.0.8.2:81"), ("volume files", "# another line\nvolume files"))
        text = (self.directory / "cluster.herd").read_text()
        line = text[:text.index("r2.example")].count("\n") + 1
        self.assertIn(f"    haproxy/edge.cfg: 1 added, 1 removed  (cluster.herd:{line})\n", self.herdc("plan").out)


IMAGES = """\
let flavour = "plain"
image own { dockerfile = "own/Dockerfile" }
image web { base = own, steps = [{ copy = "web", to = "/etc/web" }] }
image shop {
  base  = web
  steps = [{ run = "echo \\(flavour)" }]
}
service shop-1 {
  image  = shop
  on     = ops
  memory = 64MiB
  cpus   = 0.5
}
"""


class Images(Plan):
    """A service reports why its image changed, even if the cause is in a base image."""
    def source(self):
        self.write("own/Dockerfile", 'FROM std.debian.base\nCOPY . /app\nCMD ["sleep", "infinity"]\n')
        self.write("own/.dockerignore", "Dockerfile\n")
        self.write("web/web.conf", "workers = 1\nlisten = 80\n")
        return CLUSTER + IMAGES

    def because(self):
        return {(step["kind"], change.get("because", "")) for step in self.steps() if step["name"].startswith("shop")
                for change in step["changes"]}

    def assert_because(self, text):
        self.assertEqual(self.because(), {("image", text), ("service", text)})

    def test_a_copied_file(self):
        self.write("web/web.conf", "workers = 1\nlisten = 81\n")
        self.assert_because("web/web.conf:2 changed")

    def test_a_file_in_the_checkout(self):
        self.write("own/main.js", "")
        changes = {(step["kind"], step["name"], change["name"]) for step in self.steps() for change in step["changes"]}
        self.assertEqual(changes,
                         {("image", "own", "context"), ("image", "web", "context"), ("image", "shop", "context"),
                          ("service", "shop-1", "image context")})

    def test_a_file_that_git_ignores(self):
        """An ignored file is not in other clones, so the difference is local."""
        self.write(".gitignore", "*.log\n")
        self.write("web/new.conf", "")
        self.assertNotIn("git ignores", self.herdc("plan").err)
        self.write("web/debug.log", "")
        self.edit(("image web {", 'image web { allow HERD6046 because "a test",'))
        self.assertIn("note: git ignores web/debug.log, so other checkouts will build differently\n",
                      self.herdc("plan").err)

    def test_a_line_that_is_gone(self):
        self.write("own/Dockerfile", 'FROM std.debian.base\nCMD ["sleep", "infinity"]\n')
        self.assert_because("a line was removed, own/Dockerfile:2 in old revision")

    def test_a_let(self):
        self.edit(("plain", "strong"))
        line = next(n for n, line in enumerate((CLUSTER + IMAGES).splitlines(), 1) if "flavour" in line)
        self.assert_because(f"flavour changed, cluster.herd:{line}")

    def test_many_lines(self):
        """A megabyte is compared quickly, and invalid UTF-8 still produces valid JSON."""
        rows = "".join(f"{number},a\n" for number in range(60_000))
        self.write("web/web.conf", rows)
        self.commit()
        (self.directory / "web/web.conf").write_bytes(rows.replace("a", "\xe9").encode("latin-1"))
        self.assert_because("web/web.conf:1 changed; web/web.conf:2 changed; web/web.conf:3 changed; and many more")

    def test_a_last_line_without_an_end(self):
        self.write("web/web.conf", "workers = 1\nlisten = 80")
        change, = next(step for step in self.steps() if step["name"] == "web" and step["kind"] == "image")["changes"]
        self.assertEqual((change["before"], change["after"]), ("trailing newline", ""))

    def test_a_mode(self):
        """Only the file mode changed."""
        (self.directory / "web/web.conf").chmod(0o755)
        self.assertEqual(self.because(), {("image", "the image web changed"), ("service", "the image shop changed")})


class Components(Plan):
    def source(self):
        return CLUSTER + """\
component service small { cpus = 1, env { SIZE = "s" } }
component service large { cpus = 2 }
component service usual from small { memory = 64MiB }
service web from usual {
  image = std.debian.base
  on    = ops
}
"""

    def test_one_that_is_made_from_another(self):
        self.edit(("from small", "from large"))
        plan = self.herdc("plan", "--verbose").out
        self.assertEqual(plan.count("because usual now derives from large, cluster.herd:21"), 2)

    def test_another_name_is_no_reason(self):
        self.edit(("small", "little"), ("small", "little"), ("from usual {", "from usual {\n  env = {}"))
        self.assertIn("because web.env changed, cluster.herd:23", self.herdc("plan").out)


if __name__ == "__main__":
    main()
