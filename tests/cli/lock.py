"""Tests herd.lock: entries that a build adds, errors that stop a build, and stable host ordinals."""
import json

from herdc import ROOT, Case, main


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
        conflict = '{\n<<<<<<< HEAD\n%s=======\n%s>>>>>>> other\n"version": 1\n}\n'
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
                  'environment staging { change web { on = ["ops3"] } }\nservice web')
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
        self.cluster()
        (self.directory / "herd.lock").unlink()
        client = self.write("bin/skopeo", "#!/bin/sh\n"
                            r"""echo 'time="now" level=fatal msg="lookup \"x\": no such host"' >&2; exit 1""")
        client.chmod(0o755)
        result = self.herdc("lock", PATH=f"{self.directory}/bin:/usr/bin:/bin")
        self.assert_code(result, 2)
        self.assertTrue(result.err.endswith('bookworm-20260824-slim`: lookup "x": no such host\n'), result)


if __name__ == "__main__":
    main()
