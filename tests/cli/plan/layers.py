"""Tests `herdc plan` and `blame` for removed and defaulted values, which have no source line of their own."""
from herdc import main
from plan.changes import CLUSTER, Plan

MORE = """\
let with_directory = true
slaves cattle {
  hosts       = "cow[1..2]"
  address     = "10.0.1.\\(host.number)"
  masters     = master
  directories = if with_directory then ["/srv/cows"] else none
  flags { work_dir = "/srv/work", gc_delay = 2h }
}
secret cert { file = "/etc/herd/secrets/cert.pem" }
proxy edge {
  on     = ops
  memory = 512MiB
  route "a.example.com" { servers = ["10.0.9.1:80"] }
  route "b.example.com" { servers = ["10.0.9.2:80"] }
  vip { address = "10.0.0.200" }
  tls {
    certificates = [cert]
    redirect     = false
  }
}
image tool {
  base  = std.debian.base
  steps = [{ copy = "tool", to = "/tool", mode = "0755" }]
}
environment live {
  # changes
}
"""


class Layers(Plan):
    beside = ("tool",)

    def source(self):
        return CLUSTER + MORE

    def herdc(self, *words):
        return super().herdc(*words, "--env=live")

    def test_each_kind_of_remove_comes_and_goes(self):
        for owner, what in (("cattle", "flags.work_dir"), ("cattle", "flags.gc_delay"), ("cattle", "directories"),
                            ("edge", "memory"), ("edge", "vip"), ("edge", "tls.redirect"),
                            ("edge", 'route["b.example.com"]')):
            edit = "# changes", f"change {owner} {{ remove {what} }}"
            self.assertRegex(self.plan(edit), f"because .*{self.line('# changes')}")
            self.commit()
            self.assertRegex(self.plan(edit[::-1]), f"because .*{self.line('# changes')} in old revision")
            self.commit()

    def test_a_remove_over_two_lines_is_told_in_one(self):
        plan = self.plan(("# changes", 'change edge { remove route[\n"b.example.com"] }'))
        self.assertRegex(plan, r"because remove route.*b\.example\.com.* was added")

    def test_a_default_blames_the_remove(self):
        self.edit(("# changes", "change edge { remove memory }"))
        self.commit()
        self.assertIn("--memory=256m", self.herdc("blame", "--impact", self.line("# changes")).out)

    def test_a_field_that_is_deleted(self):
        self.assertIn(f"because edge.tls changed, {self.line('redirect')} in old revision",
                      self.plan(("redirect     = false", "")))

    def test_what_is_left_behind(self):
        self.assertIn("because with_directory changed", self.plan(("with_directory = true", "with_directory = false")))

    def test_the_mode_of_a_step(self):
        self.assertIn("because tool.steps changed", self.plan(('"0755"', '"0644"')))

    def test_the_address_of_a_slave_is_a_flag_that_nobody_writes(self):
        self.assertRegex(self.plan(("10.0.1.", "10.0.2.")),
                         r"restart +slaves cattle on cow1 and cow2\s+ip: 10.0.1.1 -> 10.0.2.1")


if __name__ == "__main__":
    main()
