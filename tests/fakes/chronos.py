#!/usr/bin/python3
"""A fake Chronos with the part of the API that chronos/launch.sh uses, including its traps. There is no Mesos: a run
succeeds as soon as it is due.

  chronos.py PORT     Listens on 127.0.0.1 until killed, and prints its port

The behaviour is that of mesos/chronos 7eff5e0e2d666a94bf240608a05afcbad5f2235f (v3.0.2). Comments name the files below
src/main/scala/org/apache/mesos/chronos. tests/cli/features/recordings.py compares it with chronos_recordings.jsonl.

POST /_control accepts a JSON object with these keys:
  due        Names of scheduled jobs: the clock moves to their next run
  fail       Names of jobs whose runs fail from now on
  drop       Number of POST and PUT requests to apply without responding
  electing   Number of requests to answer with status 500, as the followers of a running Chronos did without a leader
  loading    Number of lists of jobs to leave empty, as its new leader did
  queued     Names of jobs whose runs stay queued from now on
  user       "user:password" that every request must send
GET /_log returns and clears what happened: ["POST NAME", "DELETE NAME", "run NAME"].
"""
import base64
import datetime
import graphlib
import json
import os
import re
import sys
import threading
import time
import zoneinfo
from http.server import BaseHTTPRequestHandler, HTTPServer

# utils/JobDeserializer.scala (7eff5e0): the defaults. Other fields are ignored.
DEFAULTS = {"name": "", "command": "", "shell": True, "executor": "", "executorFlags": "",
            "taskInfoData": "", "retries": 2, "owner": "", "ownerName": "", "description": "", "successCount": 0,
            "errorCount": 0, "lastSuccess": "", "lastError": "", "cpus": 0.1, "disk": 256, "mem": 128,
            "disabled": False, "softError": False, "dataProcessingJobType": False, "errorsSinceLastSuccess": 0,
            "fetch": [], "uris": [], "constraints": [], "environmentVariables": [], "arguments": [],
            "highPriority": False, "runAsUser": "root", "concurrent": False}
CONTAINER = {"type": "DOCKER", "image": "", "network": "HOST", "networkInfos": [], "volumes": [],
             "forcePullImage": False, "parameters": []}
UTC = datetime.timezone.utc


def deserialize(given):
    """utils/JobDeserializer.scala and utils/JobSerializer.scala (7eff5e0)."""
    job = {key: given.get(key, default) for key, default in DEFAULTS.items()}
    job.update({key: float(job[key]) for key in ("cpus", "mem", "disk")})
    if "image" in given.get("container", {}):
        job["container"] = {key: given["container"].get(key, default) for key, default in CONTAINER.items()}
    if "parents" in given:  # they win over a schedule, and are a set without a defined order
        return {**job, "parents": sorted(set(given["parents"]), reverse=True)}
    once = f"R1/{datetime.datetime.now(UTC).isoformat()}/PT24H"
    return {**job, "schedule": given.get("schedule", once), "scheduleTimeZone": given.get("scheduleTimeZone", "")}


def parse(job):
    """scheduler/jobs/Iso8601Expressions.scala (7eff5e0): a time zone keeps the clock fields and replaces the offset."""
    count, start, period = re.fullmatch(r"R(\d*)/(.*)/(P.*)", job["schedule"]).groups()
    start = datetime.datetime.fromisoformat(start) if start else datetime.datetime.now(UTC)
    if job["scheduleTimeZone"]:
        start = start.replace(tzinfo=zoneinfo.ZoneInfo(job["scheduleTimeZone"]))
    return int(count or -1), start, period


def plus(start, period):
    """Joda-Time adds days and months to the clock fields, and hours and minutes to the instant."""
    of_time, count, unit = re.fullmatch(r"P(T?)(\d+)([DHM])", period).groups()
    if of_time:
        return (start.astimezone(UTC)
                + datetime.timedelta(minutes=int(count) * (60 if unit == "H" else 1))).astimezone(start.tzinfo)
    if unit == "D":
        return start + datetime.timedelta(days=int(count))
    years, month = divmod(start.month - 1 + int(count), 12)
    return start.replace(year=start.year + years, month=month + 1)


