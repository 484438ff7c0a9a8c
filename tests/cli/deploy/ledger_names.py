"""Tests that the hook, `herdc deploy` and the playbook follow data through new names and an image's settings."""
import hashlib
import json

from deploy.ledger_ways import DATABASE, HOSTS, SMALL, Ways
from herdc import main

COMPONENT = f"""\
component group wiki {{
  base engine {{ repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }}
  volume pages {{ host_path = "/srv/\\(self.name)" }}
  service web {{ {SMALL.replace("debian", "engine")}, on = "ops1", mounts {{ "/pages" = pages }} }}
}}
group docs from wiki {{}}
"""
OTHER = """\
base other { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
volume files { host_path = "/srv/files" }
service store { image = other, memory = 64MiB, cpus = 0.1, on = "ops1", mounts { "/data" = files } }
"""
POSTGRES = DATABASE.replace("image = debian", 'image = "postgres:17", env { PGDATA = "/data/one" }')
REDIS = DATABASE.replace("debian", '"redis:7.2"')
DROP = ("service db", "service store"), (', mounts { "/data" = rows }', "")


class Names(Ways):
    def setUp(self):
        super().setUp()
        lock, digest = self.locked(), "sha256:" + "4" * 64
        for image in "postgres:17", "redis:7.2", "redis:7.2.5", "redis:7.4":
            lock["bases"][f"docker.io/library/{image}"] = digest
            lock.setdefault("verdicts", {})[f"docker.io/library/{image.partition(':')[0]}@{digest}"] = {
                "linux/amd64": {"verdict": "dockerfile", "settings": {}}}
        self.write("herd.lock", json.dumps(lock))
        self.pins = lock

    def edit(self, *edits):
        """A build drops the pins that it does not use."""
        self.write("herd.lock", json.dumps({**self.locked(), **{key: self.pins[key] for key in ("bases", "verdicts")}}))
        super().edit(*edits)

    def test_renamed_instance(self):
        self.start(COMPONENT)
        self.assert_conflict("`handbook-web` seems to take the place of `docs-web`", "handbook-web would run without",
                             ("group docs", "group handbook"))
        advice = 'change pages { previous { at = ["ops1:/srv/docs-pages"], data = "move" } }'
        self.assertIn(advice, self.herdc("plan", "--from=HEAD~").err)
        self.edit(("wiki {}", f"wiki {{ {advice} }}"))
        self.assert_code(self.herdc("plan", "--from=HEAD~"), 0)

    def test_renamed_instance_keeps_its_path(self):
        self.start(COMPONENT)
        self.assert_harmless(("group docs from wiki {}",
                              'group handbook from wiki { change pages { host_path = "/srv/docs-pages" } }'))

    def test_unrelated_service_with_the_same_mount_point(self):
        self.start(DATABASE)
        self.assert_harmless((DATABASE, OTHER),
                             ('"/srv/files"', '"/srv/files", previous { at = ["ops1:/srv/rows"], data = "leave" }'))

    def test_unrelated_service_with_another_mount_point(self):
        self.start(DATABASE)
        self.assert_harmless((DATABASE, OTHER.replace("/data", "/files")))

    def test_rename_drops_the_only_volume(self):
        self.start(DATABASE)
        self.assert_conflict("mount it again", "store would run without the data of the volume rows", *DROP)
        self.edit(('on = "ops1" }', 'on = "ops1", mounts { "/data" = rows } }'))
        self.apply()

    def test_data_directory(self):
        self.start(POSTGRES)
        self.assert_conflict("HERD7053", 'PGDATA of db changes from "/data/one" to "/data/two"', ("/one", "/two"))
        self.edit(("service db {", 'service db { allow HERD7053 because "the files were moved",'))
        self.apply()

    def test_release_series(self):
        self.start(REDIS)
        self.assert_conflict("HERD7053", "REDIS_VERSION of db changes from 7.2 to 7.4", ("redis:7.2", "redis:7.4"))

    def test_record_of_an_earlier_release(self):
        """It has only the major version, and no data directory."""
        self.start(REDIS)
        for record in (self.state / way / host / "record" for way in ("herdc", "playbook", "both")
                       for host in HOSTS.values()):
            header, *lines = record.read_text().splitlines(keepends=True)
            body = "".join(line.replace("\t7.2\t", "\t7\t") for line in lines if "\t--dir\t" not in line)
            self.assertIn("REDIS_VERSION\t-\t7\t", body)
            record.write_text(f"{header.rpartition(' ')[0]} {hashlib.sha256(body.encode()).hexdigest()}\n{body}")
        self.assert_harmless(("redis:7.2", "redis:7.2.5"))


if __name__ == "__main__":
    main()
