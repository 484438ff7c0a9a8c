"""Tests what each request of the language server answers. In a source, `‸` marks the cursor."""
import subprocess

from client import Client, Failed, ServerCase, apply_edits, offset_of, path_of
from herdc import main

PROJECT = '''\
use "parts.herd"

# The size of the database.
param size : bytes = 1GiB

cluster shop { domain = "example.com", debian_tag = "trixie-20261123-slim" }

machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }

secret password { from_env = "PASSWORD" }

volume data { host_path = "/srv/data" }

service db from std.postgres.server {
  on       = "ops1"
  memory   = size
  cpus     = 1
  password = password
  mounts { "/data" = data }
  ports { sql = { listen = 5432, allow_from = "cluster" } }

  allow HERD4211 because "this is a test"
}

service web from site {
  greeting = "😀 \\(db.name)"
  env { ADDRESS = host.address, PORT = db.ports.sql.listen }
}
'''
PARTS = '''\
component service site {
  # Shown on the first page.
  param greeting : string

  image  = std.debian.base
  on     = ops
  memory = 64MiB
  cpus   = 0.1
  env { GREETING = greeting }
  output url = "http://\\(self.name)"
}
'''
ENVIRONMENTS = '''
environment staging {
  size = 2GiB
  change ops { hosts = "test[1..3]", address = "10.1.0.\\(host.number)" }
  change db { on = "test1" }
}

environment production {
  change web { cpus = if environment.name == "production" then 2 else 1 }
}
'''


class Project(ServerCase):
    def setUp(self):
        super().setUp()
        self.lock()
        self.write("cluster.herd", PROJECT)
        self.parts = self.write("parts.herd", PARTS)

    def ask(self, method, marked, path=None, **params):
        return self.client.ask(method, path or self.main, marked.index("‸"), marked.replace("‸", ""), **params)

    def at(self, method, marked, text=PROJECT, path=None, **params):
        """Asks at the first place of `text` that matches `marked`."""
        self.assertIn(marked.replace("‸", ""), text)
        return self.ask(method, text.replace(marked.replace("‸", ""), marked, 1), path, **params)

    def lines(self, locations):
        return [(path_of(one["uri"]).name,
                 path_of(one["uri"]).read_text().splitlines()[one["range"]["start"]["line"]].strip())
                for one in locations]


class Diagnostics(Project):
    def test_an_unsaved_import_breaks_and_repairs_the_entry_file(self):
        self.assertEqual(self.client.check(self.parts, PARTS), [])
        self.client.check(self.parts, PARTS.replace("greeting", "title"))
        found, = self.client.diagnostics[self.main]
        self.assertEqual(found["code"], "HERD3001")
        self.assertTrue(path_of(found["codeDescription"]["href"]).read_text().startswith("# HERD3001"))
        self.client.check(self.parts, PARTS)
        self.assertEqual(self.client.diagnostics[self.main], [])

    def test_positions_are_utf16_with_any_line_ending(self):
        for ending in "\n", "\r\n":
            found, = self.client.check(self.main, PROJECT.replace("\\(db.name)", "\\(bd.name)").replace("\n", ending))
            self.assertEqual(found["range"],
                             {"start": {"line": 25, "character": 19}, "end": {"line": 25, "character": 21}})

    def test_incremental_changes(self):
        self.client.check(self.main, PROJECT)
        word = {"start": {"line": 25, "character": 19}, "end": {"line": 25, "character": 21}}
        self.client.notify("textDocument/didChange",
                           {"textDocument": {"uri": self.main.as_uri()},
                            "contentChanges": [{"range": word, "text": "ops"}]})
        self.assertEqual(self.lines(self.client.ask("definition", self.main, PROJECT.index("db.name")))[0][1][:12],
                         "machines ops")

    def test_a_file_that_no_project_imports_has_only_syntax_errors(self):
        other = self.directory / "new.herd"
        self.assertEqual(self.client.check(other, "let a = unknown\n"), [])
        self.assertEqual(len(self.client.check(other, "let a =\n")), 1)

    def test_each_environment_is_checked(self):
        found, = self.client.check(self.main, PROJECT + ENVIRONMENTS.replace('"test1"', '"test9"'))
        self.assertIn("only in environment `staging`", found["message"])

    def apply_action(self, text, title):
        found, = self.client.check(self.main, text)
        action, = (one for one in self.client.ask("codeAction", self.main, range=found["range"],
                                                  context={"diagnostics": []}) if title in one["title"])
        return self.client.edited(action["edit"])[self.main]

    def test_fix(self):
        self.assertEqual(self.apply_action(PROJECT.replace("memory", "memroy"), "memory"), PROJECT)

    def test_suppression(self):
        text = self.apply_action(PROJECT.replace('  allow HERD4211 because "this is a test"\n', ""), "suppress")
        self.assertIn("std.postgres.server {\n  allow HERD4211 because", text)
        self.assertIn("HERD1070", [found["code"] for found in self.client.check(self.main, text)])
        self.assertEqual(self.client.check(self.main, text.replace('because ""', 'because "a reason"')), [])


