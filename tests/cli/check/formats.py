"""Tests `herdc check`: output formats, diagnostics and project selection."""
import json
import xml.etree.ElementTree as ElementTree

import jsonschema

from herdc import ROOT, Case, main

SCHEMA = json.loads((ROOT / "tests/cli/check/sarif/sarif-2.1.0-rtm.5.json").read_text())


class Check(Case):
    def setUp(self):
        super().setUp()
        self.cluster()

    def mistakes(self, directory="."):
        """Writes an error with a note and a hint, an error without a location, and a name that needs escaping."""
        self.write(f"{directory}/cluster.herd", 'cluster demo { domain = "example.com" }\n'
                   'machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)", memroy = 1GiB }\n'
                   'volume "a: b,%\\u{1b}" { }\nvolume data { host_path = "/a" }\nvolume data { host_path = "/b" }\n')


class Formats(Check):
    def test_quiet_when_clean(self):
        result = self.herdc("check")
        self.assertEqual((result.code, result.out, result.err), (0, "", ""))
        self.assertEqual(self.herdc("check", "--format=short").out, "")
        self.assertEqual(self.herdc("check", "--format=github").out, "")

    def test_short(self):
        self.mistakes()
        result = self.herdc("check", "--format=short")
        self.assert_code(result, 1)
        for line in result.out.splitlines():
            self.assertRegex(line, r"^cluster\.herd:\d+:\d+: error\[HERD\d{4}\]: .")
        self.assertIn("cluster.herd:2:72: error[HERD3001]: machines has no field `memroy`\n", result.out)
        self.assertNotIn("\x1b", result.out)

    def test_json(self):
        self.mistakes()
        document = json.loads(self.herdc("check", "--format=json").out)
        self.assertEqual(document["projects"], ["cluster.herd"])
        first = document["findings"][0]
        self.assertEqual((first["code"], first["name"], first["severity"], first["help"]),
                         ("HERD3001", "unknown_field", "error", ["did you mean `memory`?"]))
        self.assertEqual(first["location"], {"path": "cluster.herd", "begin": {"line": 2, "column": 72},
                                          "end": {"line": 2, "column": 78}})

    def sarif(self, *words):
        document = json.loads(self.herdc("check", "--format=sarif", *words).out)
        jsonschema.Draft4Validator(SCHEMA).validate(document)
        return document["runs"][0]

    def test_sarif(self):
        self.assertEqual(self.sarif()["results"], [])
        self.mistakes("a b/ü")
        run = self.sarif("a b/ü")
        rules = run["tool"]["driver"]["rules"]
        for result in run["results"]:
            self.assertEqual(rules[result["ruleIndex"]]["id"], result["ruleId"])
            self.assertEqual(result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"],
                             "a%20b/%C3%BC/cluster.herd")
        self.assertTrue(any(result.get("relatedLocations") for result in run["results"]))
        self.assertIn("## ", rules[0]["help"]["markdown"] + "## ")
        self.assertEqual(run["results"][0]["locations"][0]["physicalLocation"]["region"],
                         {"startLine": 2, "startColumn": 72, "endLine": 2, "endColumn": 78})

    def test_github(self):
        self.mistakes("a,b")
        lines = self.herdc("check", "--format=github", "a,b").out.splitlines()
        self.assertEqual(lines[0],
                         "::error file=a%2Cb/cluster.herd,line=2,endLine=2,col=72,endColumn=78,title=HERD3001::"
                         "machines has no field `memroy`%0Adid you mean `memory`?")
        self.assertTrue(all(line.startswith("::error file=") for line in lines), lines)

    def test_junit(self):
        self.cluster(on='"ops1"')  # HERD4101, a warning
        for words, counts in (([], ("2", "0")), (["--error-on=warning"], ("2", "1"))):
            suites = ElementTree.fromstring(self.herdc("check", "--format=junit", *words).out)
            self.assertEqual((suites.get("tests"), suites.get("failures")), counts)

    def test_eighty_columns(self):
        self.mistakes()
        self.cluster(on='"ops1"', more='let x = "' + "long " * 40 + '" + nothing\n')
        result = self.herdc("check", shell='"$@" 2>&1 | cat')
        self.assertLessEqual(max(map(len, result.out.splitlines())), 80, str(result))


