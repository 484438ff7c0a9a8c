# One ctest for each <topic>/<case>/cluster.herd. `HERDC_UPDATE=1 ctest -L golden` rewrites the expected output.
add_executable(golden_case golden_case.cpp)
herdc_precompile(golden_case)
target_link_libraries(golden_case PRIVATE herdc_testing herdc_options)

file(GLOB inputs CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */*/cluster.herd)
foreach(input IN LISTS inputs)
  get_filename_component(case ${input} DIRECTORY)
  herdc_test(golden/${case} COMMAND golden_case ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${case})
endforeach()
