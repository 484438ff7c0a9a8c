"""The refresher finds the route's port `http` by name, in the definition of each task's own version.

The shapes of apps and tasks follow Marathon 1.11: TaskConversion.scala, NetworkInfo.scala, AppVersionsResource.scala.
"""
import itertools

from client import until
from slots import APP, ONE, THREE, TWO, serving, stay
from proxy_backends import Marathon

HTTP, ADMIN = 18200, 18201
versions = (f"2024-05-{day:02}T00:00:00.000Z" for day in itertools.count(1))


def host_ports(*names):
    return {"portDefinitions": [{"name": name, "port": 0} for name in names]}


def task(host, ports, version=None, **more):
    return {**Marathon.task(APP, host, ports), "version": version, **more}


def deploy(marathons, current, tasks, earlier=()):
    """Publishes `current` as a new version, which tasks without a version of their own run."""
    latest = next(versions)
    for marathon in marathons:
        marathon.versions = {f"/v2/apps{APP}/versions/{version}": {"id": APP, "version": version, **definition}
                             for version, definition in dict(earlier).items()}
        marathon.apps = [{"id": APP, "version": latest, "tasksRunning": len(tasks), **current}]
        marathon.tasks = [{**row, "version": row["version"] or latest} for row in tasks]


def test_mixed_versions(plain, marathons):
    """During a deployment, tasks have `http` at different positions or lack it. Each definition is fetched once."""
    first, second = "2024-01-01T00:00:00.000Z", "2024-01-02T00:00:00.000Z"
    deploy(marathons, host_ports("admin", "http"),
           [task("cow1", [HTTP, ADMIN], first), task("cow2", [ADMIN, HTTP]), task("cow3", [ADMIN, HTTP], second)],
           {first: host_ports("http", "admin"), second: host_ports("admin", "metrics")})
    until(10, "the port `http` of both versions", serving(plain, ONE, TWO))
    stay(plain, "mixed versions", ONE, TWO)
    assert "no reachable port http" in plain.log.read_text(), "the task without the port is not logged"
    fetched = [path for marathon in marathons for _, path, _ in marathon.server.seen if path.endswith(first)]
    assert len(fetched) <= 2, f"for two proxies, the definition was fetched {len(fetched)} times"


def test_unavailable_version(plain, marathons):
    """If its definition is unavailable, an existing task keeps its port and a new task is not added."""
    gone = "2024-02-01T00:00:00.000Z"
    deploy(marathons, host_ports("http", "admin"), [task("cow1", [HTTP, ADMIN])])
    until(10, "one task", serving(plain, ONE))
    deploy(marathons, host_ports("admin", "http"),
           [task("cow1", [HTTP, ADMIN], gone), task("cow2", [HTTP, ADMIN], gone)])
    stay(plain, "the version is not available", ONE)


def test_scaled_app(plain, marathons):
    """Versions that scaling created have the current ports, even after Marathon has deleted them."""
    changed = "2024-03-01T00:00:00.000Z"
    deploy(marathons, {**host_ports("http"), "versionInfo": {"lastConfigChangeAt": changed}},
           [task("cow3", [HTTP], changed)])
    until(10, "the task from before the scaling", serving(plain, THREE))


def test_container_network(plain, marathons):
    """Tasks list only the ports that have a host port; the other ports are reached at the task's own address."""
    mappings = [{"name": "debug", "containerPort": 1}, {"name": "http", "containerPort": 80, "hostPort": 0},
                {"name": "admin", "containerPort": 81, "hostPort": 0}]
    deploy(marathons, {"container": {"portMappings": mappings}}, [task("cow1", [HTTP, ADMIN])])
    until(10, "the first host port", serving(plain, ONE))
    deploy(marathons, {"container": {"docker": {"portMappings": mappings}}}, [task("cow2", [HTTP, ADMIN])])
    until(10, "the format before Marathon 1.5", serving(plain, TWO))
    deploy(marathons, {"container": {"portMappings": [{"name": "http", "containerPort": HTTP}, mappings[2]]}},
           [task("cow1", [ADMIN], ipAddresses=[{"ipAddress": "fd00::3"}, {"ipAddress": "127.0.3.3"}]),
            task("cow2", [ADMIN])])
    until(10, "the task's own address", serving(plain, THREE))


def test_port_removed(plain, marathons):
    """When no task has the port any more, its number may belong to another port."""
    deploy(marathons, host_ports("admin"), [task("cow3", [HTTP])])
    until(10, "no server", serving(plain))
