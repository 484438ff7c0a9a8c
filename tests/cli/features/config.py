"""Tests generated configuration files: templates as inputs, their errors, and `blame` and `plan` through them."""
import json

from herdc import main
from plan.changes import Plan

SOURCE = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }
let _workers = 4
let port = 8080
let second = "b"
service web {
  image  = std.debian.base
  on     = ops
  memory = 64MiB
  cpus   = 0.1
  entrypoint = ["serve"]
  config {
    to = "/etc/web"
    content {
      "web.conf" = template("conf/web.conf")
      "web.yml" = to_yaml({
        name = if host.number == 1 then "a" else second
        port = port
      })
    }
    reload = "SIGHUP"
  }
}
"""
TEMPLATE = "workers \\(_workers)\nport \\(port)\n"


class Config(Plan):
    def source(self):
        self.write("conf/web.conf", TEMPLATE)
        return SOURCE

    def rendered(self, template):
        self.write("conf/web.conf", template)
        self.assert_code(self.herdc("build"), 0)
        return (self.directory / "generated/demo/core/web/web.conf").read_bytes().decode()

    def test_a_template_cannot_be_a_file_that_git_ignores(self):
        self.write("conf/.gitignore", "*\n")
        self.assert_one(self.herdc("check"), "HERD3029")

    def test_a_literal_password_is_refused(self):
        self.edit(("port = port", 'password = "S3cr3t-hunter2"'))
        self.assertIn("[HERD4116]", self.herdc("check").err)

    def blamed(self, line):
        result = self.herdc("blame", line)
        self.assert_code(result, 0)
        return result.out

    def test_only_interpolation_is_special(self):
        text = '"""\\n \\\\ \\.php$ ${port} {{ port }} # \' )\t\u00e9 \x1b \\'
        self.assertEqual(self.rendered(text), text)
        self.assertEqual(self.rendered("\\\\(a\\) \\\\\\(b \\(port)\\(port)"), "\\(a\\) \\\\(b 80808080")
        self.assertEqual(self.rendered('\\("\\\\")\\(port) \\(")") \\((1 + 2) * 3)'), "\\8080 ) 9")
        self.assertEqual(self.rendered(""), "")

    def test_an_expression_of_several_lines(self):
        template = 'a\r\n\\(join([for n in 1..2: # each )\r\n  """\r\n  n=\\(n)\r\n  """\r\n], ""))b\r\n'
        self.assertEqual(self.rendered(template), "a\nn=1\nn=2\nb\n")

    def test_a_name_that_only_a_template_reads_is_used(self):
        self.assertNotIn("_workers", self.herdc("check").err)
        self.write("conf/web.conf", "workers {{ _workers }}\n")
        self.assertIn("_workers", self.herdc("check").err)

    def test_the_build_cache_knows_the_template(self):
        for template in ("one", "one", "two"):
            self.assertEqual(self.rendered(template + TEMPLATE), template + "workers 4\nport 8080\n")

    def test_each_error_is_reported_once_in_the_template(self):
        for text, code in [("\\(prot)", "HERD2002"), ("\\(port;\n$x \\(port) 'a", "HERD1022"),
                           ("\\(self.prot)", "HERD2016"), ("\\(1GiB)", "HERD3022"),
                           ('\\(template("web.conf"))', "HERD2012"), ("\\()", None),
                           ("s/\\([a-z]*\\)/\\1/ \\(a|b\\)", None), ("\\(port port)", None), ("\\([port)", None)]:
            with self.subTest(text):
                self.write("conf/web.conf", f"first\n{text}\n")
                result = self.herdc("build")
                self.assert_code(result, 1)
                self.assertEqual(result.err.count("[HERD"), 1, str(result))
                self.assertIn(code or "[HERD1", result.err)
                self.assertIn("conf/web.conf:2:", result.err)

    def test_a_template_must_be_a_file_of_the_project(self):
        (self.directory / "link").symlink_to("/etc/passwd")
        for path, code in [('"conf/wbe.conf"', "HERD3029"), ('"../web.conf"', "HERD3029"),
                           ('"/etc/passwd"', "HERD3029"), ('"link"', "HERD3029"), ('"conf"', "HERD3029"),
                           ('"conf/\\(port)"', "HERD3013")]:
            with self.subTest(path):
                self.write("cluster.herd", SOURCE.replace('"conf/web.conf"', path))
                self.assert_one(self.herdc("build"), code)

    def test_blame_follows_a_line_to_its_own_values(self):
        first = self.blamed("core/web/web.conf:1")
        self.assertIn("conf/web.conf:1", first)
        self.assertIn("let _workers", first)
        self.assertNotIn("let port", first)
        self.assertNotIn("conf/web.conf:2", first)
        name = self.blamed("core/web.hosts/ops2/web.yml:1")
        self.assertIn("let second", name)
        self.assertNotIn("let port", name)

    def test_plan_names_the_edited_value_or_template_line(self):
        self.write("conf/web.conf", TEMPLATE.replace("workers ", "threads "))
        self.assertIn("+ threads 4  (conf/web.conf:1)", self.plan())
        self.write("conf/web.conf", TEMPLATE)
        self.assertRegex(self.plan(("_workers = 4", "_workers = 5")), r"because.*_workers.*cluster.herd:3")

    def test_plan_reloads_only_the_host_whose_file_changes(self):
        for value in ('"c"', '"a"'):  # with the second value, the file no longer varies
            self.write("cluster.herd", SOURCE.replace('"b"', value))
            changed = [(step["action"], step["host"]) for step in self.steps() if step["action"] != "keep"]
            self.assertEqual(changed, [("reload", "ops2")])

    def test_the_files_belong_to_the_service(self):
        """`herdc deploy` sends a host the files that the manifest lists for its services."""
        owners = json.loads((self.directory / "generated/demo/herd.manifest.json").read_text())["files"]
        self.assertLessEqual({"core/web/web.conf", "core/web.hosts/ops1/web.yml"}, set(owners["service web"]))


if __name__ == "__main__":
    main()
