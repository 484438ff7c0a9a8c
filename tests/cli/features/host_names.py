"""Tests fully qualified host names in the compiler, and how the generated scripts identify their host."""
import subprocess

from herdc import ROOT, Case, main

CLUSTER = """\
cluster demo { domain = "example.com" }
machines ops { hosts = HOSTS, address = "10.0.0.\\(host.number)" }
machines far { hosts = "web1.example.org", address = "10.0.1.1" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
service web { image = debian, on = ON, memory = 64MiB, cpus = 0.1, env { ID = host.ordinal } }
"""
PROGRAMS = {"hostname": 'echo "$NAME"', "ip": 'echo "2: eth0 inet $ADDRESS/24"', "docker": ""}


class HostNames(Case):
    def build(self, hosts='"web[1..2].dc7.example.com"', on="[ops, far]"):
        self.write("cluster.herd", CLUSTER.replace("HOSTS", hosts).replace("ON", on))
        if not (self.directory / "herd.lock").exists():
            self.lock()
        return self.herdc("build")

    def identify(self, name, address, script="core/web.sh", **variables):
        """Runs the script's definitions on a fake machine. Returns its host, "removed HOST" or an error."""
        for program, text in PROGRAMS.items():
            self.write(f"bin/{program}", f"#!/bin/sh\n{text}\n").chmod(0o755)
        path = self.directory / "generated/demo" / script
        definitions = path.read_text().rstrip().rpartition("\n")[0]
        start = {"core/web.sh": 'if is_former_host; then echo "removed $host"; exit; fi',
                 "machines/ops/prepare.sh": 'use_hosts_of "$group"'}.get(script, "")
        path.with_name("probe.sh").write_text(f'{definitions}\n{start}\nfind_host; echo "$host"\n')
        done = subprocess.run(["bash", path.with_name("probe.sh")], text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT,
                              env={"PATH": f"{self.directory}/bin:/usr/bin:/bin", "NAME": name,
                                   "ADDRESS": address, **variables})
        return done.stdout.strip()

    def test_short_name_and_address_identify_the_host(self):
        self.assert_code(self.build(), 0)
        self.assertEqual(self.identify("WEB1", "10.0.0.1"), "web1.dc7.example.com")
        self.assertEqual(self.identify("web1", "10.0.1.1"), "web1.example.org")
        self.assertEqual(self.identify("web2", "10.0.0.2", "machines/ops/prepare.sh"), "web2.dc7.example.com")
        self.assertEqual(self.identify("other", "10.0.1.1", HERD_HOST="web1.example.org"), "web1.example.org")
        self.assertIn("does not apply to host web1", self.identify("web1", "10.0.9.9"))

    def test_removed_host(self):
        self.build()
        self.assert_code(self.build(on="ops"), 0)
        self.assertEqual(self.identify("web1", "10.0.1.1"), "removed web1.example.org")
        self.assertEqual(self.identify("web1", "10.0.0.1"), "web1.dc7.example.com")

    def test_agent(self):
        self.write("cluster.herd",
                   (ROOT / "examples/factual/cluster.herd").read_text().replace("..00200]", "..00002].example.org"))
        self.write("herd.lock", (ROOT / "examples/factual/herd.lock").read_text())
        self.assert_code(self.herdc("build"), 0)
        (self.directory / "generated/factual-mesosphere").rename(self.directory / "generated/demo")
        self.assertEqual(self.identify("cow00002", "10.0.1.2", "slaves/cattle/provision.sh"), "cow00002.example.org")

    def test_errors(self):
        self.assertIn("as it is declared: `web2.dc7.example.com`", self.build(on='"web2"').err)
        self.assertIn("an IP address belongs in `address`", self.build(hosts='"10.0.0.1"').err)
        self.assertIn("remove the trailing dot", self.build(hosts='"web1.example.com."').err)


if __name__ == "__main__":
    main()
