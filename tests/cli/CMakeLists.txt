# Each file outside helpers/ is a test, which runs the real binary in a directory of its own. It is in the set
# `extended` unless it is listed here.

# herdc_cli_test(NAME SUBJECT [SET SET] [ENVIRONMENT NAME=VALUE…] [CASES CLASS[.METHOD]…])
function(herdc_cli_test name subject)
  cmake_parse_arguments(PARSE_ARGV 2 CLI "" "SET" "ENVIRONMENT;CASES")
  herdc_test(
    cli/${name}
    SET ${CLI_SET}
    NEEDS herdc
    ENVIRONMENT XDG_CACHE_HOME=${CMAKE_BINARY_DIR}/cache PYTHONPATH=${cli_modules} ${CLI_ENVIRONMENT}
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py ${CLI_CASES})
endfunction()

# herdc_sample(SUBJECT OPTION…): moves a test to the set `sweep`, and adds a part of it as SUBJECT_sample.
macro(herdc_sample subject)
  list(APPEND sweep ${subject})
  herdc_cli_test(${subject}_sample ${subject} SET extended ${ARGN})
endmacro()

# These run without root, and use only the package set `test` of tests/packages.sh.
set(default general/commands general/every_command init build/linked_runtime general/surface)
list(APPEND default lock/package_review general/sessions) # for the promises of SECURITY.md
set(sweep build/many_apps check/corpus check/evil check/fixes check/hostile features/chronos features/recordings
          features/surveys plan/literals)

herdc_sample(deploy/ledger_names CASES Names.test_renamed_instance Names.test_record_of_an_earlier_release)
herdc_sample(deploy/ledger_ways CASES Edits.test_new_path Edits.test_id_of_a_member Edits.test_storage_of_an_app
             Edits.test_data_is_left_behind)
herdc_sample(deploy/team_builds CASES Branches.test_a_merge_drops_both_builds
             Unused.test_a_rolled_back_build_changes_no_file_and_is_reused
             Unused.test_a_build_that_one_host_runs_is_recorded Environments.test_production_runs_the_build_of_staging
             Environments.test_build_secrets_exclude_an_image_and_its_children Upgrade)
herdc_sample(secret/references ENVIRONMENT STRIDE=7)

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
  herdc_cli_test(${subject} ${subject} SET ${test_set})
endforeach()
