"""MkDocs hooks that turn Markdown written for the repository and the terminal into site pages."""
import importlib
import json
import os
import re
import sys
from pathlib import Path

import pygments.lexers
from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[1]
DOCS = ROOT / "docs"

# Pages outside docs/, with their paths in the site.
EXTERNAL_PAGES = {ROOT / "stdlib/README.md": "reference/stdlib.md", ROOT / "CONTRIBUTING.md": "contributing/index.md"}

# Pygments finds other lexers only in installed packages. MkDocs 1.6 restores sys.path after it has loaded this file,
# so the module must be imported now.
sys.path.append(str(ROOT / "editors/pygments"))
importlib.import_module("herd_lexer")
pygments.lexers.LEXERS["HerdLexer"] = ("herd_lexer", "herd", ("herd",), ("*.herd",), ())
LEXERS = {"layers": "text"}

# Titles for the tags of code blocks, which tests/cli/general/docs.py describes. Any other tag is a file name.
TITLES = {"bad": "Incorrect", "fixed": "Correct", "append": "Append to", "excerpt": "From", "host": "",
          "repository": "In the herdc repository", "fails": "", "prelude": ""}

# The pages of the blocks, and a row of their tables whose field has a name such as `stop_timeout`.
BLOCKS = DOCS / "reference/blocks"
FIELD_ROW = re.compile(r"^\| `(?P<name>\w+_\w+)` \| \[?`.* \| (?P<description>.*) \|$", re.MULTILINE)
FIELD_WEIGHT = 2  # see search_weight


def on_files(files, config):
    """Adds the pages that live outside docs/, and the style sheet."""
    for source, path in {**EXTERNAL_PAGES, ROOT / ".mkdocs/site.css": "site.css"}.items():
        file = File(path, config["docs_dir"], config["site_dir"], config["use_directory_urls"])
        file.abs_src_path = str(source)
        files.append(file)
    return files


def on_page_markdown(markdown, page, **_):
    """Adapts the links and code fences of a page, and appends the index to the diagnostics page."""
    source = Path(page.file.abs_src_path)

    def relative(target):
        return os.path.relpath(DOCS / EXTERNAL_PAGES.get(target, target), (DOCS / page.file.src_path).parent)

    def fence(match):
        indent, language, tags = match.groups()
        title = "" if "recorded" in tags.split() else " ".join(TITLES.get(tag, tag) for tag in tags.split())
        return f"{indent}```{LEXERS.get(language, language)}" + (f' title="{title}"' if title else "")

    def unescape_code(row):
        return re.sub(r"`[^`]*`", lambda code: code[0].replace(r"\|", "|"), row[0])

    markdown = re.sub(r"(?<=\]\()[\w./-]+\.md", lambda m: relative((source.parent / m[0]).resolve()), markdown)
    # Diagnostic pages are also printed by `herdc explain`, so they name other pages by their repository path.
    markdown = re.sub(r"(?<!\[)`(docs/[a-z_/-]+\.md)`", lambda m: f"[{m[1]}]({relative(ROOT / m[1])})", markdown)
    markdown = re.sub(r"^( *)```(\w+)(.*)$", fence, markdown, flags=re.MULTILINE)
    # GitHub needs an escaped `|` even in the code of a table cell, but Python-Markdown would show the backslash.
    markdown = re.sub(r"^ *\|.*", unescape_code, markdown, flags=re.MULTILINE)
    if source.parent == BLOCKS:
        for name in searchable_fields(source):
            markdown = markdown.replace(f"\n| `{name}`", f'\n| <span id="field-{name}"></span>`{name}`', 1)
    if source == DOCS / "diagnostics/README.md":
        markdown += "\n## All codes\n\n| Code | Description |\n|---|---|\n"
        for path in sorted(source.parent.glob("HERD*.md")):
            title = path.read_text().splitlines()[0].split(": ", 1)[1]
            markdown += f"| [{path.stem}]({path.name}) | {title} |\n"
    return markdown


def on_post_build(config):
    """Edits the search index so that the guides come first.

    A diagnostic is found only by its code, because hundreds of titles such as "health check has no port" would hide the
    guides, and Material 8 ignores weights. The list of all codes still has those titles.
    """
    path = Path(config["site_dir"]) / "search/search_index.json"
    index = json.loads(path.read_text())
    entries = []
    for entry in index["docs"]:
        location = entry["location"]
        if not location.startswith("diagnostics/HERD"):
            entries.append({**entry, "boost": search_weight(location)})
        elif "#" not in location:
            entries.append({"location": location, "title": Path(location).name, "text": ""})
    for page in sorted(BLOCKS.glob("*.md")):
        for name, text in searchable_fields(page).items():
            # Words match as prefixes, so a title such as "install_generation" would hide the installation guide.
            entries.append({"location": f"reference/blocks/{page.stem}/#field-{name}", "title": "Definition",
                            "text": f"{name}: {text}", "boost": FIELD_WEIGHT})
    path.write_text(json.dumps({**index, "docs": entries}))
    repair_search_worker(Path(config["site_dir"]))


def repair_search_worker(site):
    """Makes the search find all words with digits.

    lunr merges the nodes of its word graph by a key that joins each edge's character and number without a separator
    (TokenSet.prototype.toString). With digits as characters, two keys can collide, and the words below one node are
    lost. Which ones depends on the whole vocabulary, so any edit could hide some diagnostic codes.
    """
    key_of_edge = r"(TokenSet\.prototype\.toString=function\(\)\{[^}]*\+\w+\.id)\}"
    for worker in site.glob("assets/javascripts/workers/search.*.js"):
        worker.write_text(re.sub(key_of_edge, r'\1+","}', worker.read_text()))


def searchable_fields(page):
    """Returns the descriptions of the fields that get their own search entry, by name.

    A match in a long table ranks below any mention in a guide. Plain words such as `restart` should find the guides.
    """
    fields = {}
    for row in FIELD_ROW.finditer(page.read_text()):
        fields.setdefault(row["name"], re.sub(r"\]\(.*?\)|[`*\[\]]", "", row["description"]))
    return fields


def search_weight(location):
    """Returns the factor by which Material 9 multiplies the score of a page or a section."""
    folder = location.split("/")[0]
    if folder in ("architecture", "contributing", "decisions"):
        return 0.3
    if folder in ("how-to", "tutorial"):
        # Material favors pages over sections, but most tasks are sections of a guide.
        return 2.3 if "#" in location else 1.3
    return 1
