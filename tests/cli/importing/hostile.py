"""Tests that the input of `herdc import` gains nothing on this machine, and that commands write through no link."""
import json
import re

from herdc import main
from importing.converters import Import

SECRET = 'secret evil { command = ["touch", "pwned"] }'
HOSTS = f'servers\n}}\n{SECRET}\nservice rest {{\nimage = "nginx:1"\nsecrets = [evil]\non = servers'


class Hostile(Import):
    def compose(self, service, *options, **more):
        document = {"name": "shop", "services": {"web": {"image": "nginx:1", **service}}, **more}
        self.write("project/compose.yaml", json.dumps(document))
        return self.run_import("compose", "project/compose.yaml", "--hosts", "s1=10.0.0.1",
                               *(options or ["-o", "project/cluster.herd"]))

    def text(self):
        return (self.directory / "project/cluster.herd").read_text()

    def assert_only_data(self):
        """Checks that the word `evil` occurs only in string literals."""
        self.assertNotIn("evil", re.sub(r'"([^"\\\n]|\\[^(])*"', "", self.text()))
        self.assertNotRegex(self.text(), "[\r\u2028\u202e]")
        self.assert_code(self.herdc("fmt", "--check", "project/cluster.herd"), 0)


class Syntax(Hostile):
    def test_a_string_stays_a_string(self):
        text = f'"\\(evil)\u2028\u202e\r\n}}\n{SECRET}\n#'
        self.assert_ran(self.compose({"command": [text], "labels": {text: text}, "environment": {"A": text}}))
        self.assert_only_data()

    def test_the_size_of_a_log_cannot_declare_a_secret(self):
        # The first k, m or g counts as the unit.
        size = 'none }\n}\nsecret evil { file = "/etc/shadow" }\nlet rest = {\na = { b = 1m'
        self.assert_code(self.compose({"logging": {"options": {"max-size": size}}}), 1)
        self.assert_only_data()

    def test_a_number_of_marathon_cannot_declare_a_secret(self):
        cpus = f'1\nmemory = 64MiB\n}}\n{SECRET}\napp rest {{\ncmd = "serve"\ncpus = 1'
        self.write("apps.json", json.dumps({"id": "web", "cmd": "serve", "cpus": cpus}))
        self.assert_ran(self.run_import("marathon", "apps.json", "-o", "project/cluster.herd"))
        self.assert_only_data()

    def test_a_compose_file_cannot_set_the_keys_of_herdc(self):
        self.assert_code(self.compose({"x-herd-hosts": HOSTS}), 0)
        self.assert_only_data()

    def test_a_key_cannot_add_a_line_to_the_summary(self):
        self.assertNotRegex(self.compose({"a\nnext: evil": 1}).out, r"(?m)^ *next: evil")

    def test_a_variable_of_an_inventory_cannot_select_this_machine(self):
        inventory = {"all": {"hosts": ["web1"]},
                     "_meta": {"hostvars": {"web1": {"ansible_host": "10.0.0.1", "connection": "local"}}}}
        self.write("bin/ansible-inventory", f"#!/bin/sh\necho '{json.dumps(inventory)}'\n").chmod(0o755)
        result = self.run_import("inventory", "hosts", "--variables=connection", "-o", "project/cluster.herd")
        self.assert_code(result, 1)
        self.assertIn('"web1" = { address = "10.0.0.1" }', self.text())


class Reads(Hostile):
    def test_a_secret_reads_only_a_file_of_the_project(self):
        key = self.write("home/key", "mine")
        self.write("project/-n", "theirs")
        self.write("project/.git/config", "mine")
        (self.directory / "project/link").symlink_to(key)
        files = {"outside": key, "linked": "link", "git": ".git/config", "option": "-n"}
        secrets = {name: {"file": str(self.directory / "project" / path)} for name, path in files.items()}
        self.assert_code(self.compose({"secrets": [{"source": name} for name in files]}, secrets=secrets), 1)
        self.assertEqual(re.findall(r"(?m)^secret (\S+)", self.text()), ["option"])
        self.assertEqual(self.herdc("secret", "get", "option", "--project=project").out, "theirs")


class Links(Hostile):
    def link(self, name):
        """Makes `name` a link to a directory outside the project."""
        (self.directory / "outside").mkdir(exist_ok=True)
        (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
        (self.directory / name).symlink_to(self.directory / "outside")

    def assert_refused(self, result):
        self.assertEqual(list((self.directory / "outside").iterdir()), [])
        self.assert_code(result, 2)

    def test_import(self):
        self.link("project/images")
        self.assert_refused(self.compose({"image": "acme/missing:1"}))
        self.assertFalse((self.directory / "project/cluster.herd").exists())

    def test_the_directory_of_an_import(self):
        self.link("project/infra")
        self.assert_refused(self.compose({}, "-o", "project/infra/new/cluster.herd"))

    def test_init(self):
        self.link("project/app")
        self.assert_refused(self.herdc("init", "project", "--hosts", "s1=10.0.0.1"))
        self.assertFalse((self.directory / "project/cluster.herd").exists())

    def test_a_picture(self):
        self.cluster()
        self.link("docs")
        self.assert_refused(self.herdc("graph", "-o", "docs/cluster.dot"))

    def test_the_directory_of_a_project_may_be_a_link(self):
        self.link("project")
        self.assert_code(self.herdc("init", "project", "--hosts", "s1=10.0.0.1"), 0)
        self.assert_code(self.herdc("build", "project/cluster.herd"), 0)


if __name__ == "__main__":
    main()
