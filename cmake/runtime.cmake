# herdc_link_runtime(TARGET FOLDER…): links each folder of the Bash library into one script, and embeds those in TARGET
# as `linked_runtime`, together with the table imports.txt. The sources must be embedded as `runtime_files`.
#
# A cross build runs the linker through CMAKE_CROSSCOMPILING_EMULATOR, like generate_views.
function(herdc_link_runtime target)
  add_executable(link_runtime linker/generator/link_runtime.cpp $<TARGET_OBJECTS:herdc_embedded_runtime_files>)
  target_include_directories(link_runtime PRIVATE ${CMAKE_BINARY_DIR}/embedded/include)
  target_link_libraries(link_runtime PRIVATE herdc_support herdc_digraph herdc_options)
  herdc_precompile(link_runtime)

  set(directory ${CMAKE_BINARY_DIR}/linked_runtime)
  file(MAKE_DIRECTORY ${directory})
  list(TRANSFORM ARGN APPEND .sh OUTPUT_VARIABLE outputs)
  list(APPEND outputs imports.txt)
  list(TRANSFORM outputs PREPEND ${directory}/)
  set(arguments ${ARGN} --imports)
  foreach(argument output IN ZIP_LISTS arguments outputs)
    add_custom_command(
      OUTPUT ${output}
      COMMAND link_runtime ${argument} > ${output}.new
      COMMAND ${CMAKE_COMMAND} -E copy_if_different ${output}.new ${output}
      DEPENDS link_runtime
      VERBATIM)
  endforeach()
  herdc_embed(${target} linked_runtime ${directory} ${outputs})
endfunction()