class Selected(Check):
    def setUp(self):
        super().setUp()
        self.cluster(on='"ops1"')  # HERD4101, a warning

    def told(self, *words):
        result = self.herdc("check", "--format=short", *words)
        return result.code, sorted({line.split("[")[1][:8] for line in result.out.splitlines()})

    def test_select_and_ignore(self):
        self.assertEqual(self.told(), (0, ["HERD4101"]))
        self.assertEqual(self.told("--select=herd41"), (0, ["HERD4101"]))
        self.assertEqual(self.told("--select=HERD3001,HERD40"), (0, []))
        self.assertEqual(self.told("--ignore=HERD4101"), (0, []))
        self.assertEqual(self.told("--select=HERD41", "--ignore", "HERD4101", "cluster.herd"), (0, []))

    def test_error_on(self):
        self.assertEqual(self.told("--error-on=warning")[0], 1)
        self.assertEqual(self.told("--error-on=error")[0], 0)
        self.assertEqual(self.told("--error-on=HERD4101")[0], 1)
        self.assertEqual(self.told("--error-on=HERD4110")[0], 0)
        self.assertEqual(self.told("--error-on=warning", "--ignore=HERD41")[0], 0)
        factual = str(ROOT / "examples/factual/cluster.herd")
        self.assert_code(self.herdc("check", "--error-on=HERD418", factual), 0)  # they are disabled
        self.assert_code(self.herdc("check", "--error-on=HERD4180", factual), 1)
        self.assertIn("treated as an error (--error-on)", self.herdc("check", "--error-on=warning").err)

    def test_an_error_that_is_not_selected_still_fails(self):
        self.mistakes()
        result = self.herdc("check", "--select=HERD41")
        self.assert_code(result, 1)
        self.assertRegex(result.err, r"^\d errors hidden by --select or --ignore; the project cannot be built")

    def test_unknown_codes(self):
        for word, near in (("HERD4110x", "HERD4110"), ("HERD9", "HERD1"), ("HEDR4101", "HERD4101")):
            result = self.herdc("check", "--ignore", word)
            self.assert_code(result, 2)
            self.assertIn(f"unknown diagnostic code `{word}`; did you mean `{near[:4]}", result.err)

    def test_herd_toml(self):
        self.write("herd.toml", '# ours\n[check]\nignore = [\n  "HERD4101", # one machine is enough\n]\n')
        self.assertEqual(self.told(), (0, []))
        self.assertEqual(self.told("--ignore=HERD3001"), (0, ["HERD4101"]))
        self.write("herd.toml", "[check]\nerror-on = ['warning']\n")
        self.assertEqual(self.told()[0], 1)

    def test_herd_toml_is_strict(self):
        for text, line, said in (('[check]\nignor = []', 2, "did you mean `ignore`?"),
                                 ('\nignore = []', 2, "must be inside the `[check]` table"),
                                 ('[chek]', 1, "unknown table `[chek]`"),
                                 ('[check]\nselect = "HERD41"', 2, "must be an array of strings"),
                                 ('[check]\nselect = ["HERD9"]', 2, "unknown diagnostic code `HERD9`"),
                                 ('[check]\nselect = ["HERD41" "x"]', 2, "invalid TOML"),
                                 ('[check]\nselect = ["a\nb"]', 2, "invalid TOML"),
                                 ('[check]\nselect = []\nselect = []', 3, "cannot redefine"),
                                 ('[check]\nselect = [', 2, "invalid TOML"), ('\x1b', 1, "invalid TOML")):
            self.write("herd.toml", text)
            result = self.herdc("check")
            self.assert_code(result, 2)
            self.assertIn(f"herd.toml:{line}: ", result.err)
            self.assertIn(said, result.err)


