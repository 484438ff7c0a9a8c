# Multi-machine scenarios with real Docker engines, one test for each file in cases/. Run them with tests/run.sh --e2e.
# Each has its own namespaces, so they can run in parallel. Three of them saturate two CPUs.

file(GLOB cases CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/cases/*.sh)
foreach(file ${cases})
  get_filename_component(name ${file} NAME_WE)
  add_test(NAME scenarios/${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${name})
  set_tests_properties(
    scenarios/${name}
    PROPERTIES SKIP_RETURN_CODE 77
               TIMEOUT 3600
               LABELS e2e
               ENVIRONMENT "HERDC=$<TARGET_FILE:herdc>")
endforeach()
# HERDC_MINUTES sets the duration of this scenario.
set_tests_properties(scenarios/chaos PROPERTIES TIMEOUT 10800)
set_tests_properties(scenarios/deploy-mesos scenarios/deploy-mesos-vm scenarios/deploy-conformance-marathon scenarios/deploy-rack
                     PROPERTIES TIMEOUT 5400 RUN_SERIAL ON)
set_property(TEST scenarios/deploy-lifecycle APPEND PROPERTY LABELS smoke)
