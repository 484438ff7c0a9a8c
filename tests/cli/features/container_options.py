"""Tests devices, GPUs, privileges, name resolution, logging drivers and `docker_flags`. The real Docker client judges
their meaning in tests/integration/services/docker_client.sh."""
import csv
import os
import re
from collections import namedtuple

from herdc import ROOT, Case, main

SERVICE = "service box {{ image = debian, on = ops, memory = 64MiB, cpus = 0.1, {} }}\n"
ALLOW_ALL = 'allow HERD4178 because "a test", allow HERD4179 because "a test"'

Row = namedtuple("Row", "flag type set_by field compared harmless compose nomad")
TABLE = (ROOT / "compiler/model/schema/docker_options.def").read_text()
ROWS = [Row(*row) for row in csv.reader(re.findall(r"^OPTION\((.*)\)$", TABLE, re.MULTILINE), skipinitialspace=True)]

SCHEDULERS = """\
component service scheduler { image = debian, on = "ops1", memory = 1GiB, cpus = 1, replication = "single" }
service marathon from scheduler { provides = "marathon", ports { http = 8080 } }
service nomad from scheduler { provides = "nomad", ports { http = 4646 } }
component app task { image = debian, memory = 64MiB, cpus = 0.1 }
"""
ON_MARATHON = """\
app first from task {
  on = marathon
  marathon { container { docker { parameters = [{ key = "%s", value = "1" }] } } }
}
"""
ON_NOMAD = 'app second from task { on = nomad, nomad { task { Config { %s = "1" } } } }\n'


class Table(Case):
    def errors(self, source):
        self.cluster(more=source)
        return self.herdc("check").err

    def test_each_row_has_one_verdict(self):
        for row in ROWS:
            with self.subTest(row.flag):
                is_reported = row.harmless == "false"
                errors = self.errors(SERVICE.format(f'docker_flags = ["--{row.flag}=1"]'))
                if row.set_by == "user":
                    self.assertEqual("[HERD4179]" in errors, is_reported, errors)
                else:
                    self.assertIn("[HERD6088]", errors)
                errors = self.errors(SCHEDULERS + ON_MARATHON % row.flag)
                self.assertEqual("[HERD6355]" in errors, is_reported, errors)
                if row.nomad:
                    errors = self.errors(SCHEDULERS + ON_NOMAD % row.nomad)
                    self.assertEqual("[HERD6355]" in errors, is_reported, errors)

    def test_each_flag_has_one_row(self):
        self.assertEqual(len({row.flag for row in ROWS}), TABLE.count("\nOPTION("))

    def test_each_field_exists(self):
        schema = (ROOT / "docs/reference/blocks/service.md").read_text()
        for row in ROWS:
            self.assertEqual(bool(row.field), row.set_by in ("copy", "field"), row.flag)
            self.assertTrue(not row.field or f"| `{row.field}` |" in schema, row.flag)

    def test_the_runtime_has_the_column_compared(self):
        path = ROOT / "runtime/docker/flags.tsv"
        comments = re.findall(r"^#.*\n", path.read_text(), re.MULTILINE)
        rows = [f"{row.flag}\t{row.compared}\n" for row in sorted(ROWS) if row.compared != "value"]
        if os.environ.get("HERDC_UPDATE") == "1":
            path.write_text("".join(comments + rows))
        self.assertEqual(path.read_text(), "".join(comments + rows), "HERDC_UPDATE=1 updates the file")

    def test_marathon_accepts_a_repeated_list(self):
        for flag, is_reported in ("group-add", False), ("cpu-shares", True):
            twice = f'{flag}", value = "2" }}, {{ key = "{flag}'
            self.assertEqual("is set twice" in self.errors(SCHEDULERS + ON_MARATHON % twice), is_reported, flag)


