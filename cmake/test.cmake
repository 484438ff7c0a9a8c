# herdc_test(NAME [SET SET] [SMOKE] [SERIAL] [TIMEOUT SECONDS] [NEEDS TARGET…] [ENVIRONMENT NAME=VALUE…] COMMAND WORD…)
#
# Adds a test to ctest. It passes if COMMAND exits with status 0, and is skipped on status 77.
#
#   SET      One of the sets that tests/README.md describes. The default is `default`.
#   SMOKE    CI runs this test although it belongs to a recorded set.
#   SERIAL   No other test may run at the same time.
#   NEEDS    The targets that tests/run.sh builds first, in addition to a COMMAND that is a target. A test that needs
#            `herdc` finds it in $HERDC.
#
# tests/runner reads the labels `set:SET`, `smoke` and `target:TARGET`. The first part of NAME is a label too.
set(HERDC_TEST_SETS default extended sweep integration e2e release heavy soak)
set(HERDC_LONGEST_TEST 2700) # seconds; only the set `heavy` may exceed it

function(herdc_test name)
  cmake_parse_arguments(PARSE_ARGV 1 TEST "SMOKE;SERIAL" "SET;TIMEOUT" "NEEDS;ENVIRONMENT;COMMAND")
  if(NOT TEST_SET)
    set(TEST_SET default)
  endif()
  if(NOT TEST_TIMEOUT)
    set(TEST_TIMEOUT 1200)
  endif()
  if(NOT TEST_SET IN_LIST HERDC_TEST_SETS)
    message(FATAL_ERROR "${name}: unknown set `${TEST_SET}`")
  endif()
  if(TEST_TIMEOUT GREATER HERDC_LONGEST_TEST AND NOT TEST_SET STREQUAL "heavy")
    message(FATAL_ERROR "${name}: only tests of the set `heavy` may take more than ${HERDC_LONGEST_TEST} seconds")
  endif()

  list(GET TEST_COMMAND 0 program)
  if(TARGET ${program})
    get_target_property(is_imported ${program} IMPORTED)
    if(NOT is_imported)
      list(APPEND TEST_NEEDS ${program})
    endif()
  endif()
  list(APPEND TEST_ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
  if("herdc" IN_LIST TEST_NEEDS)
    list(APPEND TEST_ENVIRONMENT HERDC=$<TARGET_FILE:herdc>)
  endif()

  list(TRANSFORM TEST_NEEDS PREPEND target: OUTPUT_VARIABLE labels)
  string(REGEX REPLACE "/.*" "" topic ${name})
  list(APPEND labels ${topic} set:${TEST_SET})
  if(TEST_SMOKE)
    list(APPEND labels smoke)
  endif()

  add_test(NAME ${name} COMMAND ${TEST_COMMAND})
  set_tests_properties(
    ${name}
    PROPERTIES ENVIRONMENT "${TEST_ENVIRONMENT}"
               LABELS "${labels}"
               RUN_SERIAL ${TEST_SERIAL}
               SKIP_RETURN_CODE 77
               TIMEOUT ${TEST_TIMEOUT})
endfunction()
