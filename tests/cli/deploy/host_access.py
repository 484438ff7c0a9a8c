"""Tests how herdc copes with what a host puts in its way: sudo, a firewall and other package managers."""
import json
import re

from herdc import main
from deploy.output import Output

# Source: sudo-rs 0.2.5, src/pam/rpassword.rs, which reads the password through the buffer of Rust's standard input.
SWALLOWING_SUDO = """
[[ $1 != -n ]] || { echo "sudo: a password is required" >&2; exit 1; }
[[ $(dd bs=8192 count=1 iflag=fullblock status=none | head -n 1) == "it's secret" ]] || { echo wrong >&2; exit 1; }
exec "${@:5}"
"""
SERVICES = """\
service api { image = debian, on = "ops1", memory = 64MiB, cpus = 0.1, network = "host"
  allow HERD4110 because "ufw filters it"
  ports { http = 9000, local = { listen = 9001, allow_from = "10.9.0.0/24" } } }
service db { image = debian, on = "ops1", memory = 64MiB, cpus = 0.1,
  ports { sql = { listen = 5432, host_port = 15432 } } }
service unused { image = debian, on = "ops1", memory = 64MiB, cpus = 0.1, ports { http = 9002 } }
service client { image = debian, on = "ops2", memory = 64MiB, cpus = 0.1, args = ["true"],
  env { API = api.ports.http.endpoints[0], DB = db.ports.sql.endpoints[0] } }
"""


class Sudo(Output):
    """The fake host answers the operations of a deployment. Other commands really run, as a user with sudo."""

    def setUp(self):
        super().setUp()
        self.fake("id", "echo 1000")
        self.fake("docker", "echo a line")
        script = f"{self.state}/var/lib/herd/releases/demo/services/site/core/site.sh"
        self.write(script, "#!/bin/sh\ncat\n").chmod(0o755)
        self.variables["HERD_ROOT"] = str(self.state)

    def connect(self, operation):
        self.wrap_ssh(f'[[ $* == *deploy.sh* ]] || exec sh -c "${{*: -1}}"; {operation}')

    def test_the_input_after_a_password_arrives(self):
        self.connect('[[ $* == *"sudo -k"* ]] || exit 1; read -r password; exec host "$@"')
        self.fake("sudo", SWALLOWING_SUDO)
        password = self.write(f"{self.state}/password", "it's secret\n")
        result = self.herdc("exec", "site", "--host=ops1", f"--sudo-password-file={password}", "--", "cat",
                            shell='echo input | "$@"', **self.variables)
        self.assert_code(result, 0)
        self.assertEqual(result.out, "input\n")

    def test_a_session_that_has_not_started_fails(self):
        self.connect('exec host "$@"')
        self.fake("sudo", "exit 0")
        session = self.run_command("exec", "site", "--host=ops1", "--", "cat", code=1)
        self.assertIn("has not run the command", session.err)
        self.assertIn("without its answer", self.run_command("logs", "site", code=1).err)

    def test_a_lost_exit_status_is_no_success(self):
        self.connect('host "$@"; exit 0')
        self.fake("sudo", '"${@:2}"; exit 0')
        self.fake("docker", "exit 1")
        self.assertIn("without its answer", self.run_command("logs", "site", code=1).err)
        for operation in "update", "deliver", "identify":
            self.answer(operation, status=1)
            self.assertIn("ops1", self.deploy(code=1).err)  # a session carries the status in its answer


class Blockers(Output):
    def setUp(self):
        super().setUp()
        self.source(more=SERVICES)
        self.answer("connect", shell="printf '10.0.0.1:%s\\n' 9000 9001 9002 15432")

    def answer_on_client(self, operation, **answer):
        self.write(f"{self.state}/hosts/10.0.0.2/{operation}.json", json.dumps(answer))

    def test_the_missing_rules_precede_the_error_of_a_client(self):
        self.answer_on_client("update", status=1, log="the app is unhealthy")
        errors = self.deploy(code=1).err
        self.assertRegex(errors, "(?s)error: ops1: a firewall keeps ops2 from port 9000 of api.*the app is unhealthy")
        self.assertCountEqual(re.findall("run: (.*)", errors),
                              ["ufw allow from 10.0.0.2 to any port 9000 proto tcp",
                               "ufw route allow from 10.0.0.2 to any port 5432 proto tcp"])
        self.assertIn("ufw allow from 10.0.0.2", self.run_command("status", code=1).err)

    def test_a_service_that_is_just_starting_is_not_blocked(self):
        answer = f"if [ -e {self.state}/tried ]; then printf '10.0.0.1:%s\\n' 9000 9001 9002 15432; fi"
        self.answer_on_client("connect", shell=f"{answer}; touch {self.state}/tried")
        self.answer_on_client("update", status=1)
        self.assertNotIn("firewall", self.deploy(code=1).err)

    def test_only_a_blocked_port_is_reported(self):
        self.answer_on_client("update", status=1)
        for answer in {"shell": "printf '10.0.0.1:%s\\n' 9000 15432"}, {"status": 255}:
            self.answer_on_client("connect", **answer)
            self.assertNotIn("firewall", self.deploy(code=1).err)
        self.answer_on_client("connect")
        self.answer("connect")  # the services are down
        self.assertNotIn("firewall", self.deploy(code=1).err)

    def test_a_success_shows_no_log_and_looks_for_no_firewall(self):
        self.answer("deliver", log="other output\n")
        self.assertNotIn("other output", self.deploy().out)
        self.assertEqual(self.calls("connect"), [])


if __name__ == "__main__":
    main()
