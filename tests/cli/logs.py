"""Tests `herdc logs`. A fake ssh runs the remote command locally, with a fake sudo, id and docker."""
import re
import time
from datetime import datetime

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
    # `at SECOND WORD...` prints a line of the log.
    "docker": 'at() { echo "2026-05-31T08:00:0$1Z ${*:2}"; }; eval "${OUTPUT:-at 0 docker $* on $TARGET}"',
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
        result = self.logs("site", OUTPUT=f'{both_started} && at 1 oops >&2 && printf %s "$(at 2 at $TARGET)"')
        self.assertCountEqual(result.out.splitlines(),
                              ["ops9  | at 10.0.0.9", "ops10 | at 10.0.0.10", "ops9  | oops", "ops10 | oops"])

    def test_one_host(self):
        self.assertEqual(self.logs("site", "--host", "ops9", "--tail", "0").out,
                         "docker logs --timestamps --tail=0 site on 10.0.0.9\n")

    def test_hosts_and_streams_are_merged_by_time(self):
        output = 'if [ $TARGET = 10.0.0.9 ]; then at 3 c; at 1.5 b >&2; else at 1.25 a; at 4 d; fi'
        self.assertEqual(self.logs("site", OUTPUT=output).out, "ops10 | a\nops9  | b\nops9  | c\nops10 | d\n")

    def test_logs_that_exceed_the_buffers_are_merged(self):
        output = 'seq -f "2026-05-31T08:00:00.%06gZ x" $((${TARGET##*.} - 8)) 2 20000'
        lines = self.logs("site", "--timestamps", OUTPUT=output).out.splitlines()
        self.assertEqual([int(line[-9:-3]) for line in lines], list(range(1, 20001)))

    def test_a_silent_host_does_not_hold_back_the_others(self):
        output = 'if [ $TARGET = 10.0.0.9 ]; then until [ -s out ]; do sleep 0.1; done; at 1 late; else at 2 early; fi'
        result = self.logs("site", "--timeout", "1", shell='"$@" >out; cat out', OUTPUT=output)
        self.assertEqual(result.out, "ops10 | early\nops9  | late\n")
        self.assertIn("ops9: no answer yet", result.err)

    def test_following_merges_the_existing_lines_first(self):
        output = 'case $TARGET$* in *9logs*--until*) at 2 b ;; *--until*) at 1 a ;; *9logs*) at 0 new ;; esac'
        self.assertEqual(self.logs("site", "--follow", OUTPUT=output).out, "ops10 | a\nops9  | b\nops9  | new\n")

    def test_a_host_cannot_use_the_prefix_of_another(self):
        output = r'[ $TARGET = 10.0.0.10 ] || { at 1 "$(printf "\rops10 | a")"; echo "ops10 | b"; }'
        result = self.logs("site", OUTPUT=output)
        self.assertEqual(result.out, "ops9  | \\u{d}ops10 | a\n")
        self.assertIn("ops9: ops10 | b\n", result.err)

    def test_since(self):
        output = 'echo "$*" >arguments; at 1 old; at 2 new'
        self.assertEqual(self.logs("lone", "--since", "2026-05-31T10:30:01.5+02:30", OUTPUT=output).out, "new\n")
        self.assertIn("--since=2026-05-31T08:00:01.500000000Z", (self.directory / "arguments").read_text())

        before = time.time()
        self.logs("lone", "--since", "1d1.5h30m", OUTPUT=output)
        since = re.search("--since=(.{26})", (self.directory / "arguments").read_text())[1]
        self.assertTrue(before <= datetime.fromisoformat(since + "+00:00").timestamp() + 26 * 3600 <= time.time())

    def test_grep_sees_only_the_text(self):
        output = 'at 1 Error one; at 2 no error; at 3 it is fine'
        self.assertEqual(self.logs("lone", "-t", "--grep", "(?i)^error|2026|is", OUTPUT=output).out,
                         "2026-05-31T08:00:01Z Error one\n2026-05-31T08:00:03Z it is fine\n")

    def test_previous(self):
        self.write("var/lib/herd/logs/demo/lone/1-id", "2026-05-31T08:00:01Z old\n2026-05-31T08:00:02Z crash\n")
        in_group = {"HERD_ROOT": str(self.directory), "REMOTE_UID": "docker"}  # the fake `id` also prints the groups
        self.assertEqual(self.logs("lone", "-p", "--since", "2026-05-31T08:00:02Z", **in_group).out, "crash\n")
        self.assertTrue((self.directory / "sudo.log").exists())
        self.assertIn("far1.example.org: the oldest kept log of lone is --previous=1",
                      self.logs("lone", "--previous=2", code=1, **in_group).err)

    def test_the_kept_logs_precede_the_present_one(self):
        self.write("var/lib/herd/logs/demo/lone/1-id", "2026-05-31T08:00:01.000000000Z one\n")
        self.write("var/lib/herd/logs/demo/lone/2-id", "Error response from daemon\n")
        self.write("var/lib/herd/logs/demo/lone/3-id", "2026-05-31T08:00:02.000000000Z two\n")
        for words, lines in [([], "one two three"), (["--tail", "2"], "two three"), (["--tail", "1"], "three"),
                             (["--since", "2026-05-31T08:00:02Z"], "two three")]:
            result = self.logs("lone", *words, HERD_ROOT=str(self.directory), OUTPUT="at 3 three")
            self.assertEqual((result.out.split(), "Error" in result.err), (lines.split(), False), words)

    def test_invalid_options(self):
        for value in "yesterday", "10", "1w", "2026-05-31", "2026-05-31T08:00:00", "2026-02-30T08:00:00Z", "":
            self.assertIn("--since: expected a duration", self.logs("site", "--since", value, code=2).err)
        for value in "(", "a)(b", r"(a)\1":
            self.assertIn("--grep: expected a regular expression", self.logs("site", "--grep", value, code=2).err)
        self.assertIn("as in --previous=2", self.logs("site", "--previous=0", code=2).err)
        self.assertIn("excludes", self.logs("site", "--previous", "--follow", code=2).err)

    def test_ssh_settings_and_sudo(self):
        self.assertEqual(self.logs("lone", "--host", "far1", "-i", "key", REMOTE_UID="1000").out,
                         "docker logs --timestamps lone on gate.example.org\n")
        self.assertRegex((self.directory / "sudo.log").read_text(), "^-n ")
        self.assertRegex((self.directory / "ssh.log").read_text(),
                         "-i key -oStrictHostKeyChecking=yes .* -oUser=deploy -oPort=2201 -oProxyJump=me@bastion:22 -- "
                         "gate.example.org\n")

    def test_following_ends_with_its_reader(self):
        result = self.logs("lone", "--follow", shell='"$@" | head -n 1',
                           OUTPUT="[[ $* != *--follow* ]] || while at 0 line; do sleep 0.1; done")
        self.assertEqual(result.out, "line\n")

    def test_following_a_silent_service_leaves_no_process(self):
        stop_and_wait = '"$@" & until [ -e started ]; do sleep 0.1; done; kill $!; timeout 20 flock held true'
        self.logs("lone", "--follow", shell=stop_and_wait,
                  OUTPUT="[[ $* != *--follow* ]] || flock held sh -c 'touch started; sleep 40'")

    def test_control_characters_are_escaped(self):
        result = self.logs("lone", OUTPUT=r"at 0 $'a\e[2J\tb\rc\xff\r'")
        self.assertEqual(result.out, "a\\u{1b}[2J\tb\\u{d}c\\xff\n")

    def test_unreachable_host_does_not_hide_the_others(self):
        result = self.logs("site", code=1, DOWN="10.0.0.9")
        self.assertEqual(result.out, "ops10 | docker logs --timestamps site on 10.0.0.10\n")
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

    def test_options_of_an_app_reach_its_launcher_and_grep_does_not_hide_an_error(self):
        self.write("cluster.herd", CLUSTER + NOMAD)
        result = self.logs("shop", "-pt", "--since", "2026-05-31T08:00:00Z", "--grep", "^x", REMOTE_UID="1000", code=1)
        self.assertIn("--logs shop --since=2026-05-31T08:00:00.000000000Z --previous=1 --timestamps",
                      (self.directory / "sudo.log").read_text())
        self.assertIn("nomad/launch.sh", result.err)  # this machine has no release

    def test_app_on_marathon(self):
        self.assertIn("Mesos sandbox", self.logs("chronos", str(ROOT / "examples/factual/cluster.herd"), code=2).err)


if __name__ == "__main__":
    main()
