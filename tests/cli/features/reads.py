"""Every environment variable that a standard library script reads must be declared by its image."""
import re

from herdc import ROOT, Case, main

# `${NAME:-default}`, `${NAME-}` and `${NAME:?why}` indicate an environment variable rather than a local one.
SHELL = re.compile(r"\$\{([A-Z][A-Z0-9_]*):?[-?]")
PERL = re.compile(r"\$ENV\{([A-Z][A-Z0-9_]*)\}")


def taken(module):
    """Returns the environment variables that the module's scripts read."""
    texts = [path.read_text() for path in module.rglob("*") if path.suffix in (".sh", ".pl")]
    names = {name for text in texts for name in SHELL.findall(text) + PERL.findall(text)}
    return names - {"HERD_IS_BROKEN", "HERD_IS_LEADER"}  # only a service script sets them, for a gate


class Reads(Case):
    def test_images_say_what_they_read(self):
        looked_at = 0
        for module in sorted((ROOT / "stdlib").iterdir()):
            source = module / f"{module.name}.herd"
            lists = re.findall(r"^(?:  reads|let _reads|let _\w+_variables) +=(.*?)\]", source.read_text(),
                               re.DOTALL | re.MULTILINE) if source.exists() else []
            if not lists:  # the image declares no list, so its variables are not checked
                continue
            looked_at += 1
            prefixes = tuple(re.findall(r'^    prefix = "(\w+)"', source.read_text(), re.MULTILINE))  # of `settings`
            variables = {name for name in taken(module) if not name.startswith(prefixes)}
            self.assertEqual(variables - set(re.findall(r'"(\w+)"', "".join(lists))), set(), module.name)
        self.assertGreaterEqual(looked_at, 7)


if __name__ == "__main__":
    main()
