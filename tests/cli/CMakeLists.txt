# The real binary, in a directory of its own for each test.
function(herdc_cli_tests set)
  foreach(subject IN LISTS ARGN)
    herdc_test(
      cli/${subject}
      SET ${set}
      NEEDS herdc
      ENVIRONMENT XDG_CACHE_HOME=${CMAKE_BINARY_DIR}/cache
      COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py)
  endforeach()
endfunction()

# These run without root, and use only the package set `test` of tests/packages.sh.
herdc_cli_tests(default commands every_command init linked_runtime surface)
# The promises of SECURITY.md.
herdc_cli_tests(default package_review sessions)
herdc_cli_tests(extended hostile_host image_gate import_hostile untrusted_repository)

herdc_cli_tests(
  extended
  agents_alias
  allowed_instances
  ancestry
  app_addresses
  app_config
  app_support
  as_posted
  audit
  audit_hostile
  audit_rebuild
  blame
  builds
  check
  clusters
  completion
  config
  container_options
  contexts
  dangerous_values
  debs
  default_environment
  deploy
  deploy_files
  deploy_images
  deploy_record
  dockerfiles
  docs
  editors
  ensembles
  files
  fmt
  git_workflow
  graph
  hints
  host_access
  host_names
  hosts_file
  image_settings
  importing
  installation
  inventory
  encryption
  isolation
  jobs
  kubernetes
  large_tree
  layers
  layout
  ledger_ways
  limits
  lineage
  lock
  logs
  marathon_apps
  members
  mesos_logins
  networking
  noise
  nomad_clients
  nomad_jobs
  official_images
  operations
  output
  packages
  pins
  plan
  plan_app_ports
  plan_apps
  plan_brief
  plan_by_hand
  plan_checkout
  plan_dhcp
  plan_environments
  plan_examples
  plan_layers
  plan_limits
  plan_moves
  plan_intent
  plan_names
  plan_reasons
  plan_routes
  plan_several
  platforms
  portability
  pre_commit
  pxe
  reads
  reference
  replication
  reviewable
  run_command
  safe_fixes
  secrets
  secrets_file
  settings
  shared_hosts
  sizes
  survive
  team_builds
  tests
  unchanged
  untrusted_branch
  up
  verify)

herdc_cli_tests(
  sweep
  chronos
  corpus
  evil
  fixes
  hostile
  many_apps
  plan_literals
  recordings)
