"""The advice on how to undo a run that has failed."""
from .ledger import Comparison, Ledger
from .run import Run


def describe_way_back(run: Run, recorded: Ledger, failed_hosts: set[str]) -> str:
    """`recorded` is the ledger of the record after the run. A revert may have to leave data of this run behind."""
    earlier = Ledger(entry for entry in run.recorded if entry.kind != "unconfirmed")
    # A host on which the run has not got as far as the new data will confirm that.
    conflicts = [one for one in Comparison(run.cluster.tree, recorded.entries, earlier).conflicts if one.lost.is_data
                 and (one.lost.kind == "data" or one.lost.is_on_scheduler or one.lost.host in failed_hosts)]
    if not conflicts:
        return "To go back, revert the commit and run the playbook."

    volumes = ",".join(sorted({one.option for one in conflicts}))
    locations = ", ".join(sorted({one.lost.location for one in conflicts}))
    revert = (f"revert the commit and run the playbook with `--allow-data-change={volumes}`, which leaves behind what "
              f"has been written to {locations}.")
    if any(one.lost.kind == "data" for one in conflicts):
        return f"The new data is in use, so remove the cause and run the playbook again. To go back anyway, {revert}"
    return f"To go back, {revert}"
