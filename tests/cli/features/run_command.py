"""Tests the `docker run` command at the top of each script. tests/light/cases/print.sh runs it with a real Docker."""
import subprocess

from herdc import Case, main

CLUSTER = """\
cluster demo {
  domain = "example.com"
  networks { back = { internal = true }, front = {}, outer = { external = true } }
}
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }
component service small { image = std.debian.base, on = ops, memory = 64MiB, cpus = 1 }
"""
NAMES_FILE = "--mount=type=bind,source=/var/lib/herd/mounted-hosts/box,target=/etc/hosts"


class Script(Case):
    def build(self, declarations):
        self.lock()
        self.write("cluster.herd", CLUSTER + declarations + "\n")
        self.assert_code(self.herdc("build"), 0)

    def words(self, variable, host="ops1"):
        """Returns the elements of a variable that the definition of `box` sets on a host."""
        script = self.directory / "generated/demo/core/box.sh"
        definitions = script.read_text().rstrip().rpartition("\n")[0]
        probe = script.with_name("probe.sh")
        probe.write_text(f"""{definitions}
            at_host {host}
            definition
            for word in ${{{variable}[@]+"${{{variable}[@]}}"}}; do printf '%s\\0' "$word"; done""")
        done = subprocess.run(["bash", probe], capture_output=True, text=True)
        probe.unlink()
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return [word for word in done.stdout.split("\0") if word]

    def flags(self, *prefixes, host="ops1"):
        return [word for word in self.words("run_command", host) if word.startswith(prefixes)]


class Commands(Script):
    def test_the_image_and_the_arguments_come_last(self):
        self.build('service box from small { args = ["--name=a b", host.name] }')
        command = self.words("run_command", "ops2")
        self.assertEqual(command[:6],
                         ["docker", "run", "--detach", "--name=box", "--pull=never", "--network=herd-demo"])
        self.assertEqual(command[-4], NAMES_FILE)
        self.assertRegex(command[-3], r"^docker.io/library/debian\S*@sha256:")
        self.assertEqual(command[-2:], ["--name=a b", "ops2"])

    def test_a_job_is_neither_restarted_nor_checked_and_has_its_names_as_flags(self):
        self.build('service db from small { on = "ops2", ports { sql = 5432 } }\n'
                   'job box { image = std.debian.base, on = "ops1", links = [db], args = ["true"] }')
        self.assertEqual(self.flags("--restart", "--no-healthcheck", "--mount"),
                         ["--restart=no", "--no-healthcheck=true"])
        self.assertIn("--add-host=db:10.0.0.2", self.flags("--add-host"))
        self.assertEqual(self.words("host_names"), [])

    def test_the_network_of_the_host(self):
        self.build('service box from small { network = "host", ports { http = 80 }, allow HERD4110 because "a test" }')
        self.assertEqual(self.flags("--network", "--publish", "--add-host"), ["--network=host"])

    def test_no_network_needs_no_names(self):
        self.build('service box from small { network = "none" }')
        self.assertEqual(self.flags("--network", "--mount"), ["--network=none"])

    def test_the_command_has_the_first_of_several_networks(self):
        for networks, first, all_networks in (
                ('"back", "front"', "herd-demo_internal_back", ["internal:back", "own:front"]),
                ('"front", "outer"', "herd-demo_own_front", ["own:front", "external:outer"]),
                ('"outer"', "outer", ["external:outer"]),
                ('"back", "default"', "herd-demo", ["default", "internal:back"])):
            with self.subTest(networks):
                self.build(f'service box from small {{ networks = [{networks}], aliases = ["one", "two"] }}')
                self.assertEqual(self.flags("--network"),
                                 [f"--network={first}", "--network-alias=one", "--network-alias=two"])
                self.assertEqual(self.words("networks"), all_networks)

    def test_a_link_has_an_address_only_where_the_service_is_remote(self):
        self.build('service db from small { on = "ops1", ports { sql = 5432 } }\n'
                   'service box from small { links = [db] }')
        self.assertNotIn("db:10.0.0.1", self.words("host_names", "ops1"))
        self.assertIn("db:10.0.0.1", self.words("host_names", "ops2"))
        self.assertEqual(self.flags("--add-host", host="ops2"), [])


class HealthChecks(Script):
    """The Docker client can only express a check that the image's /bin/sh runs."""

    def forms(self, image, dockerfile=""):
        self.write("app/Dockerfile", "FROM docker.io/library/debian:bookworm-20260824-slim\n" + dockerfile)
        self.build(f"{image}\n"
                   'service box from small { image = app, health { command = ["test", "a b", "$c"] } }')
        return self.flags("--health-cmd"), self.words("health_command")

    def assert_shell(self, *source):
        self.assertEqual(self.forms(*source), (["--health-cmd=exec test 'a b' '$c'"], []))

    def assert_no_shell(self, *source):
        self.assertEqual(self.forms(*source), ([], ['["CMD", "test", "a b", "$c"]']))

    def test_a_step_of_the_image_or_of_its_parent_proves_a_shell(self):
        self.assert_shell('image app { base = std.debian.base, steps = [{ run = "true" }] }')
        self.assert_shell('image parent { base = std.debian.base, steps = [{ run = "true" }] }\n'
                          'image app { base = parent }')

    def test_an_image_without_steps_may_have_none(self):
        self.assert_no_shell("image app { base = std.debian.base }")

    def test_dockerfiles(self):
        image = 'image app { dockerfile = "app/Dockerfile" }'
        self.assert_shell(image, "RUN true\n")
        for dockerfile in ('RUN ["/bin/true"]\n',
                           'RUN true\nSHELL ["/bin/bash", "-c"]\n',
                           "RUN --mount=type=tmpfs,target=/mnt true\n",
                           "RUN true\nFROM scratch\nCOPY --from=0 /bin/true /true\n"):
            with self.subTest(dockerfile):
                self.assert_no_shell(image, dockerfile)


class Variables(Script):
    def test_a_number_keeps_its_digits(self):
        self.build("service box from small { cpus = 1.0, env { GO = if host.number == 1 then 1.2 else 1.20 } }")
        self.assertEqual(self.flags("--cpus", "--env=GO", host="ops2"), ["--cpus=1", "--env=GO=1.20"])

    def test_a_name_is_never_evaluated(self):
        names = ["APP_BASE-URL", "1", "2FA", "Logging:Level", "a[$(touch${IFS}run)]", "`id`;'", "*", "é"]
        entries = ", ".join(f'"{name}" = "{i}-\\(host.name)"' for i, name in enumerate(names))
        self.build(f"service box from small {{ env {{ {entries} }} }}")
        wanted = {f"--env={name}={i}-ops2" for i, name in enumerate(names)}
        self.assertLessEqual(wanted, set(self.flags("--env=", host="ops2")))


if __name__ == "__main__":
    main()
