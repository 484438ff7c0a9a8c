"""`herdc init`, and the next step that commands print.

tests/scenarios/cases/deploy-quickstart.sh deploys the project.
"""
import json
import os
import subprocess

import yaml
from herdc import Case, main
from build.reviewable import failed_hooks

# Output of iproute2 6.1.
ROUTE = "192.0.2.1 via 10.0.2.2 dev eth0 src 10.0.2.15 uid 0 \\\\    cache"
ADDRESSES = """\
1: lo    inet 127.0.0.1/8 scope host lo
2: docker0    inet 172.17.0.1/16 brd 172.17.255.255 scope global docker0
3: eth0    inet 192.168.1.7/24 brd 192.168.1.255 scope global eth0"""


class Init(Case):
    def init(self, *words, route=ROUTE, addresses=ADDRESSES):
        programs = {"ip": f'case $3 in route) echo "{route}" ;; *) echo "{addresses}" ;; esac', "hostname": "echo Box",
                    "getent": '[ "$2" = web1.example.com ] && echo "10.0.0.9      STREAM $2"'}
        for name, body in programs.items():
            self.write(f"bin/{name}", f"#!/bin/sh\n{body}\n").chmod(0o755)
        return self.herdc("init", *words, PATH=str(self.directory / "bin"))

    def inventory(self, cluster):
        """Builds the project, which must be formatted and have no warnings, and returns its hosts' Ansible group."""
        result = self.herdc("build", "--quiet")
        self.assertEqual((result.code, result.err), (0, ""))
        self.assert_code(self.herdc("fmt", "--check", "cluster.herd"), 0)
        text = (self.directory / f"generated/{cluster}/ansible/inventory.yml").read_text()
        group = yaml.safe_load(text)["herd_hosts"]["children"]["herd_servers"]
        for variables in group["hosts"].values():
            self.assertEqual(variables.pop("herd_deployment"), cluster)
        return group

    def test_this_machine(self):
        result = self.init("My_Shop")
        self.assert_code(result, 0)
        self.assertIn("box (10.0.2.15)", result.out)
        self.assertRegex(result.out,
                         r"next: apt-get install docker.io skopeo\nnext: cd My_Shop\nnext: .*herdc deploy\n$")
        self.directory /= "My_Shop"
        self.assertEqual(self.inventory("my-shop")["hosts"], {"box": {"ansible_connection": "local"}})

    def test_the_project_compiles_and_has_a_plan_at_once(self):
        """PATH has neither skopeo nor git."""
        self.init("shop")
        self.directory /= "shop"
        for command in "check", "build", "plan":
            result = self.herdc(command, PATH="/nonexistent")
            self.assert_code(result, 0)
        self.assertRegex(result.out, r"add +service web on box")

    def test_without_a_default_route(self):
        self.assertIn("box (192.168.1.7)", self.init(route="").out)

    def test_without_an_address(self):
        result = self.init(route="", addresses="")
        self.assert_code(result, 2)
        self.assertIn("--hosts", result.err)

    def test_hosts(self):
        self.assert_code(self.init("web", "--hosts", "me@web1.example.com,me@db=10.0.0.2", "--hosts=me@10.0.0.3"), 0)
        self.directory /= "web"  # also the name of a service
        group = self.inventory("demo")
        self.assertEqual(group["vars"]["ansible_user"], "me")
        self.assertEqual({name: host["ansible_host"] for name, host in group["hosts"].items()},
                         {"web1.example.com": "10.0.0.9", "db-server": "10.0.0.2", "server3": "10.0.0.3"})

    def test_hosts_that_were_given_by_name_are_reached_by_name(self):
        self.assert_code(self.init("shop", "--hosts", "web1.example.com"), 0)
        self.directory /= "shop"
        self.assertFalse(self.inventory("shop")["hosts"]["web1.example.com"])

    def test_invalid_hosts(self):
        for hosts, reason in {"unknown": "unknown=ADDRESS", 'a"b=10.0.0.1': "invalid host",
                              "a=10.0.0.256": "four numbers", "127.0.0.1": "loopback", "a=10.0.0.1,b=10.0.0.1": "twice",
                              "x@10.0.0.1,10.0.0.2": "same user", "-x@10.0.0.1": "invalid host"}.items():
            result = self.init("shop", f"--hosts={hosts}")
            self.assert_code(result, 2)
            self.assertIn(reason, result.err)
            self.assertFalse((self.directory / "shop").exists())

    def test_the_password_is_random_and_encrypted(self):
        passwords = set()
        for name in "one", "two":
            self.assertEqual(self.init(name).out.count("password manager"), 1)
            password = self.herdc("secret", "get", "db-password", "--project", name).out
            self.assertRegex(password, "^[0-9a-f]{48}$")
            self.assertEqual(subprocess.run(["grep", "-rq", password, self.directory]).returncode, 1)
            passwords.add(password)
        self.assertEqual(len(passwords), 2)

    def test_each_project_has_its_own_id(self):
        self.init("one"), self.init("two")
        one, two = (json.loads((self.directory / name / "herd.lock").read_text())["project_id"]
                    for name in ("one", "two"))
        self.assertRegex(one, "^[0-9a-f]{32}$")
        self.assertNotEqual(one, two)

    def test_a_new_host_does_not_move_the_database(self):
        self.init("shop", "--hosts=web1=10.0.0.1,web2=10.0.0.2")
        self.directory /= "shop"
        source = (self.directory / "cluster.herd").read_text()
        self.write("cluster.herd", source.replace('    "web2"', '    "app3" = { address = "10.0.0.3" }\n    "web2"'))
        self.assertIn("app3", self.inventory("shop")["hosts"])
        usage = subprocess.check_output([self.directory / "generated/shop/core/db.sh", "--help"], text=True)
        self.assertIn("Hosts: web1\n", usage)

    def test_at_most_three_hosts_have_a_proxy(self):
        """Each proxy drains each server, so more would make a rolling update quadratic. unit/executor counts that."""
        top = self.directory
        for count in 3, 4, 12:
            self.directory = top
            hosts = [f"web{number}" for number in range(1, count + 1)]
            self.init(f"shop{count}", "--hosts", ",".join(f"{host}=10.0.0.{host[3:]}" for host in hosts))
            self.directory /= f"shop{count}"
            self.inventory(f"shop{count}")
            for service, expected in ("edge", hosts[:3]), ("web", hosts):
                text = (self.directory / f"generated/shop{count}/ansible/cluster.d/{service}.json").read_text()
                [entry] = (entry for entry in json.loads(text)["resources"] if entry["kind"] == "service")
                self.assertCountEqual(entry["hosts"], expected)

    def test_it_overwrites_nothing(self):
        self.write("shop/cluster.herd", "mine\n")
        self.assert_code(self.init("shop"), 2)
        self.assertEqual(os.listdir(self.directory / "shop"), ["cluster.herd"])
        self.assertEqual((self.directory / "shop/cluster.herd").read_text(), "mine\n")

    def init_ci(self, *words):
        home = self.directory / "home"
        return self.herdc("init", "--ci", *words, "--ssh-config", str(home / "config"), HOME=str(home),
                          XDG_STATE_HOME=str(home / "state"))

    def test_ci_pins_the_keys_that_this_machine_knows(self):
        key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl"
        known = self.write("home/known", f"10.0.0.1 {key}\n[bastion.example.com]:2222 {key}\n10.9.9.9 {key}\n")
        subprocess.run(["ssh-keygen", "-H", "-f", known], capture_output=True, check=True)
        self.write("home/config", f"UserKnownHostsFile {known}\nHost 10.*\n  ProxyJump jump\n"
                                  "Host jump\n  HostName bastion.example.com\n  Port 2222\n  User guest\n")
        subprocess.run(["git", "init", "--quiet", self.directory / "repository"], check=True)
        result = self.init_ci("github", "repository/my ops", "--hosts=web1=10.0.0.1,web2=10.0.0.2")
        self.assert_code(result, 0)
        self.assertIn("verify the host keys of 10.0.0.2,", result.out)

        project = self.directory / "repository/my ops"
        self.assertEqual((project / "ci/known_hosts").read_text(),
                         f"10.0.0.1 {key}\n[bastion.example.com]:2222 {key}\n")
        settings = subprocess.check_output(["ssh", "-TG", "-F", project / "ci/ssh_config", "jump"], text=True)
        self.assertLessEqual({"hostname bastion.example.com", "port 2222", "user guest"}, set(settings.splitlines()))
        workflow = yaml.safe_load((self.directory / "repository/.github/workflows/herdc.yml").read_text())
        self.assertEqual(workflow["defaults"]["run"]["working-directory"], "my ops")
        self.assertNotIn("secrets.", json.dumps({**workflow, "jobs": workflow["jobs"]["plan"]}))
        self.assertIn("HERD_VAULT_KEY", workflow["jobs"]["deploy"]["steps"][-1]["env"])
        files = [path for path in project.rglob("*") if path.is_file()]
        self.assertEqual([(path, hook) for path in files for hook in failed_hooks(path)], [])
        self.assertFalse([path for path in files if b"PRIVATE KEY" in path.read_bytes()])

    def test_ci_keeps_an_existing_pipeline_and_existing_signers(self):
        self.write("home/config", "")
        self.init("shop", "--hosts=10.0.0.1")
        self.write("shop/.gitlab-ci.yml", "mine\n")
        self.write("shop/herd.signers", "# ours\n")
        result = self.init_ci("gitlab", "shop")
        self.assert_code(result, 0)
        self.assertIn("add `ci/gitlab-ci.yml` to the `include`", result.out)
        self.assertEqual((self.directory / "shop/.gitlab-ci.yml").read_text(), "mine\n")
        self.assertRegex((self.directory / "shop/herd.signers").read_text(), r"^# ours\nci \S+ ssh-ed25519 \S+\n$")

    def test_a_cancelled_job_signals_herdc_and_keeps_the_key_until_it_ends(self):
        self.write("home/config", "")
        self.assert_code(self.init_ci("github", "shop", "--hosts=10.0.0.1"), 0)
        self.write("bin/herdc", "#!/bin/bash\ntrap 'sleep 0.1; ssh-add -l && exit 130' TERM\necho started\n"
                                "for _ in {1..50}; do sleep 0.1; done\n").chmod(0o755)
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.directory / "key"], check=True)
        variables = {"PATH": f"{self.directory}/bin:/usr/bin:/bin",
                     "HERD_SSH_KEY": (self.directory / "key").read_text()}
        with subprocess.Popen(["bash", "ci/deploy.sh"], cwd=self.directory / "shop", env=variables,
                              stdout=subprocess.PIPE, text=True) as script:
            self.assertEqual(script.stdout.readline(), "started\n")
            script.terminate()
            self.assertIn("ED25519", script.stdout.read())
        self.assertEqual(script.returncode, 130)

    def test_ci_needs_a_project_or_hosts(self):
        self.assert_code(self.init_ci("github", "shop"), 2)
        self.assertFalse((self.directory / "shop").exists())

    def test_the_next_step_is_printed_only_on_a_terminal(self):
        self.cluster()
        self.assertIn("next: run `herdc plan`", self.herdc("check", shell='script -qec "$*" /dev/null').out)
        self.assertNotIn("next:", str(self.herdc("check")))


if __name__ == "__main__":
    main()
