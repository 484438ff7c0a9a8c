#!/usr/bin/env python3
"""Starts one task of a Marathon app with `docker run`, as a Mesos agent would.

    docker_executor.py APP.json NAME SANDBOX HOST_PORT [DOCKER_OPTION...]

The ports of the app get HOST_PORT and the following numbers. A persistent volume is a directory in SANDBOX.

Sources: apache/mesos 04bc7ee, src/docker/docker.cpp (`RunOptions::create`) and src/launcher/fetcher.cpp;
mesosphere/marathon 90619da, src/main/scala/mesosphere/mesos/TaskBuilder.scala and EnvironmentHelper.scala.
"""

import json
import os
import shutil
import sys
import urllib.request
from pathlib import Path

MAPPED_SANDBOX = "/mnt/mesos/sandbox"

app = json.loads(Path(sys.argv[1]).read_text())
name, sandbox, first_port = sys.argv[2], Path(sys.argv[3]), int(sys.argv[4])
container = app["container"]
sandbox.mkdir(parents=True, exist_ok=True)

for item in app.get("fetch", []):
    path = sandbox / item.get("destPath", item["uri"].rpartition("/")[2])
    urllib.request.urlretrieve(item["uri"], path)
    if item.get("extract", True):
        shutil.unpack_archive(path, sandbox)

words = ["docker", "run", "--detach", "--name", name, "--memory", f"{app['mem']}m", "--net", "bridge"]
env = {}
for index, mapping in enumerate(container["portMappings"]):
    port = first_port + index
    words += ["-p", f"{port}:{mapping['containerPort'] or port}/{mapping['protocol']}"]
    env[f"PORT{index}"] = port
    env.setdefault("PORT", port)
for variable, value in {**env, **app.get("env", {}), "MESOS_SANDBOX": MAPPED_SANDBOX}.items():
    words += ["-e", f"{variable}={value}"]
for volume in container.get("volumes", []):
    if "persistent" in volume:
        (sandbox / volume["containerPath"]).mkdir(exist_ok=True)
    else:
        words += ["-v", f"{sandbox / volume['hostPath']}:{volume['containerPath']}:{volume['mode'].lower()}"]
words += ["-v", f"{sandbox}:{MAPPED_SANDBOX}"]
words += [f"--{parameter['key']}={parameter['value']}" for parameter in container["docker"].get("parameters", [])]
words += sys.argv[5:]  # last, so that they override the definition
if "cmd" in app:
    words += ["--entrypoint", "/bin/sh", container["docker"]["image"], "-c", app["cmd"]]
else:
    words += [container["docker"]["image"], *app.get("args", [])]
os.execvp(words[0], words)
