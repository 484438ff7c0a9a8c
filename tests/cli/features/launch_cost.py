"""Checks that unchanged apps cost marathon/launch.sh neither requests nor processes, and when it lists them again."""
import time
from contextlib import closing

from herdc import Case, main
from launchers import Marathon, count_processes


def declare(count):
    """Declares apps that have what could cost a process: a dependency, several tasks, a mount and a `previous`."""
    return "".join(f"""
volume data{i} {{ host_path = "/srv/{i}", allow HERD6372 because "a fake"
  previous {{ at = ["marathon:/srv/old{i}"], data = "leave" }}
}}
app a{i} {{ image = std.debian.image, cpus = 1, memory = 64MiB, mounts {{ "/data" = data{i} }}
  constraints = [["hostname", "CLUSTER", "cow0"]]
}}
app b{i} {{ cmd = "sleep 1", cpus = 1, memory = 64MiB, instances = 2, after = [a{i}] }}""" for i in range(count))


class Cost(Case):
    def start(self, name, declarations):
        marathon = self.enterContext(closing(Marathon(self.directory / name, declarations)))
        marathon.fill()
        marathon.requests()
        return marathon

    def start_plain(self):
        return self.start("plain", "".join(f'app a{i} {{ cmd = "sleep 1", cpus = 1, memory = 64MiB }}\n'
                                           for i in range(4)))

    def test_it_does_not_grow(self):
        def cost(count):
            marathon = self.start(str(count), declare(count))
            return [(count_processes(marathon.script, marathon.launch, *words), len(marathon.requests()))
                    for words in (["--status"], ["--dry-run", "--json"], [], ["--json", *marathon.definitions])]

        self.assertEqual(cost(1), cost(10))

    def test_a_change_does_not_list_the_apps_that_need_another_one(self):
        marathon = self.start_plain()
        marathon.launch("--restart=a0", "--restart=a1", "--restart=a3")
        self.assertEqual(sum("embed" in request["path"] for request in marathon.requests()), 1)

    def test_the_apps_after_a_change_are_examined_again(self):
        marathon = self.start_plain()
        marathon.control(hang=True)
        with marathon.start("--restart=a0") as process:
            while not marathon.app("a0")["deployments"] and process.poll() is None:
                time.sleep(0.1)
            marathon.control(hang=False, scale={"/a2": 7})
            self.assertIn("instances: 7 live, 1 declared", process.communicate()[0])

    def test_a_survey_that_fails_is_silent(self):
        marathon = self.start_plain()
        expected = marathon.launch("--status", "--json")
        marathon.control(replay={"/v2/apps": "nonsense"})
        self.assertEqual(marathon.launch("--status", "--json"), expected)


main()
