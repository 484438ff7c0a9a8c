"""Tests that `previous` blocks and suppressions in the source excuse one change in `herdc plan`."""
import re

from herdc import main
from plan.changes import Plan

SHOP = """\
cluster demo { domain = "example.com" }
machines web { hosts = "web[1..5]", address = "10.0.0.\\(host.number)" }
component service small { image = std.debian.image, memory = 64MiB, cpus = 0.1 }
volume data {
  host_path = "/srv/data" # previous
}
volume logs {}
service shop from small {
  on = "web1"
  mounts { "/data" = data }
}
let members = ["web1", "web2", "web3"]
service one from small {
  on = members, ensemble {} # one
}
service two from small {
  on = members, ensemble {} # two
}
"""


class Intent(Plan):
    def source(self):
        return SHOP

    def errors(self, code):
        result = self.herdc("plan")
        self.assert_code(result, code)
        return " ".join(result.err.split())

    def declare(self, location, action):
        self.edit(("# previous", f'\n  previous {{ at = ["{location}"], data = "{action}" }}'))

    def follow_hint(self):
        self.edit(("# previous", "\n" + re.search("`(previous {.*?})` to volume `data`", self.errors(1))[1]))
        self.errors(0)

    def test_a_move_excuses_no_later_one(self):
        self.edit(('on = "web1"', 'on = "web2"'))
        self.follow_hint()
        self.commit()
        self.errors(0)
        self.edit(('on = "web2"', 'on = "web3"'))
        self.assertIn('at = ["web2:/srv/data"]', self.errors(1))

    def test_the_hint_fits_each_kind_of_change(self):
        self.edit(('on = "web1"', 'on = ["web1", "web4"]'))
        self.commit()
        committed = (self.directory / "cluster.herd").read_text()
        for edit in ("/srv/data", "/srv/new"), (', "web4"]', "]"), ('"/data" =', '"/new" ='), ('"/data" = data', ""):
            self.write("cluster.herd", committed)
            self.edit(edit)
            self.follow_hint()

    def test_another_location_excuses_nothing(self):
        self.edit(('on = "web1"', 'on = "web2"'))
        self.declare("web1:/srv/other", "leave")
        self.assertIn("HERD7036", self.errors(1))

    def test_a_block_in_the_baseline_excuses_nothing(self):
        self.declare("web1:/srv/data", "leave")
        self.commit()
        self.edit(('on = "web1"', 'on = "web2"'))
        self.assertIn("HERD7036", self.errors(1))

    def test_only_a_move_covers_the_other_volumes(self):
        self.edit(("= data }", '= data, "/logs" = logs }'))
        self.commit()
        self.edit(('on = "web1"', 'on = "web2"'))
        self.follow_hint()
        self.edit(('"move"', '"leave"'))
        self.assertIn("web1:demo_logs", self.errors(1))

    def test_a_suppression_covers_one_declaration_and_one_change(self):
        self.edit(('"web3"]', '"web4"]'), ("# one", '\n  allow HERD7031 because "first"'))
        self.assertEqual(re.findall(r"ensemble `(\w+)` reads", self.errors(1)), ["two"])
        self.edit(("# two", '\n  allow HERD7031 because "also"'))
        self.errors(0)
        self.assertNotIn("HERD4102", self.herdc("check").err)
        self.commit()
        self.edit(('"web4"]', '"web5"]'), ('"also"', '"again"'))
        self.assertEqual(re.findall(r"in `(\w+)` is from an earlier change", self.errors(1)), ["one"])

    def test_what_cannot_be_suppressed(self):
        self.edit(("# one", '\n  allow HERD7036 because "x"'), ("let m", 'allow HERD7031 because "x"\nlet m'))
        self.assertEqual(re.findall(r"error\[(\w+)", self.errors(1)), ["HERD1070", "HERD2021"])


if __name__ == "__main__":
    main()
