"""Compiles and runs the examples in README.md and docs/. HERDC_UPDATE=1 rewrites the output that they show.

Each page runs from top to bottom in its own git repository, which starts empty.
The tags after a code fence select what happens:

    herd                 Compiled by itself, after the `herd prelude` block unless it declares a cluster.
    LANGUAGE FILE        Written to FILE. `LANGUAGE append FILE` appends to it.
    diff FILE            Applied to FILE.
    bash excerpt FILE    Its lines must occur in FILE, in order.
    sh                   Run; must succeed.
    console              Each `$ ` line is run and must print the lines below it. With `fails`, it must exit with 1.
    sh host              Needs Docker. Scripts and options must exist; tests/integration/commands/tutorial.sh runs the
                         tutorial's.
    console recorded NAME
                         The output of real hosts, which tests/scenarios/deploy-guides.sh rewrites.
    sh quickstart        Run on a new server by tests/scenarios/cases/deploy-quickstart.sh.
    sh repository        Builds herdc. The scripts must exist; tests/fresh.sh runs the README's.

`<!-- example: NAME -->` starts from a built and committed copy of examples/NAME.
`<!-- setup: COMMAND -->` runs a command.
"""
import os
import re
import shutil
import subprocess
import textwrap
from pathlib import Path

from herdc import HERDC, ROOT, Case, main

DOCS = ROOT / "docs"
# The diagnostic pages have their own tests, and the contributor recipes edit the compiler.
PAGES = [ROOT / "README.md", DOCS / "index.md",
         *sorted(page for topic in ("tutorial", "how-to", "reference", "concepts")
                 for page in (DOCS / topic).rglob("*.md"))]
ITEM = re.compile(r"^<!-- (?P<directive>example|setup): (?P<argument>[^\n]*) -->$"
                  r"|^(?P<indent> *)```(?P<tags>[^\n]+)\n(?P<body>.*?)^(?P=indent)```$", re.DOTALL | re.MULTILINE)
PRELUDE = re.search(r"```herd prelude\n(.*?)```", (DOCS / "reference/language.md").read_text(), re.DOTALL)[1]
GIT = {"GIT_CONFIG_GLOBAL": os.devnull, "GIT_AUTHOR_NAME": "docs", "GIT_AUTHOR_EMAIL": "docs@example.com",
       "GIT_COMMITTER_NAME": "docs", "GIT_COMMITTER_EMAIL": "docs@example.com"}


