# The writer against disks that fail. Exit code 77: this machine has no strace, or no mount namespaces.
add_executable(write_tree write_tree.cpp)
target_link_libraries(write_tree PRIVATE herdc_output herdc_options)

add_executable(write_tree_short write_tree.cpp short_writes.cpp)
target_link_libraries(write_tree_short PRIVATE herdc_output herdc_options)
target_link_options(write_tree_short PRIVATE -Wl,--wrap=write)

function(output_test name)
  add_test(NAME output/${name} COMMAND ${ARGN})
  set_tests_properties(output/${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 1800)
endfunction()

set(here ${CMAKE_CURRENT_SOURCE_DIR})
output_test(disk ${here}/disk.py $<TARGET_FILE:write_tree> $<TARGET_FILE:write_tree_short>)
output_test(trace ${here}/trace.py $<TARGET_FILE:write_tree>)
output_test(interrupted ${here}/interrupted.py $<TARGET_FILE:write_tree>)
output_test(killed ${here}/faults.py $<TARGET_FILE:write_tree> kill)
output_test(errors ${here}/faults.py $<TARGET_FILE:write_tree> error)
set_tests_properties(output/killed output/errors PROPERTIES LABELS integration)
# These trace Linux's system calls.
set_tests_properties(output/trace output/interrupted output/killed output/errors PROPERTIES ENVIRONMENT_MODIFICATION HERDC_POSIX=unset:)
