# The real binary, in a directory of its own for each test.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(subjects
    allowed_instances
    app_support
    as_posted
    audit
    audit_hostile
    blame
    builds
    check
    chronos
    clusters
    commands
    completion
    config
    container_options
    contexts
    corpus
    dangerous_values
    debs
    deploy
    dockerfiles
    docs
    editors
    ensembles
    evil
    files
    fixes
    fmt
    git_workflow
    graph
    host_names
    hostile
    init
    installation
    inventory
    jobs
    large_tree
    launchers
    layers
    limits
    lineage
    lock
    logs
    many_apps
    marathon_apps
    mutate
    networking
    nomad_clients
    old_spellings
    packages
    pins
    plan
    plan_app_ports
    plan_routes
    plan_apps
    plan_by_hand
    plan_checkout
    plan_dhcp
    plan_examples
    plan_layers
    plan_literals
    plan_moves
    plan_names
    plan_reasons
    plan_several
    pre_commit
    pxe
    reads
    reference
    replication
    safe_fixes
    secrets
    settings
    sizes
    survive
    tests
    unchanged
    up
    verify)
foreach(subject ${subjects})
  add_test(NAME cli/${subject} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py)
  set_tests_properties(cli/${subject} PROPERTIES ENVIRONMENT "HERDC=$<TARGET_FILE:herdc>;PYTHONDONTWRITEBYTECODE=1;XDG_CACHE_HOME=${CMAKE_BINARY_DIR}/cache"
                                                 LABELS cli TIMEOUT 900)
endforeach()
set_tests_properties(cli/corpus cli/fixes cli/secrets PROPERTIES LABELS "cli;thorough")
set_tests_properties(cli/evil cli/hostile cli/plan_literals PROPERTIES LABELS "cli;integration")
