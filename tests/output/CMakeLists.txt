# The writer against disks that fail. Exit code 77: this machine has no strace, or no mount namespaces.
add_executable(write_tree write_tree.cpp)
target_link_libraries(write_tree PRIVATE herdc_pipeline herdc_options)

add_executable(write_tree_short write_tree.cpp short_writes.cpp)
target_link_libraries(write_tree_short PRIVATE herdc_pipeline herdc_options)
target_link_options(write_tree_short PRIVATE -Wl,--wrap=write)

set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(writer $<TARGET_FILE:write_tree>)
herdc_test(output/disk SET extended NEEDS write_tree write_tree_short
           COMMAND ${here}/disk.py ${writer} $<TARGET_FILE:write_tree_short>)
herdc_test(output/trace SET extended NEEDS write_tree COMMAND ${here}/trace.py ${writer})
herdc_test(output/interrupted SET extended NEEDS write_tree COMMAND ${here}/interrupted.py ${writer})
herdc_test(output/killed SET sweep TIMEOUT 1800 NEEDS write_tree COMMAND ${here}/faults.py ${writer} kill)
herdc_test(output/errors SET sweep TIMEOUT 1800 NEEDS write_tree COMMAND ${here}/faults.py ${writer} error)
# These trace Linux's system calls.
set_tests_properties(output/trace output/interrupted output/killed output/errors
                     PROPERTIES ENVIRONMENT_MODIFICATION HERDC_POSIX=unset:)
