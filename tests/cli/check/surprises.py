"""Tests what the hook and the plan say about a commit before it is merged."""
import json

from herdc import main
from plan.changes import Plan

SOURCE = """\
cluster demo {}
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }
service web {
  image = std.debian.image, on = ops, memory = 64MiB, cpus = 0.1, replication = "stateless"
  ports { http = { listen = 8000, host_port = 8000 } }
}
proxy edge {
  on = ops
  route "web.example.com" { to = web.ports.http }
}
"""
RENAME = ("service web", "service site"), ("web.ports", "site.ports")
WARNED = 'service NAME { image = std.debian.image, on = ops, memory = 64MiB, cpus = 0.1, restart = "on-failure" }\n'


class Hook(Plan):
    def source(self):
        return SOURCE

    def hook(self, *words, code=0):
        self.assert_code(self.herdc("build", "--quiet"), 0)
        self.git("add", "--all")
        result = self.herdc("check", "--staged", *words)
        self.assert_code(result, code)
        return result

    def test_a_renamed_service_with_a_route_gets_one_note(self):
        self.edit(*RENAME)
        for found in self.hook().err, self.herdc("plan").err:
            self.assertIn("cluster.herd:3:9: note[HERD7057]: the playbook refuses this commit, because port 8000/tcp "
                          "passes from web to site; give the new service another `host_port`\n", found)
            self.assertEqual(found.count("[HERD70"), 1, found)
            self.assertNotIn("playbook will remove", found)
        self.edit(("host_port = 8000", "host_port = 8001"))
        found = self.hook("--error-on=HERD7057").err
        self.assertIn("The playbook will remove", found)
        self.assertNotIn("[HERD70", found)

    def test_only_its_code_makes_the_note_an_error(self):
        self.edit(*RENAME)
        self.hook("--select=HERD70", "--error-on=warning")
        self.assertIn("1 note treated as an error", self.hook("--error-on=HERD7057", code=1).err)
        self.assertIn("::notice file=cluster.herd", self.hook("--format=github").out)

    def test_an_allow_accepts_one_commit(self):
        allow = 'allow HERD7057 because "applied with herdc deploy"'
        for place in "service site {", "cluster demo {":
            self.write("cluster.herd", SOURCE)
            self.edit(*RENAME, (place, f"{place}\n{allow}\n"))
            self.assertNotIn("[HERD70", self.hook("--error-on=HERD7057").err)
        self.commit()
        self.edit(("service site", "service shop"), ("site.ports", "shop.ports"))
        self.assertIn("is from an earlier change", self.hook("--error-on=HERD7057", code=1).err)

    def test_earlier_warnings_are_counted(self):
        self.write("cluster.herd", SOURCE + WARNED.replace("NAME", "old"))
        self.assertIn("`old`", self.hook().err)
        self.commit()
        self.write("cluster.herd", "# Every line moves.\n" + SOURCE + WARNED.replace("NAME", "new")
                   + WARNED.replace("NAME", "old"))
        found = self.hook().err
        self.assertIn("`new`", found)
        self.assertNotIn("`old`", found)
        self.assertRegex(found, r"note: \d+ warnings? (is|are) not new")
        self.assertIn("`old`", self.hook("--verbose").err)
        self.assertIn("`old`", self.hook("--format=json").out)
        self.assertIn("`old`", self.hook("--error-on=warning", code=1).err)


class Password(Plan):
    def source(self):
        return """\
cluster demo {}
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }
secret first {}
secret second {}
secret token {}
volume data { host_path = "/srv/db" }
service db from std.postgres.server {
  on = "ops1", memory = 1GiB, cpus = 1, username = "app", password = first, roles = { next = second }
  mounts { "/data" = data }
}
component service client { image = std.debian.image, on = ops, memory = 64MiB, cpus = 0.1 }
service web from client { env { PGPASSWORD = first, TOKEN = token } }
service worker from client { env { URL = "postgres://app:\\(first)@db/app", TOKEN = token } }
job report { image = std.debian.image, on = "ops1", memory = 64MiB, cpus = 0.1, env { PGPASSWORD = second } }
"""

    def rotate(self, name, value):
        self.assert_code(self.herdc("secret", "set", name, shell=f'echo {value} | "$@"'), 0)

    def notes_after_rotation(self, name):
        self.commit()
        self.rotate(name, "new")
        return json.loads(self.herdc("plan", "--format=json").out)["clusters"][0].get("notes", [])

    def test_only_a_password_that_clients_use_has_a_gap(self):
        for name in "first", "second", "token":
            self.rotate(name, "old")
        self.assertEqual(self.notes_after_rotation("token"), [])
        self.assertEqual(self.notes_after_rotation("second"), [])
        note, = self.notes_after_rotation("first")
        self.assertRegex(note, "gap: web and worker cannot connect to db .*secrets.md#change-a-database-password")
        self.assertIn(note, self.herdc("plan").out)


if __name__ == "__main__":
    main()
