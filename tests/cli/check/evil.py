"""Checks the expected outcome of each row of tests/harness/strings/evil.tsv in every field that accepts such a string.

Fields come from compiler/model/schema/blocks.def, so a new field is tested automatically."""
import json
import os
import re
import resource
import shutil
import sys
import time
import unittest

from herdc import BASES, DEBIAN_TAG, ROOT, Case, main, reference

sys.path.insert(0, str(ROOT / "tests/harness/python"))
from hostile_strings import evil_rows, literal  # noqa: E402

BASE = b"""\
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)", cpus = 4, memory = 8GiB }
volume data { host_path = "/disk/data" }
service worker { image = debian, on = ops, memory = 64MiB, cpus = 0.1
  ports { http = { listen = 8081, allow_from = "0.0.0.0/0" } } }
secret hidden { command = ["cat", "/etc/hidden"] }
"""
CLUSTER = b'cluster demo { domain = "example.com", registry = "registry.example.com:5000" }\n'
# The fields that a block or record requires in addition to the field under test.
GOOD = {
    "machines": {"hosts": '"m@"', "address": '"10.1.0.@"'},
    "slaves": {"hosts": '"s@"', "masters": "worker"},
    "base": {"repository": '"docker.io/library/debian"', "tag": '"bookworm-20260824-slim"'},
    "image": {"base": "debian"},
    "volume": {"host_path": '"/disk/v@"'},
    "service": {"image": "debian", "on": "ops", "memory": "64MiB", "cpus": "0.1"},
    "app": {"cpus": "0.1", "memory": "64MiB", "cmd": '"true"'},
    "proxy": {"on": "ops", "image": "debian"},
    "secret": {"file": '"/srv/x@"'},
    "mount": {"volume": "data"},
    "health": {"command": '["true"]'},
    "tls": {"certificates": "[hidden]"},
    "route": {"servers": '["10.0.0.9:80"]'},
    "agent_package": {"repository": '"https://example.com/apt"', "suite": '"trusty"', "key": '"key"', "version": '"1"'},
}
NUMBER = "@NUMBER@"  # replaces `@` above
KEYS = {"path": '"/k"', "domain": '"k.example.com"', "flag_name": '"work_dir"', "marathon_field": '"max_launch_delay"'}
VALUES = {"port": "8080", "mount": "data", "route": '{ servers = ["10.0.0.9:80"] }', "scalar": '"x"', "any": '"x"'}
RAW = re.compile(rb"[\x00-\x08\x0b-\x1f\x7f]|\xe2\x80[\xaa-\xae]|\xc2[\x80-\x9f]")
# Time and memory limits for one run, with headroom for sanitizers and a busy machine.
SECONDS, BYTES = 60, 1 << 30


def schema():
    """Returns owner → {field: (type, whether it may vary by host)}, and the set of owners that are records."""
    table = reference()
    return ({owner: {name: (field["type"], field["varies"]) for name, field in block["fields"].items()}
             for owner, block in (table["kinds"] | table["records"]).items()}, set(table["records"]))


SCHEMA, RECORDS = schema()


def in_type(kind, text):
    """Returns expressions of a type that contain `text`, as a value and as a map key."""
    if kind.startswith("list("):
        return [b"[" + one + b"]" for one in in_type(kind[5:-1], text)]
    if kind.startswith("map("):
        key, value = kind[4:-1].split(", ", 1)
        found = [b"{ " + text + b" = " + VALUES.get(value, '"x"').encode() + b" }"]
        if value not in RECORDS:
            found += [b"{ " + KEYS.get(key, "k").encode() + b" = " + one + b" }" for one in in_type(value, text)]
        return found
    return [] if kind in RECORDS else [text]


def body(owner, field, value):
    """Returns the body of a block or record in which `field` has this value."""
    fields = {name: good.replace("@", NUMBER).encode() for name, good in GOOD.get(owner, {}).items()}
    if owner == "app" and field in ("args", "image"):
        fields.pop("cmd")
    if owner == "image" and field == "dockerfile":
        fields.pop("base")
    if owner == "step" and field in ("to", "mode"):
        fields.update(copy=b'"cluster.herd"', to=b'"/x"')
    if owner == "step" and field == "copy":
        fields["to"] = b'"/x"'
    fields[field] = value
    return b", ".join(name.encode() + b" = " + text for name, text in fields.items())


