"""Tests herd.lock: entries that a build adds, errors that stop a build, and stable host ordinals."""
import json
import re

from herdc import BASES, DEBIAN_TAG, ROOT, Case, main

BOOKWORM = "bookworm-20260824-slim"
OWN_BOOKWORM = f"""\
base old {{ repository = "docker.io/library/debian", tag = "{BOOKWORM}" }}
image own {{ base = old }}
"""
OWN_TRIXIE = OWN_BOOKWORM.replace(BOOKWORM, DEBIAN_TAG)


class ProjectId(Case):
    def after(self, *words):
        self.assert_code(self.herdc(*words), 0)
        return json.loads((self.directory / "herd.lock").read_text()).get("project_id")

    def test_it_is_written_once(self):
        self.write("cluster.herd", "cluster demo {}\n")
        first = self.after("lock")
        self.assertRegex(first, "^[0-9a-f]{32}$")
        for options in [], ["--update"]:
            self.assertEqual(self.after("lock", *options), first)
        self.cluster(more='allow HERD7001 because "offline"\n')
        self.assertEqual(self.after("build"), first)
        self.assertTrue(self.ordinals())

    def test_a_build_does_not_write_one(self):
        self.cluster()
        self.assertIsNone(self.after("build"))

    def test_merge_conflicts(self):
        self.write("cluster.herd", "cluster demo {}\n")
        conflict = '{\n<<<<<<< HEAD\n%s=======\n%s>>>>>>> other\n"version": 2\n}\n'
        ours, theirs = (f'"project_id": "{digit * 32}",\n' for digit in "ab")
        self.write("herd.lock", conflict % (ours, theirs))
        self.assert_one(self.herdc("lock"), "HERD7014")
        self.write("herd.lock", conflict % ("", theirs))
        self.assertEqual(self.after("lock"), "b" * 32)

    def test_the_examples_have_none(self):
        """Users copy them, and the copies must be different projects."""
        for path in ROOT.glob("examples/*/herd.lock"):
            self.assertNotIn("project_id", json.loads(path.read_text()), path)


class Ordinals(Case):
    def build(self, on):
        self.cluster(on=on)
        result = self.herdc("build")
        self.assert_code(result, 0)
        return self.ordinals()

    def test_numbers_follow_on_at_first(self):
        self.assertEqual(self.build('["ops3", "ops1"]'), {"ops3": 1, "ops1": 2})

    def test_a_new_host_gets_the_next_number_wherever_it_stands(self):
        self.build('["ops1", "ops3"]')
        self.assertEqual(self.build('["ops2", "ops1", "ops3"]'), {"ops1": 1, "ops3": 2, "ops2": 3})
        self.assertEqual(self.build('["ops3", "ops2", "ops1"]'), {"ops1": 1, "ops3": 2, "ops2": 3})

    def test_a_host_that_leaves_keeps_its_number(self):
        self.build('["ops1", "ops2"]')
        self.assertEqual(self.build('["ops2", "ops3"]'), {"ops1": 1, "ops2": 2, "ops3": 3})
        self.assertEqual(self.build('["ops3", "ops1", "ops2"]'), {"ops1": 1, "ops2": 2, "ops3": 3})
        script = (self.directory / "generated/demo/core/web.sh").read_text()
        self.assertIn("ops3) address=10.0.0.3 env_ID=3", script)

    def rows(self):
        return json.loads((self.directory / "herd.lock").read_text())["ordinals"]

    def edit(self, old, new):
        source = (self.directory / "cluster.herd").read_text()
        self.assertIn(old, source)
        self.write("cluster.herd", source.replace(old, new))

    def test_a_service_of_another_name_keeps_its_numbers(self):
        self.build('["ops1", "ops2"]')
        self.cluster(on='["ops2", "ops3"]')
        self.edit("service web", "service shop")
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual(self.rows()["demo"]["shop"], {"ops1": 1, "ops2": 2, "ops3": 3})

    def test_a_service_that_comes_back_has_its_own_numbers(self):
        rows = self.build('["ops2", "ops1"]')
        self.cluster(on='["ops1", "ops2", "ops3"]')
        self.edit("service web", "service other")
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual(self.build('["ops1", "ops2"]'), rows)

    def test_environments_of_another_name_and_none_any_more(self):
        self.build('["ops2", "ops1"]')
        for environment in "production", "live", None:
            self.cluster(on='["ops1", "ops2"]')
            words = ["build"]
            if environment:
                self.edit("service web", f"environment {environment} {{}}\nservice web")
                words += ["--env", environment]
            (self.directory / "generated").mkdir(exist_ok=True)
            result = self.herdc(*words)
            self.assert_code(result, 0)
            name = f"demo-{environment}" if environment else "demo"
            self.assertEqual(self.rows()[name]["web"], {"ops2": 1, "ops1": 2})
        self.assertIn("generated/demo-production is no longer generated", result.err)

    def test_the_tree_of_another_project_is_not_missed(self):
        self.cluster()
        source = (self.directory / "cluster.herd").read_text()
        self.write("eu.herd", source.replace("cluster demo", "cluster demo-eu"))
        self.assert_code(self.herdc("build", "eu.herd"), 0)
        self.assertNotIn("no longer generated", self.herdc("build").err)

    def test_nobody_knows_which_of_two_got_another_name(self):
        self.cluster(on='["ops2", "ops1"]')
        service = (self.directory / "cluster.herd").read_text().partition("service web")[2]
        other = service.replace('["ops2", "ops1"]', '["ops1", "ops2"]')
        self.edit("service web", f"service blog{other}\nservice web")
        self.assert_code(self.herdc("build"), 0)
        self.cluster(on='["ops1", "ops2"]')
        self.edit("service web", "service shop")
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual(self.rows()["demo"]["shop"], {"ops1": 1, "ops2": 2})

    def test_the_first_environment_on_the_same_machines_goes_on(self):
        self.build('["ops1", "ops2"]')
        self.cluster(on='["ops2", "ops3"]')
        self.edit("service web", "environment production {}\n"
                  'environment staging { change web { on = ["ops3"] } }\n'
                  'allow HERD4208 because "a test"\nservice web')
        for environment in "production", "staging":
            result = self.herdc("build", "--env", environment)
            self.assert_code(result, 0)
            self.assertIn("generated/demo is no longer generated", result.err)
        self.assertEqual(self.rows()["demo-production"], {"web": {"ops1": 1, "ops2": 2, "ops3": 3}})
        self.assertEqual(self.rows()["demo-staging"], {"web": {"ops3": 1}})

    def test_a_build_that_adds_nothing_leaves_the_lock(self):
        self.build("ops")
        before = self.files()["herd.lock"]
        self.build("ops")
        self.assertEqual(self.files()["herd.lock"], before)


