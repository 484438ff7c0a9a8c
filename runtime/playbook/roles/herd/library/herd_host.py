"""The part of the playbook that runs on a host. module_utils/herd/host.py describes its operations."""
import json

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.herd import host


def main():
    module = AnsibleModule(
        argument_spec={
            "operation": {"choices": list(host.OPERATIONS), "required": True},
            "plan": {"type": "str", "required": True, "no_log": True},  # it would fill the journal
            "archive": {"type": "str", "no_log": True},
            "secrets": {"type": "str", "no_log": True},
            "public_keys": {"type": "dict", "no_log": False},
            "step": {"type": "str"},
            "outcome": {"type": "str"},
        },
        supports_check_mode=True,
    )
    arguments = {name: value for name, value in module.params.items() if value is not None}
    operation = arguments.pop("operation")
    this_host = host.Host(json.loads(arguments.pop("plan")))
    if "step" in arguments:
        arguments["step"] = json.loads(arguments["step"])
    try:
        result = host.OPERATIONS[operation](this_host, **arguments)
    except host.Failure as failure:
        module.fail_json(msg="\n".join(failure.args), is_explained=True, **failure.details)
    module.exit_json(operation=operation, **result)


if __name__ == "__main__":
    main()
