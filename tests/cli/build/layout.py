"""The generated files of each example do not depend on the layout of its source."""
import re
import shutil

from herdc import ROOT, Case, main


def with_another_layout(text):
    """Moves every line, and changes the columns and the distances between the blocks."""
    text = re.sub(r"^\}$", "} # the end\n\n", text, flags=re.M)
    return "# A comment\n\n" + re.sub(r"^(?=(service|app|proxy|machines|slaves|volume) \w)", "  ", text, flags=re.M)


class Examples(Case):
    def generated(self, example, rewrite):
        project = self.directory / rewrite.__name__ / example.name
        shutil.copytree(example, project, ignore=shutil.ignore_patterns("generated"))
        for source in project.rglob("*.herd"):
            source.write_text(rewrite(source.read_text()))
        self.assert_code(self.herdc("build", str(project)), 0)
        return {str(path.relative_to(project)): path.read_bytes()
                for path in project.glob("generated/**/*") if path.is_file()}

    def test_each_example(self):
        entries = sorted(ROOT.glob("examples/*/cluster.herd"))
        self.assertTrue(entries)
        for entry in entries:
            with self.subTest(entry.parent.name):
                before, after = (self.generated(entry.parent, rewrite) for rewrite in (str, with_another_layout))
                self.assertTrue(before)
                self.assertEqual([path for path in before | after if before.get(path) != after.get(path)], [])


main()
