#!/usr/bin/python3
"""A fake Marathon. It implements the part of the API that marathon/launch.sh uses. There is no Mesos: a task runs as
soon as its deployment ends.

  marathon.py PORT ADDRESS… [--version 1.11|1.4|1.3]     Listens on PORT of each address until killed

Comments name the source of each behaviour, in mesosphere/marathon below src/main/scala/mesosphere/marathon. The
endpoints were compared at 4dd9529 (0.8.2), 8893796 (0.15.3), d5acc5c (1.1.1), b1b5e1b (1.3.14), 8d31177 (1.4.13),
8a92920 (1.5.15), 86475dd (1.8.222), 0513cdd (1.10.26) and 9ee9f3c (1.11.24). A comment without a commit refers to
9ee9f3c.
"Observed" marks the behaviour of a running Marathon 1.11.24. marathon_recordings.jsonl holds exchanges with it, and a
definition from that file is stored or rejected as it was there.

POST /_control accepts a JSON object with these keys:
  electing   Number of requests to answer as during a leader election
  delay      Duration of a deployment in seconds (default: 0.2)
  hang       Deployments never end
  fail       Tasks of new deployments fail, the deployments never end, and the last failure is reported.
             Like `hang`, this spares a deployment that restores a stored version
  user       "user:password" that every request must send
  drop       Number of changes of apps with instances to apply without responding
  refuse     Number of such changes to answer with status 500 without applying them
  tasks      [{"host", "ports"}]: the tasks that every app lists
  show       {"id": members}: lists these members of an app, such as its tasks, instead of the actual ones
  replay     {"path": response}: answers these GET requests with recorded responses
  scale      {"id": instances}: scales apps, as an operator would
  apps       {"id": app}: creates apps, as another client would
GET /_requests returns and clears the request log: [{"method", "path", "body"}].
"""
import base64
import copy
import json
import pathlib
import sys
import threading
import time
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

# state/AppDefinition.scala and state/UnreachableStrategy.scala; OLD_DEFAULTS at 8d31177.
DEFAULTS = {"instances": 1, "cpus": 1, "mem": 128, "disk": 0, "gpus": 0, "backoffFactor": 1.15, "backoffSeconds": 1,
            "executor": "", "maxLaunchDelaySeconds": 300, "killSelection": "YOUNGEST_FIRST",
            "upgradeStrategy": {"minimumHealthCapacity": 1, "maximumOverCapacity": 1}, "role": "marathon",
            "unreachableStrategy": {"inactiveAfterSeconds": 0, "expungeAfterSeconds": 0}, "labels": {}, "env": {},
            "constraints": [], "fetch": [], "dependencies": []}
OLD_DEFAULTS = {"maxLaunchDelaySeconds": 3600, "storeUrls": [], "uris": [], "ipAddress": None, "residency": None}
HEALTH = {"gracePeriodSeconds": 300, "intervalSeconds": 60, "timeoutSeconds": 20, "maxConsecutiveFailures": 3,
          "protocol": "HTTP", "delaySeconds": 15, "ipProtocol": "IPv4", "ignoreHttp1xx": False}
# Tests that copy only this file to a host need no recordings.
RECORDINGS = [json.loads(line) for path in pathlib.Path(__file__).parent.glob("marathon_recordings.jsonl")
              for line in path.read_text().splitlines()]


def recorded(app):
    """Returns the last exchange of the recorded case that submitted this definition under any ID, or None."""
    cases = [one["case"] for one in RECORDINGS if one["request"] and {**one["request"], "id": ""} == {**app, "id": ""}]
    return next((one for one in reversed(RECORDINGS) if one["case"] in cases), None)


def configuration(app):
    """state/AppDefinition.scala, `isUpgrade`: a change of any of these fields replaces the tasks."""
    return {key: value for key, value in app.items() if key not in ("instances", "version", "versionInfo")}


