# One test for each example: editing any literal or declaration must change only lines that blame it.
add_executable(soundness soundness.cpp edits.cpp changed_lines.cpp)
target_link_libraries(soundness PRIVATE herdc_testing herdc_options)

file(GLOB examples CONFIGURE_DEPENDS RELATIVE ${CMAKE_SOURCE_DIR}/examples ${CMAKE_SOURCE_DIR}/examples/*/cluster.herd)
# docs/limitations.md: the targets of `std.prometheus.server` are not attributed to its inputs.
list(REMOVE_ITEM examples database/cluster.herd)
foreach(input IN LISTS examples)
  get_filename_component(example ${input} DIRECTORY)
  add_test(NAME blame/${example} COMMAND soundness ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/examples/${example})
  set_tests_properties(blame/${example} PROPERTIES LABELS blame)
endforeach()
# Golden cases that cover features which no example uses.
foreach(case chronos/jobs dhcp/networks dns/zones
             haproxy/forms haproxy/options haproxy/routing haproxy/schedulers haproxy/shared-address haproxy/versions images/steps marathon/further marathon/old
             marathon/several marathon/typed mesos/agents mesos/clusterd nomad/clients nomad/jobs pxe/boot pxe/installation services/network services/options services/start-order
             kubernetes/objects services/config services/jobs stdlib/databases)
  add_test(NAME blame/${case} COMMAND soundness ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/tests/golden/${case})
  set_tests_properties(blame/${case} PROPERTIES LABELS blame)
endforeach()
# Cases written for this test, one in each subdirectory.
file(GLOB inputs CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */cluster.herd)
foreach(input IN LISTS inputs)
  get_filename_component(case ${input} DIRECTORY)
  add_test(NAME blame/${case} COMMAND soundness ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${case})
  set_tests_properties(blame/${case} PROPERTIES LABELS blame)
endforeach()
set_tests_properties(blame/apps PROPERTIES LABELS "blame;integration")
