# Multi-machine scenarios with real Docker engines, one test for each file in cases/. Run them with tests/run.sh --e2e.
# Each has its own namespaces and mostly waits, so they run in parallel.

file(GLOB days CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/cases/*.sh)
foreach(file ${days})
  get_filename_component(day ${file} NAME_WE)
  add_test(NAME scenarios/${day} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${day})
  set_tests_properties(
    scenarios/${day}
    PROPERTIES SKIP_RETURN_CODE 77
               TIMEOUT 1800
               LABELS e2e
               ENVIRONMENT "HERDC=$<TARGET_FILE:herdc>")
endforeach()
# HERDC_MINUTES says how long it plays.
set_tests_properties(scenarios/chaos PROPERTIES TIMEOUT 10800)
set_property(TEST scenarios/concurrent-update APPEND PROPERTY LABELS smoke)
