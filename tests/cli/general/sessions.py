"""Tests what `herdc exec`, `logs` and `run` give to a host, and what they let it print."""
import logs
from fake_hosts import Remote
from herdc import main

JOB = 'job report { image = debian, on = "ops1", schedule = "manual", args = ["true"] }\n'
EVIL = "\x1b]0;title\x07\rx\x9b"


class Sessions(Remote):
    def setUp(self):
        super().setUp()
        self.source(more=JOB)
        (self.state / "bin/ssh").rename(self.state / "bin/host")
        self.fake("ssh", 'echo "${*:1:$#-1}" >>"$STATE/ssh.log"; [[ $* != *deploy.sh* ]] || exec host "$@"; '
                         'echo herd:started; echo herd:succeeded >&2')

    def fake(self, program, script):
        self.write(f"{self.state}/bin/{program}", f"#!/bin/bash\n{script}\n").chmod(0o755)

    def assert_escaped(self, result):
        self.assertIn("title", result.out + result.err)
        self.assertTrue((result.out + result.err).replace("\n", "").isprintable(), result)

    def test_nothing_is_forwarded(self):
        """These options take precedence over ~/.ssh/config."""
        for words in ["exec", "site", "--", "id"], ["logs", "site"], ["run", "report"]:
            self.run_command(*words)
        for line in (self.state / "ssh.log").read_text().splitlines():
            self.assertLessEqual({"-oForwardAgent=no", "-oForwardX11=no", "-oClearAllForwardings=yes"},
                                 set(line.split()))

    def test_the_output_of_a_job_is_escaped(self):
        for status in 0, 1:
            self.answer("run_job", status=status, log=EVIL)
            self.assert_escaped(self.run_command("run", "report", code=status))

    def test_an_error_before_a_session_is_escaped(self):
        self.answer("identify", status=1, log=EVIL)
        self.assert_escaped(self.run_command("exec", "site", "--host=ops1", code=2))

    def test_logs_are_escaped(self):
        for program, script in logs.PROGRAMS.items():
            self.fake(program, script)
        self.assert_escaped(self.run_command("logs", "site", OUTPUT=f"at 0 '{EVIL}'; echo '{EVIL}'"))


if __name__ == "__main__":
    main()
