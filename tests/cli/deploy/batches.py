"""Tests that hosts, and independent steps, work at the same time. Each ends only once all the others have begun."""
import json
import re

from fake_hosts import History
from herdc import main

ADDRESSES = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
# meet NAME MEMBER COUNT: fails unless COUNT members arrive.
MEET = """#!/bin/sh
mkdir -p "$STATE/met/$1" && touch "$STATE/met/$1/$2"
exec timeout 20 sh -c 'until [ "$(ls "$0" | wc -l)" = "$1" ]; do sleep 0.02; done' "$STATE/met/$1" "$3"
"""


class Batches(History):
    def setUp(self):
        super().setUp()
        self.write(f"{self.state}/bin/meet", MEET).chmod(0o755)
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nUSER 1000\n")
        self.source("web", 'image web { dockerfile = "web/Dockerfile" }\n')
        self.replace("ops[1..2]", "ops[1..3]")
        self.replace("cpus = 0.1", "cpus = 0.1, ready = 0s, upgrade { batch_size = 3 }")
        self.deploy()

        self.write("web/page", "new")
        entry = (self.directory / "generated/demo/images/build.d/web.conf").read_text()
        reference = re.search(r"'web (\S+)'", entry)[1]
        report = {"kind": "service", "resource": "site", "action": "replace", "running": True, "health": "healthy",
                  "needs_image": True, "missing_images": [reference]}
        for address in ADDRESSES:  # only the first probe misses the image
            self.run_in(address, "probe", f"""
                [ -e "$STATE/probed-{address}" ] || echo '{json.dumps(report)}'
                touch "$STATE/probed-{address}"
                meet probe {address} 3""")

    def run_in(self, address, operation, shell):
        self.write(f"{self.state}/hosts/{address}/{operation}.json", json.dumps({"shell": shell}))

    def members(self):
        return {path.name: len(list(path.iterdir())) for path in (self.state / "met").iterdir()}

    def test_the_hosts_of_a_batch_take_each_step_together(self):
        operations = ["identify", "deliver", "count_layers", "load", "pull", "update"]
        for address in ADDRESSES:
            for operation in operations:
                self.run_in(address, operation, f"meet {operation} {address} 3")
        # One host has a layer already, so two archives are compressed.
        self.run_in(ADDRESSES[0], "count_layers", f"meet count_layers {ADDRESSES[0]} 3 && echo 1")
        self.write(f"{self.state}/bin/gzip", '#!/bin/sh\nmeet gzip $$ 2 && exec /bin/gzip "$@"\n').chmod(0o755)

        self.assertIn("~ site: replace on", self.deploy().out)
        self.assertEqual(self.members(), {"gzip": 2, "probe": 3, **dict.fromkeys(operations, 3)})

    def test_the_checkout_is_described_during_the_probe(self):
        self.git("init")
        self.commit("first")
        self.run_in(ADDRESSES[0], "probe", f"meet probe {ADDRESSES[0]} 3 && meet description probe 2")
        self.write(f"{self.state}/bin/git", f"""#!/bin/sh
            case $* in *diff-tree*) STATE='{self.state}' meet description git 2 || exit ;; esac
            exec /usr/bin/git "$@"
            """).chmod(0o755)

        self.deploy()
        self.assertIn("\npath cluster.herd\n", (self.state / "hosts" / ADDRESSES[0] / "revision").read_text())
        self.assertEqual(self.members()["description"], 2)


if __name__ == "__main__":
    main()