class Marathon:
    def __init__(self, version):
        self.old = version in ("1.3", "1.4")
        self.always_merges = version == "1.3"
        self.lock = threading.RLock()
        self.apps, self.versions, self.running, self.failures = {}, {}, {}, {}
        self.deployments, self.requests = [], []
        self.control = {"electing": 0, "delay": 0.2, "hang": False, "fail": False, "user": "", "drop": 0, "refuse": 0}
        self.count, self.next_port = 0, 10000

    # --- Normalizing app definitions (api/v2/AppNormalization.scala) ---

    def port(self, wanted, earlier):
        if wanted:
            return wanted
        if earlier:
            return earlier
        self.next_port += 1
        return self.next_port - 1

    def normal(self, given, earlier):
        if exchange := recorded(given):
            return copy.deepcopy(exchange["response"]["app"])
        return self.predicted(given, earlier)

    def predicted(self, given, earlier):
        """tests/cli/features/recordings.py compares this with the recordings."""
        app = copy.deepcopy(DEFAULTS)
        if self.always_merges:
            del app["killSelection"]
        if self.old:
            app.update(copy.deepcopy(OLD_DEFAULTS))
            for new in ("role", "gpus"):
                app.pop(new)
        # Source: mesosphere/marathon 90619da, raml/AppConversion.scala, `ResidencyAndUpgradeStrategy`.
        if any("persistent" in v or "external" in v for v in given.get("container", {}).get("volumes", [])):
            app["upgradeStrategy"] = {"minimumHealthCapacity": 0.5, "maximumOverCapacity": 0}
        if any("persistent" in v for v in given.get("container", {}).get("volumes", [])):
            app["unreachableStrategy"] = "disabled"
        app.update(copy.deepcopy(given))
        for check in app.get("healthChecks", []):
            for name, value in HEALTH.items():
                if not (self.old and name == "ipProtocol"):
                    check.setdefault(name, value)
            if check["protocol"] not in ("HTTP", "HTTPS"):
                del check["ignoreHttp1xx"]
        for item in app["fetch"]:
            for name, value in {"extract": True, "executable": False, "cache": False}.items():
                item.setdefault(name, value)
        if "container" in app:
            self.normal_container(app)
        self.normal_ports(app, earlier or {})
        if app["maxLaunchDelaySeconds"] is None:
            del app["maxLaunchDelaySeconds"]
        return app if self.old else {k: v
                                     for k, v in app.items() if v not in ([], {}) or k in ("portDefinitions", "labels")}

    def normal_container(self, app):
        container = app["container"]
        container.setdefault("type", "DOCKER")
        container.setdefault("volumes", [])
        docker = container.setdefault("docker", {})
        docker.setdefault("forcePullImage", False)
        docker.setdefault("privileged", False)
        docker.setdefault("parameters", [])

    def mappings(self, app):
        container = app.get("container", {})
        return container.get("docker", {}).get("portMappings") if self.old else container.get("portMappings")

    def is_host(self, app):
        if self.old:
            return app.get("container", {}).get("docker", {}).get("network", "HOST") == "HOST"
        return app.setdefault("networks", [{"mode": "host"}])[0].get("mode") == "host"

    def normal_ports(self, app, earlier):
        app.setdefault("requirePorts", False)
        if not self.is_host(app):
            before = self.mappings(earlier) or []
            for number, mapping in enumerate(self.mappings(app) or []):
                mapping.setdefault("protocol", "tcp")
                mapping.setdefault("hostPort", 0)
                mapping.setdefault("labels", {})
                was = before[number]["servicePort"] if number < len(before) else 0
                mapping["servicePort"] = self.port(mapping.get("servicePort"), was)
            if self.old:
                app["ports"] = [m["servicePort"] for m in self.mappings(app) or []]
                app["portDefinitions"] = [{"port": p, "protocol": "tcp", "labels": {}} for p in app["ports"]]
            return
        before = earlier.get("portDefinitions", [])
        for number, port in enumerate(app.setdefault("portDefinitions", [{"port": 0}])):
            port.setdefault("protocol", "tcp")
            was = before[number]["port"] if number < len(before) else 0
            port["port"] = self.port(port.get("port"), was)
        if self.old:
            app["ports"] = [p["port"] for p in app["portDefinitions"]]

    # --- Changes ---

    def new_version(self, identity, given):
        self.count += 1
        earlier = self.apps.get(identity)
        app = self.normal(given, earlier)
        app["id"] = identity
        app["version"] = "2026-01-01T00:%02d:%02d.000Z" % divmod(self.count, 60)
        app["versionInfo"] = {"lastScalingAt": app["version"], "lastConfigChangeAt": app["version"]}
        if earlier and configuration(earlier) == configuration(app):
            app["versionInfo"]["lastConfigChangeAt"] = earlier["versionInfo"]["lastConfigChangeAt"]
        self.versions.setdefault(identity, []).append(copy.deepcopy(app))
        return app

    def store(self, identity, given):
        self.apps[identity] = self.new_version(identity, given)
        return self.apps[identity]

    def deploy(self, identity, version, restores=False):
        deployment = {"id": "deployment-%d" % self.count, "version": version, "affectedApps": [identity],
                      "currentStep": 1, "totalSteps": 2, "since": time.monotonic(),
                      "stuck": self.control["hang"] and not restores, "fails": self.control["fail"] and not restores}
        self.deployments.append(deployment)
        if deployment["fails"]:
            self.failures[identity] = {"appId": identity, "host": "cow00001", "state": "TASK_FAILED",
                                       "version": version, "message": "Command exited with status 137",
                                       "timestamp": version, "taskId": "t1", "slaveId": "s1"}
        return deployment

    def tick(self):
        now = time.monotonic()
        for deployment in list(self.deployments):
            if deployment["stuck"] or deployment["fails"] or now - deployment["since"] < self.control["delay"]:
                continue
            self.deployments.remove(deployment)
            for identity in deployment["affectedApps"]:
                self.running[identity] = self.apps.get(identity, {}).get("instances", 0)

    def locked(self, identity):
        return [{"id": d["id"]} for d in self.deployments if identity in d["affectedApps"]]

    def shown(self, identity):
        app = copy.deepcopy(self.apps[identity])
        app["deployments"] = self.locked(identity)
        result = {"alive": False, "consecutiveFailures": 4, "lastFailureCause": "connection refused"}
        failing = any(d["fails"] and identity in d["affectedApps"] for d in self.deployments)
        app["tasks"] = [{"id": f"t{number}", "host": f"cow{number}", "state": "TASK_RUNNING", "ports": [],
                         "version": app["version"],
                         "healthCheckResults": [result if failing else {"alive": True}
                                                for _ in app.get("healthChecks", [])]}
                        for number in range(self.running.get(identity, 0))]
        app["tasks"] += self.control.get("tasks", [])
        if identity in self.failures:
            app["lastTaskFailure"] = self.failures[identity]
        return app | self.control.get("show", {}).get(identity, {})

    # --- Responses, as (status, document) ---

    def answer(self, method, path, query, body):
        self.tick()
        if method == "GET" and path in self.control.get("replay", {}):
            return 200, self.control["replay"][path]
        if path == "/v2/apps" and method == "GET":  # api/v2/AppsResource.scala and InfoEmbedResolver.scala
            omitted = () if query.get("embed") == "apps.failures" else ("tasks", "lastTaskFailure")
            return 200, {"apps": [{k: v for k, v in self.shown(i).items() if k not in omitted}
                                  for i in sorted(self.apps)]}
        if path == "/v2/deployments" and method == "GET":
            return 200, [{k: v for k, v in d.items() if k not in ("since", "stuck", "fails")} for d in self.deployments]
        if not path.startswith("/v2/apps/"):
            return 404, {"message": "not found"}
        identity, _, version = path[len("/v2/apps"):].partition("/versions")
        if "/versions" in path:
            return self.answer_versions(identity, version.lstrip("/"))
        if method == "POST" and path.endswith("/restart"):
            return self.restart(identity.removesuffix("/restart"), query)
        if method == "GET":
            return (200, {"app": self.shown(identity)}) if identity in self.apps else self.missing(identity)
        if method == "DELETE" and identity not in self.apps:
            return self.missing(identity)
        # api/v2/AppsResource.scala: `force` defaults to true only for DELETE. api/MarathonExceptionMapper.scala: 409.
        if self.locked(identity) and query.get("force", str(method == "DELETE").lower()) != "true":
            if method == "PUT":  # observed: the refused definition becomes a version
                self.new_version(identity, body)
            return 409, {"message": "App is locked by one or more deployments.", "deployments": self.locked(identity)}
        self.deployments = [d for d in self.deployments if identity not in d["affectedApps"]]
        return self.delete(identity) if method == "DELETE" else self.put(identity, query, body)

    @staticmethod
    def missing(identity):
        return 404, {"message": f"App '{identity}' does not exist"}

    def answer_versions(self, identity, version):
        stored = self.versions.get(identity, [])
        if not version:
            # Newest first up to b1b5e1b (state/EntityRepository.scala). Since 8d31177, ZooKeeper's arbitrary order
            # (MarathonSchedulerService.scala, listAppVersions; core/storage/store/impl/zk/ZkPersistenceStore.scala).
            return 200, {"versions": [v["version"] for v in (stored[::-1] if self.always_merges else stored)]}
        found = [v for v in stored if v["version"] == version]
        return (200, found[0]) if found else self.missing(identity)

    def put(self, identity, query, given):
        if (exchange := recorded(given)) and exchange["method"] == "PUT":
            return exchange["status"], exchange["response"]
        problems = self.problems(given)
        if problems:  # api/v2/Validation.scala and api/MarathonExceptionMapper.scala
            return 422, {"message": "Object is not valid", "details": problems}
        # api/v2/AppsResource.scala: the parameter defaults to true, and does not exist up to b1b5e1b.
        if self.always_merges or query.get("partialUpdate", "true") == "true":
            given = {**{k: v for k, v in self.apps.get(identity, {}).items() if k not in ("version", "versionInfo")},
                     **given}
        fresh = identity not in self.apps
        restores = query.get("partialUpdate") == "false" and "backoffFactor" in given and any(
            configuration(given) == configuration(stored) for stored in self.versions.get(identity, []))
        app = self.store(identity, given)
        deployment = self.deploy(identity, app["version"], restores)
        # api/RestResource.scala, deploymentResult: the same body for a new and a changed app.
        return 201 if fresh else 200, {"version": app["version"], "deploymentId": deployment["id"]}

    def restart(self, identity, query):
        """Source: mesosphere/marathon 90619da, api/v2/AppsResource.scala, `restart`."""
        if identity not in self.apps:
            return self.missing(identity)
        if self.locked(identity) and query.get("force") != "true":
            return 409, {"message": "App is locked by one or more deployments.", "deployments": self.locked(identity)}
        self.deployments = [d for d in self.deployments if identity not in d["affectedApps"]]
        app = self.store(identity, self.apps[identity])
        app["versionInfo"]["lastConfigChangeAt"] = app["version"]
        return 200, {"version": app["version"], "deploymentId": self.deploy(identity, app["version"])["id"]}

    def delete(self, identity):
        del self.apps[identity]
        self.count += 1
        deployment = self.deploy(identity, "gone")
        return 200, {"version": "gone", "deploymentId": deployment["id"]}

    def problems(self, app):
        """Only the first rule is Marathon's. The others let tests provoke a rejection and detect the wrong format."""
        found = []
        if "cmd" in app and "args" in app:
            found.append({"path": "/", "errors": ["AppDefinition must either contain one of 'cmd' or 'args'"]})
        if app.get("instances", 1) > 99:
            found.append({"path": "/instances", "errors": ["too many"]})
        if self.old and ("networks" in app or "portMappings" in app.get("container", {})):
            found.append({"path": "/networks", "errors": ["unknown field"]})
        return found

    def take_control(self, settings):
        for identity, instances in settings.pop("scale", {}).items():
            app = copy.deepcopy(self.apps[identity])
            app["instances"] = instances
            self.store(identity, app)
            self.running[identity] = instances
        for identity, app in settings.pop("apps", {}).items():
            self.store(identity, app)
            self.running[identity] = self.apps[identity]["instances"]
        self.control.update(settings)
        for deployment in self.deployments:  # observed: one that fails keeps its lock until it is overridden
            deployment["stuck"] = deployment["stuck"] and self.control["hang"]


