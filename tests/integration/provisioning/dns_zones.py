"""dns_zones.py DIRECTORY: compiles hostile and large clusters there, and reads their zones with BIND.

See dns_zones.sh.
"""
import os
import re
import subprocess
import sys
from pathlib import Path

WORK = Path(sys.argv[1])
FOLDER = WORK / "generated/demo/dns"
TEXTS = ["", "a\\b;c\\\\d\"", "\" A 6.6.6.6 ; (", "x\n@ IN A 6.6.6.6", "\n$INCLUDE /etc/shadow", "\\065",
         "\t\r\x01\x7f", "ü€😀", " spaces ", "x" * 255, "x" * 256, "x" * 254 + "\\\"ü" * 200]
NAMES = ["a_b", "@ IN A 6.6.6.6\nx", "$INCLUDE /etc/shadow", "a;b", "a b", "a\\.b", "a..b", "-a", "a.*", "ü", "x" * 64,
         ".".join(["x" * 63] * 4), ""]


def literal(text):
    return '"' + "".join(c if c.isalnum() else f"\\u{{{ord(c):x}}}" for c in text) + '"'


def build(body, rest=""):
    (WORK / "cluster.herd").write_text(f"""cluster demo {{ domain = "example.com" }}
network lan {{ subnet = "10.0.0.0/16" }}
machines ops {{ hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }}
dns bind {{
  on = ops
  {body}
}}
{rest}
""")
    return subprocess.run([os.environ["HERDC"], "build", WORK / "cluster.herd"], capture_output=True, text=True)


def records(body, rest=""):
    """Returns (name, type, data) for each record, as BIND prints it."""
    result = build(body, rest)
    assert result.returncode == 0, result.stderr
    subprocess.run(["named-checkconf", "-z", "named.conf"], cwd=FOLDER, check=True, stdout=subprocess.DEVNULL)
    dump = subprocess.check_output(["named-checkzone", "-qD", "example.com", FOLDER / "zones/db.example.com"],
                                   text=True)
    rows = (line.split(None, 4) for line in dump.splitlines())
    return [(name.removesuffix(".example.com."), kind, data) for name, _, _, kind, data in rows]


def txt_bytes(data):
    strings = "".join(re.findall(r'"((?:[^"\\]|\\.)*)"', data)).encode()
    return re.sub(rb"\\(\d{3}|.)", lambda match: bytes([int(match[1])]) if len(match[1]) == 3 else match[1], strings)


found = records("\n".join(f'record "t{i}" {{ txt = [{literal(text)}] }}' for i, text in enumerate(TEXTS)))
assert {name: txt_bytes(data) for name, kind, data in found if kind == "TXT"} == {
    f"t{i}": text.encode() for i, text in enumerate(TEXTS)}
assert {data for _, kind, data in found if kind == "A"} == {"10.0.0.1", "10.0.0.2"}

for template in ('record %s { a = ["10.0.0.9"] }', 'record "r" { mx = [%s] }', 'record "r" { aaaa = [%s] }'):
    result = build("\n".join(template.replace('"r"', f'"r{i}"') % literal(name) for i, name in enumerate(NAMES)))
    rejected = set(re.findall(r"cluster.herd:(\d+):\d+: error\[HERD650[23]", result.stderr))
    assert result.returncode == 1 and len(rejected) == len(NAMES), result.stderr

# By default, BIND refuses a zone with more than 100 records of one name.
LARGE = """machines many { hosts = "m[1..%d]", \
address = "10.0.\\(1 + floor(host.number / 250)).\\(1 + mod(host.number, 250))" }
service probe { image = std.debian.image, on = many, memory = 64MiB, cpus = 1, ports { http = 9100 } }
"""
assert sum(name == "_http._tcp.probe" for name, _, _ in records("", LARGE % 1500)) == 1500
found = records("", LARGE % 2500 + 'allow HERD6506 because "it is a test"')
assert {name for name, _, _ in found if "probe" in name} == {"probe"}