class Options(Case):
    def build(self, fields):
        self.cluster(more=SERVICE.format(fields))
        return self.herdc("build")

    def flags(self, fields):
        self.assert_code(self.build(fields), 0)
        return re.findall(r"^    (--.*)$", (self.directory / "generated/demo/core/box.sh").read_text(), re.MULTILINE)

    def test_gpus(self):
        for value, flag in ('"all"', "all"), ("2", "2"), ('{ capabilities = ["video"] }', "'all,capabilities=video'"):
            self.assertIn(f"--gpus={flag}", self.flags(f"gpus = {value}"))

    def test_log_limits_follow_the_driver(self):
        for driver, expected in (("local", ["max-size=10m", "max-file=3"]), ("none", []),
                                 ("journald", ["cache-max-size=10m", "cache-max-file=3"])):
            flags = [flag for flag in self.flags(f'log {{ driver = "{driver}" }}') if flag.startswith("--log-")]
            self.assertEqual(flags, [f"--log-driver={driver}", *(f"--log-opt={option}" for option in expected)])

    def test_privileged_needs_its_own_suppression(self):
        self.assertEqual(self.flags("privileged = false"), self.flags(""))
        self.assertIn("[HERD4178]", self.build('privileged = true, allow HERD4179 because "a test"').err)
        self.assertIn("--privileged=true", self.flags('privileged = true, allow HERD4178 because "a test"'))

    def test_jobs_have_the_same_rules(self):
        job = 'job once {{ image = debian, on = "ops1", memory = 64MiB, cpus = 0.1, {} }}\n'
        for fields, code in ("privileged = true", "HERD4178"), ('docker_flags = ["--rm"]', "HERD6088"):
            self.cluster(more=job.format(fields))
            self.assert_one(self.herdc("build"), code)

    def test_a_suppression_covers_one_instance_of_a_component(self):
        self.cluster(more="component " + SERVICE.format("privileged = true") +
                     'service one from box { allow HERD4178 because "a test" }\nservice two from box {}\n')
        result = self.herdc("build")
        self.assert_one(result, "HERD4178")
        self.assertIn("`two` is privileged", result.err)

    def test_no_suppression_lets_a_flag_bypass_a_rule(self):
        for flag in ("--privileged", "--privileged=1", "--volume=/:/host", "-v/:/host",
                     "--mount=type=bind,src=/,dst=/host", "--volumes-from=web", "--use-api-socket", "--device=/dev/sda",
                     "--net=host", "--publish=80:80", "-P", "--env-file=/etc/app.env", "--entrypoint=docker",
                     "--label=org.herdc.service=web", "--restart=no", "--pull=always", "--platform=linux/arm64",
                     "--name=web", "--rm", "--", "debian:12", "--pid", ""):
            with self.subTest(flag):
                result = self.build(f'docker_flags = ["{flag}"], {ALLOW_ALL}')
                self.assert_code(result, 1)
                self.assertEqual(re.findall(r"error\[(\w+)\]", result.err), ["HERD6088"])

    def test_errors(self):
        for fields, code in (
                ('docker_flags = ["--storage-opt=password=hunter2xyz"]', "HERD4116"),
                ('docker_flags = ["--storage-opt=url=https://me:hunter2@far/"]', "HERD4152"),
                ('docker_flags = ["--security-opt=no-new-privileges=false"]', "HERD4179"),
                ('docker_flags = ["--of-a-later-docker=1"]', "HERD4179"),
                ('log { driver = "splunk", options { "splunk-token" = "176FCEBF-4CF5" } }', "HERD4116"),
                ('log { options { "max-size" = "1m" } }', "HERD6016"),
                ('log { driver = "none", options { tag = "a" } }', "HERD6016"),
                ('devices = ["/dev"]', "HERD4179"),
                ('devices = ["/dev/nvme0n1"]', "HERD4179"),
                ('devices = ["/dev/ttyS0:/dev/modem"]', "HERD6016"),
                ("gpus = 0", "HERD3028"),
                ("gpus { count = 1, ids = [0] }", "HERD6016"),
                ('extra_hosts { far = "far.example.com" }', "HERD3005"),
                ('extra_hosts { ops1 = "10.9.9.9" }', "HERD6016"),
                ('links = [web], extra_hosts { web = "10.9.9.9" }', "HERD6016"),
                (f'hostname = "{"a" * 40}.{"b" * 40}"', "HERD3028")):
            with self.subTest(fields):
                self.assert_one(self.build(fields), code)

    def test_compose_fields_have_hints(self):
        self.assertIn('docker_flags = ["--pid=host"]', self.build('pid = "host"').err)
        self.assertIn("did you mean `ids`?", self.build("gpus { device_ids = [0] }").err)

    def test_plan_lists_repeated_flags(self):
        self.cluster(more=SERVICE.format('docker_flags = ["--group-add=adm", "--group-add=video"]'))
        git = "git init -q && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm First"
        self.assert_code(self.herdc("build", shell=f'"$@" && {git}'), 0)
        self.cluster(more=SERVICE.format('docker_flags = ["--group-add=audio", "--group-add=video"]'))
        out = self.herdc("plan").out
        self.assertIn("group-add", out)
        self.assertIn("audio", out)


main()
