# Tests that what a released herdc has left still works. See README.md.
foreach(subject copies ports projects records rollback surface)
  herdc_test(
    upgrade/${subject}
    NEEDS herdc
    ENVIRONMENT XDG_CACHE_HOME=${CMAKE_BINARY_DIR}/cache PYTHONPATH=${cli_modules}
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${subject}.py)
endforeach()
