#!/usr/bin/python3
"""Checks that wrapping long instructions changes no value and no command. Run by checkout/machine.sh.

  wrapped_image.py DIR    Creates a project in DIR, and builds and audits its image
"""
import json
import os
import pathlib
import subprocess
import sys

WORDS = "one  two #three && four; " * 12
VALUE = "a  b #c \\ \"d\" 'e' $f \u00a0g \\n  h\ti " * 20
DIRECTORY = "/" + "long name " * 20 + "end"
COMMANDS = [
    "printf '[%s]' " + "word " * 60 + "&& echo done; echo again # it's " + WORDS + "end",
    f"echo '{WORDS}' \"{WORDS}\" " + "escaped\\ " * 40 + "end",
    f'echo "$(echo "{WORDS}")" "`echo "{WORDS}"`"',
    f'echo "$(case a in a) echo "{WORDS}";; esac)"',
    f'a=${{unset:-{WORDS}}} && echo "$a"',
    f'while IFS= read -r line; do\n  echo "$line"\ndone <<END\n  indented\n\n  # comment\n{WORDS}\n\tlast\nEND\n',
]
SOURCE = """cluster wrapped {{ domain = "test.example.com" }}
base tiny {{ repository = "docker.io/library/tiny", tag = "1" }}
image long {{
  base = tiny
  steps = [{steps}]
  env {{ VALUE = {value} }}
  labels {{ "long.value" = {value} }}
  workdir = "{directory}"
  health {{ command = ["/check", {value}] }}
  command = [{value}, {value}]
}}
"""


def run(*command):
    return subprocess.check_output(command, text=True, timeout=300)


def literal(text):
    return json.dumps(text, ensure_ascii=False)


def write_project():
    pathlib.Path("file").touch()
    steps = [f'{{ copy = "file", to = "{DIRECTORY}/file" }}']
    steps += [f'{{ run = {literal("exec >>/output; " + command)} }}' for command in COMMANDS]
    pathlib.Path("cluster.herd").write_text(
        SOURCE.format(steps=",\n".join(steps), value=literal(VALUE), directory=DIRECTORY))


def check_image(image):
    config = json.loads(run("docker", "image", "inspect", image))[0]["Config"]
    assert f"VALUE={VALUE}" in config["Env"] and config["Labels"]["long.value"] == VALUE, config
    assert config["Cmd"] == [VALUE, VALUE] and config["Healthcheck"]["Test"] == ["CMD", "/check", VALUE], config
    assert config["WorkingDir"] == DIRECTORY, config
    output = run("docker", "run", "--rm", "--network=none", image, "/bin/sh", "-c",
                 'test -f file && while IFS= read -r line; do echo "$line"; done </output')
    assert output == "".join(run("/bin/sh", "-c", command) for command in COMMANDS), output


def main(directory):
    os.mkdir(directory)
    os.chdir(directory)
    write_project()
    run(os.environ["HERDC"], "lock")
    run(os.environ["HERDC"], "build")
    dockerfile = pathlib.Path("generated/wrapped/images/long/Dockerfile").read_text()
    assert max(map(len, dockerfile.replace("\t", "").splitlines())) <= 120, dockerfile
    for builder in "docker", "buildah":
        run("generated/wrapped/images/build.sh", "--builder", builder, "--network", "host")
        image = run("docker", "image", "ls", "--format", "{{.Repository}}:{{.Tag}}", "wrapped.invalid/long").split()
        check_image(image[0])
        run("docker", "save", "--output", "image.tar", *image)
        print(run(os.environ["HERDC"], "audit", "--require", "matches", "image.tar"))
        run("docker", "image", "rm", *image)


if __name__ == "__main__":
    main(*sys.argv[1:])