class Handler(BaseHTTPRequestHandler):
    marathon = None

    def log_message(self, *_):
        pass

    def reply(self, status, document):
        body = b"" if document is None else json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def handle_any(self):
        marathon = self.marathon
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        url = urllib.parse.urlsplit(self.path)
        with marathon.lock:
            if url.path == "/_control":
                marathon.take_control(json.loads(body))
                return self.reply(200, {})
            if url.path == "/_requests":
                requests, marathon.requests = marathon.requests, []
                return self.reply(200, requests)
            document = json.loads(body) if body else None
            marathon.requests.append({"method": self.command, "path": self.path, "body": document})
            user = marathon.control["user"]
            # api/HttpModule.scala: credentials protect every path.
            if user and self.headers.get("Authorization") != "Basic " + base64.b64encode(user.encode()).decode():
                return self.reply(401, {"message": "Authentication required"})
            if marathon.control["electing"] > 0:
                marathon.control["electing"] -= 1
                # Observed: 500 and 502 without a body. api/LeaderProxyFilter.scala: 503 before Marathon 1.7.
                return self.reply(503 if marathon.old else (500, 502)[marathon.control["electing"] % 2], None)
            is_change = self.command != "GET" and (document or {}).get("instances") != 0
            if is_change and marathon.control["refuse"] > 0:
                marathon.control["refuse"] -= 1
                return self.reply(500, None)
            if url.path == "/ping":  # api/SystemResource.scala
                return self.reply(200, "pong")
            if url.path == "/v2/leader":  # api/v2/LeaderResource.scala
                return self.reply(200, {"leader": "ops1:8080"})
            query = dict(urllib.parse.parse_qsl(url.query))
            status, answer = marathon.answer(self.command, url.path, query, document)
            if is_change and marathon.control["drop"] > 0:
                marathon.control["drop"] -= 1
                return self.connection.close()
        return self.reply(status, answer)

    do_GET = do_PUT = do_POST = do_DELETE = handle_any


def main(port, *rest):
    version = "1.11"
    addresses = list(rest)
    if "--version" in addresses:
        place = addresses.index("--version")
        version = addresses[place + 1]
        del addresses[place:place + 2]
    Handler.marathon = Marathon(version)
    servers = [ThreadingHTTPServer((address, int(port)), Handler) for address in addresses]
    for server in servers:
        threading.Thread(target=server.serve_forever, daemon=True).start()
    threading.Event().wait()


if __name__ == "__main__":
    main(*sys.argv[1:])