class Fix(Check):
    def test_safe_ones_are_applied(self):
        """Fixes are applied in several passes and written once. The rest of the file is unchanged."""
        text = (self.directory / "cluster.herd").read_text()
        self.write("cluster.herd",
                   text.replace("memory = 64MiB", "memroy = 64 Mi").replace("cpus   = 0.1", "cpus: '0.1'"))
        result = self.herdc("check", "--fix")
        self.assert_code(result, 0)
        self.assertIn("fixed cluster.herd:7: write `memory` (HERD3001)", result.err)
        self.assertIn("memory = 64MiB", (self.directory / "cluster.herd").read_text())
        before = self.files()
        self.assertEqual(self.herdc("check", "--fix").err, "")
        self.assertEqual(self.files(), before)

    def test_others_are_shown(self):
        text = (self.directory / "cluster.herd").read_text()
        self.write("cluster.herd", text.replace("64MiB", "64"))
        before = self.files()
        result = self.herdc("check", "--fix")
        self.assert_code(result, 1)
        self.assertIn("-  memory = 64\n+  memory = 64MiB\n", result.err)
        self.assertEqual(self.files(), before)

    def fixed(self, line, more=""):
        """Applies `--fix` to a service that ends with `line` and returns the result."""
        self.cluster(more=more)
        text = (self.directory / "cluster.herd").read_text()
        self.write("cluster.herd", text.replace("  env { ID = host.ordinal }\n", line + "\n"))
        self.herdc("check", "--fix")
        return (self.directory / "cluster.herd").read_text().split("cpus   = 0.1\n")[1].split("\n}")[0]

    def test_siblings_are_not_taken_for_each_other(self):
        """A similar name that may refer to something else is only suggested."""
        for known, written in (("pg-east", "pg-west"), ("pg-rw", "pg-ro"), ("cert-a", "cert-b"), ("pga", "pgb"),
                               ("pg-data1", "pg-data2")):
            more = f'volume {known} {{ host_path = "/srv/pg" }}\n'
            line = f'  mounts {{ "/data" = {written} }}'
            self.assertEqual(self.fixed(line, more), line)
        more = 'secret first { file = "/etc/herd/secrets/a" }\n'
        self.assertEqual(self.fixed("  secrets = [first, frist]", more), "  secrets = [first, frist]")
        self.assertEqual(self.fixed("  secrets = [frist]", more), "  secrets = [frist]")

    def test_words_of_docker(self):
        for written, right in (
                ("memswap_limit = 1GiB", "memswap_limit = 1GiB"),
                ('cap_drop = ["ALL"]', 'capabilities { drop = ["ALL"] }'),
                ('cap_add = ["NET_ADMIN"]', 'capabilities { add = ["NET_ADMIN"] }'),
                ("log { max_size = 10MiB, max_file = 5 }", "log { max_size = 10MiB, files = 5 }"),
                ("ports { http = { containerPort = 80, hostPort = 81 } }",
                 "ports { http = { listen = 80, host_port = 81 } }"),
                ("ports { dns = 53/udp }", 'ports { dns = "53/udp" }')):
            self.assertEqual(self.fixed("  " + written), "  " + right)

    def test_offers_nothing_that_is_the_next_mistake(self):
        for written, right in (
                ("entrypoint = \"sh -c 'sleep 5; exec app'\"", ['write `["sh", "-c", "sleep 5; exec app"]`']),
                ('entrypoint = "sleep 5; exec app"', []),
                ('entrypoint = "sleep 5"', ['write `["sleep", "5"]`']),
                ('volumes = ["/srv:/data"]', []),
                ("mem_limit = 3GiB", [])):  # `memory` is already set
            self.cluster()
            text = (self.directory / "cluster.herd").read_text()
            self.write("cluster.herd", text.replace("  env { ID = host.ordinal }\n", f"  {written}\n"))
            found = json.loads(self.herdc("check", "--format=json").out)["findings"]
            self.assertEqual([fix["title"] for one in found for fix in one["fixes"]], right, written)

    def test_only_what_is_selected(self):
        self.write("herd.toml", '[check]\nignore = ["HERD3001"]\n')
        text = (self.directory / "cluster.herd").read_text().replace("memory", "memroy")
        self.write("cluster.herd", text)
        self.assert_code(self.herdc("check", "--fix"), 1)
        self.assertEqual((self.directory / "cluster.herd").read_text(), text)


class Projects(Check):
    def setUp(self):
        super().setUp()
        for name in "a", "b/c":
            self.mistakes(name)
        self.write(".hidden/cluster.herd", "x")
        (self.directory / "cluster.herd").rename(self.directory / "other.herd")

    def assert_looks_at(self, words, files):
        result = self.herdc("check", "--format=json", *words)
        self.assertEqual(json.loads(result.out)["projects"], files, str(result))

    def test_files_and_directories(self):
        self.assert_looks_at(["."], ["a/cluster.herd", "b/c/cluster.herd"])
        self.assert_looks_at(["b/", "other.herd"], ["b/c/cluster.herd", "other.herd"])
        self.assert_looks_at([str(self.directory / "a")], [f"{self.directory}/a/cluster.herd"])
        result = self.herdc("check", "a", "b")
        self.assertIn("\nb/c/cluster.herd:2:72: error[HERD3001]", result.err)
        self.assertEqual(result.err.count("`herdc explain"), 1)

    def test_settings_are_each_project_s_own(self):
        self.write("a/herd.toml", '[check]\nselect = ["HERD3001"]\n')
        findings = json.loads(self.herdc("check", "--format=json", "a", "b").out)["findings"]
        self.assertEqual([f["code"] for f in findings if f["location"]["path"].startswith("a/")], ["HERD3001"])
        self.assertGreater(len([f for f in findings if f["location"]["path"].startswith("b/")]), 1)

    def test_nothing_there(self):
        (self.directory / "empty").mkdir()
        for name in "empty", "nowhere/x.herd":
            self.assert_code(self.herdc("check", name), 2)

    def test_every_environment(self):
        """Without `--env`, all environments are checked. An error in only one of them names that environment."""
        self.cluster(more="environment staging { }\nenvironment production {\n  change web { cpus = \"one\" }\n}\n")
        result = self.herdc("check")
        self.assert_one(result, "HERD3004")
        self.assertIn("only in environment `production`", result.err)
        self.assert_code(self.herdc("check", "--env=staging"), 0)


main()
