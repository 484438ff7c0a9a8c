"""Tests inventories in YAML and CSV files, and the agent attributes that are derived from racks."""
import csv
import io
import json
import re

from herdc import Case, main

CLUSTER = """\
cluster demo { domain = "example.com" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
machines ops { hosts = HOSTS, address = "10.0.0.\\(host.number)", connection = "ssh" }
service probe {
  image = debian, on = ops, memory = 64MiB, cpus = 0.1
  config { content { "/etc/facts.json" = to_json(FACTS) } }
}
"""
AGENTS = """\
cluster demo { domain = "example.com" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
service master { image = debian, on = ops, memory = 64MiB, cpus = 0.1, output zk = "zk://10.0.0.1:2181/mesos" }
slaves cattle {
  hosts = { cow1 = { rack = "a" }, cow2 = { rack = "b" }, cow3 = {} }
  masters = master
  package { repository = "https://example.com/debian", suite = "bookworm", key = "key.asc", version = "1.11.0" }
  FLAGS
}
"""


class Inventory(Case):
    def build(self, name, text, facts="[host.address, host.mac, host.rack]"):
        self.write(name, text)
        self.write("cluster.herd", CLUSTER.replace("HOSTS", f'{name.split(".")[1]}("{name}")').replace("FACTS", facts))
        self.lock()
        return self.herdc("build")

    def facts(self, host):
        return json.loads((self.directory / f"generated/demo/core/probe.hosts/{host}/etc/facts.json").read_text())

    def test_yaml_and_csv_give_the_same_hosts(self):
        for name, text in {
            "map.yaml": 'ops1: {mac: "52:54:00:00:00:01", rack: 7}\n'
                        'ops2: {address: 10.0.0.99, mac: "52:54:00:00:00:02", rack: b}\n',
            "list.yaml": '- {name: ops1, mac: "52:54:00:00:00:01", rack: 7}\n'
                         '- {name: ops2, address: 10.0.0.99, mac: "52:54:00:00:00:02", rack: b}\n',
            "hosts.csv": "\ufeffname,address,mac,rack\r\nops1,,52:54:00:00:00:01,7\r\n\r\n"
                         "ops2, 10.0.0.99 ,52:54:00:00:00:02,b",
        }.items():
            with self.subTest(name):
                self.assert_code(self.build(name, text), 0)
                self.assertEqual(self.facts("ops1"), ["10.0.0.1", "52:54:00:00:00:01", "7"])
                self.assertEqual(self.facts("ops2"), ["10.0.0.99", "52:54:00:00:00:02", "b"])

    def test_reads_what_the_csv_module_writes(self):
        notes = ['a "quote"', "a, comma", "two\nlines", "007", "é", None, 12]
        text = io.StringIO()
        csv.writer(text).writerows([["name", "note"], *([f"ops{i + 1}", note] for i, note in enumerate(notes))])
        self.assert_code(self.build("hosts.csv", text.getvalue(), "[host.name, { note = host.note }]"), 0)
        self.assertEqual([self.facts(f"ops{i + 1}")[1].get("note") for i in range(len(notes))], notes)

    def test_a_column_overrides_the_field_of_the_block(self):
        self.assert_code(self.build("hosts.csv", "name,connection\nops1,local\nops2,\n", "host.name"), 0)
        inventory = (self.directory / "generated/demo/ansible/inventory.yml").read_text()
        self.assertRegex(inventory, r"ops1:(?:(?!ops2)[\s\S])*local")
        self.assertEqual(inventory.count("local"), 1, inventory)

    def test_errors_point_into_the_file(self):
        for text, location, message in [
            ("name,rack\nops1,a,b\n", "2:1", "the header has 2 columns, but this row has 3"),
            ('name,rack\nops1,"a\n', "2:6", "this quote is not closed"),
            ('name,rack\nops1,"a"b\n', "2:9", "text follows a closing quote"),
            ("name,rack,rack\nops1,a,b\n", "1:11", "`rack`"),
            ("name,adress\nops1,10.0.0.1\n", "2:6", "did you mean `address`?"),
            ("name,memory\nops1,1GiB\n", "2:6", "`memory` is the same for all hosts"),
            ("name,firmware\nops1,efi\n", "2:6", "uefi"),
            ("name,mac\nops1,../../x\n", "2:6", "MAC address"),
            ("name,mac\nops1,52:54:00:00:00:0a\nops2,52:54:00:00:00:0A\n", "3:6", "HERD4201"),
            ("name,address\nops1,10.0.0.1\nops2,10.0.0.1\n", "3:6", "HERD4002"),
        ]:
            with self.subTest(text):
                result = self.build("hosts.csv", text, "host.name")
                self.assert_code(result, 1)
                self.assertEqual(result.err.count("error["), 1, result)
                self.assertIn(f"hosts.csv:{location}", result.err)
                self.assertIn(message, result.err)

    def test_etc_has_the_settings_that_all_agents_share(self):
        def etc(source):
            self.write("cluster.herd", source.replace("FLAGS", """attributes { disk = "ssd" }
                flags { strict = false, gc_delay = if host.number > 0 then 1h else 2h, hostname = host.name }
                env { http_proxy = "http://proxy/a b", TOKEN = token }""") + 'secret token { from_env = "TOKEN" }')
            self.assert_code(self.herdc("build"), 0)
            root = self.directory / "generated/demo/slaves/cattle/etc"
            return {path.name: path.read_text() for path in root.rglob("*") if path.is_file()}

        self.write("key.asc", "-----BEGIN PGP PUBLIC KEY BLOCK-----\n")
        files = etc(AGENTS)
        self.assertEqual([files.get(name) for name in ("attributes", "strict", "gc_delay", "hostname")],
                         ["disk:ssd\n", "false\n", "1hrs\n", None])
        self.assertEqual(files["mesos-slave"], "MASTER=`cat /etc/mesos/zk`\nhttp_proxy='http://proxy/a b'\n")
        one_rack = AGENTS.replace('"b"', '"a"').replace("cow3 = {}", 'cow3 = { rack = "a" }')
        self.assertEqual(etc(one_rack)["attributes"], "disk:ssd;rack:a\n")

    def test_racks_become_agent_attributes(self):
        self.write("key.asc", "-----BEGIN PGP PUBLIC KEY BLOCK-----\n")
        self.lock()
        for flags, expected in {
            "": ["rack:a", "rack:b", None],
            'flags { attributes = { disk = "ssd" } }': ["disk:ssd;rack:a", "disk:ssd;rack:b", "disk:ssd"],
            'flags { attributes = "disk:ssd" }': ["disk:ssd;rack:a", "disk:ssd;rack:b", "disk:ssd"],
            'flags { attributes = { rack = "r\\(host.number)" } }': ["rack:r1", "rack:r2", "rack:r3"],
        }.items():
            with self.subTest(flags):
                self.write("cluster.herd", AGENTS.replace("FLAGS", flags))
                self.assert_code(self.herdc("build"), 0)
                script = (self.directory / "generated/demo/slaves/cattle/provision.sh").read_text()
                rows = [re.search(rf"cow{n}\) .*\(attributes '?([^') ]*)", script) for n in (1, 2, 3)]
                self.assertEqual([row and row[1] for row in rows], expected)


main()
