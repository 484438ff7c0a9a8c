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

foreach(layer base diagnostics syntax format schema dockerfile oci model validation lower checks graph diagram artifact
              images pipeline docker mesos marathon haproxy diff executor checkout output tools lsp cli)
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/unit/${layer}_*test.cpp)
  if(sources)
    set(library herdc_${layer})
    if(layer MATCHES "^(docker|mesos|marathon|haproxy)$")
      set(library herdc_backend)
    elseif(layer STREQUAL checks) # compiles whole clusters
      set(library herdc_pipeline)
    endif()
    herdc_unit_test(${layer} SOURCES ${sources} LINK ${library} Threads::Threads)
  endif()
endforeach()

foreach(topic support output blame integration golden diagnostics language cli lsp architecture light scenarios fuzz
              harness runner runtime style)
  add_subdirectory(${topic})
endforeach()
