# Run `pre-commit install` once in each clone. The hooks use the installed herdc.
default_install_hook_types: [pre-commit, pre-merge-commit]
repos:
  - repo: local
    hooks:
      - id: herdc-fmt
        name: herdc fmt
        entry: herdc fmt
        language: system
        files: \.herd$
      - id: herdc-check
        name: herdc check
        entry: herdc check --staged
        language: system
        pass_filenames: false
        always_run: true # also if a commit only deletes files
        verbose: true # shows the warnings
