"""Does what the guides do with a service with every kind of workload. Each test has all rows of WORKLOADS in one
cluster, and expects the same answer for each, or a message about what its engine lacks."""
import json
import re
import shutil
from typing import NamedTuple

import yaml

from fake_hosts import History
from herdc import ROOT, main


class Workload(NamedTuple):
    name: str
    kind: str
    engine: str  # also the name of the scheduler; empty on a host
    definition: str  # its generated file
    on_change: str  # what a plan calls the effect of a new image, variable or file
    schedule: str = ""
    lacks: tuple = ()


DAILY = "0 3 * * *"
WORKLOADS = [
    Workload("host-service", "service", "", "core/host-service.sh", "replace"),
    Workload("host-once", "job", "", "core/host-once.sh", "run"),
    Workload("host-daily", "job", "", "core/host-daily.sh", "update in place", DAILY),
    Workload("marathon-app", "app", "marathon", "marathon/marathon-app.json", "replace",
             lacks=("secret in a string", "logs")),
    Workload("chronos-daily", "job", "chronos", "chronos/chronos-daily.json", "update in place", DAILY,
             lacks=("secret variable", "secret file", "secret in a string", "config", "logs")),
    Workload("nomad-app", "app", "nomad", "nomad/nomad-app.json", "replace"),
    Workload("nomad-once", "job", "nomad", "nomad/nomad-once.json", "run"),
    Workload("nomad-daily", "job", "nomad", "nomad/nomad-daily.json", "update in place", DAILY),
    Workload("pod-app", "app", "kubernetes", "kubernetes/kubernetes/apps/pod-app.yaml", "replace"),
    Workload("pod-once", "job", "kubernetes", "kubernetes/kubernetes/jobs/pod-once.yaml", "run"),
    Workload("pod-daily", "job", "kubernetes", "kubernetes/kubernetes/jobs/pod-daily.yaml", "update in place", DAILY),
]
SCHEDULED = [workload for workload in WORKLOADS if workload.engine]
# The launcher of Kubernetes runs on this machine, so the fake hosts cannot answer for it.
# integration/deploy_kubernetes tests its status and its rollback.
THROUGH_HOSTS = [workload for workload in WORKLOADS if workload.engine != "kubernetes"]

SMALL = 'image = std.debian.base, cpus = 0.1, memory = 64MiB, args = ["serve"]'
CLUSTER = f"""\
cluster demo {{ domain = "example.com", registry = "registry.example.com" }}
machines ops {{ hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }}
allow HERD4101 because "a test"
image code {{ dockerfile = "code/Dockerfile", replication = "stateless" }}
service db {{ {SMALL}, on = "ops1", ports {{ sql = {{ listen = 5432, PORT }} }} }}
service marathon {{ {SMALL}, on = "ops1", provides = "marathon", ports {{ http = 8080 }} }}
service nomad {{ {SMALL}, on = "ops1", provides = "nomad", ports {{ http = 4646, rpc = 4647 }} }}
app chronos {{ {SMALL}, on = marathon, provides = "chronos", ports {{ http = 4400 }}, allow HERD4158 because "a test" }}
"""
AGENTS = f"""\
service masters {{ {SMALL}, on = "ops1", provides = "mesos-master", output zk = "zk://ops1:2181/mesos" }}
agents cattle {{ hosts = "cow1", address = "10.0.1.1", masters = masters, allow HERD6220 because "a test" }}
agents workers {{ hosts = "worker1", address = "10.0.2.1", masters = nomad
  package {{ repository = "https://apt.example.com", suite = "trixie", name = "nomad" }}
  allow HERD7001 because "a test" }}
"""
KUBERNETES = 'kubernetes kubernetes { context = "test", namespace = "shop", nodes = ["10.0.3.1"] }\n'
SECRET = "secret password { generate = true }\n"


def having(feature):
    return [workload for workload in WORKLOADS if feature not in workload.lacks]


def names(workloads):
    return {workload.name for workload in workloads}


