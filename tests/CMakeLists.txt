find_package(Catch2 REQUIRED)
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# The main function of Catch2 2 takes 16 s to compile, so all tests share it. Version 3 has it in a library.
add_library(catch_main STATIC unit/catch_main.cpp)
if(Catch2_VERSION VERSION_LESS 3)
  target_link_libraries(catch_main PUBLIC Catch2::Catch2)
else()
  target_link_libraries(catch_main PUBLIC Catch2::Catch2WithMain)
endif()
target_include_directories(catch_main PRIVATE ${CMAKE_SOURCE_DIR})
# Optimizing Catch2's macros takes far longer than running the unit tests. The code under test keeps its flags.
target_compile_options(catch_main PUBLIC -O0)

# herdc_unit_tests(PROGRAM LIBRARY LAYER…): adds the test unit/LAYER, which runs unit/LAYER_*test.cpp, for each layer.
# They share one program, because Catch2 and the headers take longer to compile than most of the tests.
function(herdc_unit_tests program library)
  add_executable(${program})
  target_link_libraries(${program} PRIVATE ${library} Threads::Threads catch_main herdc_options)
  foreach(layer IN LISTS ARGN)
    file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/unit/${layer}_*test.cpp)
    herdc_sources(${program} ${sources})
    list(TRANSFORM sources REPLACE ".*/(.*)\\.cpp" "[#\\1]" OUTPUT_VARIABLE tags)
    list(JOIN tags "," any_tag)
    herdc_test(unit/${layer} COMMAND ${program} --filenames-as-tags "${any_tag}")
    set_tests_properties(unit/${layer} PROPERTIES WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
                                                  FAIL_REGULAR_EXPRESSION "No test cases matched")
  endforeach()
endfunction()

herdc_unit_tests(unit_frontend herdc_pipeline
                 base diagnostics syntax format schema dockerfile oci model validation lower graph)
herdc_unit_tests(unit_backend herdc_plan checks artifact images pipeline docker mesos marathon haproxy diff)
herdc_unit_tests(unit_commands herdc_cli output diagram tools lsp executor checkout cli)

set(cli_modules ${CMAKE_CURRENT_SOURCE_DIR}/cli/helpers:${CMAKE_CURRENT_SOURCE_DIR}/cli) # for PYTHONPATH

foreach(topic support output blame integration golden diagnostics language cli lsp lint light scenarios fuzz
              harness playbook runner runtime upgrade)
  add_subdirectory(${topic})
endforeach()
