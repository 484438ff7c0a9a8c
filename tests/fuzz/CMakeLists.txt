# Each fuzz target is a function in targets.h. The preset `fuzz` links it to libFuzzer; the others replay its corpus.
set(targets archive compilation dockerfile formatter host_report ignore_file import language_server)
set(libraries herdc_formats herdc_pipeline herdc_formats herdc_syntax herdc_deploy herdc_formats
              herdc_import herdc_import)
set_source_files_properties(compilation.cpp PROPERTIES COMPILE_DEFINITIONS
                            HERDC_FUZZ_LOCK="${CMAKE_SOURCE_DIR}/examples/factual/herd.lock")

if(HERDC_FUZZ)
  add_custom_target(fuzzers)
  foreach(target library IN ZIP_LISTS targets libraries)
    add_executable(fuzz_${target} libfuzzer.cpp ${target}.cpp)
    target_compile_definitions(fuzz_${target} PRIVATE HERDC_FUZZ_TARGET=${target})
    target_link_libraries(fuzz_${target} PRIVATE ${library} herdc_syntax Threads::Threads herdc_options)
    target_link_options(fuzz_${target} PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzzers fuzz_${target})
  endforeach()
  return()
endif()

add_executable(fuzz_replay replay.cpp)
target_link_libraries(fuzz_replay PRIVATE ${libraries} herdc_testing herdc_options)
foreach(target IN LISTS targets)
  target_sources(fuzz_replay PRIVATE ${target}.cpp)
  herdc_test(fuzz/${target} SET extended COMMAND fuzz_replay ${target} ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${target})
endforeach()
