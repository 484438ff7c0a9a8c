"""Types each example into the language server, and renames each of its declarations.

With STRIDE=N, only every Nth position and declaration is tried, starting at OFFSET.
"""
import json
import os
import shutil

from client import Failed, ServerCase, offset_of
from herdc import ROOT, main

STRIDE = int(os.environ.get("STRIDE", "1"))
OFFSET = int(os.environ.get("OFFSET", "0"))
DECLARATION_STRIDE = min(STRIDE, 15)  # a file has far fewer declarations than positions


def declarations(symbols):
    for symbol in symbols:
        if not symbol["detail"].startswith("change") and not symbol["name"].startswith('"'):
            yield symbol
        yield from declarations(symbol["children"])


class Examples(ServerCase):
    def sources(self):
        """Yields each source file of a copy of the examples."""
        shutil.copytree(ROOT / "examples", self.directory / "examples", ignore=shutil.ignore_patterns("generated"))
        for path in sorted(self.directory.glob("examples/*/**/*.herd")):
            if "vendor" not in path.parts:
                yield path, path.read_text()
                self.client.notify("textDocument/didClose", {"textDocument": {"uri": path.as_uri()}})
                self.client.texts.pop(path, None)

    def test_typing(self):
        for path, text in self.sources():
            for end in range(OFFSET, len(text) + 1, STRIDE):
                with self.subTest(path=path, typed=text[:end][-60:]):
                    self.client.ask("completion", path, end, text[:end])
                    if end % 7 == 0:  # these compile the broken text as it is
                        self.client.ask("hover", path, end)
                        self.client.ask("signatureHelp", path, end)
        self.assertEqual(self.client.messages, [])

    def errors(self, project):
        result = self.herdc("check", "--format=json", str(project))
        return sorted(found["code"] for found in json.loads(result.out)["findings"] if found["severity"] == "error")

    def test_renaming(self):
        for path, text in self.sources():
            project = path if path.name == "as-posted.herd" else self.directory / "examples" / path.relative_to(
                self.directory).parts[1]
            known = self.errors(project)  # the post's own mistakes, and images that cannot be pinned offline
            symbols = self.client.ask("documentSymbol", path, 0, text)
            for symbol in list(declarations(symbols))[OFFSET::DECLARATION_STRIDE]:
                with self.subTest(path=path, name=symbol["name"]):
                    self.rename(path, offset_of(text, symbol["selectionRange"]["start"]), symbol["name"],
                                project, known, [one["name"] for one in symbols])

    def rename(self, path, offset, old, project, known, top_level):
        uses = self.client.ask("references", path, offset, context={"includeDeclaration": True})
        if any("/std/" in use["uri"] for use in uses):  # an output that a standard component reads
            return self.assertRaisesRegex(Failed, "cannot be changed", self.client.ask, "rename", path, offset,
                                          newName=old + "x")
        edit = self.client.ask("rename", path, offset, newName=old + "x")
        self.assertEqual(sum(map(len, edit["changes"].values())), len(uses))
        changed = self.client.edited(edit)
        originals = {file: file.read_text() for file in changed}
        try:
            for file, text in changed.items():
                file.write_text(text)
            self.assertEqual(self.errors(project), known)
            declared = self.client.ask("documentSymbol", path, 0, changed[path])
            line = originals[path][:offset].count("\n")
            self.assertNotIn((old, line),
                             [(one["name"], one["range"]["start"]["line"]) for one in declarations(declared)])
            if old in top_level:
                found = self.client.check(path, changed[path] + f"\nlet probe = {old}\n")
                self.assertIn(f"cannot find `{old}` in this scope", [one["message"].split("\n")[0] for one in found])
        finally:
            for file, text in originals.items():
                file.write_text(text)
            self.client.write(self.client.edit(path, originals[path]))


if __name__ == "__main__":
    main()
