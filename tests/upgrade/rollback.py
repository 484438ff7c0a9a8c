"""Tests a rollback to a source that the releases accept, and that has errors for the present herdc.

The hosts are fakes.
"""
from fake_hosts import History
from herdc import main

HARM = """\
secret session-key { from_env = "KEY" }
service shop {
  image = debian, on = ops, memory = 64MiB, cpus = 0.1
  env { SECRET_KEY = "${session-key}", DEBUG = true == "true" }
}
"""
CODES = "HERD3040", "HERD4162"
ALLOWED = "".join(f'allow {code} because "a test"\n' for code in CODES)


class Harm(History):
    def setUp(self):
        super().setUp()
        self.variables["KEY"] = "a key"
        self.git("init")

    def deploy_as_released(self):
        """Leaves a commit and a copy of a deployment without the suppressions, and returns the commit."""
        self.source(more=HARM + ALLOWED)
        self.deploy()
        self.source(more=HARM)
        copy = max(self.state.glob("local/herdc/deployments/*/*.jsonl"))
        text = copy.read_text()
        copy.write_text(text.replace(ALLOWED.replace('"', '\\"').replace("\n", "\\n"), ""))
        self.assertNotEqual(copy.read_text(), text)
        refusal = self.deploy(code=2).err
        for code in CODES:
            self.assertIn(f"error[{code}]", refusal)
        return self.commit("Released")

    def deploy_correction(self):
        self.source(more=HARM.replace('"${session-key}"', "session-key").replace('"true"', "true"))
        self.deploy()
        self.assertNotIn("${session-key}", self.shop())

    def shop(self):
        return (self.state / "hosts/10.0.0.2/probed/shop").read_text()

    def test_the_copy_of_this_machine(self):
        self.deploy_as_released()
        self.deploy_correction()
        self.rollback()
        self.assertIn("${session-key}", self.shop())

    def test_a_commit_on_another_machine(self):
        commit = self.deploy_as_released()
        self.deploy_correction()
        self.commit("Correct it")
        self.elsewhere("rollback", "--yes", "--to", commit)
        self.assertIn("${session-key}", self.shop())

    def test_the_present_source_has_the_errors_too(self):
        self.deploy_as_released()
        self.source(more=HARM.replace("shop", "store") + ALLOWED)
        self.deploy()
        self.source(more=HARM.replace("shop", "store"))
        self.rollback()
        self.assertIn("shop", str(self.calls("probe")))

    def test_the_correction_is_compared_with_the_commit(self):
        self.deploy_as_released()
        self.source(more=HARM.replace('"true"', "true") + ALLOWED)
        self.assertIn("shop", self.run_command("plan").out)


if __name__ == "__main__":
    main()