class Chronos:
    def __init__(self):
        self.lock = threading.Lock()
        self.store, self.graph = {}, {}  # ZooKeeper, and the jobs that the API sees
        self.succeeded_parents, self.log = {}, []
        self.control = {"fail": [], "queued": [], "drop": 0, "electing": 0, "loading": 0, "user": ""}

    def replace(self, job):
        self.store[job["name"]] = self.graph[job["name"]] = job

    def children(self, name):
        return [job for job in self.graph.values() if name in job.get("parents", [])]

    def main_loop(self):
        """scheduler/jobs/JobScheduler.scala (7eff5e0), `mainLoop`, `registerJobs` and `getJobsToRun`."""
        self.graph.update(self.store)  # a new job is listed only now
        for job in self.store.values():
            if not set(job.get("parents", [])) <= set(self.graph):
                del self.graph[job["name"]]  # it stays in the store
        try:
            graphlib.TopologicalSorter({name: job.get("parents", []) for name, job in self.graph.items()}).prepare()
        except graphlib.CycleError:
            os._exit(1)  # `addDagEdge` throws, and `mainLoop` exits
        now = datetime.datetime.now(UTC)
        for job in list(self.graph.values()):
            if "schedule" in job and not job["disabled"] and parse(job)[0] != 0 and parse(job)[1] < now:
                self.run(job, now)

    def run(self, job, now):
        self.log.append(f"run {job['name']}")
        if "schedule" in job:
            # scheduler/jobs/JobUtils.scala (7eff5e0), `skipForward`: every launch rewrites the start and the count.
            # A manual run turns R0 into R, because the count becomes -1.
            count, start, period = parse(job)
            while start < now:
                start = plus(start, period)
            text = start.isoformat(timespec="milliseconds").replace("+00:00", "Z")
            job["schedule"] = f"R{count - 1 if count > 0 else ''}/{text}/{period}"
        # scheduler/jobs/JobScheduler.scala (7eff5e0), `handleFailedTask` and `handleFinishedTask`
        stamp = now.astimezone(UTC).strftime("%FT%T.000Z")
        if job["name"] in self.control["fail"]:
            job.update(errorCount=job["errorCount"] + 1, errorsSinceLastSuccess=job["errorsSinceLastSuccess"] + 1,
                       lastError=stamp)
            return
        job.update(successCount=job["successCount"] + 1, errorsSinceLastSuccess=0, lastSuccess=stamp)
        for child in self.children(job["name"]):  # scheduler/graph/JobGraph.scala (7eff5e0), `getExecutableChildren`
            done = self.succeeded_parents.setdefault(child["name"], set())
            done.add(job["name"])
            if done >= set(child["parents"]):
                done.clear()
                self.run(child, now)

    def post(self, path, job):
        """scheduler/api/Iso8601JobResource.scala and DependentJobResource.scala (7eff5e0). The job replaces the old one
        with its counters, and its start is not compared with the old one."""
        exists = job["name"] in self.graph
        if ("parents" in job) != (path == "dependency"):
            return 500, "<html>"
        if not re.fullmatch(r"[\w.-]+", job["name"]):
            return 400, {"message": "the job's name is invalid"}
        if path == "iso8601" and not re.fullmatch(r"R\d*/.*/P.*", job["schedule"]):
            return 400, {"message": f"Cannot parse schedule '{job['schedule']}'"}
        if path == "dependency" and not job["parents"]:
            return 400 if exists else 500, {"message": "Error, parent does not exist"}
        if exists and not set(job.get("parents", [])) <= set(self.graph):  # the parents of a new job are not checked
            return 400, {"message": "requirement failed: JobSchedule does not have all parents defined!"}
        self.log.append(f"POST {job['name']}")
        if exists:
            self.replace(job)
        else:
            self.store[job["name"]] = job
        return 204, None

    def delete(self, job):
        """scheduler/api/JobManagementResource.scala (7eff5e0), `delete`: children inherit the parents or the schedule
        of the job. In the second case they lose their container, environment, arguments and owner's name."""
        self.log.append(f"DELETE {job['name']}")
        for child in self.children(job["name"]):
            if "parents" in job:
                self.replace({**child, "parents": sorted({*child["parents"], *job["parents"]} - {job["name"]})})
            else:
                kept = {key: child[key] for key in ("name", "command", "retries", "cpus", "mem", "disk", "disabled")}
                self.replace(deserialize({**kept, "runAsUser": "", "schedule": job["schedule"],
                                          "scheduleTimeZone": job["scheduleTimeZone"]}))
        del self.store[job["name"]], self.graph[job["name"]]

    def consume(self, counter):
        remaining = self.control[counter]
        self.control[counter] = max(remaining - 1, 0)
        return remaining > 0

    def respond(self, method, path, body):
        if path == "/_log":
            self.main_loop()
            log, self.log = self.log, []
            return 200, log
        if path == "/_control":
            self.control.update(body)
            for name in body.get("due", []):
                self.run(self.graph[name], parse(self.graph[name])[1] + datetime.timedelta(seconds=1))
            return 200, {}
        # scheduler/api/ChronosRestModule.scala and PathConstants.scala (7eff5e0)
        resource, _, name = path.removeprefix("/v1/scheduler/").partition("/")
        if self.consume("electing"):
            return 500, "<html>\n<head>\n<title>Error 500 </title>\n</head>\n<body>\n<h2>HTTP ERROR: 500</h2>"
        if (method, resource, name) == ("GET", "jobs", "summary"):
            return 200, {"jobs": [{"name": name, "state": "queued" if name in self.control["queued"] else "idle"}
                                  for name in self.graph]}
        if (method, resource) == ("GET", "jobs"):
            return 200, [] if self.consume("loading") else list(self.graph.values())
        if method == "POST" and resource in ("iso8601", "dependency"):
            return self.post(resource, deserialize(body))
        if resource != "job":
            return 404, {"message": "Not Found"}
        if name not in self.graph:  # scheduler/api/JobManagementResource.scala (7eff5e0): not 404
            return 400, {"message": f"requirement failed: Job '{name}' not found"}
        if method == "GET":
            return 200, self.graph[name]
        if method == "PUT":
            self.run(self.graph[name], datetime.datetime.now(UTC))
        else:
            self.delete(self.graph[name])
        return 204, None


class Handler(BaseHTTPRequestHandler):
    def serve(self):
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null")
        is_api = not self.path.startswith("/_")
        with chronos.lock:
            user = chronos.control["user"]
            if is_api and user and self.headers.get("Authorization") != "Basic " + base64.b64encode(
                    user.encode()).decode():
                status, response = 401, {"message": "Unauthorized"}
            else:
                status, response = chronos.respond(self.command, self.path, body)
            if is_api and self.command in ("POST", "PUT") and chronos.consume("drop"):
                return
        data = b"" if response is None else (response if isinstance(response, str) else json.dumps(response)).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_POST = do_PUT = do_DELETE = serve

    def log_message(self, *_):
        pass


if __name__ == "__main__":
    chronos = Chronos()
    server = HTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
    print(server.server_port, flush=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    while True:
        time.sleep(0.2)
        with chronos.lock:
            chronos.main_loop()
