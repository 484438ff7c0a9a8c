"""Tests DNS names in routes, the changes of names and ports that replace a container, and three Compose stacks."""
import json
import re
import shutil
from pathlib import Path

from herdc import BASES, DEBIAN_TAG, Case, main
from plan.changes import Plan

CLUSTER = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }
machines web { hosts = "web[1..2]", address = "10.0.1.\\(host.number)" }
component service small { image = std.debian.base, on = ops, memory = 64MiB, cpus = 1 }
service db from small { ports { sql = 5432 } }
service shop from small { env { A = 1 } }
service mixed from small { on = ["ops1", "web1"], env { B = 1 } }
"""


class ServerNames(Case):
    SOURCE = """
        cluster demo { domain = "example.com" }
        network lan { subnet = "10.0.0.0/24", upstream_dns = ["9.9.9.9"] }
        machines ops { hosts = "ops1", address = "10.0.0.1", public_address = "door.example.net" }
        machines rest { hosts = "rest2", address = "10.0.0.2" }
        service master {
          image = std.debian.image, on = ops, memory = 64MiB, cpus = 1, provides = "marathon", ports { http = 8080 }
        }
        dns names {
          on = rest
          record "fixed" { a = ["10.0.0.1"] }
          record "alias" { cname = "master" }
          record "*.any" { cname = "alias" }
          record "away" { a = ["10.0.0.9"] }
          record "one" { cname = "two" }
          record "two" { cname = "one" }
        }
        proxy inner { on = ops, route "admin.example.org" { to = master.ports.http, allow_from = ["10.0.0.0/24"] } }
        proxy edge { on = rest, route "*" { ROUTE } }
    """

    def build(self, route):
        self.write("cluster.herd", self.SOURCE.replace("ROUTE", route))
        lock = {"addresses": {"door.example.net": "203.0.113.1"}, "bases": BASES, "debian_tag": DEBIAN_TAG,
                "version": 2}
        self.write("herd.lock", json.dumps(lock))
        return self.herdc("build")

    def servers(self, route):
        self.assert_code(self.build(route), 0)
        return re.findall(r"^  server (.*)", (self.directory / "generated/demo/haproxy/edge.cfg").read_text(), re.M)

    def test_the_own_names_of_a_server_without_authentication(self):
        for server in ["ops1:8080", "ops1.example.com:8080", "door.example.net:8080", "master.example.com:8080",
                       "fixed.example.com:8080", "alias.example.com:8080", "a.b.any.example.com:8080",
                       "marathon.mesos:8080", "inner.example.com:80", "admin.example.org:80"]:
            with self.subTest(server):
                self.assertIn("error[HERD4115]", self.build(f'servers = ["{server}"]').err)
                self.assert_code(self.build(f'servers = ["{server}"], allow_from = ["10.0.0.0/24"]'), 0)
        raw = 'servers = ["10.0.0.9:80"], haproxy = ["server raw Master.Example.com.:8080"]'
        self.assertIn("error[HERD4115]", self.build(raw).err)

    def test_other_names_are_open(self):
        for server in ["master.example.net:8080", "away.example.com:8080", "rest2:8080", "one.example.com:8080"]:
            with self.subTest(server):
                self.assert_code(self.build(f'servers = ["{server}"]'), 0)

    def test_each_name_is_verified_and_only_a_host_is_not_resolved(self):
        outside, host = self.servers('servers = ["api.example.net:443", "rest2.example.com:443"], backend_tls {}')
        self.assertRegex(outside, r"required verifyhost api.example.net .* sni str\(api.example.net\) .* resolvers")
        self.assertRegex(host, "^rest2.example.com:443 10.0.0.2:443 .* verifyhost rest2.example.com ")
        self.assertNotIn("resolvers", host)
        [named] = self.servers('servers = ["api.example.net:443"], backend_tls { server_name = "cdn.example.net" }')
        self.assertIn("verifyhost cdn.example.net ", named)
        self.assertIn("HERD6445", self.build('servers = ["api.example.net:443", "10.0.0.9:443"], backend_tls {}').err)

    def test_a_name_needs_a_domain(self):
        self.assertIn("error[HERD4233]", self.build('servers = ["wiki:80"]').err)
        self.assertIn("`to = inner.ports.NAME`", self.build('servers = ["inner:81"]').err)


class Changes(Plan):
    def source(self):
        return CLUSTER

    def actions(self):
        """Returns the planned action for each service and host."""
        result = self.herdc("plan", "--format=json")
        self.assert_code(result, 0)
        return {f"{step['name']}@{step['host']}": step["action"]
                for step in json.loads(result.out)["clusters"][0]["steps"]
                if step["kind"] == "service" and step["action"] != "keep"}

    def script(self, name):
        self.assert_code(self.herdc("build"), 0)
        return (self.directory / f"generated/demo/core/{name}.sh").read_text()

    def test_a_client_on_the_same_host_replaces_nothing(self):
        self.edit(("env { A = 1 }", "after = [db], env { A = 1 }"))
        self.assertEqual(self.actions(), {})

    def test_a_name_is_in_the_hosts_file_only_where_the_service_does_not_run(self):
        self.edit(("env { B = 1 }", "links = [db], env { B = 1 }"))
        for address in "10.0.0.1", "10.0.0.2":
            self.assertIn(f"\n    ${{remote_db:+db:{address}}}\n", self.script("mixed"))
        self.assertIn("ops1) address=10.0.0.1 remote_db='' ;;", self.script("mixed"))
        self.assertIn("web1) address=10.0.1.1 remote_db=yes ;;", self.script("mixed"))

    def test_after_warns_if_the_name_occurs_but_does_not_resolve_on_every_host(self):
        self.edit(("env { B = 1 }", 'after = [db], env { DB_SERVER = "db" }'))
        self.assertIn("`mixed` also runs on `web1`", self.herdc("check").err)
        self.write("cluster.herd",
                   CLUSTER + 'job wait { image = std.debian.base, on = "web1", after = [db], args = ["wait", "db"] }')
        self.assertIn("`wait` also runs on `web1`", self.herdc("check").err)

    def test_a_host_cannot_hide_a_service_that_runs_elsewhere(self):
        self.edit(("env { B = 1 }", "env { B = db.name }"),
                  ('"web[1..2]", address = "10.0.1.\\(host.number)"',
                   '{ "web1" = { address = "10.0.1.1" }, "db" = { address = "10.0.1.2" } }'))
        self.assert_one(self.herdc("check", "--quiet"), "HERD6091")

    def test_reading_hosts_is_not_a_use_of_the_name(self):
        self.edit(("B = 1", 'B = join(db.ports.sql.endpoints, ","), KIND = "db"'),
                  ('"web1"],', '"web1"], labels { of = db.name },'))
        for name in ("db", "mixed"):
            self.assertNotIn("db:10.0.0.1", self.script(name))

    def test_after_reaches_across_hosts_only_if_the_name_is_used(self):
        self.edit(("env { B = 1 }", 'after = [db], args = ["-d", "db"]'))
        self.assertNotIn("db:10.0.0.1", self.script("mixed"))
        self.edit(('"-d"', '"-h"'))
        self.assertIn("db:10.0.0.1", self.script("mixed"))

    def test_the_name_of_an_ensemble_leads_to_all_members(self):
        self.edit(("sql = 5432 }", "sql = 5432 }, ensemble {}"), ("A = 1", "A = db.ports.sql.endpoint"))
        for address in "10.0.0.1", "10.0.0.2":
            self.assertIn(f"\n    db:{address}\n", self.script("shop"))

    def test_allow_from_changes_in_place(self):
        self.edit(("sql = 5432", 'sql = { listen = 5432, allow_from = "10.0.0.0/16" }'))
        self.assertEqual(self.actions(), {"db@ops1": "update in place", "db@ops2": "update in place"})
        self.assertIn('\n  restrict "$address" tcp 5432 5432 10.0.0.0/16\n', self.script("db"))

    def test_peers_are_not_probed_on_a_port_that_excludes_them(self):
        self.edit(("sql = 5432", 'sql = { listen = 5432, allow_from = "10.0.0.0/24" }'))
        self.assertIn("ready_port=5432", self.script("db"))
        self.edit(("10.0.0.0/24", "10.0.1.0/24"))
        self.assertNotIn("ready_port", self.script("db"))

    def test_a_port_that_becomes_private_replaces_the_container(self):
        self.edit(("sql = 5432", "sql = { listen = 5432, publish = false }"))
        self.assertEqual(self.actions(), {"db@ops1": "replace", "db@ops2": "replace"})
        self.assertNotRegex(self.script("db"), "--publish|ready_port")


class Compose(Case):
    def build(self, stack):
        """Compiles a stack, which must have no warning. Returns the published ports of each service."""
        shutil.copytree(Path(__file__).parent / "compose" / stack, self.directory, dirs_exist_ok=True)
        bases = {}
        for image in re.findall(r'image += "(.*)"', (self.directory / "cluster.herd").read_text()):
            bases[("docker.io/" if "/" in image else "docker.io/library/") + image] = "sha256:" + "0" * 64
        verdicts = {f"{name.rsplit(':', 1)[0]}@{digest}": {"linux/amd64": {"verdict": "dockerfile", "settings": {}}}
                    for name, digest in bases.items()}
        self.write("herd.lock", json.dumps({"bases": bases, "verdicts": verdicts, "version": 2}))
        result = self.herdc("build")
        self.assert_code(result, 0)
        self.assertNotIn("[HERD", result.err)
        published = {}
        for script in self.directory.glob("generated/*/core/*.sh"):
            if "\nservice_main " in (text := script.read_text()):
                self.assertIn("\n    --network=herd-", text)
                published[script.stem] = re.findall(r'--publish=(?:"\$address":)?(\S+)/tcp', text)
        return published

    def test_gitea(self):
        self.assertEqual(self.build("gitea"), {"db": [], "server": ["3000:3000", "222:22"]})

    def test_the_time_zone_must_be_read_only(self):
        self.build("gitea")
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text().replace(", read_only = true", "", 1))
        self.assert_one(self.herdc("check"), "HERD3033")

    def test_nextcloud(self):
        self.assertEqual(self.build("nextcloud"), {"app": ["127.0.0.1:8080:80"], "cron": [], "db": [], "redis": []})

    def test_prometheus(self):
        self.assertEqual(self.build("prometheus"), {"grafana": ["3000:3000"], "prometheus": ["9090:9090"]})

    def test_a_name_in_a_configuration_file_needs_a_reference(self):
        self.build("prometheus")
        self.write("cluster.herd", re.sub(r" *links .*\n", "", (self.directory / "cluster.herd").read_text()))
        self.assertIn("`prometheus` will not resolve", self.herdc("check").err)


if __name__ == "__main__":
    main()