def parents(record):
    """Yields each use of a record as (owner, field, template that embeds the record in the value)."""
    for owner, fields in SCHEMA.items():
        for field, (kind, _) in fields.items():
            if re.search(rf"\b{record}\b", kind):
                if kind.startswith("list("):
                    yield owner, field, b"[{ %s }]"
                elif kind.startswith("map("):
                    key = KEYS.get(kind[4:].split(",")[0], "k").encode()
                    yield owner, field, b"{ " + key + b" = { %s } }"
                elif kind == record:
                    yield owner, field, b"{ %s }"


def blocks(owner, inner):
    """Returns (kind, body) for each way in which a record or block can appear in a file."""
    if owner not in RECORDS:
        return [(owner, inner)]
    return [found for parent, field, how in parents(owner)
            for found in blocks(parent, body(parent, field, how % inner))]


def written(kind, number, inner):
    name = "demo" if kind == "cluster" else f"x{number}"
    return f"{kind} {name} {{ ".encode() + inner.replace(NUMBER.encode(), str(number).encode()) + b" }\n"


def field_blocks(owner, field, text):
    """Returns every block that has `text` in this field."""
    kind = SCHEMA.get(owner, {}).get(field, ("text", ""))[0]
    return [block for value in in_type(kind, text) for block in blocks(owner, body(owner, field, value))]


def shown(text):
    """Escapes a string as `--print=model` does."""
    quoted = text.replace("\\", "\\\\").replace('"', '\\"')
    return re.sub(r"[\x00-\x1f\x7f-\x9f\u2028\ufeff]", lambda c: "\\u{%x}" % ord(c[0]), quoted)


ROWS = list(evil_rows(ROOT / "tests/harness/strings/evil.tsv"))