class Locked(Case):
    def test_HERD7005_locked_refuses_to_add(self):
        self.cluster()
        before = self.files()
        result = self.herdc("build", "--locked")
        self.assert_one(result, "HERD7005")
        self.assertEqual(self.files(), before)

    def test_locked_is_fine_when_nothing_is_missing(self):
        self.cluster()
        self.assert_code(self.herdc("build"), 0)
        self.assert_code(self.herdc("build", "--locked"), 0)


class Trouble(Case):
    """Starts from a build with ops1 = 1, ops2 = 2 and ops3 = 3."""

    def setUp(self):
        super().setUp()
        self.cluster()
        self.assert_code(self.herdc("build"), 0)

    def assert_stopped(self, code):
        before = self.files()
        result = self.herdc("build")
        self.assert_code(result, 1)
        self.assertIn(f"[{code}]", result.err)
        self.assertEqual(self.files(), before)
        return result

    def test_HERD7001_lost_lock(self):
        self.cluster(more='image cache { base = "redis:7" }\n')
        (self.directory / "herd.lock").unlink()
        self.assert_stopped("HERD7001")

    def test_lost_numbers_come_back_the_same(self):
        self.lock()
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual(self.ordinals(), {"ops1": 1, "ops2": 2, "ops3": 3})

    def test_HERD7004_lost_numbers_in_another_order(self):
        self.lock()
        self.cluster(on='["ops3", "ops1", "ops2"]')
        self.assert_stopped("HERD7004")

    def test_HERD7004_edited_number(self):
        self.lock({"ops1": 1, "ops2": 2, "ops3": 4})
        result = self.assert_stopped("HERD7004")
        self.assertEqual(result.err.count("[HERD"), 1, result)
        self.assertIn("herd.lock", result.err)

    def test_HERD7004_swapped_numbers(self):
        self.lock({"ops1": 2, "ops2": 1, "ops3": 3})
        self.assert_stopped("HERD7004")

    def test_HERD7006_number_given_to_another(self):
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text().replace("ops[1..3]", "ops[2..4]"))
        self.lock({"ops4": 1, "ops2": 2, "ops3": 3})
        self.assert_stopped("HERD7006")

    def test_HERD7003_shared_number(self):
        self.lock({"ops1": 1, "ops2": 2, "ops3": 2})
        self.assert_stopped("HERD7003")

    def test_HERD7002_not_json(self):
        self.write("herd.lock", "{\n<<<<<<< HEAD\n")
        self.assert_stopped("HERD7002")

    def test_HERD7002_duplicate_keys(self):
        self.write("herd.lock", '{"version": 1, "bases": {}, "bases": {}}\n')
        self.assert_stopped("HERD7002")

    def test_HERD7002_deep_and_odd(self):
        for text in ["[" * 100_000, "null", "[]", '{"version": "1"}', '{"version": 1, "ordinals": []}',
                     '{"version": 1, "ordinals": {"demo": {"web": {"ops1": 1.5}}}}',
                     '{"version": 1, "ordinals": {"demo": {"web": {"ops1": 99999999999999999999}}}}', ""]:
            self.write("herd.lock", text)
            self.assert_stopped("HERD7002")


