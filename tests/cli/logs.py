"""Tests `herdc logs`. A fake ssh runs the remote command locally, with a fake sudo, id and docker."""
import re

from herdc import ROOT, Case, main

CLUSTER = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops[9..10]", address = "10.0.0.\\(host.number)" }
machines far {
  hosts   = "far1.example.org"
  address = "10.0.1.1"
  ssh { host = "gate.example.org", user = "deploy", port = 2200 + host.number, jump_host = "me@bastion:22" }
}
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
service site { image = debian, on = ops, memory = 64MiB, cpus = 0.1 }
service lone { image = debian, on = far, memory = 64MiB, cpus = 0.1 }
"""
NOMAD = """\
service nomad { image = debian, on = ops, memory = 1GiB, cpus = 1, provides = "nomad", \
ports { http = 4646, rpc = 4647 } }
app shop { image = debian, cpus = 1, memory = 64MiB }
"""
PROGRAMS = {
    "ssh": 'echo "${*:1:$#-1}" >>ssh.log; export TARGET=${*: -2:1}; '
           '[[ $TARGET != "$DOWN" ]] || { echo refused >&2; exit 255; }; exec bash -c "${*: -1}"',
    "id": 'echo "${REMOTE_UID:-0}"',
    "sudo": 'echo "$*" >sudo.log; exec "${@:2}"',
    "docker": 'eval "${OUTPUT:-echo docker $* on $TARGET}"',
}


class Logs(Case):
    def setUp(self):
        super().setUp()
        self.write("cluster.herd", CLUSTER)
        for name, text in PROGRAMS.items():
            self.write(f"bin/{name}", f"#!/bin/bash\n{text}\n").chmod(0o755)

    def logs(self, *words, code=0, **variables):
        result = self.herdc("logs", *words, **{"PATH": f"{self.directory}/bin:/usr/bin:/bin", **variables})
        self.assert_code(result, code)
        return result

    def test_hosts_run_concurrently_and_lines_have_a_prefix(self):
        both_started = 'touch "$TARGET"; timeout 60 sh -c "until [ -e 10.0.0.9 -a -e 10.0.0.10 ]; do sleep 0.05; done"'
        result = self.logs("site", OUTPUT=f'{both_started} && echo oops >&2 && printf "at $TARGET"')
        self.assertCountEqual(result.out.splitlines(),
                              ["ops9  | at 10.0.0.9", "ops10 | at 10.0.0.10", "ops9  | oops", "ops10 | oops"])

    def test_one_host(self):
        self.assertEqual(self.logs("site", "--host", "ops9", "--follow", "--tail", "0").out,
                         "docker logs --follow --tail=0 site on 10.0.0.9\n")

    def test_ssh_settings_and_sudo(self):
        self.assertEqual(self.logs("lone", "--host", "far1", "-i", "key", REMOTE_UID="1000").out,
                         "docker logs lone on gate.example.org\n")
        self.assertRegex((self.directory / "sudo.log").read_text(), "^-n ")
        self.assertRegex((self.directory / "ssh.log").read_text(),
                         "-i key -oStrictHostKeyChecking=yes .* -oUser=deploy -oPort=2201 -oProxyJump=me@bastion:22 -- "
                         "gate.example.org\n")

    def test_following_ends_with_its_reader(self):
        result = self.logs("lone", "--follow", shell='"$@" | head -n 1', OUTPUT="while echo line; do sleep 0.1; done")
        self.assertEqual(result.out, "line\n")

    def test_control_characters_are_escaped(self):
        result = self.logs("lone", OUTPUT=r"printf 'a\e[2J\tb\rc\xff\r\n'")
        self.assertEqual(result.out, "a\\u{1b}[2J\tb\\u{d}c\\xff\n")

    def test_unreachable_host_does_not_hide_the_others(self):
        result = self.logs("site", code=1, DOWN="10.0.0.9")
        self.assertEqual(result.out, "ops10 | docker logs site on 10.0.0.10\n")
        self.assertEqual(re.findall("error.*", result.err), ["error: ops9: unreachable: refused"])

    def test_errors(self):
        self.assertIn("did you mean `site`?", self.logs("stie", code=2).err)
        self.assertIn("`site` does not run on `far1`", self.logs("site", "--host", "far1", code=2).err)
        self.assertIn("apt-get install openssh-client", self.logs("site", code=2, PATH=str(self.directory)).err)

    def test_no_logging_driver(self):
        self.write("cluster.herd", CLUSTER.replace("on = far,", 'on = far, log { driver = "none" },'))
        self.assertIn("its logging driver is `none`", self.logs("lone", code=2).err)

    def test_app_on_nomad_is_read_through_its_launcher(self):
        self.write("cluster.herd", CLUSTER + NOMAD)
        self.logs("shop", "--host", "ops10", "--tail", "5", REMOTE_UID="1000", code=1)  # this machine has no release
        self.assertIn("-- 10.0.0.10", (self.directory / "ssh.log").read_text())
        self.assertIn("/var/lib/herd/tree/demo/nomad/launch.sh --logs shop --tail=5",
                      (self.directory / "sudo.log").read_text())

    def test_app_on_marathon(self):
        self.assertIn("Mesos sandbox", self.logs("chronos", str(ROOT / "examples/factual/cluster.herd"), code=2).err)


if __name__ == "__main__":
    main()