class Workloads(History):
    def setUp(self):
        super().setUp()
        self.write("code/Dockerfile", "FROM std.debian.base\nUSER 1000\n")
        self.write("code/main.sh", "one")
        self.write("conf/main.conf", "one")

    def declare(self, fields="", workloads=WORKLOADS, port='allow_from = "cluster"', more=AGENTS, image="code"):
        lines = [CLUSTER.replace("PORT", port), more]
        if any(workload.engine == "kubernetes" for workload in workloads):
            lines.append(KUBERNETES)
        for workload in workloads:
            own = [f"on = {workload.engine}" if workload.engine else 'on = "ops2"', f"image = {image}", "cpus = 0.1",
                   "memory = 64MiB", workload.schedule and f'schedule = "{workload.schedule}"', fields]
            lines.append(f"{workload.kind} {workload.name} {{ {', '.join(filter(None, own))} }}\n")
        self.write("cluster.herd", "".join(lines))

    def definition(self, workload):
        return (self.directory / "generated/demo" / workload.definition).read_text()

    def host_entries(self, workload):
        """Returns each "NAME:ADDRESS" that the engine adds to /etc/hosts."""
        text = self.definition(workload)
        if not workload.engine:
            return re.findall(r"(?m)^ +(?:--add-host=)?([\w.-]+:\d+(?:\.\d+){3})$", text)
        if workload.engine == "nomad":
            return json.loads(text)["Job"]["TaskGroups"][0]["Tasks"][0]["Config"].get("extra_hosts", [])
        if workload.engine == "kubernetes":
            spec = list(yaml.safe_load_all(text))[-1]["spec"]
            aliases = spec.get("jobTemplate", {"spec": spec})["spec"]["template"]["spec"].get("hostAliases", [])
            self.assertEqual(len({alias["ip"] for alias in aliases}), len(aliases), "the API rejects a repeated ip")
            return [f"{name}:{alias['ip']}" for alias in aliases for name in alias["hostnames"]]
        container = json.loads(text)["container"]
        return [option["value"] for option in container.get("docker", container).get("parameters", [])
                if option["key"] == "add-host"]

    def reported(self, code):
        """Returns the workloads on whose lines `herdc check` reports `code`."""
        lines = (self.directory / "cluster.herd").read_text().splitlines()
        report = self.herdc("check", "--format", "short")
        found = re.findall(rf"(?m)^cluster\.herd:(\d+):\d+: \w+\[{code}\]", report.out + report.err)
        return {lines[int(number) - 1].split()[1] for number in found} & names(WORKLOADS)

    def planned(self, edit):
        """Returns the action for each workload that `edit` changes."""
        before = self.state / "before"
        shutil.rmtree(before, ignore_errors=True)
        shutil.copytree(self.directory, before)
        edit()
        [cluster] = json.loads(self.run_command("plan", "--from", before, "--format", "json").out)["clusters"]
        return {step["name"]: step["action"] for step in cluster["steps"] if step["name"] in names(WORKLOADS)}

    def assert_changes_all(self, edit, workloads=WORKLOADS):
        self.assertEqual(self.planned(edit), {workload.name: workload.on_change for workload in workloads})

    def test_the_table_has_every_engine(self):
        traits = (ROOT / "compiler/model/schema/engines.h").read_text().split('EngineTraits{.name = "')[1:]
        declared = {(entry.partition('"')[0], kind) for entry in traits for kind in ("app", "job")
                    if f".runs_{kind}s = true" in entry}
        self.assertEqual({(workload.engine, workload.kind) for workload in SCHEDULED}, declared)

    # --- Addresses ---

    def test_names_resolve(self):
        host, service = "ops1:10.0.0.1", "db:10.0.0.1"
        child = "image child { base = code, env { DB = db.ports.sql.%s } }\n"
        for fields, image, entries in (
                ('env { DB = join(db.ports.sql.endpoints, ",") }', "", {host}),
                ("env { DB = db.ports.sql.endpoint }", "", {service}),
                ("env { DB = db.name, OTHER = db.hosts[0].name }", "", {host, service}),
                ("args = [db.name]", "", {service}),
                ("", child % "endpoints[0]", {host}),
                ("", child % "endpoint", {service})):
            self.declare(fields, more=AGENTS + image, image="child" if image else "code")
            self.assertNotIn("HERD4153", self.run_command("build").err)
            for workload in WORKLOADS:
                with self.subTest(workload.name, fields=fields, image=image):
                    self.assertLessEqual(entries, set(self.host_entries(workload)))

    def test_a_task_gets_only_the_names_that_it_needs(self):
        self.declare('env { PORT = db.ports.sql.listen, ADDRESS = db.hosts[0].address }')
        self.run_command("build")
        self.assertEqual([entry for workload in SCHEDULED for entry in self.host_entries(workload)], [])

        # An agent lists the hosts of the cluster itself, but a node of Kubernetes does not.
        self.declare('network = "host", allow HERD4110 because "a test", env { DB = db.ports.sql.endpoints[0] }')
        self.run_command("build")
        self.assertEqual({workload.engine for workload in SCHEDULED if self.host_entries(workload)}, {"kubernetes"})

    def test_an_address_that_cannot_work_is_reported(self):
        for value, port, code in (
                ("db.ports.sql.endpoint", "publish = false", "HERD6090"),
                ("db.ports.sql.endpoint", "host_port = 15432", "HERD6091"),
                ("db.ports.sql.endpoint", 'allow_from = "10.9.0.0/24"', "HERD6091"),
                ("db.ports.sql.endpoints[0]", 'allow_from = "10.9.0.0/24"', "HERD6091"),
                ("db.ports.sql.endpoints[0]", 'address = "127.0.0.1"', "HERD6091"),
                ('"db:5432"', 'allow_from = "cluster"', "HERD4153"),
                ('"sql://localhost:5432"', 'allow_from = "cluster"', "HERD4155"),
                ('"ops3:5432"', 'allow_from = "cluster"', "HERD4153")):
            with self.subTest(value, port=port):
                self.declare(f"env {{ DB = {value} }}", port=port)
                self.assertEqual(self.reported(code), names(WORKLOADS))

        self.declare("env { DB = db.ports.sql.endpoint, ALL = db.ports.sql.endpoints[0] }",
                     port='allow_from = "10.0.0.0/22"')
        self.run_command("check")

    def test_a_part_of_a_longer_name_is_no_address(self):
        self.declare('env { URL = "https://\\(db.name).\\(cluster.domain)/", QUEUE = "\\(db.name)-jobs" }', SCHEDULED,
                     port="publish = false")
        self.run_command("build")
        self.assertEqual([entry for workload in SCHEDULED for entry in self.host_entries(workload)], [])

        self.declare('args = ["-h\\(db.name)"]', SCHEDULED, port="publish = false")
        self.assertEqual(self.reported("HERD6090"), names(SCHEDULED))

    def test_an_own_entry_decides_where_a_name_leads(self):
        jobs = [workload for workload in SCHEDULED if workload.kind == "job" and workload.engine == "kubernetes"]
        self.declare('env { DB = db.ports.sql.endpoint }, extra_hosts { db = "10.0.0.7" }', jobs,
                     port="publish = false")
        self.run_command("build")
        self.assertEqual([self.host_entries(job) for job in jobs], [["db:10.0.0.7"]] * len(jobs))

    def test_the_name_of_an_app_resolves_only_on_its_kubernetes(self):
        self.declare('env { API = "http://api:8080" }',
                     more=AGENTS + f"app api {{ {SMALL}, on = kubernetes, ports {{ http = 8080 }} }}\n")
        self.assertEqual(self.reported("HERD4153"), names(THROUGH_HOSTS))

    def test_the_name_of_a_proxy_needs_the_dns_of_the_cluster(self):
        self.declare("env { API = api.ports.http.endpoint }", more=f"""\
network lan {{ subnet = "10.0.0.0/24" }}
dns bind {{ on = ops }}
app api {{ {SMALL}, on = marathon, ports {{ http = {{ listen = 8080, service = 10000 }} }} }}
proxy edge {{ on = ops, service_ports {{ allow_from = ["cluster", "10.0.0.0/16", "172.16.0.0/12"] }} }}
""")
        self.assertEqual(self.reported("HERD4225"), names(WORKLOADS))

    def test_the_mesos_containerizer_takes_no_names(self):
        app = [workload for workload in WORKLOADS if workload.engine == "marathon"]
        for value, network, reported in (("endpoint", "host", names(app)), ("endpoints[0]", "bridge", names(app)),
                                         ("endpoints[0]", "host", set())):
            self.declare(f'containerizer = "mesos", network = "{network}", env {{ DB = db.ports.sql.{value} }}', app)
            self.assertEqual(self.reported("HERD4153"), reported)

    def test_a_sidecar_on_nomad_gets_the_names_too(self):
        nomad = [workload for workload in WORKLOADS if workload.engine == "nomad"]
        sidecar = 'Name = "side", Driver = "docker", Config = { image = code }, Env = { DB = db.ports.sql.endpoint }'
        self.declare(f"nomad {{ group {{ Tasks = [{{ {sidecar} }}] }} }}", nomad)
        self.run_command("build")
        for workload in nomad:
            tasks = json.loads(self.definition(workload))["Job"]["TaskGroups"][0]["Tasks"]
            self.assertEqual(tasks[1]["Config"]["extra_hosts"], ["db:10.0.0.1"])

    def test_a_download_cannot_use_the_name_of_a_service(self):
        app = [workload for workload in WORKLOADS if workload.engine == "marathon"]
        for place, reported in ((r"\(db.ports.sql.endpoint)", names(app)), (r"\(db.ports.sql.endpoints[0])", set()),
                                ("db@files.example.com/db:2", set())):
            self.declare(f'fetch = ["https://{place}/data.tar"]', app)
            self.assertEqual(self.reported("HERD4153"), reported)

    def plain_traffic(self, workload, value, **options):
        """Returns the severity of a finding about the connections of `workload` to a public `db`, or None."""
        self.declare(f"env {{ DB = {value} }}", [workload], **options)
        self.replace(r'"10.0.0.\(host.number)"', r'"198.41.0.\(host.number)"')
        found = re.search(rf"(\w+)\[HERD4209]: connections from `{workload.name}` to `db`", self.herdc("check").err)
        return found and found[1]

    def test_plain_traffic_to_a_public_address_is_reported(self):
        for workload in WORKLOADS:  # one at a time, because a server is reported only once
            for value in "db.ports.sql.endpoint", "db.ports.sql.endpoints[0]", r'"\(db.hosts[0].address):5432"':
                with self.subTest(workload.name, value=value):
                    self.assertEqual(self.plain_traffic(workload, value), "error")

    def test_encryption_does_not_cover_pods(self):
        for workload in WORKLOADS:
            self.declare("env { DB = db.ports.sql.endpoint }", [workload])
            self.replace(r'"10.0.0.\(host.number)"', r'"198.41.0.\(host.number)"')
            self.replace("cluster demo {", "cluster demo { encryption = true,")
            report = self.herdc("check").err
            self.assertEqual("HERD4209" in report, workload.engine == "kubernetes", workload.name)
            self.assertNotIn("set `encryption = true`", report)

    def test_a_sidecar_may_listen_on_localhost(self):
        pods = [workload for workload in WORKLOADS if workload.engine == "kubernetes"]
        self.declare('env { DB = "sql://localhost:5432" }, '
                     'kubernetes { pod { spec { containers = [{ name = "tunnel", image = code }] } } }', pods)
        self.assertNotIn("HERD4155", self.run_command("check").err)

    def test_raw_settings_may_put_an_app_on_the_network_of_its_host(self):
        app = [workload for workload in WORKLOADS if workload.engine == "marathon"]
        self.declare('env { DB = "sql://localhost:5432" }, marathon { networks = [{ mode = "host" }] }', app)
        self.assertEqual(self.reported("HERD4155"), set())

    def test_plain_traffic_of_a_task_needs_an_address(self):
        [app] = [workload for workload in WORKLOADS if workload.name == "nomad-app"]
        for value in "db.ports.sql.listen", r'"a report about \(db.name)"':
            self.assertIsNone(self.plain_traffic(app, value), value)
        self.assertIsNone(self.plain_traffic(app, "db.ports.web.endpoints[0]",
                                             port='allow_from = "cluster" }, web = { listen = 443, speaks = "https"'))
        self.assertEqual(self.plain_traffic(app, "db.ports.sql.endpoint", more=""), "warning")  # no known agent

    def test_only_hosts_have_links_and_networks(self):
        jobs = [workload for workload in WORKLOADS if workload.kind == "job"]
        for field in "links = [db]", 'networks = ["default"]':
            self.declare(field, jobs)
            self.assertEqual(self.reported("HERD5103"), names(jobs) & names(SCHEDULED))

    # --- Plans and the hook ---

    def test_new_code(self):
        self.declare()
        self.assertEqual(self.planned(lambda: None), {})
        self.assert_changes_all(lambda: self.write("code/main.sh", "before the first build"))

        def edit_and_build(text):
            self.write("code/main.sh", text)
            self.run_command("build", "--images")

        self.assert_changes_all(lambda: edit_and_build("the first build"))
        self.assertEqual(self.planned(lambda: None), {})
        self.assert_changes_all(lambda: self.write("code/main.sh", "after a build"))
        self.assert_changes_all(lambda: edit_and_build("another build"))

    def test_new_code_in_a_parent_image(self):
        self.declare(more=AGENTS + 'image child { base = code, labels { purpose = "a test" } }\n', image="child")
        self.assert_changes_all(lambda: self.write("code/main.sh", "two"))

    def test_new_code_in_a_sidecar(self):
        app = [workload for workload in WORKLOADS if workload.name == "pod-app"]
        self.declare('kubernetes { pod { spec { containers = [{ name = "side", image = code }] } } }', app,
                     image="std.debian.base")
        self.assert_changes_all(lambda: self.write("code/main.sh", "two"), app)

    def test_new_variable(self):
        self.declare("env { COLOR = 1 }")
        self.assert_changes_all(lambda: self.replace("COLOR = 1", "COLOR = 2"))

    def test_removal(self):
        self.declare()
        self.assertEqual(self.planned(lambda: self.declare(workloads=[])), dict.fromkeys(names(WORKLOADS), "remove"))

    def test_hook(self):
        self.declare("env { COLOR = 1 }")
        self.run_command("build")
        self.git("init")
        self.commit("Start")
        self.replace("COLOR = 1", "COLOR = 2")
        self.run_command("build")
        for first in range(0, len(WORKLOADS), 3):  # the message names three files
            paths = [workload.definition for workload in WORKLOADS[first:first + 3]]
            self.git("add", ".")
            self.git("restore", "--staged", *(f"generated/demo/{path}" for path in paths))
            refusal = self.run_command("check", "--staged", code=1).err
            self.assertEqual([path for path in paths if path not in refusal], [])
        self.git("add", ".")
        self.run_command("check", "--staged")

    # --- Secrets and configuration files ---

    def test_what_an_engine_lacks_is_refused(self):
        for feature, fields in (("secret variable", "env { PASSWORD = password }"),
                                ("secret file", "secrets = [password]"),
                                ("secret in a string", 'env { URL = "sql://app:\\(password)@example.com" }'),
                                ("config", 'config { mounts { "/etc/main" = "conf" } }')):
            with self.subTest(feature):
                self.declare(fields, more=AGENTS + SECRET)
                self.assertEqual(self.reported("HERD5103"), names(WORKLOADS) - names(having(feature)))
                self.declare(fields, having(feature), more=AGENTS + SECRET)
                self.run_command("check")

    def test_new_secret(self):
        workloads = having("secret variable")
        self.declare("env { PASSWORD = password }", workloads, more=AGENTS + SECRET)

        def store(value):
            self.run_command("secret", "set", "password", shell=f'echo {value} | "$@"')

        store("first-value")
        self.assertEqual(self.planned(lambda: store("second-value")).keys(), names(workloads))
        self.run_command("build")
        for path in filter(lambda path: path.is_file(), (self.directory / "generated").rglob("*")):
            self.assertNotIn(b"second-value", path.read_bytes(), path)

    def test_generated_secret(self):
        self.declare(image="std.debian.base", more=SECRET)
        self.replace("app nomad-app {", "app nomad-app { env { PASSWORD = password },")
        self.run_command("secret", "generate")
        self.assertTrue(self.run_command("secret", "get", "password").out)

    def test_new_configuration_file(self):
        self.declare('config { mounts { "/etc/main" = "conf" } }', having("config"))
        self.assertEqual(self.planned(lambda: self.write("conf/main.conf", "two")),
                         {workload.name: "restart" if workload.kind == "service" else workload.on_change
                          for workload in having("config")})

    # --- Commands that contact the cluster ---

    def report_workloads(self, **members):
        """Makes the launchers report each of their apps and jobs."""
        lines = [{"kind": workload.kind, "resource": workload.name, "id": workload.name, "scheduler": workload.engine,
                  "health": "healthy", **members} for workload in THROUGH_HOSTS if workload.engine]
        chronos = {"kind": "app", "resource": "chronos", "scheduler": "marathon", "health": "healthy"}
        launchers = [{"kind": "launcher", "resource": engine} for engine in ("marathon", "chronos", "nomad")]
        self.answer("probe", *lines, chronos, *launchers)

    def test_status_and_rollback(self):
        self.declare("env { COLOR = 1 }", THROUGH_HOSTS, more="", image="std.debian.base")
        self.report_workloads()
        self.deploy()
        releases = [(self.state / f"hosts/10.0.0.{number}/release").read_text() for number in (1, 2)]
        self.assertLessEqual(names(THROUGH_HOSTS), set(self.run_command("status").out.split()))

        self.replace("COLOR = 1", "COLOR = 2")
        self.report_workloads(action="update", changes=["COLOR"])
        rows = [line.split() for line in self.run_command("status", code=1).out.splitlines()]
        self.assertLessEqual(names(THROUGH_HOSTS), {row[1] for row in rows if row[-1:] in (["COLOR"], ["date"])})

        self.report_workloads()
        self.deploy()
        self.report_workloads(action="update", changes=["COLOR"])
        self.rollback("--wait=1", code=1)  # the fake launchers keep reporting the difference
        self.assertEqual([(self.state / f"hosts/10.0.0.{number}/release").read_text() for number in (1, 2)], releases)
        self.assertEqual(len(self.calls("launch")), 3)

    def test_status_shows_the_last_success_of_a_scheduled_job(self):
        self.declare(workloads=THROUGH_HOSTS, more="", image="std.debian.base")
        jobs = names(workload for workload in THROUGH_HOSTS if workload.engine and workload.kind == "job")
        time = "2027-01-05T03:00:00Z"
        for health, expected in ("succeeded", time), ("failed", "-"):
            self.report_workloads(health=health, last_run=time)
            rows = [line.split() for line in self.herdc("status", **self.variables).out.splitlines()]
            self.assertEqual({row[1]: row[3] for row in rows if row[2:3] == [time]}, dict.fromkeys(jobs, expected))

    def test_status_fails_if_kubernetes_does_not_answer(self):
        self.declare(workloads=[workload for workload in WORKLOADS if workload not in THROUGH_HOSTS], more="",
                     image="std.debian.base")
        self.write(f"{self.state}/bin/kubectl", '#!/bin/sh\necho "no answer" >&2\nexit 1\n').chmod(0o755)
        result = self.run_command("status", code=1)
        self.assertIn("cannot list the objects of kubernetes", result.out + result.err)

    def test_status_names_the_apps_that_it_cannot_see(self):
        self.source(more=f"app shop {{ {SMALL} }}\n")
        self.assertIn("the apps on marathon are not shown", self.run_command("status", code=1).err)

    def test_deploy_names_the_scheduler_that_has_no_host(self):
        self.source(more=f"app shop {{ {SMALL} }}\n")
        refusal = self.deploy("--only", "shop", code=1)
        self.assertIn("cannot deploy shop, because marathon has no hosts", refusal.out + refusal.err)

    def test_logs(self):
        self.declare(image="std.debian.base")
        for program in "ssh", "kubectl":
            self.write(f"{self.state}/bin/{program}", '#!/bin/sh\necho "no answer" >&2\nexit 255\n').chmod(0o755)
        for workload in WORKLOADS:
            with self.subTest(workload.name):
                lacks_logs = "logs" in workload.lacks
                result = self.run_command("logs", workload.name, code=2 if lacks_logs else 1)
                self.assertIn("in the Mesos sandbox" if lacks_logs else "no answer", result.out + result.err)


if __name__ == "__main__":
    main()
