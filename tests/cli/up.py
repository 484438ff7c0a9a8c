"""The Compose project of `herdc up`. tests/integration/commands/compose.sh runs it on a real engine."""
import os
import pty
import re
import select
import shutil
import subprocess
import tempfile

import yaml

from herdc import HERDC, ROOT, Case, main

SERVICE = """
service {name} {{
  image  = debian
  on     = {on}
  memory = 64MiB
  cpus   = 0.1
  {more}
}}
"""

SCHEDULERS = """
service nomad { image = debian, on = ops, memory = 64MiB, cpus = 0.1, provides = "nomad", ports { http = 4646 } }
kubernetes k8s { context = "prod", namespace = "shop", nodes = ["10.0.2.1"] }
"""


def service(name, more, on="ops.hosts[0]"):
    return SERVICE.format(name=name, on=on, more=more)


class Up(Case):
    def printed(self, *words):
        """Returns the services of the Compose file, and sets `self.result`."""
        self.result = self.herdc("up", "--print", *words)
        self.assert_code(self.result, 0)
        return yaml.safe_load(self.result.out)["services"]

    def example(self, name):
        shutil.copytree(ROOT / "examples" / name, self.directory, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("generated"))

    def without_docker(self, *words, status=0, **environment):
        """Runs herdc with a `docker` that only exits with `status`."""
        self.write("bin/docker", f"#!/bin/sh\nexit {status}\n").chmod(0o755)
        return self.herdc(*words, PATH=f"{self.directory}/bin:{os.environ['PATH']}",
                          XDG_STATE_HOME=str(self.directory / "state"), **environment)

    def test_web(self):
        self.example("web")
        before = self.files()
        services = self.printed("--port", "8123")
        self.assertEqual(self.files(), before)
        self.assertEqual(list(services), ["db", "edge", "migrate", "web.server1", "web.server2", "web.server3"])
        self.assertEqual(services["edge"]["ports"], ["127.0.0.1:8123:80/tcp"])
        self.assertEqual(services["db"]["ports"], ["127.0.0.1::5432/tcp"])
        self.assertEqual(services["web.server2"]["depends_on"],
                         {"db": {"condition": "service_healthy"},
                          "migrate": {"condition": "service_completed_successfully"}})
        self.assertNotIn("/srv", self.result.out)
        self.assertIn("scheduled or manual job: backup, restore\n", self.result.err)

    def test_compose_does_not_wait_for_the_default_interval_of_a_check(self):
        self.example("web")
        services = self.printed()
        for name in "db", "edge", "web.server1":  # the check of a service, of a recipe and of a Dockerfile
            self.assertEqual(services[name]["healthcheck"]["interval"], "2s")

    def test_another_interval_is_kept(self):
        self.cluster(more=service("slow", 'health { command = ["true"], interval = 20s }'))
        self.assertEqual(self.printed()["slow"]["healthcheck"]["interval"], "20s")

    def test_apps_run_without_their_scheduler(self):
        self.example("factual")
        services = self.printed()
        self.assertEqual(list(services), ["edge", "postgis.task1", "web.task1", "web.task2"])
        self.assertEqual(services["web.task2"]["environment"]["PORT0"], "8080")
        left_out = re.findall(r"[\w-]+", " ".join(re.findall(r"Left out.*: (.*)", self.result.err)))
        self.assertLessEqual({"cattle", "chronos", "hello", "marathon", "mesos-master", "zookeeper"}, set(left_out))

    def test_an_app_on_two_schedulers_runs_once_and_before_their_jobs(self):
        self.cluster(more=SCHEDULERS + """
            job migrate { on = nomad, image = debian, entrypoint = ["sh", "-c"], args = ["echo $A"], env { A = 1 } }
            job report { on = k8s, image = debian, schedule = "0 3 * * *" }
            app shop { on = [nomad, k8s], image = debian, instances = 9, memory = 64MiB, cpus = 0.1, \
ports { http = 8000 } }
            app next { on = k8s, image = debian, memory = 64MiB, cpus = 0.1, ports { http = 8000 } }
            proxy edge {
              on = ops
              route "shop.example.com" { targets = [{ to = shop.ports.http, weight = 9 }, { to = next.ports.http }] }
            }""")
        services = self.printed()
        self.assertEqual(list(services)[:6],
                         ["edge", "migrate.job", "next.task1", "shop.task1", "shop.task2", "shop.task3"])
        job = services["migrate.job"]
        self.assertEqual((job["entrypoint"], job["command"], job.get("restart")), (["sh"], ["-c", "echo $$A"], None))
        self.assertNotIn("MARATHON_APP_ID", services["shop.task1"]["environment"])
        self.assertEqual(services["shop.task1"]["networks"], {"default": {"aliases": ["shop"]}})
        self.assertIn("scheduled or manual job: report\n", self.result.err)
        self.without_docker("up", status=1)
        [script], [config] = (list(self.directory.glob(f"state/**/{name}")) for name in ("run.sh", "edge.cfg"))
        self.assertRegex(script.read_text(), r"(?s)start next.task1\n.*await_routes edge .*run_job migrate.job\n")
        self.assertEqual(re.findall(r"server \S+ (\S+):8000 check weight (\d+)", config.read_text()),
                         [("shop.task1", "3"), ("shop.task2", "3"), ("shop.task3", "3"), ("next.task1", "1")])

    def test_a_job_on_a_scheduler_keeps_its_files_and_its_isolation(self):
        self.cluster(more=SCHEDULERS + """
            job seed {
              on = nomad, image = debian, args = ["seed"], network = "none", hostname = "seeder"
              config { to = "/etc/seed", content { "seed.conf" = "rows=3" } }
            }""")
        job = self.printed()["seed.job"]
        self.assertEqual((job["network_mode"], job["hostname"]), ("none", "seeder"))
        [mount] = job["volumes"]
        self.assertEqual((mount["target"], mount["read_only"]), ("/etc/seed/seed.conf", True))
        self.without_docker("up", status=1)
        [file] = self.directory.glob("state/**/" + mount["source"][2:])
        self.assertEqual(file.read_text(), "rows=3")

    def test_pods_keep_their_port_numbers(self):
        self.cluster(more=SCHEDULERS + """
            app shop {
              on = k8s, image = debian, memory = 64MiB, cpus = 0.1
              ports { http = {}, admin = 8080, sql = { listen = 5432, service = 6000 } }
            }""")
        self.assertEqual(self.printed()["shop.task1"]["environment"]["PORTS"], "8081,8080,5432")
        self.assertIn("not to the `service` port: shop (sql)\n", self.result.err)

    def test_the_dns_name_of_an_app_leads_to_the_local_proxy(self):
        self.cluster(more=SCHEDULERS + """
            network lan { subnet = "10.0.0.0/24", upstream_dns = ["192.0.2.53"] }
            dns names { on = ops }
            app cache { on = nomad, image = debian, memory = 64MiB, cpus = 0.1, \
ports { redis = { listen = 6379, service = 10001 } } }
            proxy edge { on = ops, service_ports {} }""")
        source = self.directory / "cluster.herd"
        source.write_text(source.read_text().replace("registry.example.com", "10.0.0.9"))
        self.assertIn("cache.example.com", self.printed()["edge"]["networks"]["default"]["aliases"])

    def test_a_production_route_is_named(self):
        self.cluster(more=service("api", 'ports { http = 8000 }, env { URL = "https://www.example.com/" }')
                     + 'proxy edge { on = ops, route "www.example.com" { to = api.ports.http } }')
        self.printed()
        self.assertIn("route of the production proxy: api (URL)\n", self.result.err)

    def test_strings_are_not_interpolated(self):
        self.cluster(
            more=service("api", r"""env { A = "${X:-y} it's", B = "\(host.number)$ 'é'\n\t\\\u{1b}" }""", "ops"))
        self.assertEqual(self.printed()["api.ops2"]["environment"], {"A": "$${X:-y} it's", "B": "2$$ 'é'\n\t\\\x1b"})

    def test_hosts_become_containers(self):
        self.cluster(more=service("db", "ports { sql = { listen = 5432, host_port = 6432 } }") + service("api", """env {
            URL     = "postgres://\\(db.ports.sql.endpoints[0])/shop"
            ADDRESS = "10.0.0.1:6432"
            DB_HOST = db.hosts[0]
            NAME    = "ops1"
            NETWORK = "10.0.0.1/32"
            OTHER   = "10.0.0.3:25"
          }""", "ops.hosts[1]"))
        self.assertEqual(self.printed()["api"]["environment"], {
            "URL": "postgres://db:5432/shop", "ADDRESS": "db:5432", "DB_HOST": "db", "NAME": "ops1",
            "NETWORK": "10.0.0.1/32", "OTHER": "10.0.0.3:25"})
        self.assertIn("containers: api (ADDRESS), api (DB_HOST), api (URL)\n", self.result.err)
        self.assertIn("no matching container: api (OTHER)\n", self.result.err)

    def test_options_that_reach_the_machine_are_ignored_and_named(self):
        self.cluster(more=service("api", """network = "host"
            privileged = true
            devices = ["/dev/net/tun"]
            dns = ["10.0.0.53"]
            docker_flags = ["--cpu-shares=2"]
            log { driver = "journald" }
            allow HERD4110 because "a test"
            allow HERD4178 because "a test" """))
        self.assertEqual(set(self.printed()["api"]), {"image", "mem_limit", "memswap_limit", "networks",
                                                    "pids_limit", "restart", "security_opt", "stop_grace_period"})
        for field in 'network = "host"', "privileged", "devices", "dns", "docker_flags", "log.driver":
            self.assertIn(f"Ignores `{field}`: api\n", self.result.err)

    def test_the_builder_receives_a_build_secret(self):
        self.write("app/Dockerfile", "FROM debian\nRUN --mount=type=secret,id=npm make\n")
        self.cluster(more='secret token { from_env = "TOKEN" }\n'
                     'image own { dockerfile = "app/Dockerfile", build_secrets { npm = token } }\n'
                     'service api { image = own, on = ops.hosts[0], memory = 64MiB, cpus = 1 }')
        self.assertIn("need a local value: token\n", self.without_docker("up").err)
        self.write("bin/docker", """#!/bin/bash
            [[ $1 != image ]] || exit 1
            if [[ $* == *Arch* ]]; then echo amd64; elif [[ $* == *Version* ]]; then echo 20.10.0; fi
            [[ $* =~ --secret=id=npm,src=([^ ]+) ]] && rev "${BASH_REMATCH[1]}" && exit 1
            exit 0""").chmod(0o755)
        result = self.herdc("up", PATH=f"{self.directory}/bin:{os.environ['PATH']}",
                            HERD_SECRETS=str(self.write("local/token", "hunter2").parent),
                            XDG_STATE_HOME=str(self.directory / "state"))
        self.assertIn("2retnuh", result.out, result)

    def test_a_route_keeps_a_name_outside_the_cluster(self):
        self.cluster(more=service("api", "ports { http = 8000 }") + """proxy edge {
              on = ops
              route "a.example.com" { servers = ["api.example.net:80", "ops1.example.com:8000"] }
            }""")
        self.without_docker("up")
        self.assertRegex(next(self.directory.glob("state/**/edge.cfg")).read_text(),
                         r" api.example.net:80 check resolvers herd-dns .*\n.* api:8000 check resolvers docker ")

    def test_the_life_cycle_of_compose(self):
        self.cluster(more="".join([
            'secret key { mount_as = "KEY.pem" }',
            service("init", 'restart = "no", completes = true, secrets = [key]'),
            service("one", 'health { command = ["true"] }'),
            service("client", "after = [one]"),
            service("two", "after_start = [one]")]))
        services = self.printed()
        self.assertEqual(services["two"]["depends_on"], {"one": {"condition": "service_started"}})
        self.assertEqual(services["init"]["secrets"], ["key", {"source": "key", "target": "KEY.pem"}])
        self.without_docker("up", HERD_SECRETS=str(self.write("local/key", "a\nb\n").parent))
        script = next(self.directory.glob("state/**/run.sh")).read_text()
        self.assertEqual(re.findall(r"^  (\w+ (?:init|one|two|client))$", script, re.MULTILINE),
                         ["start_or_complete init", "launch one", "start two", "start one", "start client"])
        [copy] = self.directory.glob("state/**/secrets/key")
        self.assertEqual(copy.read_text(), "a\nb\n")

    def test_checks_do_not_run(self):
        self.cluster(more=service("api", 'checks { queue = ["true"] }') + """
            image checked { base = std.debian.base, checks { queue = ["true"] } }
            service heir { image = checked, on = ops, memory = 64MiB, cpus = 1 }""")
        self.printed()
        self.assertRegex(self.result.err, "Ignores `checks`: (api, heir|heir, api)\n")

    def test_the_proxy_needs_no_certificate(self):
        self.cluster(more=service("api", "ports { http = 8000 }") + """secret key { from_env = "UNSET" }
            proxy edge {
              on = ops
              tls { acme { email = "ops@example.com", account_key = key } }
              route "www.example.com" { to = api.ports.http }
            }""")
        self.assertNotIn("secrets", self.printed()["edge"])
        self.assertIn("Ignores `tls`: edge\n", self.result.err)

    def test_down_before_up(self):
        self.cluster()
        result = self.without_docker("down")
        self.assert_code(result, 0)
        self.assertIn("Nothing to stop", result.out)


