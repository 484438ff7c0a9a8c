"""Tests that CSV, YAML and JSON files give the same result in the forms that people and spreadsheets save."""
import json

from herdc import Case, main

HEAD = """\
cluster demo { domain = "example.com" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
"""
HOSTS = HEAD + """\
machines ops { hosts = csv("data") }
service probe { image = debian, on = ops, memory = 64MiB, cpus = 0.1, env { RACK = host.rack } }
"""
SERVICE = HEAD + """\
machines ops { hosts = "ops1", address = "10.0.0.1" }
let data = DATA
service probe {
  image = debian, on = ops, memory = 64MiB
  FIELDS
}
"""
CLEAN = "name,address,rack\nnas1,10.0.0.1,a\nnas2,10.0.0.2,b\n"
WORKLOAD = 'cpus = data.cpus, read_only = data.read_only, ports { http = data.port }'
FLAGS = ["--cpus=0.5", "8081:8081", "--read-only"]


class DataFiles(Case):
    def build(self, source, text):
        self.write("data", text)
        self.write("cluster.herd", source)
        self.lock()
        return self.herdc("build")

    def service(self, data, text, fields):
        return self.build(SERVICE.replace("DATA", data).replace("FIELDS", fields), text)

    def generated(self, result):
        self.assert_code(result, 0)
        root = self.directory / "generated/demo"
        return {str(path.relative_to(root)): path.read_bytes() for path in root.rglob("*") if path.is_file()}

    def assert_script(self, result, parts):
        script = self.generated(result)["core/probe.sh"].decode()
        for part in parts:
            self.assertIn(part, script)

    def parsed(self, reader, text):
        fields = 'cpus = 1, config { content { "/data.json" = to_json(data) } }'
        return json.loads(self.generated(self.service(f'{reader}("data")', text, fields))["core/probe/data.json"])

    def assert_error(self, result, location, message):
        self.assert_code(result, 1)
        self.assertEqual(result.err.count("error["), 1, result)
        self.assertIn(f"data:{location}: error", result.err)
        self.assertIn(message, " ".join(result.err.split()))

    def test_spreadsheets_give_the_same_hosts(self):
        expected = self.generated(self.build(HOSTS, CLEAN))
        for text in [
            CLEAN.replace(",", ";").replace("\n", "\r\n"),
            CLEAN.replace(",", "\t"),
            CLEAN.replace(",", ",\t\t"),
            CLEAN.replace(",", "\t\t; "),
            "sep=,\n" + CLEAN,
            "\ufeffsep=|\r\n" + CLEAN.replace(",", "|"),
            CLEAN.replace("name,address,rack", "Name,ADDRESS,Rack"),
            ";;\n\n" + CLEAN.replace(",", ";").replace("a\n", 'a\n   \n;;\n"";"";""\n') + ";;\n;\n",
            CLEAN.replace("\n", ",\n"),
            CLEAN.replace("a\n", "a,\n").replace("b\n", "b,\n"),
            CLEAN.replace("rack\n", "rack,\n"),
            ",name,,address,rack\n,nas1,,10.0.0.1,a\n,nas2,,10.0.0.2,b\n",
            '"name"; "address" ;"rack"\n"nas1"; "10.0.0.1" ;"a"\n"nas2"; "10.0.0.2" ;"b"\n',
        ]:
            with self.subTest(text):
                self.assertEqual(self.generated(self.build(HOSTS, text)), expected)

    def test_only_the_header_decides_the_separator(self):
        for text, expected in [
            ("a,b\n1;2;3,4\t5\n", {"a": "1;2;3", "b": "4\t5"}),
            ("a\n1;2\n", {"a": "1;2"}),
            ("a,b;c\n1,2\n", {"a": 1, "b;c": 2}),
            ("a;b;Size, GB\n1;2;3,5\n", {"a": 1, "b": 2, "Size, GB": "3,5"}),
            ('"a,"",b,";c\n1;2\n', {'a,",b,': 1, "c": 2}),
        ]:
            with self.subTest(text):
                self.assertEqual(self.parsed("csv", text), [expected])

    def test_case_is_ignored_only_for_fields(self):
        source = HOSTS.replace("RACK = host.rack", 'TEAM = "\\(host.Team)/\\(host.team)"')
        self.assert_script(self.build(source, "Name,Address,Team,team\nnas1,10.0.0.1,x,y\n"), ["TEAM=x/y"])
        result = self.service('csv("data")[0]', "Listen;Host_Port\n80;8081\n", "cpus = 1, ports { http = data }")
        self.assert_script(result, ["8081:80"])
        result = self.build(HOSTS.replace("csv(", "yaml("), "- {name: nas1, Address: 10.0.0.1}\n")
        self.assert_error(result, "1:25", "did you mean `address`?")

    def test_ambiguous_tables_name_the_cause(self):
        for text, location, message in [
            ("Our servers,,\n,,\n" + CLEAN, "1:1", "looks like a title: it names 1 column, but line 3 has 3 values"),
            ("Our servers\nJanuary\n" + CLEAN, "1:1", "looks like a title"),
            ("Our servers\n" + CLEAN.replace(",", ";"), "1:1", "if this line is a title, remove it"),
            ("Servers, Berlin\n" + CLEAN, "2:1", "remove any title above the header"),
            (CLEAN.replace("name", "host"), "1:1", "needs one column `name`"),
            ("Name,NAME\nnas1,nas2\n", "1:1", "needs one column `name`"),
            (CLEAN + ",,2 racks\n", "4:1", "this row has no `name`"),
            ("name,,rack\nnas1,,a\nnas2,x,b\n", "3:6", "the column of this value has no name"),
            ("name,note,rack\nnas1,x,a\nnas2,x,y,\n", "3:1", "the first row has 3 cells, but this row has 4"),
            ("name;address\nnas1,10.0.0.1\n", "2:1", "separate cells with `;`"),
        ]:
            with self.subTest(text):
                self.assert_error(self.build(HOSTS, text), location, message)

    def test_numbers_and_booleans_in_any_spelling(self):
        for data, text in [
            ('json("data")', '{"cpus": 5e-1, "port": 8081.0, "read_only": true}'),
            ('json("data")', '\ufeff{"cpus": 0.50000000, "port": 8.081E+3, "read_only": true}'),
            ('yaml("data")', "---\ncpus: 5.0e-1\nport: 8081.0\nread_only: True\n---\n"),
            ('csv("data")[0]', "cpus,port,read_only\n0.5,8081.0,TRUE\n"),
            ('csv("data")[0]', 'cpus;port;read_only\n0,5;"8081";true\n'),
        ]:
            with self.subTest(text):
                self.assert_script(self.service(data, text, WORKLOAD), FLAGS)
        self.assert_script(self.service('csv("data")[0]', "user\n1000\n", "cpus = 1, user = data.user"),
                           ["--user=1000"])

    def test_inexact_and_ambiguous_numbers_are_refused(self):
        for data, text, location, message in [
            ('json("data")', '{"port": 8081.5, "cpus": 1, "read_only": true}', "1:10", "expects a port"),
            ('json("data")', '{"port": 1, "cpus": 1e-7, "read_only": true}', "1:21", "cannot be represented"),
            ('csv("data")[0]', "cpus;port;read_only\n1,500;80;true\n", "2:1", "thousands or decimals"),
            ('csv("data")[0]', "cpus;port;read_only\n1;8.000;true\n", "2:3", "thousands or decimals"),
        ]:
            with self.subTest(text):
                result = self.service(data, text, WORKLOAD)
                self.assert_code(result, 1)
                self.assertIn(message, " ".join(result.err.split()))
                self.assertIn(f"data:{location}", result.err)

    def test_a_number_keeps_its_spelling_in_a_string(self):
        result = self.service('json("data")', '{"a": 1234E5, "b": 8081.0, "c": 1.100000000}',
                              'cpus = 1, env { A = data.a, B = "v\\(data.b)", C = join([data.c, data.a], "/") }')
        self.assert_script(result, ["A=1234E5", "B=v8081.0", "C=1.100000000/1234E5"])

    def test_merge_keys(self):
        text = """\
a: &a {x: 1, y1: 1, deep: {p: 1}}
b: &b {x: 2, z: 2}
own: {x: 3, <<: *a, deep: {q: 3}}
list: &list {<<: [*b, *a]}
nested: {<<: *list, z: null}
inline: {<<: {x: 4}}
quoted: {"<<": *b}
"""
        for prefix in ("", "\ufeff"):
            data = self.parsed("yaml", prefix + text)
            self.assertEqual(data["own"], {"x": 3, "y1": 1, "deep": {"q": 3}})
            self.assertEqual(data["list"], {"x": 2, "z": 2, "y1": 1, "deep": {"p": 1}})
            self.assertEqual(data["nested"], data["list"] | {"z": None})
            self.assertEqual(data["inline"], {"x": 4})
            self.assertEqual(data["quoted"], {"<<": {"x": 2, "z": 2}})

    def test_merged_values_keep_their_location(self):
        text = "shop: &small\n  cpus: 0.5\n  read_only: true\n  port: 8080\nblog:\n  <<: *small\n  port: 8081\n"
        self.assert_script(self.service('yaml("data").blog', text, WORKLOAD), FLAGS)
        lines = (self.directory / "generated/demo/core/probe.sh").read_text().splitlines()
        for flag, location, other in [("--cpus=0.5", "data:2", "data:7"), ("8081:8081", "data:7", "data:4")]:
            number = next(number for number, line in enumerate(lines, 1) if flag in line)
            result = self.herdc("blame", f"generated/demo/core/probe.sh:{number}")
            self.assertIn(location, result.out)
            self.assertNotIn(other, result.out)
        self.assert_error(self.service('yaml("data").blog', text.replace("0.5", "many"), WORKLOAD), "2:9", "a number")

    def test_aliases_stay_limited(self):
        keys = "".join(f"l{n}: &l{n} {{a: {{<<: *l{n - 1}}}, b: {{<<: [*l{n - 1}]}}}}\n" for n in range(1, 60))
        strings = f"a: &a {{k: {'x' * 1_000_000}}}\nb: [{'{<<: *a},' * 20_000}]\n"
        for text in ("l0: &l0 {a: 1}\n" + keys, strings):
            result = self.service('yaml("data")', text, "cpus = count(data)")
            self.assert_code(result, 1)
            self.assertIn("aliases expand to more than", " ".join(result.err.split()))


main()
