"""seeds.py DIRECTORY: writes the fuzzers' seeds and dictionaries, which it derives from the inputs of other tests."""
import hashlib
import json
import re
import shutil
import sys
import tarfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/language"), str(ROOT / "tests/cli/helpers")]

import archives  # noqa: E402
import run as language  # noqa: E402

MAX_BYTES = 16384  # the -max_len of run.sh
STRING = re.compile(r'"((?:[^"\\\n]|\\.)*)"')


def files(pattern):
    found = [path for top in ("tests", "examples", "stdlib") for path in sorted((ROOT / top).rglob(pattern))]
    return [path for path in found if path.is_file() and not path.is_relative_to(ROOT / "tests/upgrade")]


def literals(pattern, word=""):
    """Returns the string literals that contain `word` in the sources that match `pattern`."""
    text = "".join(path.read_text() for path in sorted(ROOT.glob(pattern)))
    return [found.replace("\\n", "\n").replace('\\"', '"').replace("\\\\", "\\").encode()
            for found in STRING.findall(text) if word in found]


def project(entry):
    """Joins an entry file and, for cluster.herd, the other files of its directory, as `fuzz::compilation` expects."""
    data = entry.read_bytes()
    for path in sorted(entry.parent.rglob("*")) if entry.name == "cluster.herd" else []:
        name = path.relative_to(entry.parent)
        if path.is_file() and path != entry and not name.parts[0].startswith(("expected", "generated", "README")):
            data += f"\n--- {name}\n".encode() + path.read_bytes()
    return data


def language_programs():
    for topic in sorted((ROOT / "tests/language").glob("*/*.txt")):
        for case in language.cases(topic.stem):
            program = re.sub(r"^@ ", "--- ", case.program, flags=re.M)
            yield (program if re.search(r"^cluster ", program, re.M) else language.HEAD + program).encode()


def image_archives():
    built = archives.BASE.build("RUN make\nENV A=b")
    linked = {"a/.wh.b": b"", "root/.bash_history": b"ls", "c": archives.link("../d"), "e" * 120: b"f"}
    for image in archives.BASE, built, archives.BASE.commit(linked):
        layout = archives.Layout()
        yield image.config
        for members in (archives.docker_files(image, "a:1"), archives.docker25_files(image, "a:1"),
                        archives.oci_files(image, "a:1"), layout.finish(layout.index(layout.manifest(image)))):
            yield from (archives.tar(members), archives.tar(members, tarfile.GNU_FORMAT),
                        archives.gzipped(archives.tar(members)))


def dictionary(patterns):
    """Returns the short string literals and the names of fields in the given compiler sources."""
    words = {word.decode() for pattern in patterns for word in literals(pattern)}
    for pattern in patterns:
        for path in ROOT.glob(pattern):
            words.update(re.findall(r"^(?:KIND\(|WORKLOAD\(|FIELD\(\w+, )(\w+)", path.read_text(), re.M))
    return "".join(json.dumps(word) + "\n" for word in sorted(words) if re.fullmatch(r"[!-~]{2,24}", word))


def main(directory):
    sources, programs = files("*.herd"), list(language_programs())
    # With the sanitizers, the compiler handles only a few inputs per second. All seeds would leave no time for
    # mutations.
    seeds = {
        "formatter": [path.read_bytes() for path in sources] + programs,
        "compilation": ([project(path) for path in sources] + programs)[::6],
        "dockerfile": [path.read_bytes() for path in files("*Dockerfile")]
        + literals("tests/unit/*dockerfile*.cpp", " "), "ignore_file": literals("tests/unit/*ignore_file_test.cpp"),
        "archive": list(image_archives()),
        "import": [path.read_bytes() for path in files("*.json") if "/marathon/" in str(path)],
        "host_report": [],
        "language_server": [text.replace(b"= ", b"= @", 1) for text in programs[::16]]
        + [path.read_bytes() for path in sources[::32]],
    }
    tokens, blocks = "compiler/frontend/syntax/tokens.def", "compiler/model/schema/blocks/*.def"
    words = {"formatter": [tokens], "dockerfile": ["compiler/formats/dockerfile/*.cpp"],
             "archive": ["compiler/formats/oci/*.cpp"], "host_report": ["tools/deploy/planner/*.cpp"],
             "import": ["tools/import/*.cpp"],
             "language_server": [tokens, blocks, "tools/lsp/server.cpp"],
             "compilation": [tokens, blocks, "compiler/frontend/eval/builtins/*.cpp"]}
    shutil.rmtree(directory, ignore_errors=True)
    for target, inputs in seeds.items():
        (directory / target).mkdir(parents=True)
        for data in inputs:
            if len(data) <= MAX_BYTES:
                (directory / target / hashlib.sha1(data).hexdigest()).write_bytes(data)
    for target, patterns in words.items():
        (directory / f"{target}.dict").write_text(dictionary(patterns))


main(Path(sys.argv[1]))
