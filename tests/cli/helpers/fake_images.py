"""`docker build` and `docker save --output` for tests/fakes/docker_builder.sh.

$STATE/contents has each image as ID.pickle, and the output of `docker save` as ID.tar.
"""
import os
import pickle
import sys

from archives import BASE, docker_archive

STATE = os.environ["STATE"]


def read(path):
    with open(path, "rb") as file:
        return file.read()


def write(path, data):
    with open(path, "wb") as file:
        file.write(data)


def reference(name):
    return f"{STATE}/images/{name.replace('/', '_')}"


def load(name):
    if not os.path.exists(reference(name)):
        sys.exit("No such image")
    return pickle.loads(read(f"{STATE}/contents/{read(reference(name)).decode()}.pickle"))


def build(dockerfile, tag, id_file):
    text = read(dockerfile).decode()
    parent = text.split("FROM ")[1].split()[0]
    image = (BASE if "@" in parent else load(parent)).build(text, os.urandom(4).hex().encode())
    os.makedirs(f"{STATE}/contents", exist_ok=True)
    write(f"{STATE}/contents/{image.id}.pickle", pickle.dumps(image))
    write(f"{STATE}/contents/{image.id}.tar", docker_archive(image))
    for path in reference(image.id), reference(tag), id_file:
        write(path, image.id.encode())
    if "EDIT_IN_BUILD" in os.environ:
        write(os.environ["EDIT_IN_BUILD"], b"two")


def main(words):
    match words:
        case ["save", "--output", file, name]:
            write(file, docker_archive(load(name), name))
        case ["build", *_] if "BROKEN_BUILD" not in os.environ:
            build(*(words[words.index(option) + 1] for option in ("--file", "--tag", "--iidfile")))
        case _:
            sys.exit("failed")


if __name__ == "__main__":
    main(sys.argv[1:])
