"""`herdc reference`, and docs/reference/fields.md, which it writes."""
import os

from herdc import ROOT, Case, main

PAGE = ROOT / "docs/reference/fields.md"


class Reference(Case):
    def test_the_page_is_current(self):
        result = self.herdc("reference", "--format=markdown")
        self.assert_code(result, 0)
        if os.environ.get("HERDC_UPDATE") == "1":
            PAGE.write_text(result.out)
        self.assertEqual(PAGE.read_text(), result.out, "HERDC_UPDATE=1 writes docs/reference/fields.md anew")

    def test_the_page_of_the_library_is_current(self):
        page, result = PAGE.with_name("library.md"), self.herdc("reference", "--format=markdown", "std")
        if os.environ.get("HERDC_UPDATE") == "1":
            page.write_text(result.out)
        self.assertEqual(page.read_text(), result.out, "HERDC_UPDATE=1 updates docs/reference/library.md")
        self.assertNotRegex(result.out, r"(?m)\|  \|$|\*$",
                            "a component, an image, an input or an output has no comment")

    def test_a_component(self):
        result = self.herdc("reference", "std.postgres.server")
        self.assert_code(result, 0)
        self.assertIn('  username : string = "postgres"\n      The user that', result.out)
        self.assertIn("std.postgres.patroni", self.herdc("reference", "std").out)
        self.assertIn("did you mean `std.postgres.server`?", self.herdc("reference", "std.postgres.sever").err)

    def test_all(self):
        result = self.herdc("reference")
        self.assert_code(result, 0)
        for word in "service ", "proxy ", "record", "herdc reference KIND.FIELD":
            self.assertIn(word, result.out)

    def test_a_kind_and_a_record(self):
        result = self.herdc("reference", "service", "port")
        self.assert_code(result, 0)
        self.assertIn("memory limit of each container", result.out)
        self.assertIn("A single value is shorthand for `listen`.", result.out)

    def test_a_field(self):
        result = self.herdc("reference", "service.stop_timeout")
        self.assert_code(result, 0)
        for word in "a duration, such as 30s", "default   30s", "required  no", "per host  no":
            self.assertIn(word, result.out)
        self.assertIn("`herdc reference port` for its fields", self.herdc("reference", "app.ports").out)

    def test_agents_is_an_alias_of_slaves(self):
        result = self.herdc("reference", "agents", "agents.hosts")
        self.assert_code(result, 0)
        self.assertEqual(result.out, self.herdc("reference", "slaves", "slaves.hosts").out)

    def test_what_is_not_there(self):
        kind, field = self.herdc("reference", "servise"), self.herdc("reference", "service.memroy")
        self.assert_code(kind, 2)
        self.assertIn("did you mean `service`?", kind.err)
        self.assert_code(field, 2)
        self.assertIn("did you mean `memory`?", field.err)
        self.assertEqual(kind.out + field.out, "")


main()
