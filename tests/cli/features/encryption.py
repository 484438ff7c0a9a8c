"""The exceptions to `encryption`, and how `herdc init` and `herdc plan` treat the setting."""
import re
import shutil

from herdc import ROOT, Case, main

HEAD = """\
cluster demo { domain = "example.com", encryption = true }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
"""
MACHINES = 'machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)", @ }\n'


class Encryption(Case):
    def exceptions(self):
        self.assert_code(self.herdc("build"), 0)
        settings = next(self.directory.glob("generated/*/machines/*/encryption.conf")).read_text()
        return re.findall(r"cleartext_servers\+=\('(.*)'\)", settings)

    def test_ssh_is_the_only_exception(self):
        git = 'service git { image = debian, on = "ops1", memory = 64MiB, cpus = 1, ports { ssh = 22 } }'
        for fields, more, expected in [
            ("", "", ["tcp 22:22 10.0.0.1/32 10.0.0.2/32"]),
            ("ssh { port = 2222 }", git, ["tcp 22:22 10.0.0.2/32", "tcp 2222:2222 10.0.0.1/32 10.0.0.2/32"]),
        ]:
            with self.subTest(fields):
                self.write("cluster.herd", HEAD + MACHINES.replace("@", fields) + more)
                self.lock()
                self.assertEqual(self.exceptions(), expected)

    def test_the_servers_that_install_a_host_are_exceptions(self):
        shutil.copytree(ROOT / "examples/factual", self.directory, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("generated"))
        source = (self.directory / "cluster.herd").read_text()
        self.write("cluster.herd", re.sub(r"(?m)^(cluster \S+ \{)", r"\1\n  encryption = true\n", source))
        ports = sorted(" ".join(line.split()[:2]) for line in self.exceptions())
        self.assertEqual(ports, ["tcp 22:22", "tcp 53:53", "tcp 8069:8069", "tcp 8180:8180", "udp 53:53",
                                 "udp 65000:65499", "udp 67:67", "udp 68:68", "udp 69:69"])

    def test_init_turns_it_on_for_public_addresses(self):
        for name, hosts, expected in [("a", "198.41.0.4,198.41.0.5", True), ("b", "10.0.0.1,10.0.0.2", False)]:
            with self.subTest(hosts):
                self.assert_code(self.herdc("init", name, "--hosts", hosts), 0)
                self.assertEqual("encryption = true" in (self.directory / name / "cluster.herd").read_text(), expected)
                result = self.herdc("check", name)
                self.assert_code(result, 0)
                self.assertNotIn("HERD4209", result.out + result.err)


if __name__ == "__main__":
    main()
