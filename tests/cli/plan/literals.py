"""Mutates every literal in the examples and checks that `herdc plan` reports a change exactly if a file changes."""
import json
import re
import shutil

from herdc import ROOT, Case, main

# Matches strings, numbers and booleans. Also matches comments, so that their content is not treated as a literal.
LITERAL = re.compile(r'"(?:[^"\\]|\\.)*"|#[^\n]*|(?<![\w.\-])\d+(?:\.\d+)?|\b(?:true|false)\b')
# The manifest contains digests of the sources.
MANIFEST = "herd.manifest.json"


def others(literal):
    if literal[0] == '"':
        return [f'{literal[:-1]}x"', f'"x{literal[1:]}']
    if literal in ("true", "false"):
        return ["false" if literal == "true" else "true"]
    return [str(int(float(literal)) + 1)]


class Literals(Case):
    def look_at(self, example, least, *choices):
        shutil.copytree(ROOT / "examples" / example, self.directory / "before",
                        ignore=shutil.ignore_patterns("generated"))
        shutil.copytree(self.directory / "before", self.directory / "now")
        text = (self.directory / "before/cluster.herd").read_text()
        self.herd_lock = (self.directory / "before/herd.lock").read_text()
        before, compared = self.tree("before", text, choices), 0
        for literal in LITERAL.finditer(text):
            for other in [] if literal[0][0] == "#" else others(literal[0]):
                edited = text[:literal.start()] + other + text[literal.end():]
                now = self.tree("now", edited, choices)
                if now is None:
                    continue  # it does not compile
                compared += 1
                changed = {path for path in before.keys() | now.keys() if before.get(path) != now.get(path)}
                changed = {path for path in changed if not path.endswith(MANIFEST)}
                result = self.herdc("plan", "--format=json", "--from=before", *choices, "now/cluster.herd")
                steps = [step for cluster in json.loads(result.out)["clusters"] for step in cluster["steps"]]
                line = text.count("\n", 0, literal.start()) + 1
                self.assertEqual(bool(steps), bool(changed), f"{example}:{line}: {literal[0]} -> {other}: {changed}")
        self.assertGreater(compared, least)

    def tree(self, directory, text, choices):
        self.write(f"{directory}/cluster.herd", text)
        self.write(f"{directory}/herd.lock", self.herd_lock)
        shutil.rmtree(self.directory / directory / "generated", ignore_errors=True)
        if self.herdc("build", "--quiet", *choices, f"{directory}/cluster.herd").code != 0:
            return None
        root = self.directory / directory / "generated"
        return {str(path.relative_to(root)): path.read_bytes() for path in root.rglob("*") if path.is_file()}

    def test_factual(self):
        self.look_at("factual", 40)

    def test_apps(self):
        self.look_at("apps", 80, "--env=production")

    def test_two_datacentres(self):
        self.look_at("two-datacentres", 70)

    def test_environments(self):
        self.look_at("environments", 50, "--env=staging")


if __name__ == "__main__":
    main()