class Evil(Case):
    def setUp(self):
        super().setUp()
        self.bases = json.dumps({"bases": BASES, "debian_tag": DEBIAN_TAG, "version": 2}, indent=2) + "\n"
        self.write("herd.lock", self.bases)

    def run_herdc(self, source, *words):
        if source is not None:
            self.write("cluster.herd", source)
        shutil.rmtree(self.directory / "generated", ignore_errors=True)
        begin = time.monotonic()
        result = self.herdc(*(words or ("build",)))
        self.assertLess(time.monotonic() - begin, SECONDS)
        self.assertIn(result.code, (0, 1), str(result)[-2000:])
        said = (result.out + result.err).encode()
        self.assertIsNone(RAW.search(said), said[-500:])
        if result.code == 1:
            self.assertIn("[HERD", result.err)
            self.assertFalse((self.directory / "generated").exists(), "refused, but something was written")
        return result

    def lines_refused(self, result):
        """Returns the lines of cluster.herd that have an error or a note."""
        return {int(line) for line in re.findall(r"\bcluster\.herd:(\d+):", result.err)}

    def assert_outcome(self, name, action, code, with_allow):
        """Checks the outcome. `with_allow(text)` returns the source with `text` inside the block."""
        result = self.run_herdc(with_allow(b""))
        said = f"{name}: {result}"[-1500:]
        if action in ("roundtrip", "accepted", "same"):
            self.assertEqual(result.code, 0, said)
            self.assertNotRegex(result.err, r"warning\[HERD(?!5001|4160)", said)  # fields that no backend reads
        elif action == "warn":
            self.assertEqual(result.code, 0, said)
            self.assertIn(f"warning[{code}]", result.err, said)
        elif action == "bounded":
            self.assertIn(result.code, (0, 1), said)
        else:
            self.assertEqual(result.code, 1, said)
            self.assertRegex(result.err, rf"error\[{code}", said)
        if action in ("allow", "warn"):
            allowed = self.run_herdc(with_allow(f'allow {code} because "a test"'.encode()))
            self.assertEqual(allowed.code, 0, f"{name}: {allowed}"[-1500:])
            self.assertNotIn(code, allowed.err)

    def place(self, name, where, text, action, code):
        """Runs one row that targets a specific location."""
        word, _, rest = where.partition(" ")
        if word == "own" or where == "dockerfile":
            return self.own(name, rest, text, action, code)
        if word in ("archive", "symlink", "context", "two", "secret", "comment", "source", "use", "lock"):
            return getattr(self, word)(name, rest, text, action, code)
        bare, key = word == "bare", word == "key"
        owner, *path = (rest if bare or key else where).split(".")
        while len(path) > 1:  # image.steps.run resolves to step.run through the type of image.steps
            owner = next(r for r in RECORDS if re.search(rf"\b{r}\b", SCHEMA[owner][path[0]][0]))
            path.pop(0)
        known = path[0] in SCHEMA[owner]
        code = code or ("" if known else "HERD(3001|1052)")
        value = text.encode() if bare else literal(text)
        found = field_blocks(owner, path[0], value)
        if key or not known:
            found = found[:1]
        elif SCHEMA[owner][path[0]][0].startswith("map("):
            found = found[-1:]
        self.assertTrue(found, f"{name}: no block has a field `{where}`")
        for kind, inner in found:
            used = b""
            if owner == "volume" or (owner == "service" and path[0] == "mounts"):
                used = b'service user { image = debian, on = ops, memory = 64MiB, cpus = 0.1, mounts { "/m" = x7 } }\n'

            def source(allow):
                cluster = b"" if kind == "cluster" else CLUSTER
                return cluster + BASE + written(kind, 7, inner + (b"\n" + allow + b"\n" if allow else b"")) + used

            self.assert_outcome(name, action, code, source)
            if action == "roundtrip" and where == "image.steps.run":
                self.assert_runs(name, text)

    def assert_runs(self, name, command):
        lines = (self.directory / "generated/demo/images/x7/Dockerfile").read_text().replace("\\\n", "").split("\n")
        self.assertEqual(len([line for line in lines if line]), 4, f"{name}: {lines}")
        run = lines[-2].removeprefix("RUN ")
        self.assertEqual(json.loads(run)[2] if run.startswith("[") else run, command, name)

    def own(self, name, instruction, text, action, code, files=()):
        raw = text if isinstance(text, bytes) else text.encode()
        joint = b"" if instruction.endswith("=") or not instruction else b" "
        content = b"FROM debian\n" + instruction.encode() + joint + raw + b"\n" if instruction else raw
        self.write("own/Dockerfile", content)
        self.assert_outcome(name, action, code,
                            lambda allow: CLUSTER + BASE + b'image img { dockerfile = "own/Dockerfile"\n'
                            + allow + b"\n}\n")
        if action == "same":
            emitted = (self.directory / "generated/demo/images/img/Dockerfile").read_bytes().split(b"\n", 2)
            self.assertTrue(emitted[1].startswith(b"FROM docker.io/debian:"))
            self.assertEqual(emitted[2].rstrip(b"\n"), content.split(b"\n", 1)[1].rstrip(b"\n"), name)

    def archive(self, name, how, text, action, code):
        made = (ROOT / "tests/diagnostics/HERD6028_copied_step/data.bin").read_bytes()
        self.write("own/container-export.bin", made)
        if how == "own":
            return self.own(name, "", "FROM debian\n" + text + "\n", action, code)
        steps = b'steps = [{ copy = "own/container-export.bin", to = "/r.tar" }, { run = ' + literal(text) + b" }]\n"
        return self.assert_outcome(name, action, code,
                                   lambda allow: CLUSTER + BASE + b"image img { base = debian\n" + steps
                                   + allow + b"\n}\n")

    def symlink(self, name, how, text, action, code):
        (self.directory / "own").mkdir(exist_ok=True)
        os.symlink("/etc", self.directory / "own/link-to-etc")
        if how == "own":
            return self.own(name, "", "FROM debian\n" + text + "\n", action, code)
        step = b"{ copy = " + literal("own/" + text) + b', to = "/x" }'
        return self.assert_outcome(name, action, code,
                                   lambda allow: CLUSTER + BASE + b"image img { base = debian, steps = ["
                                   + step + b"] }\n")

    def context(self, name, _, text, action, code):
        self.write("own/kept", "x")
        self.write("own/" + text, "x")
        self.assert_outcome(name, action, code, lambda _: CLUSTER + BASE
                            + b'image img { base = debian, steps = [{ copy = "own", to = "/x" }] }\n')

    def two(self, name, what, text, action, code):
        first, second = text.split()
        if what == "context":
            self.write("own/" + first, "x")
            return self.context(name, "", second, action, code)
        inner = GOOD["service"].items()
        block = b", ".join(f"{field} = {value}".encode() for field, value in inner)
        return self.assert_outcome(name, action, code, lambda _: CLUSTER + BASE + b"".join(
            b"service y%d { name = %s, %s }\n" % (n, literal(one), block) for n, one in enumerate((first, second))))

    def secret(self, name, where, text, action, code):
        self.assertEqual(where, "image.env")
        self.assert_outcome(name, action, code, lambda allow: CLUSTER + BASE + b"image img { base = debian, env { "
                            + text.encode() + b' = "hunter2" }\n' + allow + b"\n}\n")

    def comment(self, name, _, text, action, code):
        line = b"# " + text.encode() + b"\n"
        self.assert_outcome(name, action, code, lambda _: CLUSTER + line + BASE + line + b"image img { " + line
                            + b"base = debian " + line + b"}\n" + line)
        self.assertTrue((self.directory / "generated/demo/images/img/Dockerfile").exists())

    def source(self, name, _, text, action, code):
        raw = text if isinstance(text, bytes) else text.encode()
        result = self.run_herdc(raw)
        self.assertEqual(result.code, 1, f"{name}: {result}"[-1500:])
        self.assertLess(len(result.err), 100_000, name)

    def use(self, name, _, text, action, code):
        """Only project files can be imported, not system files or endless streams."""
        if not (self.directory / "directory").exists():
            os.mkfifo(self.directory / "fifo")
            (self.directory / "directory").mkdir()
            os.symlink("/etc/shadow", self.directory / "link")
            self.write("cycle.herd", 'use "cluster.herd"\n')
            self.write("a.herd", "let a = 1\n")
        begin = time.monotonic()
        self.assert_outcome(name, action, code, lambda _: b"use " + literal(text) + b"\n" + CLUSTER + BASE)
        self.assertLess(time.monotonic() - begin, SECONDS)

    def lock(self, name, _, text, action, code):
        self.write("herd.lock", text)
        self.assert_outcome(name, action, code, lambda _: CLUSTER + BASE)
        self.write("herd.lock", self.bases)

    def test_rows(self):
        for name, where, text, action, code in ROWS:
            if where == "value":
                continue
            with self.subTest(name):
                self.place(name, where, text, action, code)
            shutil.rmtree(self.directory / "own", ignore_errors=True)
        if "asan" not in os.environ["HERDC"]:
            self.assertLess(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss * 1024, BYTES)

    def test_every_field(self):
        """Tests arbitrary strings in every field, one block per string. Invalid values are rejected at their line;
        all other values are accepted and appear in the model."""
        texts = [(name, text, action) for name, where, text, action, _ in ROWS if where == "value"]
        accepted = 0
        for owner, fields in SCHEMA.items():
            for field in fields:
                with self.subTest(f"{owner}.{field}"):
                    accepted += self.check_field(owner, field, texts)
        self.assertGreater(accepted, 100)

    def check_field(self, owner, field, texts):
        found = []  # (name, text, action, kind, body)
        for name, text, action in texts:
            if isinstance(text, bytes) and owner not in ("service", "image"):
                continue  # rejected before the field is known
            for kind, inner in field_blocks(owner, field, literal(text)):
                if isinstance(text, bytes):
                    self.assert_refused(f"{name} in {owner}.{field}", written(kind, 10, inner))
                elif kind == "cluster":
                    self.run_herdc(BASE + written(kind, 10, inner))
                else:
                    found.append((name, text, action, kind, inner))
        first = (CLUSTER + BASE).count(b"\n")
        for _ in range(6):  # later phases may reject more values
            source = CLUSTER + BASE + b"".join(written(kind, 10 + n, inner)
                                               for n, (*_, kind, inner) in enumerate(found))
            result = self.run_herdc(source)
            if result.code == 0:
                return self.arrived(owner, field, found, result)
            bad = {line - first - 1 for line in self.lines_refused(result)}
            self.assertTrue(bad & set(range(len(found))), str(result)[-1500:])
            found = [block for n, block in enumerate(found) if n not in bad]
        return self.fail("it does not end")

    def assert_refused(self, name, block):
        result = self.run_herdc(CLUSTER + BASE + block)
        self.assertEqual(result.code, 1, f"{name}: {result}"[-1500:])

    def arrived(self, owner, field, found, result):
        model = self.herdc("check", "--print=model").out if found else ""
        for n, (name, text, action, kind, _) in enumerate(found):
            if action == "reject":  # accepted as long as the value or its declaration is unused
                self.assertRegex(result.err, f"HERD5001|unused {kind} `x{10 + n}`", f"{name} in {owner}.{field}")
            else:
                self.assertIn(shown(text), model, f"{name} in {owner}.{field}")
        for path in (self.directory / "generated").rglob("*"):
            if path.is_file():
                raw = re.search(rb"[\x00-\x08\x0b-\x1f\x7f]", path.read_bytes())
                self.assertIsNone(raw, f"{path.name} has raw control characters")
        return len(found)


if __name__ == "__main__":
    main()
