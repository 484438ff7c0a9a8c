"""Judges the final reports of a host. The rules are those of `herdc deploy`, which has them in judgement.cpp."""
import dataclasses

from .reports import HEALTHY

HEALTHY_OR_IDLE_JOB = (*HEALTHY, "succeeded", "scheduled", "manual")


@dataclasses.dataclass
class Finding:
    subject: str
    text: str
    is_warning: bool = False
    may_recover: bool = False


def judge_reports(plan, reports, is_deployed):
    """Yields the findings. The reports are about what this run has deployed, or else about the host's dependents."""
    idle = [report["resource"] for report in reports
            if report["kind"] == "service" and report["health"] in ("absent", "stopped")]
    for report in reports:
        kind, name = report["kind"], report["resource"]
        if not is_deployed and (name not in plan["judge"]["dependents"] or name in idle):
            continue
        if kind == "check" and report["failed"]:
            yield from judge_check(plan, report)
        elif kind in ("setup", "files", "service", "agent", "launcher", "app", "job") and report.action != "remove":
            yield from judge_state(plan, report, is_deployed, name in idle)
        elif kind == "route_table" and report["held"]:
            yield Finding(name, "some routes answer 503 until `herdc deploy` has moved them")


def judge_check(plan, report):
    rules, name, subject = plan["judge"], report["resource"], report["subject"]
    text = f"check `{report['name']}` failed: {report['summary']}"
    if report["name"] in ("route", "server") and subject:
        yield from judge_route(plan, report, text)
        return
    is_about_others = report["name"] in rules["excused_checks"].get(name, []) if name else (
        (report["name"] in ("encryption", "mtu") and subject in rules["excused_peers"])
        or (report["name"] == "isolation" and not rules["is_complete"]))
    yield Finding(name or "the host", text, is_warning=bool(report["is_forecast"] or is_about_others))


def judge_route(plan, report, text):
    """The subject is BACKEND, or BACKEND/[TARGET:]HOST. A backend without a service leads to an app, or elsewhere."""
    rules, parts = plan["judge"], report["subject"].split("/")
    backend = f"{report['resource']}/{parts[0]}"
    server_host = parts[-1].split(":")[-1] if report["name"] == "server" else None
    if backend not in plan["excused"] and server_host not in plan["excused"]:
        counts = rules["counts_backend"].get(backend, report["name"] == "route" and rules["is_complete"])
        yield Finding(report["resource"], text, is_warning=not counts, may_recover=True)


def judge_state(plan, report, is_deployed, is_idle):
    name = "the host" if report["kind"] in ("setup", "files") else report["resource"]
    job_mode = plan["judge"]["jobs"].get(name) if report["kind"] == "service" else None
    if report["error"]:
        yield Finding(name, f"it cannot be examined: {report['error']}", is_warning=not is_deployed)
    elif report.get("health", "healthy") not in HEALTHY_OR_IDLE_JOB:
        is_job = report["kind"] == "job" or job_mode is not None
        yield Finding(name, "; ".join([f"its state is `{report['health']}`", *report["notes"]]),
                      is_warning=job_mode == "manual", may_recover=not is_job and not is_idle)
    elif is_deployed and (report.action != "keep" or report["unfinished"] or report["drained"]):
        drained = [f"{server} is still drained" for server in report["drained"]]
        yield Finding(name, "; ".join(["it differs from the source", *report["changes"], *drained]))