class Typing(Project):
    """A keystroke checks one environment. `production` has a warning of its own, and is not the first."""
    TOO_LARGE = 'tmpfs = { "/t" = { size = 2GiB } }'
    WARNED = PROJECT + ENVIRONMENTS.replace("change web { cpus", "change web { " + TOO_LARGE + ", cpus")

    def found(self, text):
        """Returns each diagnostic's code and the source that it marks."""
        return [(one["code"], text[offset_of(text, one["range"]["start"]):offset_of(text, one["range"]["end"])])
                for one in self.client.check(self.main, text)]

    def test_a_new_error_of_another_environment_appears_on_saving(self):
        text = PROJECT + ENVIRONMENTS
        self.assertEqual(self.found(text), [])
        self.assertEqual(self.found(text.replace('"ops1"', '"ops9"')), [])  # `staging` overrides it
        found, = self.client.save(self.main)
        self.assertIn("only in environment `production`", found["message"])
        self.assertEqual(self.found(text), [])

    def test_the_edited_environment_is_checked(self):
        text = PROJECT + ENVIRONMENTS
        self.found(text)
        broken = text.replace("then 2", "then tow")
        self.assertEqual([marked for _, marked in self.found(broken)], ["tow"])
        self.assertEqual([marked for _, marked in self.found(broken.replace("2GiB", "3GiB"))], ["tow"])

    def test_a_warning_of_another_environment_moves_with_its_source(self):
        warning, = self.found(self.WARNED)
        text = "# 😀\n\n" + self.WARNED
        self.assertEqual(self.found(text), [warning])
        self.assertIn("only in environment `production`", self.client.diagnostics[self.main][0]["message"])
        self.assertIn(warning, self.found(text.replace("memory   = size", "memory   = siz")))
        self.assertEqual(self.found(text), [warning])
        action, = (one for one in self.client.ask("codeAction", self.main, context={"diagnostics": []},
                                                  range=self.client.diagnostics[self.main][0]["range"])
                   if "suppress" in one["title"])
        self.assertRegex(self.client.edited(action["edit"])[self.main], r"production \{\n  allow ")
        self.assertEqual(self.found(text.replace(self.TOO_LARGE + ", ", "")), [])

    def test_a_warning_stays_until_no_environment_has_it(self):
        text = (PROJECT + ENVIRONMENTS).replace("  greeting =", f"  {self.TOO_LARGE}\n  greeting =")
        warning, = self.found(text)
        self.assertEqual(self.found(text.replace("  size = 2GiB", "  change web { memory = 4GiB }")), [warning])

    def test_a_suppression_that_another_environment_needs_is_no_warning(self):
        (code, _), = self.found(self.WARNED)
        text = f'allow {code} because "a test"\n' + self.WARNED
        self.found(text)
        self.assertEqual(self.client.save(self.main), [])
        self.assertEqual(self.found(text + "\n"), [])

    def test_contexts_are_read_on_saving(self):
        self.write("app/Dockerfile", "FROM scratch\nCOPY . /\n")
        self.write("app/notes", "nothing\n")
        text = PROJECT + ('image app { dockerfile = "app/Dockerfile" }\n'
                          'service api { image = app, on = ops, memory = 64MiB, cpus = 0.1 }\n')
        before = self.found(text)
        self.write("app/.env", "PASSWORD=hunter2hunter2\n")
        self.assertEqual(self.found(text + "\n"), before)
        self.assertIn("app/.env", str(self.client.save(self.main)))
        self.assertEqual(len(self.found(text)), len(before) + 1)


