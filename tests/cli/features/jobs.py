"""Tests the order, identity, schedules and plans of jobs. tests/scenarios/cases/deploy-jobs.sh runs them."""
import datetime
import json
import re
import shlex
import shutil
import subprocess
import unittest

from herdc import Case, main
from plan.changes import Plan

CLUSTER = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)", memory = 1GiB, cpus = 1 }
image tools { base = std.debian.image, user = "1000:1000", replication = "stateless" }
volume uploads { host_path = "/srv/uploads" }
service api {
  image  = tools
  on     = ["ops1", "ops2"]
  memory = 768MiB
  cpus   = 1
  env { MODE = "live" }
  mounts { "/uploads" = uploads }
}
"""
MIGRATE = 'job migrate { image = api.image, on = "ops3", env = api.env, args = ["up"], before = [api] }\n'
BACKUP = 'job backup { image = tools, on = "ops1", schedule = "0 3 * * *", mounts { "/b" = backups } }\n'
BACKUP += 'volume backups { host_path = "/srv/backups" }\n'


class Compiled(Case):
    def build(self, source):
        self.lock()
        self.write("cluster.herd", source)
        result = self.herdc("build", "--quiet")
        self.assertEqual((result.code, result.err), (0, ""))

    def generated(self, path):
        return (self.directory / "generated/demo" / path).read_text()


class Order(Compiled):
    def order(self):
        files = [json.loads(path.read_text())
                 for path in sorted(self.directory.glob("generated/demo/ansible/cluster.d/*"))]
        resources = [file["resources"][0] for file in sorted(files, key=lambda file: len(file["after"]))]
        return [(entry["name"], entry.get("before")) for entry in resources if entry["kind"] == "service"]

    def test_before_and_after_are_equivalent_and_override_reads(self):
        self.build(CLUSTER + MIGRATE)
        self.assertEqual(self.order(), [("migrate", ["api"]), ("api", None)])
        self.build(CLUSTER.replace("768MiB", "768MiB\n  after = [migrate]") + MIGRATE.replace(", before = [api]", ""))
        self.assertEqual(self.order(), [("migrate", ["api"]), ("api", None)])

    def test_a_job_runs_after_the_services_that_it_reads(self):
        self.build(CLUSTER + 'job aa { image = api.image, on = "ops3" }\n')
        self.assertEqual(self.order(), [("api", None), ("aa", None)])

    def test_adding_a_job_does_not_change_the_service(self):
        self.build(CLUSTER)
        script = self.generated("core/api.sh")
        self.build(CLUSTER + MIGRATE)
        self.assertEqual(self.generated("core/api.sh"), script)

    def test_graph(self):
        self.build(CLUSTER + MIGRATE)
        self.assertRegex(self.herdc("graph").out,
                         r"api .*\n    starts after migrate\n(.*\n)*? *migrate +job on 1 host\n|"
                         r"migrate +job on 1 host\n(.*\n)*? *api .*\n    starts after migrate\n")


class Containers(Compiled):
    def test_a_job_leaves_a_new_directory_to_the_service(self):
        self.build(CLUSTER
                   + 'job aa { image = tools, on = "ops1", user = "0:0", mounts { "/u" = uploads }, before = [api] }\n')
        self.assertRegex(self.generated("core/aa.sh"), r"directory /srv/uploads 1000:1000 0750 'shared=api,\(jobs\)'")

    def test_rules_for_servers_do_not_apply_to_their_clients(self):
        self.build(CLUSTER + 'job dump { image = std.postgres.image, on = "ops1", entrypoint = ["pg_dump"], '
                             'env { PGHOST = "ops1" } }\n'
                             'job zk { image = std.zookeeper.image, on = "ops1", entrypoint = ["zkCli.sh"] }\n')

    def test_security_rules_apply(self):
        self.lock()
        self.write("cluster.herd", CLUSTER + 'job aa { image = tools, on = "ops1", network = "host" }\n')
        result = self.herdc("check")
        self.assert_one(result, "HERD4110")
        self.assertIn("the job is declared here", result.err)

    def test_the_image_source_survives_a_forced_rebuild_but_not_an_edit(self):
        def source():
            return re.search(r"^image_source=(\w+) # of (\S+)$", self.generated("core/migrate.sh"),
                             re.MULTILINE).groups()

        self.build(CLUSTER + MIGRATE)
        first = source()
        self.assert_code(self.herdc("lock", "--refresh", "tools"), 0)
        self.assert_code(self.herdc("build"), 0)
        self.assertNotEqual(source()[1], first[1])
        self.assertEqual(source()[0], first[0])
        self.build(CLUSTER.replace("1000:1000", "1001:1001") + MIGRATE)
        self.assertNotEqual(source()[0], first[0])

    def test_run_suggests_a_job(self):
        self.build(CLUSTER + BACKUP)
        self.write("bin/ansible-playbook", "#!/bin/sh\n").chmod(0o755)
        result = self.herdc("run", "bakup", PATH=f"{self.directory}/bin:/usr/bin:/bin")
        self.assert_code(result, 2)
        self.assertIn("unknown job `bakup`; did you mean `backup`?", result.err)


# Each expression with its meaning according to crontab(5). `day` is the ISO day of the week.
SCHEDULES = {
    "0 3 * * *": lambda t, day: (t.hour, t.minute) == (3, 0),
    "*/20 9-17/4 * * mon-fri": lambda t, day: t.minute in (0, 20, 40) and t.hour in (9, 13, 17) and day <= 5,
    "30 4 1,15 * 5": lambda t, day: (t.hour, t.minute) == (4, 30) and (t.day in (1, 15) or day == 5),
    "0 0 */2 * 0": lambda t, day: (t.hour, t.minute) == (0, 0) and t.day % 2 == 1 and day == 7,
    "0 0 1-31 * 1": lambda t, day: (t.hour, t.minute) == (0, 0),
    "0 0 30 2 6-7": lambda t, day: (t.hour, t.minute) == (0, 0) and t.month == 2 and day >= 6,
    "50 23 29-31 JAN,feb,4 *": lambda t, day: (t.hour, t.minute) == (23, 50) and t.day >= 29 and t.month in (1, 2, 4),
    "@weekly": lambda t, day: (t.hour, t.minute, day) == (0, 0, 7),
}


@unittest.skipUnless(shutil.which("systemd-analyze"), "needs systemd")
class Schedules(Compiled):
    def elapses(self, job):
        """Returns the first times at which the real systemd fires the timer of `job` in the leap year 2028."""
        events = shlex.split(re.search(r"^calendar=\((.*)\)$", self.generated(f"core/{job}.sh"), re.MULTILINE)[1])
        output = subprocess.run(["env", "TZ=UTC", "systemd-analyze", "calendar", "--iterations=40",
                                 "--base-time=2027-12-31 23:59:30 UTC", *events], capture_output=True, text=True,
                                check=True).stdout
        return sorted(set(re.findall(r"(?:elapse|#\d+): \w+ (2028-\S+ \d\d:\d\d):00 UTC", output)))[:40]

    def test_systemd_fires_when_cron_would(self):
        self.build(CLUSTER + "".join(f'job job{n} {{ image = tools, on = "ops1", schedule = "{text}" }}\n'
                                     for n, text in enumerate(SCHEDULES)))
        times = [datetime.datetime(2028, 1, 1) + datetime.timedelta(minutes=10 * n) for n in range(366 * 144)]
        for n, (text, matches) in enumerate(SCHEDULES.items()):
            with self.subTest(text):
                self.assertEqual(self.elapses(f"job{n}"),
                                 [f"{t:%F %R}" for t in times if matches(t, t.isoweekday())][:40])

    def test_time_zone(self):
        self.build(CLUSTER + 'job backup { image = tools, on = "ops1", schedule = "0 3 1 1,7 *", '
                             'time_zone = "Europe/Berlin" }\n')
        self.assertEqual(self.elapses("backup"), ["2028-01-01 02:00", "2028-07-01 01:00"])


class Plans(Plan):
    def source(self):
        return CLUSTER + MIGRATE + BACKUP

    def actions(self, *edits):
        self.edit(*edits)
        return {step["name"]: step["action"]
                for step in self.steps() if step["kind"] == "job" and step["action"] != "keep"}

    def test_new_arguments_run_the_job(self):
        self.assertEqual(self.actions(('["up"]', '["up", "2"]')), {"migrate": "run"})
        self.assertIn("migrate will be run on 1 of 3 ops hosts", self.herdc("plan").out)

    def test_a_new_image_runs_only_the_job_without_a_schedule(self):
        self.assertEqual(self.actions(("1000:1000", "1001:1001")), {"migrate": "run", "backup": "update in place"})

    def test_limits_and_hosts_do_not_run_the_job(self):
        self.assertEqual(self.actions(('args =', 'memory = 1GiB, args ='), ("ops[1..3]", "ops[1..4]")),
                         {"migrate": "update in place"})

    def test_schedule(self):
        self.assertEqual(self.actions(("0 3 *", "0 4 *")), {"backup": "update in place"})
        self.assertIn("schedule: 0 3 * * * -> 0 4 * * *", self.herdc("plan").out)

    def test_adding_and_removing(self):
        self.assertEqual(self.actions(("job migrate", "job seed"), ("job backup", "job dump")),
                         {"migrate": "remove", "backup": "remove", "seed": "run", "dump": "add"})
        self.assertEqual(self.herdc("plan").err, "")


if __name__ == "__main__":
    main()
