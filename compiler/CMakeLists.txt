# Each layer may include those named here and nothing else; docs/architecture.md holds the same table and
# tests/architecture/layers.py compares both with the sources.
herdc_layer(base FENCE ${NETTLE} ${RE2} ${UTF8PROC} nlohmann_json::nlohmann_json yaml-cpp)
herdc_layer(source INCLUDES base)
herdc_layer(diagnostics INCLUDES source)
herdc_layer(syntax INCLUDES diagnostics)
add_subdirectory(syntax/antlr)
target_link_libraries(herdc_syntax PRIVATE herdc_antlr)
herdc_layer(format INCLUDES syntax)
herdc_layer(schema INCLUDES diagnostics)
herdc_layer(dockerfile INCLUDES base)
herdc_layer(model INCLUDES schema)
herdc_generate_views(herdc_model)
herdc_layer(types INCLUDES model)
herdc_layer(lock INCLUDES model)
herdc_layer(load INCLUDES syntax types)
herdc_layer(resolve INCLUDES load)
herdc_layer(eval INCLUDES resolve lock dockerfile)
herdc_layer(lower INCLUDES eval)
herdc_layer(domain INCLUDES model)
herdc_layer(checks INCLUDES domain types dockerfile)
herdc_layer(graph INCLUDES model FENCE Boost::headers)
herdc_layer(picture INCLUDES domain)
herdc_layer(artifact INCLUDES model FENCE yaml-cpp)
herdc_layer(image INCLUDES graph artifact dockerfile)
add_subdirectory(backend)
herdc_layer(plan INCLUDES backend)
herdc_layer(output INCLUDES artifact)
herdc_layer(driver INCLUDES format lower checks graph picture backend plan output FENCE CLI11::CLI11)
target_compile_definitions(herdc_driver PRIVATE HERDC_VERSION="${PROJECT_VERSION}")

# Compiled in: the standard library, the pages of `herdc explain`, and what `herdc init` writes.
file(GLOB_RECURSE standard_library CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/stdlib/*.herd ${CMAKE_SOURCE_DIR}/stdlib/*.sh
  ${CMAKE_SOURCE_DIR}/stdlib/*Dockerfile ${CMAKE_SOURCE_DIR}/stdlib/*.pl
  ${CMAKE_SOURCE_DIR}/stdlib/*.jq ${CMAKE_SOURCE_DIR}/stdlib/*.awk)
herdc_embed(herdc_driver standard_library ${CMAKE_SOURCE_DIR}/stdlib ${standard_library})
file(GLOB pages CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/diagnostics/HERD*.md)
herdc_embed(herdc_driver diagnostic_pages ${CMAKE_SOURCE_DIR}/docs/diagnostics ${pages})
herdc_embed(herdc_driver first_cluster ${CMAKE_SOURCE_DIR}/examples/one-machine
            ${CMAKE_SOURCE_DIR}/examples/one-machine/cluster.herd ${CMAKE_SOURCE_DIR}/examples/one-machine/herd.lock)

add_executable(herdc main.cpp)
if(NOT HERDC_SANITIZE) # sanitizers have their own
  target_sources(herdc PRIVATE memory.cpp)
  target_link_libraries(herdc PRIVATE mimalloc)
endif()
target_link_libraries(herdc PRIVATE herdc_driver Threads::Threads herdc_options)
set_target_properties(herdc PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
