"""The steps of restore.yml. module_utils/herd/restore_plan.py makes the plan, and restore.py runs on the hosts."""
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.herd import cluster, host, restore, restore_plan


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "operation": {"choices": ["plan", *restore.OPERATIONS], "required": True},
            "step": {"type": "dict", "required": True},
        },
        supports_check_mode=True,
    )
    operation, step = module.params["operation"], module.params["step"]
    try:
        if operation == "plan":
            result = restore_plan.plan_restore(restore_plan.Request(**step))
        else:
            result = restore.take_step(operation, {**step, "is_dry_run": module.check_mode})
    except (cluster.Refusal, host.Failure) as failure:
        module.fail_json(msg="\n".join(failure.args))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