class WithoutNetwork(Case):
    def test_build_records_no_digest(self):
        self.cluster()
        bases = json.loads((self.directory / "herd.lock").read_text())["bases"]
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual(json.loads((self.directory / "herd.lock").read_text())["bases"], bases)

    def test_lock_without_a_registry_client_says_so(self):
        self.write("cluster.herd", 'cluster demo { domain = "example.com" }\n'
                                   'base one { repository = "127.0.0.1:1/none", tag = "1" }\n'
                                   'image tool { base = one }\n'
                                   'machines ops { hosts = "ops1", address = "10.0.0.1" }\n'
                                   'service web { image = tool, on = ops, memory = 64MiB, cpus = 0.1 }\n')
        result = self.herdc("lock", PATH="/nonexistent")
        self.assert_code(result, 2)
        self.assertIn("herdc: ", result.err)
        self.assertFalse((self.directory / "herd.lock").exists())

    def test_what_the_registry_client_logs_is_told_as_a_reason(self):
        self.cluster(more='image cache { base = "redis:7" }\n')
        client = self.write("bin/skopeo", "#!/bin/sh\n"
                            r"""echo 'time="now" level=fatal msg="lookup \"x\": no such host"' >&2; exit 1""")
        client.chmod(0o755)
        result = self.herdc("lock", PATH=f"{self.directory}/bin:/usr/bin:/bin")
        self.assert_code(result, 2)
        self.assertTrue(result.err.endswith('redis:7`: lookup "x": no such host\n'), result)

    def test_an_unreachable_registry_is_reported_once(self):
        self.cluster(more='image cache { base = "redis:7" }\nimage db { base = "postgres:17" }\n')
        self.write("bin/skopeo", """#!/bin/sh
echo "level=fatal msg=\\"Error parsing image name $*: pinging container registry x: no route\\"" >&2
exit 1""").chmod(0o755)
        for options in [], ["--outdated"]:
            result = self.herdc("lock", *options, PATH=f"{self.directory}/bin:/usr/bin:/bin")
            self.assert_code(result, 2)
            self.assertEqual(result.err.count("no route"), 1, result)
            self.assertIn("not queried: docker.io/library/redis:7", result.err)
            self.assertIn("work offline", result.err)


