# herdc_generate_trees(TARGET): defines `pipeline::library_trees` in TARGET. The standard library must be embedded as
# `standard_library`.
function(herdc_generate_trees target)
  add_executable(generate_trees frontend/load/generator/generate_trees.cpp
                                $<TARGET_OBJECTS:herdc_embedded_standard_library>)
  target_include_directories(generate_trees PRIVATE ${CMAKE_BINARY_DIR}/embedded/include)
  target_link_libraries(generate_trees PRIVATE herdc_syntax herdc_options)
  herdc_precompile(generate_trees)
  set(source ${CMAKE_BINARY_DIR}/generated/library_trees.cpp)
  add_custom_command(
    OUTPUT ${source}
    COMMAND generate_trees > ${source}.new
    COMMAND ${CMAKE_COMMAND} -E copy_if_different ${source}.new ${source}
    DEPENDS generate_trees
    VERBATIM)
  # In an object library, so that the other sources of TARGET do not wait for the generator.
  add_library(herdc_library_trees OBJECT ${source})
  target_include_directories(herdc_library_trees PRIVATE ${CMAKE_SOURCE_DIR})
  target_sources(${target} PRIVATE $<TARGET_OBJECTS:herdc_library_trees>)
endfunction()
