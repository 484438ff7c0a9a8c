"""The `config` of an app on each scheduler. scenarios/conformance runs it."""
import json
import re

from herdc import Case, main

CLUSTER = """\
cluster demo { domain = "example.com", registry = "registry.example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
app web {
  image = std.debian.image, cpus = 0.1, memory = 32MiB
  config { mounts { "/etc/web" = "conf" }, content { "/etc/motd" = "hello" }, %(config)s }
  %(app)s
}
%(scheduler)s
"""
MARATHON = """\
service masters {
  image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, provides = "mesos-master", args = ["master"]
  replication = "single"
  output zk = "zk://ops1:2181/mesos"
}
service marathon {
  image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, provides = "marathon", ports { http = 8080 }
  replication = "single"
}
slaves cattle {
  hosts = "cow[1..3]", address = "10.0.1.\\(host.number)", masters = masters
  attributes { rack = "r\\(host.number)" }
  allow HERD6220 because "Mesos is preinstalled"
}
"""
NOMAD = """\
service nomad {
  image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, provides = "nomad", ports { http = 4646, rpc = 4647 }
}
"""
KUBERNETES = 'kubernetes kube { context = "test", namespace = "shop" }\n'
SCHEDULERS = {"marathon": MARATHON, "nomad": NOMAD, "kubernetes": KUBERNETES}


class AppConfig(Case):
    def setUp(self):
        super().setUp()
        self.write("conf/web.conf", "workers 1\n")
        self.write("conf/hook", "#!/bin/sh\n").chmod(0o755)
        self.lock()

    def build(self, scheduler, config="", app=""):
        source = CLUSTER % {"scheduler": scheduler, "config": config, "app": app}
        self.write("cluster.herd", source.replace(",  }", " }"))
        return self.herdc("build")

    def generated(self, path):
        return (self.directory / "generated/demo" / path).read_text()

    def marathon_app(self, app=""):
        self.assert_code(self.build(MARATHON, app=app), 0)
        return json.loads(self.generated("marathon/web.json"))

    def test_marathon_mounts_what_the_agents_install(self):
        app = self.marathon_app('placement { attributes { rack = "r2" } }')
        rows = re.findall(r"^  web (\w{12}) (\S+) (\d+) cow2$", self.generated("slaves/cattle/provision.sh"), re.M)
        self.assertEqual({path: mode for _, path, mode in rows},
                         {"/etc/web/hook": "0555", "/etc/web/web.conf": "0444", "/etc/motd": "0444"})
        self.assertEqual(
            [entry["value"] for entry in app["container"]["docker"]["parameters"] if entry["key"] == "mount"],
            [f"type=bind,source=/var/lib/herd/agent/apps/web/config/{digest}{path},target={path},readonly"
             for digest, path, _ in rows])
        self.assertEqual(self.generated("slaves/cattle/apps/web/etc/motd"), "hello")
        self.assertIn(["herd_deployed", "LIKE", "true"], app["constraints"])

    def test_the_mesos_containerizer_gets_volumes(self):
        app = self.marathon_app('containerizer = "mesos", network = "host", allow HERD4110 because "a test"')
        self.assertEqual([(volume["containerPath"], volume["mode"]) for volume in app["container"]["volumes"]],
                         [("/etc/web/hook", "RO"), ("/etc/web/web.conf", "RO"), ("/etc/motd", "RO")])

    def test_a_changed_file_or_mode_replaces_the_tasks(self):
        changes = (lambda: self.write("conf/web.conf", "workers 2\n"),
                   lambda: (self.directory / "conf/hook").chmod(0o644))
        for name, scheduler in SCHEDULERS.items():
            for change in changes:
                with self.subTest(name):
                    self.setUp()
                    self.assert_code(self.build(scheduler), 0)
                    before = self.task_definition(name)
                    change()
                    self.assert_code(self.build(scheduler), 0)
                    self.assertNotEqual(self.task_definition(name), before)

    def task_definition(self, engine):
        """Returns the part of the output whose change makes the scheduler replace the tasks."""
        if engine == "marathon":
            return json.loads(self.generated("marathon/web.json"))["container"]
        if engine == "nomad":
            return json.loads(self.generated("nomad/web.json"))["Job"]["TaskGroups"][0]["Tasks"]
        return self.generated("kubernetes/kube/apps/web.yaml").split("\n  template:\n")[1]

    def test_what_no_scheduler_can_do_is_an_error(self):
        for name, scheduler in SCHEDULERS.items():
            for field in ('reload = "SIGHUP"', 'validate = ["true"]'):
                with self.subTest(engine=name, field=field):
                    self.assert_one(self.build(scheduler, field), "HERD5103")

    def test_marathon_cannot_put_a_secret_into_a_file(self):
        source = CLUSTER % {"scheduler": MARATHON + 'secret token { from_env = "TOKEN" }', "config": "", "app": ""}
        self.write("cluster.herd", source.replace('"hello" }, ', '"\\(token)" }'))
        self.assert_one(self.herdc("build"), "HERD5103")

    def test_paths_that_cannot_be_mounted(self):
        rows = {"/etc/web/web.conf": "same name", "/etc/web": "a directory has", "/etc/web/hook/x": "is a file",
                "/etc/../x": "", "/etc/a,b": "", "/tmp": "a mount has the same path"}
        for name, scheduler in SCHEDULERS.items():
            for path, reason in rows.items():
                with self.subTest(engine=name, path=path):
                    source = CLUSTER % {"scheduler": scheduler, "config": "", "app": 'tmpfs { "/tmp" = 1MiB }'}
                    self.write("cluster.herd", source.replace('"/etc/motd" = "hello" }, ', f'"{path}" = "hello" }}'))
                    result = self.herdc("build")
                    self.assert_code(result, 1)
                    self.assertEqual(result.err.count("error["), 1, str(result))
                    self.assertIn(reason, result.err)

    def test_marathon_needs_agents_for_the_files(self):
        result = self.build(MARATHON[:MARATHON.index("slaves")])
        self.assert_code(result, 1)
        self.assertIn("declares no agents", result.err)


if __name__ == "__main__":
    main()
