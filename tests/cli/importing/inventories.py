"""Compares the result of `herdc import inventory` with what the real Ansible makes of the inventory."""
import json
import os
import re
import shutil
import subprocess
import unittest

import yaml

from herdc import Case, main

SSH = """#!/bin/sh
echo "$@" >>"$(dirname "$0")/calls"
exit 255
"""
# Gives each name of a test an address of its own.
GETENT = """#!/bin/sh
for name; do :; done
echo "10.9.0.$(printf %s "$name" | tr -cd 0-9) STREAM $name"
"""
SERVICE = "service %s { image = std.debian.image, on = %s, cpus = 1, memory = 64MiB }\n"


@unittest.skipUnless(shutil.which("ansible-inventory"), "Ansible is not installed")
class Inventory(Case):
    def setUp(self):
        super().setUp()
        for name, text in ("ssh", SSH), ("getent", GETENT):
            self.write("bin/" + name, text).chmod(0o755)
        self.path = f"{self.directory}/bin:{os.environ['PATH']}"

    def import_files(self, files, *options, code=0, **environment):
        for name, text in files.items():
            self.write(name, text)
        result = self.herdc("import", "inventory", *files, *options, **environment)
        self.assert_code(result, code)
        return result

    def source(self):
        return (self.directory / "cluster.herd").read_text()

    def selected_addresses(self, *names):
        """Returns the addresses of the hosts that `on = NAME` selects, by name."""
        services = {name: f"probe{number}" for number, name in enumerate(names)}
        self.write("cluster.herd", self.source() + "".join(SERVICE % (services[name], name) for name in names))
        self.lock()
        self.assert_code(self.herdc("build"), 0)
        scripts = {name: next(self.directory.glob(f"generated/*/core/{services[name]}.sh")) for name in names}
        return {name: sorted(map(int, re.findall(r"address=10\.0\.0\.(\d+)", script.read_text())))
                for name, script in scripts.items()}

    def connections(self, inventory):
        """Returns the host, the user and the port that Ansible passes to `ssh` for each host."""
        calls = self.write("bin/calls", "")
        subprocess.run(["ansible", "all", "--inventory", inventory, "--module-name=raw", "--args=true"],
                       env={"PATH": self.path, "HOME": str(self.directory), "LC_ALL": "C.UTF-8",
                            "ANSIBLE_SSH_EXECUTABLE": str(self.directory / "bin/ssh")},
                       cwd=self.directory, stdin=subprocess.DEVNULL, capture_output=True, check=False)
        return {(line.split(" -tt ")[1].split()[0], *re.findall(r'User="?(\w+)', line),
                 *re.findall(r"Port=(\d+)", line)) for line in calls.read_text().splitlines() if " -tt " in line}

    def test_a_group_selects_exactly_its_hosts(self):
        hosts = "".join(f"web{number} ansible_host=10.0.0.{number}\n" for number in range(1, 9))
        result = self.import_files({"hosts": hosts + """
[web]\nweb[1:3]
[cache]\nweb2
[mixed]\nweb4\nweb5 ansible_user=admin
[mongo-servers]\nweb1\nweb6\nweb2\nweb4
[mongo_servers]\nweb7
[servers:children]\nweb\nmixed
[web-part]
"""})
        expected = {"web": [1, 2, 3], "cache": [2], "mixed": [4, 5], "mongo_servers_2": [1, 2, 4, 6],
                    "mongo_servers": [7], "servers": [1, 2, 3, 4, 5]}
        self.assertNotRegex(self.source(), "(web-part|mongo-servers) ")
        self.assertIn("mongo-servers: the group is named mongo_servers_2\n", result.out)
        self.assertEqual(self.selected_addresses(*expected), expected)

    def test_the_groups_of_several_files_are_merged(self):
        other = {"web": {"hosts": {"web2": {"ansible_host": "10.0.0.2"}}}}
        self.import_files({"one.ini": "[web]\nweb1 ansible_host=10.0.0.1\n", "two.yml": yaml.safe_dump(other)})
        self.assertEqual(self.selected_addresses("web"), {"web": [1, 2]})

    def test_a_new_spelling_is_reported_and_takes_no_other_name(self):
        result = self.import_files(
            {"hosts": "[Db_Servers]\ndb_1 ansible_host=10.0.0.1\n[other]\ndb-1 ansible_host=10.0.0.2\n"})
        self.assertIn("Db_Servers: the group is named db-servers\n", result.out)
        self.assertIn("db_1: the host is named db-1-2\n", result.out)
        self.assertEqual(self.selected_addresses("db-servers", '"db-1"'), {"db-servers": [1], '"db-1"': [2]})

    def test_ssh_gets_what_it_gets_from_ansible(self):
        self.import_files({"hosts": """
[web]
web1 ansible_host=10.0.0.1 ansible_ssh_user=root
web2 ansible_host=web2.example.net
web3 ansible_host=10.0.0.3
web4 ansible_host=ignored.example.net ansible_ssh_host=Web4.example.net ansible_user=admin
[db]
db[5:6].example.net ansible_port=2200
[db:vars]
ansible_ssh_port=2222
[all:vars]
ansible_user=deploy
"""})
        expected = {("10.0.0.1", "root"), ("web2.example.net", "deploy"), ("10.0.0.3", "deploy"),
                    ("Web4.example.net", "admin"), ("db5.example.net", "deploy", "2222"),
                    ("db6.example.net", "deploy", "2222")}
        self.assertEqual(self.connections("hosts"), expected)
        self.assert_code(self.herdc("lock", PATH=self.path), 0)
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual(self.connections(next(self.directory.glob("generated/*/ansible/inventory.yml"))), expected)

    def test_a_rejected_variable_does_not_take_its_host_along(self):
        result = self.import_files(
            {"hosts": "[web]\nweb1 ansible_host=10.0.0.1 mac=unknown\nweb2 ansible_host=10.0.0.2\n"},
            "--variables", "mac", code=1)
        self.assertIn("Lost:\n  web1 (mac): ", result.out)
        self.assertEqual(self.selected_addresses("web"), {"web": [1, 2]})

    def test_the_strings_of_a_dynamic_inventory(self):
        listing = {"web": ["web1"], "_meta": {"hostvars": {"web1": {"ansible_host": {"__ansible_unsafe": "10.0.0.1"}}}}}
        self.write("cloud", f"#!/bin/sh\necho '{json.dumps(listing)}'\n").chmod(0o755)
        self.assert_code(self.herdc("import", "inventory", "cloud", LC_ALL="C"), 0)
        self.assertEqual(self.selected_addresses("web"), {"web": [1]})

    def test_an_invalid_file_is_refused_with_its_cause(self):
        for name, text, cause in [("bad.ini", "[web]\nweb1 rack\n", "Expected key=value"),
                                  ("bad.yml", "web:\n\thosts:\n", "YAML")]:
            result = self.import_files({"good.ini": "web2 ansible_host=10.0.0.2\n", name: text}, code=2)
            self.assertIn(cause, result.err)
            self.assertFalse((self.directory / "cluster.herd").exists())


if __name__ == "__main__":
    main()
