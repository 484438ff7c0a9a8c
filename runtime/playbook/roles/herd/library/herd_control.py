"""The part of the playbook that runs on the control node. module_utils/herd/control.py describes its operations."""
import json

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.herd import control
from ansible.module_utils.herd.own_record import find_state_directory

SETTINGS = {
    "tree": {"type": "str"},
    "pid": {"type": "int"},
    "inventory_hosts": {"type": "list", "elements": "str"},
    "inventory_deployments": {"type": "list", "elements": "str"},
    "selected_hosts": {"type": "list", "elements": "str"},
    "tags": {"type": "list", "elements": "str"},
    "skipped_tags": {"type": "list", "elements": "str"},
    "forces_local_connection": {"type": "bool"},
    "keeps_remote_files": {"type": "bool"},
    "stored_secrets": {"type": "list", "elements": "str"},
    "given_secrets": {"type": "list", "elements": "list"},
    "wait": {"type": "int"},
    "launch_host": {"type": "str"},
    "take_over": {"type": "list", "elements": "str"},
    "allow_data_change": {"type": "list", "elements": "str"},
    "replace": {"type": "str"},
    "break_lock": {"type": "str"},
    "service_options": {"type": "dict"},
    "provision_options": {"type": "dict"},
    "launch_options": {"type": "dict"},
    "set_overrides": {"type": "list", "elements": "str"},
}


def main():
    module = AnsibleModule(
        argument_spec={
            "operation": {"choices": ["begin", *control.OPERATIONS], "required": True},
            "settings": {"type": "dict", "options": SETTINGS},
            "directory": {"type": "str"},
            "answers": {"type": "str", "no_log": True},  # they may have digests of secrets, which allow guesses
        },
        supports_check_mode=True,
    )
    arguments = module.params
    if arguments["operation"] == "begin":
        result = control.begin(control.Settings(is_dry_run=module.check_mode, state_directory=find_state_directory(),
                                                **arguments["settings"]))
    else:
        result = control.advance(arguments["directory"], arguments["operation"], json.loads(arguments["answers"]))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
