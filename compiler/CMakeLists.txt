# The layers of the compiler, from the bottom up. A layer may include those after INCLUDES, and whatever they may
# include. tests/lint/layers.py compares this file with the sources.

herdc_library(support)
herdc_layer(support/base FENCE ${NETTLE} ${RE2} ${UTF8PROC} nlohmann_json::nlohmann_json yaml-cpp)
herdc_layer(support/source INCLUDES support/base)
herdc_layer(support/diagnostics INCLUDES support/source)
herdc_layer(support/platform INCLUDES support/base)

herdc_library(digraph) # in `support`, Boost's macros would get into the precompiled header
herdc_layer(support/digraph FENCE Boost::headers)

herdc_library(formats)
herdc_layer(formats/dockerfile INCLUDES support/base FENCE libarchive)
herdc_layer(formats/oci INCLUDES formats/dockerfile FENCE libarchive)
herdc_layer(formats/artifact INCLUDES support/source FENCE yaml-cpp)

herdc_library(schema) # generate_views needs it before the model is compiled
herdc_layer(model/schema INCLUDES support/diagnostics)

herdc_library(model)
herdc_layer(model INCLUDES model/schema formats/dockerfile support/digraph)
herdc_generate_views(herdc_model)
herdc_layer(model/validation INCLUDES model)
herdc_layer(model/topology FOLDERS engines isolation INCLUDES model)
herdc_layer(model/credentials INCLUDES model/topology)
herdc_layer(model/ledger INCLUDES model/topology)
herdc_layer(model/graph INCLUDES model)
herdc_layer(model/lock INCLUDES model formats/oci)

herdc_library(syntax)
herdc_layer(frontend/syntax FOLDERS recovery INCLUDES support/diagnostics)
add_subdirectory(frontend/syntax/antlr)
target_link_libraries(herdc_syntax PRIVATE herdc_antlr)
herdc_layer(frontend/format INCLUDES frontend/syntax)
herdc_layer(frontend/load INCLUDES frontend/syntax model/validation)
herdc_layer(frontend/resolve INCLUDES frontend/load)

herdc_library(eval)
herdc_layer(frontend/eval FOLDERS builtins INCLUDES model/topology frontend/resolve model/lock formats/artifact)
herdc_layer(frontend/lower INCLUDES frontend/eval)

herdc_library(checks)
herdc_layer(checks FOLDERS products INCLUDES model/credentials model/validation)
herdc_layer(images INCLUDES model/graph model/topology formats/artifact)
herdc_layer(linker INCLUDES images model/credentials)
herdc_layer(backend/api INCLUDES images checks model/ledger)

add_subdirectory(backend)

herdc_library(pipeline)
herdc_layer(output INCLUDES formats/artifact support/diagnostics support/platform)
herdc_layer(pipeline INCLUDES frontend/lower checks backend)
target_compile_definitions(herdc_pipeline PRIVATE HERDC_VERSION="${PROJECT_VERSION}")

set(stdlib ${CMAKE_SOURCE_DIR}/stdlib)
file(GLOB_RECURSE standard_library CONFIGURE_DEPENDS ${stdlib}/*.herd ${stdlib}/*.sh ${stdlib}/*Dockerfile
  ${stdlib}/*.pl ${stdlib}/*.jq ${stdlib}/*.awk ${stdlib}/*.xml ${stdlib}/*.yml ${stdlib}/*.tmpl ${stdlib}/herd.lock)
herdc_embed(herdc_pipeline standard_library ${stdlib} ${standard_library})
herdc_generate_trees(herdc_pipeline)

set(runtime ${CMAKE_SOURCE_DIR}/runtime)
file(GLOB_RECURSE bash_library CONFIGURE_DEPENDS RELATIVE ${runtime} ${runtime}/*)
list(FILTER bash_library EXCLUDE REGEX "^(playbook|installer)/|\\.(md|shellcheckrc)$")
set(linked_folders ${bash_library})
list(FILTER linked_folders INCLUDE REGEX /)
list(TRANSFORM linked_folders REPLACE /.* "")
list(REMOVE_DUPLICATES linked_folders)
list(REMOVE_ITEM linked_folders scripts)
list(TRANSFORM bash_library PREPEND ${runtime}/)
herdc_embed(herdc_checks runtime_files ${runtime} ${bash_library})
herdc_link_runtime(herdc_checks ${linked_folders})
herdc_embed(herdc_model host_layout ${runtime} ${runtime}/common/layout.txt)
herdc_embed_folder(herdc_host_backends playbook ${runtime}/playbook)
herdc_embed_folder(herdc_host_backends installer ${runtime}/installer)