class Completion(Project):
    def items(self, marked, text=PROJECT):
        return {item["label"]: item for item in self.ask("completion", text + marked)}

    def test_proposals(self):
        service = "service cache {\n  image = std.debian.base\n  "
        for marked, present, absent in (
                ("ser‸", "service", "memory"),
                (service + "‸\n}\n", "memory", "image"),
                (service + "mem‸", "memory", "greeting"),
                (service + "health { ‸ }\n}\n", "interval", "memory"),
                (service + "ports { http = { listen = 1, ‸", "allow_from", "listen"),
                (service + 'ports { http = { protocol = "‸', '"udp"', "db"),
                (service + 'ports { http { protocol = "t‸" } }\n}\n', '"tcp"', "db"),
                (service + 'restart = "‸"\n}\n', '"always"', "db"),
                (service + 'on = "‸', '"ops2"', "ops"),
                ("component service user {\n  param to : service\n  env { A = to.‸ }\n}\n", "memory", "url"),
                (service + "read_only = ‸\n}\n", "true", "memory"),
                (service + "after = [‸", "db", "ops"),
                (service + "memory = s‸", "size", "greeting"),
                (service + "env { A = db.‸ }\n}\n", "username", "size"),
                (service + "env { A = db.ports.‸ }\n}\n", "sql", "memory"),
                (service + "env { A = db.ports.sql.‸", "endpoint", "sql"),
                (service + 'env { A = "x\\(web.‸)" }\n}\n', "url", "size"),
                (service + 'env { A = "x\\(web.‸', "url", "size"),
                (service + "env { A = web.env.‸", "ADDRESS", "url"),
                (service + "env { A = if false then host.‸", "address", "url"),
                ("let all = [for s in [db, web]: s.‸", "url", "size"),
                ("let all = [for item in [1]: i‸]\n", "item", "url"),
                ("let image = std.‸", "postgres", "db"),
                ("let image = std.debian.‸\n", "base", "postgres"),
                ("service other from ‸", "site", "std.ruby.image"),
                ("service other from std.post‸ {}\n", "std.postgres.server", "std.ruby.image"),
                ("service other from site {\n  ‸\n}\n", "greeting", "username"),
                ("component service user {\n  param to : site\n  env { A = to.‸ }\n}\n", "url", "username"),
                ("param count : ‸", "int", "db"),
                (ENVIRONMENTS + "environment test {\n  ‸\n}\n", "size", "memory"),
                (ENVIRONMENTS + "environment test {\n  change ‸", "web", "size"),
                (ENVIRONMENTS + "environment test {\n  change db { memory = web.‸", "url", "size")):
            with self.subTest(marked=marked):
                items = self.items(marked)
                self.assertIn(present, items)
                self.assertNotIn(absent, items)

    def test_an_unclosed_block_before_other_declarations(self):
        self.assertIn("sql", self.items("", "service cache {\n  env { A = db.ports.‸\n\n" + PROJECT))

    def test_nothing_in_comments_and_numbers(self):
        for marked in "# ser‸", "let a = 12‸", 'let a = "d‸b"\n':
            self.assertEqual(self.items(marked), {})

    def test_required_fields_come_as_a_snippet(self):
        self.assertRegex(self.items("ser‸")["service"]["textEdit"]["newText"],
                         r"^service \$\{1:name\} \{\n  image += \$2\n")
        self.assertEqual(self.items("service other from ‸")["site"]["textEdit"]["newText"],
                         "site {\n  greeting = $1\n}")
        self.assertEqual(self.items("service other from site {\n  ‸\n}\n")["required fields"]["textEdit"]["newText"],
                         "greeting = $1")

    def test_an_input_has_its_documentation(self):
        item = self.items("service other from site {\n  ‸\n}\n")["greeting"]
        self.assertEqual((item["detail"], item["documentation"]["value"]),
                         ("string (required)", "Shown on the first page."))

    def test_signature_help(self):
        found = self.ask("signatureHelp", 'let a = join(split("a,b", ","), ‸')
        self.assertEqual((found["signatures"][0]["label"], found["activeParameter"]), ("join(list, separator)", 1))
        self.assertIsNone(self.ask("signatureHelp", 'let a = count([1])‸'))


