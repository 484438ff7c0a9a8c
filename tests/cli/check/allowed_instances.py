"""An instance can suppress an error in its component. This affects only that instance, and compilation continues."""
import shutil

from herdc import Case, main

OWNED = "app part {{ image = debian, cpus = 1, memory = 128MiB, args = [\"serve\"], env {{ {} }} }}"
REFUSED = [
    ("HERD4116", 'env { DB_PASSWORD = "hunter2xyz" }'),
    ("HERD6355", 'capabilities { add = ["NET_ADMIN"] }'),
    ("HERD3033", 'volume etc { host_path = "/etc" }'),
    ("HERD6043", 'image own { base = debian, steps = [{ run = "docker pull x" }] }'),
    ("HERD6080", 'health { command = "docker run probe" }'),
    ("HERD6081", 'env { MESOS_DOCKER_MESOS_IMAGE = "agent" }'),
    ("HERD4116", OWNED.format('DB_PASSWORD = "hunter2xyz"')),
    ("HERD4120", OWNED.format('DOCKER_HOST = "tcp://far:2375"')),
    ("HERD4152", OWNED.format('DB = "postgres://me:hunter2@far/shop"')),
]


class AllowedInstances(Case):
    def build(self, code, item, allowing):
        more = f'component app common {{ image = debian, cpus = 1, memory = 128MiB, args = ["serve"], {item} }}\n'
        for name in "one", "two":
            allow = f'allow {code} because "a test"' if name in allowing else ""
            more += f"app {name} from common {{ {allow} }}\n"
        self.cluster(more=more)
        return self.herdc("build")

    def test_the_tree_is_written(self):
        for code, item in REFUSED:
            self.assert_code(self.build(code, item, ["one", "two"]), 0)
            self.assertTrue((self.directory / "generated/demo/marathon/two.json").exists())
            shutil.rmtree(self.directory / "generated")

    def test_a_secret_argument_is_allowed_for_one_instance(self):
        self.cluster(more="""secret key { from_env = "KEY" }
component service common { image = debian, on = ops, cpus = 1, memory = 128MiB, args = ["serve", "--key=\\(key)"] }
service one from common { allow HERD3043 because "a test" }
service two from common {}
""")
        result = self.herdc("check")
        self.assert_one(result, "HERD3043")
        self.assertIn("`two`", result.err)

    def test_not_for_its_sibling(self):
        for code, item in REFUSED:
            for allowing, other in ("one", "two"), ("two", "one"):
                with self.subTest(code=code, allowing=allowing):
                    result = self.build(code, item, [allowing])
                    self.assert_code(result, 1)
                    self.assertEqual(result.err.count(f"[{code}]"), 1, result.err)
                    self.assertIn(f"in app `{other}`", result.err)


main()