class Secrets(Case):
    """The `docker` of these tests succeeds, and lists the volumes in the file `volumes`."""

    def setUp(self):
        super().setUp()
        self.write("volumes", "")
        self.write("bin/docker", f"""#!/bin/sh
            case $* in
              "volume ls"*) cat {self.directory}/volumes ;;
              *"down "*--volumes) : >{self.directory}/volumes ;;
            esac""").chmod(0o755)
        self.state = self.directory / "state"
        self.variables = {"PATH": f"{self.directory}/bin:{os.environ['PATH']}", "XDG_STATE_HOME": str(self.state),
                          "XDG_CONFIG_HOME": self.enterContext(tempfile.TemporaryDirectory())}
        self.declare(password="generate = true")

    def declare(self, **secrets):
        blocks = "".join(f"secret {name} {{ {fields} }}\n" for name, fields in secrets.items())
        self.cluster(more=blocks + service("api", f"secrets = [{', '.join(secrets)}]"))

    def run_herdc(self, *words, code=0, **more):
        result = self.herdc(*words, **{**self.variables, **more})
        self.assert_code(result, code)
        return result

    def store(self, name):
        self.run_herdc("secret", "set", name, shell='echo deployed-value | "$@"')

    def given(self, **values):
        for name, value in values.items():
            self.write(f"local/{name}", value)
        return {"HERD_SECRETS": str(self.directory / "local")}

    def mounted(self, name):
        [path] = self.state.glob(f"**/secrets/{name}")
        return path.read_text()

    def copies(self, value):
        return [path for path in self.directory.rglob("*") if path.is_file() and value.encode() in path.read_bytes()]

    def test_a_generated_value_lasts_as_long_as_the_data(self):
        self.store("password")
        self.assertIn("new local values of password", self.run_herdc("up").err)
        self.assertEqual(self.copies("deployed-value"), [])
        first = self.mounted("password")
        self.assertRegex(first, r"\A[0-9a-f]{48}\Z")
        self.write("volumes", "rows\n")
        self.run_herdc("down")
        [kept] = self.copies(first)
        self.assertTrue(kept.is_relative_to(self.state))
        self.assertEqual((kept.stat().st_mode & 0o777, kept.parent.stat().st_mode & 0o777), (0o600, 0o700))

        self.declare(password="generate = true", added="generate = true")
        self.run_herdc("up")
        self.assertEqual(self.mounted("password"), first)
        self.assertNotEqual(self.mounted("added"), first)
        self.run_herdc("down", "--volumes")
        self.assertEqual(self.copies(first), [])
        self.run_herdc("up")
        self.assertNotEqual(self.mounted("password"), first)

    def test_the_others_are_named_and_no_source_is_read(self):
        self.write("vault.yml", "$ANSIBLE_VAULT;1.1;AES256\n00\n")
        self.declare(password="generate = true", stored="", variable='from_env = "TOKEN"',
                     printed='command = ["touch", "has-run"]', sealed='vault { file = "vault.yml" }',
                     placed='file = "/etc/herd/secrets/placed"')
        self.store("stored")
        result = self.run_herdc("up", code=2, TOKEN="deployed-value")
        self.assertIn("need a local value: placed, printed, sealed, stored, variable\n", result.err)
        self.assertNotIn("--volumes", result.err)
        given = self.given(placed="a", printed="b", sealed="c", stored="d", variable="e")
        self.run_herdc("up", TOKEN="deployed-value", **given)
        self.assertEqual((self.mounted("stored"), self.mounted("variable")), ("d", "e"))
        self.assertEqual(self.copies("deployed-value"), [])
        self.assertFalse((self.directory / "has-run").exists())

    def test_an_answer_at_the_terminal_is_kept(self):
        self.declare(token="")
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        with subprocess.Popen([HERDC, "up"], cwd=self.directory, env={**os.environ, **self.variables},
                              stdin=terminal, stdout=subprocess.DEVNULL, stderr=terminal) as process:
            self.addCleanup(process.kill)
            shown = b""
            while b"Value of token: " not in shown and select.select([keyboard], [], [], 60)[0]:
                shown += os.read(keyboard, 4096)
            os.write(keyboard, b"typed\n")
            self.assertEqual(process.wait(60), 0, shown)
        self.run_herdc("down")
        self.run_herdc("up")
        self.assertEqual(self.mounted("token"), "typed")

    def test_a_given_value_is_only_in_a_private_directory_until_down(self):
        self.run_herdc("up", **self.given(password="hunter2"))
        [copy] = (path for path in self.copies("hunter2") if path.parent.name != "local")
        self.assertTrue(copy.is_relative_to(self.state))
        self.assertEqual(copy.parent.stat().st_mode & 0o777, 0o700)
        self.write("cluster.herd", "an error")
        self.run_herdc("down")
        self.assertFalse(copy.exists())

    def test_a_given_value_does_not_replace_the_kept_one(self):
        self.run_herdc("up")
        first = self.mounted("password")
        self.run_herdc("up", **self.given(password="hunter2"))
        self.assertEqual(self.mounted("password"), "hunter2")
        self.run_herdc("up")
        self.assertEqual(self.mounted("password"), first)

    def test_data_with_unknown_values_gets_no_new_one(self):
        self.write("volumes", "rows\n")  # as herdc 1.0.0 has left it
        for _ in range(2):
            self.assertIn("herdc down --volumes", self.run_herdc("up", code=2).err)
            self.run_herdc("up", **self.given(password="earlier"))
            self.assertEqual(self.mounted("password"), "earlier")
        self.run_herdc("down", "--volumes")
        self.run_herdc("up")
        self.assertRegex(self.mounted("password"), r"\A[0-9a-f]{48}\Z")

    def test_without_data_a_value_is_generated_after_a_given_one(self):
        self.run_herdc("up", **self.given(password="earlier"))
        self.run_herdc("up")
        self.assertRegex(self.mounted("password"), r"\A[0-9a-f]{48}\Z")

    def test_nothing_is_generated_for_a_run_that_cannot_start(self):
        self.assertIn("not a directory", self.run_herdc("up", code=2, HERD_SECRETS="misspelt").err)
        for name in "docker", "docker-compose":
            self.write(f"bin/{name}", "#!/bin/sh\nexit 1\n").chmod(0o755)
        self.assertIn("Compose 2 or later was not found", self.run_herdc("up", code=2).err)
        self.assertEqual(list(self.state.glob("**/*secrets")), [])


main()
