"""Tests that `herdc deploy` never overwrites a record that is damaged, or is from a later herdc."""
from fake_hosts import Remote
from herdc import main

DATABASE = """\
volume rows { host_path = "/srv/rows" }
service db { image = debian, on = "ops1", memory = 64MiB, cpus = 0.1, mounts { "/data" = rows } }
"""
LATER = "is from a later herdc"
DAMAGED = "sudo mv /var/lib/herd/owners/demo/record"


class Unreadable(Remote):
    def setUp(self):
        super().setUp()
        self.source(more=DATABASE)
        self.deploy()
        self.replace("infinity", "1000")
        # Every deployment locks the edge, which is the first host.
        self.first, self.second = (self.state / f"hosts/{address}/record" for address in ("10.0.1.1", "10.0.0.2"))
        self.intact = self.first.read_text()
        self.later = self.intact.replace(" v1 ", " v2 ")

    def assert_kept(self, path, text, message, *words):
        path.write_text(text)
        self.assertIn(message, self.deploy(*words, code=1).err)
        self.assert_no_change()
        self.assertEqual(path.read_text(), text)
        path.write_text(self.intact)

    def test_later_version(self):
        for path in self.first, self.second:
            self.assert_kept(path, self.later, LATER, "--take-over", "all")
        self.assert_kept(self.second, "9 v2\n{}", LATER, "--dry-run")

    def test_damage(self):
        for text in self.intact[:-9], "\0" * 99, "\n" + self.intact, "1 0\n{":
            self.assert_kept(self.second, text, DAMAGED, "--take-over", "all")

    def test_the_other_hosts_replace_a_record_that_was_set_aside(self):
        self.second.rename(self.state / "damaged-record")
        self.replace('on = "ops1"', 'on = "ops2"')
        self.assertIn("without its data on ops1", self.deploy(code=1).err)
        self.replace('on = "ops2"', 'on = "ops1"')
        self.deploy()
        self.assertEqual(self.first.read_text(), self.second.read_text())

    def test_an_excluded_host_keeps_its_record(self):
        self.first.write_text(self.later)
        self.replace('on = "ops1"', 'on = ["ops1", "ops2"], replication = "independent"')
        self.assertIn(f"{LATER}, so it is ignored", self.deploy("--limit", "ops2").err)
        self.assertEqual(self.first.read_text(), self.later)
        self.assertNotEqual(self.second.read_text(), self.intact)

    def test_an_excluded_host_has_the_only_record(self):
        for path in self.state.glob("hosts/*/record"):
            path.unlink()
        self.assert_kept(self.first, self.later, LATER, "--limit", "ops2")


if __name__ == "__main__":
    main()
