"""Tests that the copy of a deployment, which each release has left on the workstation, restores only its sources."""
import json
import shutil

from changelog import RELEASES
from fake_hosts import History
from herdc import main


class Starter(History):
    def test_the_patch_spares_the_secrets_and_the_build_contexts(self):
        for release in RELEASES:
            with self.subTest(release.name):
                host = release / "host"
                self.directory = shutil.copytree(host / "project", self.state / release.name)
                shutil.copytree(host / "workstation/deployments", self.state / "local/herdc/deployments",
                                dirs_exist_ok=True)
                log = (host / "root/var/lib/herd/owners/e2e/commands/log").read_text()
                self.write(f"{self.state}/hosts/10.77.0.100/commands/log", log)
                self.replace('on       = "ops100"', 'on = "ops100"')

                patch = self.run_command("history", "--diff", json.loads(log.splitlines()[0])["id"]).out
                self.assertEqual([line for line in patch.splitlines() if line.startswith("+++")], ["+++ cluster.herd"])


if __name__ == "__main__":
    main()
