"""Tests that each command, option and field of a released herdc still exists, or has a step in the changelog."""
import re

from changelog import RELEASES, read_steps
from herdc import HERDC, Case, main
from list_surface import read_surface


def names_all(step, words):
    code = " ".join(re.findall(r"`([^`\n]+)`", step.title + step.text))
    return set(words) <= set(re.findall(r"[\w-]+", code))


class Surface(Case):
    @classmethod
    def setUpClass(cls):
        cls.present = read_surface(HERDC)

    def test_each_removal_has_a_step(self):
        for release in RELEASES:
            steps = [step for step in read_steps() if step.affects(release)]
            released = set((release / "surface.txt").read_text().splitlines())
            self.assertLessEqual({"herdc build --check", "herdc import compose", "field service image"}, released)
            for line in sorted(released - self.present):
                with self.subTest(release=release.name, removed=line):
                    self.assertTrue(any(names_all(step, line.split()[1:]) for step in steps))

    def test_the_commands_for_hosts_exist(self):
        blocks = [block for step in read_steps() for block in step.blocks() if block.tag == "host"]
        lines = [line.split() for block in blocks for line in block.body.splitlines() if line.startswith("herdc ")]
        self.assertTrue(lines)
        for _, command, *words in lines:
            options = [f" {word.partition('=')[0]}" for word in words if word.startswith("--")]
            for option in "", *options:
                self.assertIn(f"herdc {command}{option}", self.present)


if __name__ == "__main__":
    main()