class Examples(Case):
    def check_page(self, page):
        self.shell("git init --quiet --initial-branch=main")
        text = page.read_text()
        actual = ITEM.sub(self.run_item, text)
        if os.environ.get("HERDC_UPDATE") == "1" and actual != text:
            page.write_text(actual)
        self.assertEqual(page.read_text(), actual, "HERDC_UPDATE=1 rewrites the output on the page")

    def run_item(self, item):
        """Runs one directive or code block, and returns it with its actual output."""
        if item["directive"] == "example":
            shutil.copytree(ROOT / "examples" / item["argument"], self.directory, dirs_exist_ok=True,
                            ignore=shutil.ignore_patterns("generated"))
            self.shell("herdc build && git add -A && git commit -m Example")
            return item[0]
        if item["directive"] == "setup":
            self.shell(item["argument"])
            return item[0]
        body = textwrap.dedent(item["body"]) if item["indent"] else item["body"]
        match item["tags"].split():
            case ["console", "recorded", name]:
                self.assertRegex((ROOT / "tests/scenarios/deploy-guides.sh").read_text(), rf"(?m)^record {name} ")
                self.assertRegex(body, r"^\$ ")
            case ["console", *tags]:
                commands = re.findall(r"^\$ (.*)$", body, re.MULTILINE)
                output = "".join(f"$ {command}\n{self.shell(command, int('fails' in tags))}" for command in commands)
                return textwrap.indent(f"```{item['tags']}\n{output}```", item["indent"])
            case ["herd"] | ["herd", "prelude"]:
                self.compile(body)
            case ["sh"]:
                self.shell(body)
            case ["sh", "host"]:
                self.check_host_commands(body)
            case ["sh", "repository"]:
                for program in re.findall(r"^\S*/\S+", body, re.MULTILINE):
                    self.assertTrue(os.access(ROOT / program, os.X_OK), program)
            case ["sh", "quickstart"]:
                pass
            case ["diff", name]:
                before, after = ("\n".join(line[1:] for line in body.splitlines() if line[0] != sign) for sign in "+-")
                text = (self.directory / name).read_text()
                self.assertEqual(text.count(before), 1, before)
                self.write(name, text.replace(before, after))
            case [_, "excerpt", name]:
                lines = iter((self.directory / name).read_text().splitlines())
                for line in body.splitlines():
                    self.assertTrue(line in lines, f"{name} lacks: {line}")
            case [_, "append", name]:
                self.write(name, (self.directory / name).read_text() + "\n" + body)
            case [_, name]:
                self.write(name, body)
        return item[0]

    def shell(self, script, status=0):
        """Runs a script and returns its output. A `cd` carries over to the next script."""
        done = subprocess.run(["bash", "-ec", f'herdc() {{ "$HERDC" "$@"; }}\ntrap pwd EXIT\n{script}'],
                              cwd=self.directory, env={**os.environ, **GIT, "LC_ALL": "C.UTF-8",
                                                       "HERDC": str(Path(HERDC).resolve()), "ROOT": str(ROOT)},
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(done.returncode, status, f"{script}\n{done.stdout}")
        *output, directory = done.stdout.splitlines()
        self.directory = Path(directory)
        return "".join(line.rstrip() + "\n" for line in output)

    def compile(self, source):
        """Compiles a fragment without errors. A first line `# herdc OPTIONS` gives command-line options."""
        options = re.match(r"(?:# herdc (.*))?", source)[1] or ""
        self.write("fragment/herd.lock", (ROOT / "tests/support/herd.lock").read_text())
        for path in self.directory.iterdir():
            if path.suffix in (".yml", ".csv"):
                shutil.copy(path, self.directory / "fragment")
            elif path.is_dir() and path.name not in ("fragment", "generated", ".git"):
                shutil.copytree(path, self.directory / "fragment" / path.name)
        self.write("fragment/cluster.herd",
                   source if re.search(r"^cluster ", source, re.MULTILINE) else PRELUDE + source)
        self.shell(f"herdc build {options} fragment/cluster.herd && rm -r fragment")

    def check_host_commands(self, script):
        """Checks that each generated script exists and documents the options. Paths default to examples/factual."""
        for program, *options in (line.split() for line in script.splitlines()):
            if program.endswith(".sh"):
                base = (self.directory if program.startswith("generated/")
                        else ROOT / "examples/factual/generated/factual-mesosphere")
                usage = self.shell(f"'{base / program}' --help")
                for option in options:
                    self.assertIn(option, usage, program)


for each in PAGES:
    name = re.sub(r"\W", "_", str(each.relative_to(ROOT).with_suffix("")))
    setattr(Examples, f"test_{name}", lambda self, page=each: self.check_page(page))


class Pages(Case):
    def test_readme_is_short(self):
        self.assertLessEqual(len((ROOT / "README.md").read_text().splitlines()), 200)

    def test_index_and_navigation_list_all_pages(self):
        """The site generates the list of the diagnostic codes."""
        pages = {str(page.relative_to(DOCS)) for page in DOCS.rglob("*.md") if not page.match("diagnostics/HERD*")}
        for listing in DOCS / "index.md", ROOT / ".mkdocs/mkdocs.yml":
            with self.subTest(listing=listing):
                listed = re.findall(r"[\w./-]+\.md", listing.read_text())
                self.assertEqual(pages - {"index.md", *listed}, set())

    def test_limitations_link_to_those_of_all_features(self):
        overview = (DOCS / "limitations.md").read_text()
        missing = [page for page in DOCS.rglob("*.md") if "\n## Limitations\n" in page.read_text()
                   and f"({page.relative_to(DOCS)}#limitations)" not in overview]
        self.assertEqual(missing, [])

    def test_links_and_anchors_exist(self):
        readmes = [ROOT / folder / "README.md" for folder in (".", "compiler", "runtime", "tools")]
        for page in [*readmes, ROOT / "CONTRIBUTING.md", *DOCS.rglob("*.md")]:
            prose = re.sub(r"`[^`\n]*`", "", ITEM.sub("", page.read_text()))
            for path, anchor in re.findall(r"\]\(([\w./-]*)(?:#([\w-]+))?\)", prose):
                target = page.parent / path if path else page
                with self.subTest(page=page, link=path, anchor=anchor):
                    self.assertTrue(target.exists())
                    if anchor:
                        headings = re.findall(r"^#+ (.*)$", target.read_text(), re.MULTILINE)
                        self.assertIn(anchor,
                                      [re.sub(r"[^\w -]", "", text).lower().replace(" ", "-") for text in headings])


if __name__ == "__main__":
    main()
