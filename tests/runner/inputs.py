"""Computes the key of a recorded test from the inputs that tests/runner/inputs.toml declares for it."""
import fnmatch
import hashlib
import os
import re
import subprocess
import tomllib


class UndeclaredTest(Exception):
    pass


def list_files(root):
    """Returns the sorted paths of the files in a checkout that git does not ignore, including new ones."""
    listing = subprocess.run(["git", "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                             stdout=subprocess.PIPE, check=True)
    paths = {os.fsdecode(path) for path in listing.stdout.split(b"\0") if path}
    return sorted(path for path in paths if os.path.lexists(root / path))


def _compile(pattern):
    """Converts a pattern in which `*` stays within one directory. It also matches everything below a directory."""
    return re.compile("[^/]*".join(map(re.escape, pattern.split("*"))) + "(/|$)")


class Inputs:
    """The declarations and the files of one checkout. Each file is hashed once."""

    def __init__(self, root):
        self.root = root
        self.declarations = tomllib.loads((root / "tests/runner/inputs.toml").read_text())
        ignored = [_compile(pattern) for pattern in self.declarations["ignored"]]
        self.files = [path for path in list_files(root) if not any(pattern.match(path) for pattern in ignored)]
        self._matches = {}
        self._digests = {}

    def matches(self, pattern):
        """Returns the inputs that a pattern or a `@group` names: paths, and `PAGE#TAGS` for code blocks."""
        if pattern not in self._matches:
            self._matches[pattern] = self._find(pattern)
        return self._matches[pattern]

    def _find(self, pattern):
        if pattern.startswith("@"):
            return self._group(pattern[1:])
        if "#" in pattern:
            return {pattern} if self._code_blocks(pattern) else set()
        expression = _compile(pattern)
        return {path for path in self.files if expression.match(path) and not path.endswith(".md")}

    def _group(self, name):
        patterns = self.declarations["groups"][name]
        included = [self.matches(pattern) for pattern in patterns if not pattern.startswith("!")]
        excluded = [self.matches(pattern[1:]) for pattern in patterns if pattern.startswith("!")]
        return set().union(*included).difference(*excluded)

    def own_files(self, name):
        """Returns the files that belong to a test because of its name."""
        topic, _, rest = name.partition("/")
        patterns = self.declarations["own"][topic]
        return set().union(*(self.matches(pattern.replace("NAME", rest)) for pattern in patterns))

    def _entries(self, name):
        return [patterns for tests, patterns in self.declarations["tests"].items() if fnmatch.fnmatchcase(name, tests)]

    def has_entry(self, name):
        return bool(self._entries(name))

    def of(self, name):
        """Returns all inputs of a test. Raises UndeclaredTest if it has no entry."""
        entries = self._entries(name)
        if not entries:
            raise UndeclaredTest(f"{name} is a recorded test, so tests/runner/inputs.toml must declare its inputs")
        own = self.own_files(name)
        declared = own.union(*(self.matches(pattern) for patterns in entries for pattern in patterns))
        return declared.union(*(self.matches(f"@{feature}") for feature in self._used_features(own, declared)))

    def _used_features(self, own, declared):
        """Yields each feature that a test's own files mention, of the groups among its declared inputs."""
        for group, features in self.declarations.get("features", {}).items():
            if self.matches(f"@{group}") <= declared:
                text = b"\n".join(map(self._read, own)).decode(errors="replace")
                yield from (feature for feature, expression in features.items() if re.search(expression, text))

    def key(self, name):
        """Returns 16 hexadecimal digits that change with the name, the contents or the mode of any input."""
        key = hashlib.sha256()
        for source in sorted(self.of(name)):
            if source not in self._digests:
                self._digests[source] = hashlib.sha256(self._read(source)).digest()
            key.update(os.fsencode(source) + b"\0" + self._digests[source])
        return key.hexdigest()[:16]

    def _read(self, source):
        path = self.root / source
        if path.is_symlink():
            return b"link " + os.fsencode(os.readlink(path))
        if not path.is_file():
            return "\0".join(self._code_blocks(source)).encode()
        return (b"program " if path.stat().st_mode & 0o100 else b"file ") + path.read_bytes()

    def _code_blocks(self, source):
        page, _, tags = source.partition("#")
        if not tags or not (self.root / page).is_file():
            return []
        text = (self.root / page).read_text()
        return re.findall(rf"^```{re.escape(tags)}\n(.*?)^```$", text, re.DOTALL | re.MULTILINE)
