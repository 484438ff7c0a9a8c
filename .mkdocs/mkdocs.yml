# Build or preview the documentation with Debian's mkdocs and mkdocs-material packages:
#
#   mkdocs serve -f .mkdocs/mkdocs.yml
#   mkdocs build --strict -f .mkdocs/mkdocs.yml     # Writes build/site
site_name: herdc
site_description: An infrastructure-as-code compiler for Docker hosts
docs_dir: ../docs
site_dir: ../build/site
hooks: [hooks.py]
extra_css: [site.css]

plugins:
  - search:
      separator: '[\s\-(),:]+'  # Material 9 would keep the punctuation in "(rollback)".

theme:
  name: material
  font: false  # The site loads nothing from other servers.
  features: [navigation.tabs, navigation.top, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: blue grey
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: blue grey
      toggle: {icon: material/weather-sunny, name: Switch to light mode}

markdown_extensions:
  - tables
  - toc: {permalink: true}
  - pymdownx.highlight
  - pymdownx.superfences

nav:
  - Home:
      - index.md
      - limitations.md
      - changelog.md
      - compatibility.md
  - Tutorials:
      - tutorial/first-service.md
      - tutorial/cluster.md
      - tutorial/end-of-pets.md
  - How-to guides:
      - Set up:
          - how-to/install.md
          - how-to/deploy.md
          - how-to/editors.md
          - how-to/local.md
          - how-to/import.md
          - how-to/adopt.md
          - how-to/empty-rack.md
          - how-to/artifacts.md
      - Configure:
          - how-to/images.md
          - how-to/dockerfile.md
          - how-to/lock.md
          - how-to/registry.md
          - how-to/arm64.md
          - how-to/config.md
          - how-to/secrets.md
          - how-to/jobs.md
          - how-to/proxy.md
          - how-to/certificates.md
          - how-to/databases.md
          - how-to/uploads.md
          - how-to/backups.md
          - how-to/official-images.md
          - how-to/ensemble.md
      - Use a scheduler:
          - how-to/nomad.md
          - how-to/kubernetes.md
          - how-to/apps.md
          - how-to/chronos.md
          - how-to/production.md
          - how-to/leave-mesos.md
      - Review:
          - how-to/plan.md
          - how-to/blame.md
          - how-to/graph.md
          - how-to/lineage.md
          - how-to/survive.md
          - how-to/audit.md
      - Automate:
          - how-to/test.md
          - how-to/lint.md
          - how-to/ci.md
          - how-to/app-repositories.md
          - how-to/ansible.md
          - how-to/ansible-operations.md
          - how-to/split.md
          - how-to/merge.md
          - how-to/updates.md
      - Operate:
          - how-to/operations.md
          - how-to/rollback.md
          - how-to/move-data.md
          - how-to/dead-server.md
          - how-to/alerts.md
          - how-to/replace-machine.md
          - how-to/break-in.md
          - how-to/zookeeper.md
          - how-to/upgrade-debian.md
          - how-to/troubleshoot.md
          - how-to/leave.md
  - Reference:
      - Blocks:
          - Overview: reference/blocks/README.md
          - cluster: reference/blocks/cluster.md
          - machines: reference/blocks/machines.md
          - service: reference/blocks/service.md
          - job: reference/blocks/job.md
          - proxy: reference/blocks/proxy.md
          - volume: reference/blocks/volume.md
          - secret: reference/blocks/secret.md
          - image: reference/blocks/image.md
          - base: reference/blocks/base.md
          - app: reference/blocks/app.md
          - agents: reference/blocks/slaves.md
          - kubernetes: reference/blocks/kubernetes.md
          - network: reference/blocks/network.md
          - dns: reference/blocks/dns.md
          - dhcp: reference/blocks/dhcp.md
          - pxe: reference/blocks/pxe.md
          - group: reference/blocks/group.md
          - policy: reference/blocks/policy.md
          - test: reference/blocks/test.md
      - Language:
          - reference/language.md
          - reference/types.md
          - reference/functions.md
          - reference/components.md
          - reference/dockerfiles.md
          - reference/formatting.md
          - reference/grammar.md
      - Standard library:
          - Components: reference/library.md
          - Images and their variables: reference/stdlib.md
      - Compiler:
          - reference/cli.md
          - reference/lock.md
          - reference/reports.md
          - reference/limits.md
      - Deployment:
          - Steps and refusals: reference/deployment.md
          - reference/ledger.md
          - reference/scripts.md
          - reference/host-files.md
          - reference/host-reports.md
          - reference/alerts.md
          - reference/ansible.md
      - Proxy:
          - reference/proxy.md
          - reference/routes.md
      - Schedulers:
          - reference/launchers.md
          - reference/nomad.md
          - reference/kubernetes.md
          - reference/mesos.md
      - Bare metal:
          - reference/dns.md
          - reference/dhcp.md
          - reference/pxe.md
          - reference/installation.md
  - Diagnostics: diagnostics/README.md
  - Concepts:
      - concepts/overview.md
      - concepts/comparison.md
      - reference/glossary.md
      - concepts/dockerfile-only.md
      - concepts/images.md
      - concepts/networking.md
      - concepts/encryption.md
      - concepts/isolation.md
      - concepts/rolling-updates.md
      - concepts/checks.md
      - concepts/guarantees.md
      - concepts/pulled-configuration.md
      - concepts/performance.md
      - concepts/failure-testing.md
  - Contributing:
      - contributing/index.md
      - Architecture: architecture.md
      - contributing/adding_a_field.md
      - contributing/adding_a_diagnostic.md
      - contributing/adding_a_backend.md
      - contributing/adding_a_stdlib_service.md
      - contributing/runtime_code.md
      - contributing/internal_formats.md
      - Design decisions:
          - decisions/README.md
          - decisions/compiler.md
          - decisions/language.md
          - decisions/commands.md
          - decisions/output.md
          - decisions/runtime.md
          - decisions/containers.md
          - decisions/deployment.md
          - decisions/proxy.md
          - decisions/mesos.md
