"""Runs each command of `herdc --help` once, and checks its effect. The files of `--extended` test them in depth."""
import json
import re

import yaml

from importing import converters as importing
import logs
from archives import BASE, docker_archive
from fake_hosts import Remote
from herdc import main

TOOL = 'image tool { base = debian, labels { purpose = "tool" } }\n'
JOB = 'job report { image = debian, on = "ops1", schedule = "manual", args = ["true"] }\n'


class Commands(Remote):
    def output(self, *words, **options):
        return self.run_command(*words, **options).out

    def read(self, name):
        return (self.directory / name).read_text()

    def fake(self, program, script):
        self.write(f"{self.state}/bin/{program}", f"#!/bin/bash\n{script}\n").chmod(0o755)

    def test_no_command_lacks_a_test(self):
        commands = re.findall(r"^  ([a-z]+)  +[A-Z]", self.output("--help"), re.MULTILINE)
        self.assertIn("deploy", commands)
        self.assertEqual([command for command in commands if not hasattr(self, f"test_{command}")], [])

    # Start a project

    def test_init(self):
        self.run_command("init", "shop", "--hosts", "web1=10.0.0.1")
        self.run_command("build", "shop")
        self.assertIn("hosts=(web1)", self.read("shop/generated/shop/core/web.sh"))

    def test_import(self):
        self.write("apps.json", json.dumps({"id": "/hello", "cmd": "sleep 60", "cpus": 1, "mem": 64}))
        self.write("new/.keep", "")
        self.run_command("import", "marathon", "apps.json", "--output", "new/cluster.herd")
        self.assertRegex(self.read("new/cluster.herd"), r"(?s)app hello \{.*sleep 60")

    def test_up(self):
        services = yaml.safe_load(self.output("up", "--print"))["services"]
        self.assertEqual([service["command"] for service in services.values()][0], ["sleep", "infinity"])

    def test_down(self):
        self.fake("docker", 'echo "$*" >>"$STATE/docker.log"')
        self.herdc("up", **self.variables)
        self.run_command("down")
        self.assertRegex("\n".join(self.docker("compose")), r" down\b")

    # Write and compile

    def test_build(self):
        self.run_command("build")
        self.assertIn("--memory=64m", self.read("generated/demo/core/site.sh"))

    def test_check(self):
        self.run_command("check")
        self.replace("on = ops", "on = opz")
        self.assertIn("did you mean `ops`?", self.run_command("check", code=1).err)

    def test_fmt(self):
        self.write("other.herd", "let   a=1")
        self.run_command("fmt", "other.herd")
        self.assertEqual(self.read("other.herd"), "let a = 1\n")

    def test_secret(self):
        self.source(more="secret token { generate = true }\n")
        self.run_command("secret", "generate")
        self.assertRegex(self.output("secret", "get", "token"), "^[0-9a-f]{48}$")

    def test_lock(self):
        self.write(f"{self.state}/bin/skopeo", importing.SKOPEO)
        self.source(image='"redis:7"')
        self.run_command("check", code=1)
        self.run_command("lock")
        self.run_command("check")

    def test_lsp(self):
        messages = [{"id": 1, "method": "initialize", "params": {"capabilities": {}}}, {"id": 2, "method": "shutdown"},
                    {"method": "exit"}]
        bodies = [json.dumps({"jsonrpc": "2.0", **message}) for message in messages]
        self.write("requests", "".join(f"Content-Length: {len(body)}\r\n\r\n{body}" for body in bodies))
        self.assertIn("hoverProvider", self.output("lsp", shell='"$@" <requests'))

    def test_test(self):
        self.source(more='test "small" { require site.memory < 1MiB }\n')
        self.assertIn("small", str(self.run_command("test", code=1)))
        self.replace("1MiB", "1GiB")
        self.run_command("test")

    # Review

    def test_audit(self):
        built = BASE.build("RUN make")
        self.write("built.tar", docker_archive(built))
        self.write("committed.tar", docker_archive(built.commit({"etc/app.conf": b"edited"})))
        (self.directory / "cluster.herd").unlink()
        self.run_command("audit", "built.tar")
        self.assertIn("HERD8003", str(self.run_command("audit", "committed.tar", code=1)))

    def test_blame(self):
        self.run_command("build")
        self.assertRegex(self.output("blame", "generated/demo/core/site.sh"), r"cluster.herd:5.*--memory=64m")

    def test_graph(self):
        self.assertIn("site", self.output("graph", "--format", "dot"))

    def test_lineage(self):
        self.source(image="tool", more=TOOL)
        self.assertRegex(self.output("lineage"), r"(?s)debian.*sha256:")

    def test_plan(self):
        self.write("old/cluster.herd", self.read("cluster.herd"))
        self.write("old/herd.lock", self.read("herd.lock"))
        self.replace('"infinity"', '"60"')
        self.assertRegex(self.output("plan", "--from", "old"), r"replace +service site on ops1 and ops2")

    # Deploy

    def test_deploy(self):
        self.deploy()
        self.assertEqual(self.hosts("update"), ["ops1", "ops2"])

    def test_history(self):
        self.deploy()
        self.assertRegex(self.output("history"), r"succeeded +deploy --yes")

    def test_rollback(self):
        self.deploy()
        self.replace("64MiB", "128MiB")
        self.deploy()
        self.run_command("rollback", "--yes")
        self.assertIn("--memory=64m", (self.state / "hosts/10.0.0.2/running/site").read_text())

    # Operate

    def assert_marked(self, state):
        self.assertEqual([(call["host"], call["arguments"]) for call in self.calls("mark")], [("ops1", [state])])

    def test_alerts(self):
        self.assertIn("the cluster has no alerts", self.run_command("alerts", "test", code=2).err)
        with open(self.directory / "cluster.herd", "a") as source:
            source.write('secret url { file = "/etc/herd/secrets/url" }\n'
                         'group alerts from std.prometheus.alerts { on = "ops1", webhook = url, heartbeat = url\n'
                         '  allow HERD4110 because "a test" }\n')
        self.run_command("alerts", "test")
        self.assertEqual([call["host"] for call in self.calls("test_alerts")], ["ops1"])

    def test_drain(self):
        self.deploy()
        self.run_command("drain", "ops1")
        self.assert_marked("drained")

    def test_undrain(self):
        self.deploy()
        self.run_command("undrain", "ops1")
        self.assert_marked("serving")

    def test_exec(self):
        (self.state / "bin/ssh").rename(self.state / "bin/host")
        # The fake host logs the command. Of the session itself, only the address and the remote command are printed.
        self.fake("ssh", 'if [[ $* == *deploy.sh* ]]; then exec host "$@"; fi; echo herd:started; echo "${*: -2}"')
        session = self.output("exec", "site", "--host", "ops2", "--", "id")
        self.assertRegex(session, r"(?s)^10.0.0.2 .*run_deployed.sh.* demo site ops2 --exec -- id")

    def test_logs(self):
        for program, script in logs.PROGRAMS.items():
            self.fake(program, script)
        self.assertEqual(self.output("logs", "site", "--host", "ops2"), "docker logs --timestamps site on 10.0.0.2\n")

    def test_reboot(self):
        self.deploy()
        self.assertRegex(self.output("reboot", "--dry-run", "--limit", "ops1"), r"reboot on ops1")
        self.assert_no_change()

    def test_reinstall(self):
        self.deploy()
        self.assertIn("it needs a `mac` and an `os`", self.run_command("reinstall", "ops1", "--yes", code=1).err)
        self.assert_no_change()

    def test_stop(self):
        self.deploy()
        self.run_command("stop", "site", "--limit", "ops2")
        self.assertEqual([(call["host"], call["arguments"][-1]) for call in self.calls("run_deployed")],
                         [("ops2", "--stop")])

    def test_start(self):
        self.deploy()
        self.run_command("start", "site")
        self.assertEqual(sorted(self.hosts("run_deployed")), ["ops1", "ops2"])
        self.assertIn("--start", self.calls("run_deployed")[0]["arguments"])

    def test_restart(self):
        self.deploy()
        self.run_command("restart", "site")
        self.assertEqual(self.hosts("run_deployed"), ["ops1", "ops2"])
        self.assertIn(" --restart=", " ".join(self.calls("run_deployed")[0]["arguments"]))

    def test_restart_fails_if_it_breaks_a_check(self):
        self.deploy()
        check = {"kind": "check", "resource": "site", "name": "queue", "failed": True, "summary": "it has stalled"}
        host = f"{self.state}/hosts/10.0.0.2"
        self.write(f"{host}/broken.json", json.dumps({"reports": [check]}))
        self.write(f"{host}/run_deployed.json", json.dumps({"shell": f"cp {host}/broken.json {host}/probe.json"}))
        failure = "ops2: site: check `queue` failed: it has stalled"
        self.assertIn(failure, self.run_command("restart", "site", "--wait", "1", code=1).err)
        repeated = self.run_command("restart", "site", "--wait", "1", code=1)  # it has not repaired the service
        self.assertIn(f"there before this deployment: {failure}", repeated.err)

    def test_run(self):
        self.source(more=JOB)
        self.run_command("run", "report")
        self.assertEqual(self.hosts("run_job"), ["ops1"])

    def test_status(self):
        self.run_command("status", code=1)
        self.deploy()
        self.assertRegex(self.output("status"), r"ops2 +site +healthy")

    # Get help

    def test_completion(self):
        complete = 'source <("$@"); COMP_WORDS=(herdc bu) COMP_CWORD=1; _herdc; echo "${COMPREPLY[@]}"'
        self.assertEqual(self.output("completion", "bash", shell=complete), "build\n")

    def test_explain(self):
        self.assertIn("a pin is missing", self.output("explain", "HERD7001"))

    def test_man(self):
        self.assertRegex(self.output("man"), r"(?m)^\.TH HERDC 1")

    def test_reference(self):
        self.assertIn("memory", self.output("reference", "service"))


if __name__ == "__main__":
    main()
