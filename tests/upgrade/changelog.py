"""Reads the upgrade steps of docs/changelog.md. README.md describes their form."""
import re
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
RELEASES = sorted((HERE / "corpus").iterdir())
BLOCK = re.compile(r"^```(\w+)([^\n]*)\n(.*?)^```$", re.DOTALL | re.MULTILINE)


@dataclass(frozen=True)
class Block:
    language: str
    tag: str  # the file of a diff, or "host" for commands that need hosts
    body: str


@dataclass(frozen=True)
class Step:
    title: str
    text: str

    def affects(self, release):
        commits = re.search(r"(?m)^\*Affects (.*)\.\*$", self.text)[1]
        return commits == "every version" or release.name in commits

    def comments(self, keyword):
        return re.findall(rf"(?m)^<!-- {keyword}: (.*) -->$", self.text)

    def blocks(self):
        return [Block(language, tag.strip(), body) for language, tag, body in BLOCK.findall(self.text)]


def read_steps():
    page = (HERE.parents[1] / "docs/changelog.md").read_text()
    section = re.search(r"(?ms)^## Upgrading$(.*?)(?=^## |\Z)", page)[1]
    return [Step(*found) for found in re.findall(r"(?ms)^#### ([^\n]*)\n(.*?)(?=^###|\Z)", section)]