class Hover(Project):
    def hover(self, marked, text=PROJECT, path=None):
        return self.at("hover", marked, text, path)["contents"]["value"]

    def test_a_field_has_its_type_value_and_layers(self):
        text = self.hover("mem‸ory")
        self.assertIn("memory : bytes", text)
        self.assertRegex(text, r"db.memory = 1GiB\n  \* size +cluster.herd:16 +the block itself")

    def test_values_by_host(self):
        self.assertIn('ops2: "10.0.0.2"', self.hover("ADD‸RESS"))
        self.assertIn('web on ops3: "10.0.0.3"', self.hover("host.add‸ress"))

    def test_values_by_environment(self):
        text = self.hover("= si‸ze", PROJECT + ENVIRONMENTS)
        self.assertIn("size : bytes = 1GiB\n```\n\nThe size of the database.", text)
        self.assertRegex(
            text, r"(?s)In `staging`:.*size = 2GiB.*\* 2GiB .* environment `staging`.*In `production`:.*size = 1GiB")

    def test_each_step_of_an_access(self):
        self.assertIn("\n5432\n", self.hover("sql.lis‸ten"))
        self.assertIn("listen = 5432", self.hover("ports.s‸ql"))

    def test_a_value_with_an_error(self):
        self.assertIn("(has an error)", self.hover("let a‸", PROJECT + "let a = nope\n"))

    def test_a_component_shows_the_values_of_its_instances(self):
        self.assertIn('"😀 db"', self.hover("= greet‸ing", PARTS, self.parts))


class Navigation(Project):
    def test_definitions(self):
        for marked, file, line in (("= si‸ze", "cluster.herd", "param size"),
                                   ("from si‸te", "parts.herd", "component service site"),
                                   ("greet‸ing", "parts.herd", "param greeting"),
                                   ("ports.s‸ql", "cluster.herd", "ports { sql"),
                                   ('"par‸ts.herd"', "parts.herd", "component"),
                                   ("postgres.ser‸ver", ".herd", "component service server")):
            with self.subTest(marked=marked):
                (name, text), = self.lines(self.at("definition", marked))
                self.assertTrue(name.endswith(file) and text.startswith(line), (name, text))

    def test_navigation_continues_in_the_standard_library(self):
        path = path_of(self.at("definition", "postgres.ser‸ver")[0]["uri"])
        self.assertTrue(self.lines(self.at("definition", "= std.debian.ba‸se", path.read_text(),
                                           path))[0][1].startswith("base base"))

    def test_references_across_files(self):
        self.assertEqual([name
                          for name, _ in self.lines(self.at("references", "machines o‸ps",
                                                            context={"includeDeclaration": False}))], ["parts.herd"])

    def test_symbols(self):
        symbols = self.at("documentSymbol", "‸component", PARTS, self.parts)
        self.assertEqual([(one["name"], [child["name"] for child in one["children"]]) for one in symbols],
                         [("site", ["greeting", "url"])])

    def test_formatting(self):
        text = PROJECT.replace("memory   = size", "memory=size")
        self.assertEqual(apply_edits(text, self.at("formatting", "‸use", text)), PROJECT)
        self.assertEqual(self.ask("formatting", "let a =‸"), [])

    def test_generated_lines(self):
        self.assertEqual(self.lines(self.at("implementation", "mem‸ory")), [("db.sh", "--memory=1g")])
        self.assert_code(self.herdc("build"), 0)
        self.assertIn(self.directory / "generated/shop/core/db.sh",
                      [path_of(one["uri"]) for one in self.at("implementation", "mem‸ory")])


