"""Keeps a run from succeeding with an image that was built from other code than the checkout has."""
import subprocess
import sys
from collections.abc import Iterator

from .cluster import Cluster
from .run import Run


def find_outdated_code(run: Run) -> Iterator[str]:
    """Yields a refusal for each selected resource with such an image. files/outdated_images.sh compares the code."""
    cluster = run.cluster
    selected = [resource for resource in cluster.resources if resource.selected_hosts]
    images = {image for resource in selected for image in resource.images}
    images -= set(cluster.facts.get("may_be_outdated", []))
    images = {image for image in images if was_built_from_code(cluster, image)}
    if not images:
        return

    script = cluster.tree / "ansible/roles/herd/files/outdated_images.sh"
    result = subprocess.run(["bash", script, cluster.tree.resolve(), *sorted(images)], stdin=subprocess.DEVNULL,
                            capture_output=True, text=True, errors="replace", check=False)
    if result.returncode != 0:
        reason = result.stderr.strip().split("\n")[-1]
        problem = f"The images cannot be compared with the code in this checkout: {reason}"
        if sys.platform == "linux":
            yield problem
        else:  # the Bash and the `find` of macOS suffice only for the rest of the playbook
            run.warnings.append(f"warning: {problem}")
        return

    outdated = images & {line.removeprefix("outdated ") for line in result.stdout.split("\n")}
    for resource in selected:
        if names := ", ".join(sorted(outdated.intersection(resource.images))):
            yield f"{resource.name} would run old code, because the files of image {names} differ from its build."
    if outdated:
        yield ("Run `herdc build --images` and commit the result, or pull the commit in which CI has done so. "
               "To deploy only other services, pass --tags.")


def was_built_from_code(cluster: Cluster, image: str) -> bool:
    """Tests whether a recorded build has the digest of a context; see `recorded` in runtime/images/catalog.sh."""
    path = f"images/build.d/{image}.conf"
    lines = cluster.read(path).decode().split("\n") if path in cluster.manifest else []
    return any(line.startswith("recorded[") and "sha256:" in line.rpartition(",")[2] for line in lines)
