# Each file outside helpers/ is a test, which runs the real binary in a directory of its own. It is in the set
# `extended` unless it is listed here.

# These run without root, and use only the package set `test` of tests/packages.sh.
set(default general/commands general/every_command init build/linked_runtime general/surface)
list(APPEND default lock/package_review general/sessions) # for the promises of SECURITY.md
set(sweep build/many_apps check/corpus check/evil check/fixes check/hostile features/chronos features/recordings
          features/surveys plan/literals)

file(GLOB subjects CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.py */*.py)
list(FILTER subjects EXCLUDE REGEX "^helpers/|/__init__")
list(TRANSFORM subjects REPLACE "\\.py$" "")
list(REMOVE_ITEM subjects importing/compose) # integration/import runs it with the real Compose
foreach(subject IN LISTS subjects)
  set(test_set extended)
  if(subject IN_LIST default)
    set(test_set default)
  elseif(subject IN_LIST sweep)
    set(test_set sweep)
  endif()
  herdc_test(
    cli/${subject}
    SET ${test_set}
    NEEDS herdc
    ENVIRONMENT XDG_CACHE_HOME=${CMAKE_BINARY_DIR}/cache PYTHONPATH=${cli_modules}
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py)
endforeach()