class Rename(Project):
    def rename(self, marked, name, text=PROJECT, path=None):
        return {path.name: text
                for path, text in self.client.edited(self.at("rename", marked, text, path, newName=name)).items()}

    def test_a_param_changes_no_deployment(self):
        self.assertEqual(self.rename("greet‸ing", "title"), {"cluster.herd": PROJECT.replace("greeting", "title"),
                                                             "parts.herd": PARTS.replace("greeting", "title")})
        self.assertEqual(self.client.messages, [])

    def test_an_output_in_a_loop_and_a_branch_that_is_not_taken(self):
        text = PROJECT + 'let urls = [for s in [web]: if true then "" else s.url]\n'
        self.assertEqual(self.rename("s.u‸rl", "address", text)["cluster.herd"], text.replace("s.url", "s.address"))

    def test_a_namesake_is_left_alone(self):
        self.assertIn("  password = db-password\n", self.rename("secret pass‸word", "db-password")["cluster.herd"])

    def test_an_environment(self):
        text = PROJECT + ENVIRONMENTS
        self.assertEqual(self.rename("environment pro‸duction", "live", text)["cluster.herd"],
                         text.replace("production", "live"))

    def test_a_service_warns(self):
        self.rename("service d‸b", "pg")
        self.assertRegex(self.client.messages[0], "Renaming `db` changes the deployment: .*replaces 3 containers")

    def test_an_editor_that_can_asks_for_confirmation(self):
        self.client.close()
        self.client = Client(
            capabilities={"workspace": {"workspaceEdit": {"documentChanges": True, "changeAnnotationSupport": {}}}})
        self.assertTrue(
            self.at("rename", "service d‸b", newName="pg")["changeAnnotations"]["deployment"]["needsConfirmation"])

    def test_a_byte_order_mark_has_no_column(self):
        self.write("parts.herd", "\ufeff" + PARTS)
        edit, = self.at("rename", "from si‸te", newName="page")["changes"][self.parts.as_uri()]
        self.assertEqual(edit["range"]["start"], {"line": 0, "character": PARTS.index("site")})

    def test_another_open_project_would_break(self):
        self.client.check(self.write("other.herd", PROJECT), PROJECT)
        with self.assertRaisesRegex(Failed, "in the project .*other.herd"):
            self.rename("from si‸te", "page")

    def test_refusals(self):
        for marked, name, text, reason in (("service d‸b", "web", PROJECT, "would cause an error"),
                                           ("service d‸b", "a b", PROJECT, "consists of"),
                                           ("postgres.ser‸ver", "xx", PROJECT, "library"),
                                           ("mem‸ory", "xx", PROJECT, "no declared name"),
                                           ("service d‸b", "pg", PROJECT + "let a = db.\n", "syntax error")):
            with self.subTest(reason=reason), self.assertRaisesRegex(Failed, reason):
                self.rename(marked, name, text)


class Lenses(Project):
    def lenses(self, text):
        return {text[offset_of(text, lens["range"]["start"]):].split(" {")[0].split("\n")[0]: lens["command"]["title"]
                for lens in self.at("codeLens", "‸use", text)}

    def test_effects(self):
        self.assertEqual(self.lenses(PROJECT), {})
        for words in ["init"], ["add", "."], ["-c", "user.name=t", "-c", "user.email=t@example.com", "commit",
                                              "--message=first"]:
            subprocess.run(["git", *words], cwd=self.directory, check=True, capture_output=True)
        self.assertEqual(self.lenses(PROJECT), {})
        self.assertEqual(self.lenses(PROJECT.replace("😀", "hello")), {"service web from site": "replaces 3 containers"})
        self.assertEqual(self.lenses(PROJECT.replace("1GiB", "1024MiB")),
                         {"param size : bytes = 1024MiB": "changes nothing on the hosts"})
        self.assertIn("1 container", self.lenses(PROJECT.replace("1GiB", "2GiB"))["param size : bytes = 2GiB"])
        self.assertIn("HERD70", str(self.lenses(PROJECT.replace("/srv/data", "/srv/other"))))


if __name__ == "__main__":
    main()