class StandardPins(Case):
    DEBIAN = "docker.io/library/debian:"
    SOURCE = "cluster demo {}\nimage tools { base = std.debian.base }\n"

    def locked(self):
        return json.loads((self.directory / "herd.lock").read_text())

    def base(self):
        self.assert_code(self.herdc("build"), 0)
        return re.search("FROM (.*)", (self.directory / "generated/demo/images/tools/Dockerfile").read_text())[1]

    def test_only_a_build_records_the_default_tag_and_its_pin(self):
        self.write("cluster.herd", self.SOURCE)
        self.assert_code(self.herdc("check"), 0)
        self.assert_one(self.herdc("build", "--locked"), "HERD7005")
        self.assertEqual(list(self.files()), ["cluster.herd"])
        digest = BASES[self.DEBIAN + DEBIAN_TAG]
        self.assertEqual(self.base(), f"docker.io/debian:{DEBIAN_TAG}@{digest}")
        self.assertEqual(self.locked()["debian_tag"], DEBIAN_TAG)
        self.assertEqual(self.locked()["bases"], {self.DEBIAN + DEBIAN_TAG: digest})
        self.assert_code(self.herdc("build", "--locked", "--check"), 0)

    def test_the_tag_and_the_pin_of_an_earlier_herdc_stay(self):
        self.write("cluster.herd", self.SOURCE)
        digest = "sha256:" + "a" * 64
        for tag in "bullseye-1-slim", DEBIAN_TAG:
            self.write("herd.lock", json.dumps({"version": 2, "debian_tag": tag, "bases": {self.DEBIAN + tag: digest}}))
            self.assertEqual(self.base(), f"docker.io/debian:{tag}@{digest}")
            self.assertEqual(self.locked()["debian_tag"], tag)

    def unrecorded_lock(self, *tags):
        """Writes a lock as 5edef2a67 did, which has no `debian_tag`."""
        bases = {self.DEBIAN + tag: BASES[self.DEBIAN + tag] for tag in tags}
        self.write("herd.lock", json.dumps({"version": 1, "bases": bases}))

    def test_a_pin_of_debian_12_keeps_its_release(self):
        for more, tags in ("", [BOOKWORM]), (OWN_BOOKWORM, [BOOKWORM]), (OWN_TRIXIE, [BOOKWORM, DEBIAN_TAG]):
            for first in "build", "lock":
                with self.subTest(more=more, first=first):
                    self.write("cluster.herd", self.SOURCE + more)
                    self.unrecorded_lock(*tags)
                    for command in first, "lock", "build":
                        self.assert_ran(self.herdc(command))
                        self.assertEqual(self.locked()["debian_tag"], BOOKWORM)
                    self.assertIn(BOOKWORM, self.base())

    def test_an_environment_with_its_own_tag_does_not_move_the_others(self):
        staging = f'environment staging {{ change demo {{ debian_tag = "{DEBIAN_TAG}" }} }}\n'
        self.write("cluster.herd", self.SOURCE + OWN_BOOKWORM + staging + "environment default {}\n")
        self.unrecorded_lock(BOOKWORM, DEBIAN_TAG)
        self.assertIn(BOOKWORM, self.base())

    def test_a_pin_of_debian_12_for_another_image_is_no_default(self):
        environments = "environment default {}\nenvironment staging {}\n"
        for more, tags in ("", []), ("", [BOOKWORM]), (environments, []):
            with self.subTest(more=more, tags=tags):
                self.write("cluster.herd", "cluster demo {}\n" + OWN_BOOKWORM + more)
                self.unrecorded_lock(*tags)
                self.assert_code(self.herdc("build"), 0)
                self.assert_ran(self.herdc("lock"))
                self.write("cluster.herd", self.SOURCE + OWN_BOOKWORM + more)
                self.assertIn(DEBIAN_TAG, self.base())

    def test_a_tag_that_repeats_the_default_can_be_removed(self):
        self.write("cluster.herd", self.SOURCE.replace("{}", f'{{ debian_tag = "{DEBIAN_TAG}" }}') + OWN_BOOKWORM)
        self.unrecorded_lock(BOOKWORM, DEBIAN_TAG)
        self.base()
        self.write("cluster.herd", self.SOURCE + OWN_BOOKWORM)
        self.assertIn(DEBIAN_TAG, self.base())

    def test_the_source_overrides_the_recorded_tag(self):
        self.write("cluster.herd", self.SOURCE.replace("{}", '{ debian_tag = "bookworm-20260824-slim" }'))
        self.assertIn("bookworm", self.base())
        self.assertNotIn("debian_tag", self.locked())
        self.lock()
        self.assertIn("bookworm", self.base())

    def test_an_invalid_recorded_tag_is_reported_in_the_lock(self):
        self.write("cluster.herd", self.SOURCE)
        self.write("herd.lock", '{"version": 1, "debian_tag": "a b"}')
        result = self.herdc("check")
        self.assert_code(result, 1)
        self.assertIn("herd.lock:1:30", result.err)

    def test_every_debian_base_of_the_library_has_a_pin(self):
        sources = "".join(path.read_text() for path in ROOT.glob("stdlib/*/*.herd"))
        tags = {DEBIAN_TAG, *re.findall(r'"(\w+-\d+-slim)"', sources)}
        self.assertEqual({self.DEBIAN + tag for tag in tags}, set(BASES))

    def test_only_a_missing_pin_of_the_project_is_an_error(self):
        library = "cluster demo {}\nimage one { base = std.marathon.image }\nimage two { base = std.mesos.image }\n"
        self.write("cluster.herd", library)
        result = self.herdc("build")
        self.assert_code(result, 0)
        self.assertEqual(re.findall(r"\w+\[HERD\d+\]", result.err), ["warning[HERD7001]"])
        self.assertIn("FROM docker.io/mesosphere/marathon:v1.11.24@sha256:run-herdc-lock\n",
                      (self.directory / "generated/demo/images/marathon/Dockerfile").read_text())
        self.write("cluster.herd", library + 'image own { base = "redis:7" }\n')
        result = self.herdc("build")
        self.assert_code(result, 1)
        self.assertEqual(re.findall(r"\w+\[HERD\d+\]", result.err), ["warning[HERD7001]", "error[HERD7001]"])


if __name__ == "__main__":
    main()
