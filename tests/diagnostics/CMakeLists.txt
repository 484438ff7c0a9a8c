# Annotated inputs: one ctest each. `HERDC_UPDATE=1 ctest -L diagnostics` rewrites the annotations.
function(herdc_case_runner name)
  add_executable(${name})
  herdc_sources(${name} ${name}.cpp ${ARGN})
  herdc_precompile(${name})
  target_link_libraries(${name} PRIVATE herdc_testing herdc_options)
endfunction()

herdc_case_runner(annotated_case annotate.cpp)
herdc_case_runner(mistake_case)

file(GLOB cases CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} HERD*)
foreach(case IN LISTS cases)
  get_filename_component(name ${case} NAME_WE)
  herdc_test(diagnostics/${name} COMMAND annotated_case ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${case})
endforeach()

file(GLOB mistakes CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} mistakes/*.txt)
foreach(mistake IN LISTS mistakes)
  string(REGEX REPLACE "\\.txt$" "" name ${mistake})
  herdc_test(diagnostics/${name} COMMAND mistake_case ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${mistake})
endforeach()

# The pages of `herdc explain`, their examples, and whether each code has a page, a test and a use.
herdc_case_runner(page_case)
herdc_case_runner(catalog_coverage)
herdc_case_runner(every_cluster)

file(GLOB explained CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/diagnostics/HERD*.md)
foreach(page IN LISTS explained)
  get_filename_component(name ${page} NAME_WE)
  herdc_test(diagnostics/pages/${name} COMMAND page_case ${CMAKE_SOURCE_DIR} ${page})
endforeach()

herdc_test(diagnostics/catalog_coverage COMMAND catalog_coverage ${CMAKE_SOURCE_DIR})
herdc_test(diagnostics/every_cluster SET extended COMMAND every_cluster ${CMAKE_SOURCE_DIR})
