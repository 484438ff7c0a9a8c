# The layers of the program, from the bottom up. A layer may include those after INCLUDES, and whatever they may
# include. tests/lint/layers.py compares this file with the sources.

herdc_library(plan)
herdc_layer(plan INCLUDES compiler/pipeline)
herdc_layer(secrets INCLUDES compiler/backend/api compiler/support/platform FENCE ${NETTLE} yaml-cpp)
herdc_layer(ssh INCLUDES compiler/backend/api compiler/support/platform FENCE libarchive)

herdc_library(tools)
herdc_layer(graph INCLUDES compiler/model/topology)
herdc_layer(up INCLUDES compiler/backend)
herdc_layer(audit INCLUDES compiler/pipeline compiler/output)
herdc_layer(blame INCLUDES compiler/pipeline compiler/output)
herdc_layer(fix INCLUDES compiler/frontend/syntax)
herdc_layer(reference INCLUDES compiler/pipeline)
herdc_layer(report INCLUDES compiler/pipeline compiler/output FENCE tomlplusplus::tomlplusplus)
herdc_layer(test INCLUDES report)
herdc_layer(project INCLUDES plan fix report compiler/frontend/format)
herdc_layer(lock INCLUDES project audit secrets)

herdc_library(import)
herdc_layer(import INCLUDES lock)
herdc_layer(lsp INCLUDES project blame reference FENCE nlohmann_json::nlohmann_json)

herdc_library(deploy)
herdc_layer(deploy/planner FOLDERS data routes INCLUDES plan)
herdc_layer(deploy/executor FOLDERS display operations rollout waits INCLUDES deploy/planner ssh secrets)
herdc_layer(deploy/checkout INCLUDES deploy/executor lock)

herdc_library(cli)
herdc_layer(cli FOLDERS commands INCLUDES deploy/checkout graph import lsp test up FENCE CLI11::CLI11)

# The pages of `herdc explain` and `herdc reference`.
file(GLOB pages CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/diagnostics/HERD*.md)
herdc_embed(herdc_tools diagnostic_pages ${CMAKE_SOURCE_DIR}/docs/diagnostics ${pages})
file(GLOB block_pages CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/reference/blocks/*.md)
herdc_embed(herdc_tools block_pages ${CMAKE_SOURCE_DIR}/docs/reference/blocks ${block_pages})

# embed_script(TARGET NAME FILE): embeds one program that herdc itself runs.
function(embed_script target name file)
  cmake_path(ABSOLUTE_PATH file)
  cmake_path(GET file PARENT_PATH directory)
  herdc_embed(${target} ${name} ${directory} ${file})
endfunction()
embed_script(herdc_plan become_script ssh/scripts/become.sh)
embed_script(herdc_plan become_with_password_script ssh/scripts/become_with_password.sh)
embed_script(herdc_plan session_script ssh/scripts/session.pl)
embed_script(herdc_plan skip_login_script ssh/scripts/skip_login.sh)
embed_script(herdc_plan start_script ssh/scripts/start.sh)
embed_script(herdc_plan start_session_script ssh/scripts/start_session.sh)
embed_script(herdc_deploy pack_script deploy/executor/scripts/pack.sh)
embed_script(herdc_deploy relay_script deploy/executor/scripts/relay.sh)
embed_script(herdc_deploy tunnel_script deploy/executor/scripts/tunnel.sh)
embed_script(herdc_tools compose_scripts up/scripts/run.sh)
embed_script(herdc_tools index_script lock/scripts/fetch_index.sh)

# The templates of `herdc init`.
set(web ${CMAKE_SOURCE_DIR}/examples/web)
herdc_embed(herdc_cli starter_app ${web} ${web}/app/Dockerfile ${web}/app/app.py ${web}/db/schema.sql)
herdc_embed(herdc_cli starter_source ${CMAKE_CURRENT_SOURCE_DIR}/cli ${CMAKE_CURRENT_SOURCE_DIR}/cli/starter.herd.in)
herdc_embed_folder(herdc_cli ci_templates ${CMAKE_CURRENT_SOURCE_DIR}/cli/ci)

add_executable(herdc main.cpp)
if(NOT HERDC_SANITIZE) # sanitizers have their own
  target_sources(herdc PRIVATE memory.cpp)
  target_link_libraries(herdc PRIVATE mimalloc)
endif()
if(NOT HERDC_STATIC) # or else cmake/static.cmake links it
  target_link_libraries(herdc PRIVATE herdc_cli Threads::Threads herdc_options)
endif()
set_target_properties(herdc PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
