# herdc_embed(TARGET NAME BASE FILE…): compiles the files into TARGET as
#
#   namespace herdc::embedded { extern const std::span<const File> NAME; }
#
# which is declared in the generated header <herdc/embedded_NAME.h>. Each entry has the file's path relative to BASE,
# its contents, its executable bit and its SHA-256. Entries are sorted by path, and are regenerated when a file changes.
set(HERDC_EMBED_SCRIPT ${CMAKE_CURRENT_LIST_DIR}/embed_files.cmake)

function(herdc_embed target name base)
  list(SORT ARGN)
  set(directory ${CMAKE_BINARY_DIR}/embedded)
  set(source ${directory}/${name}.cpp)
  file(CONFIGURE OUTPUT ${directory}/include/herdc/embedded_${name}.h @ONLY CONTENT [[
#pragma once
#include <span>
#include <string_view>
namespace herdc::embedded {
#ifndef HERDC_EMBEDDED_FILE
#define HERDC_EMBEDDED_FILE
struct File {
  std::string_view path;
  std::string_view bytes;
  bool executable;
  std::string_view sha256;
};
#endif
extern const std::span<const File> @name@;
}  // namespace herdc::embedded
]])
  add_custom_command(
    OUTPUT ${source}
    COMMAND ${CMAKE_COMMAND} -DNAME=${name} -DBASE=${base} "-DFILES=${ARGN}" -DOUTPUT=${source} -P ${HERDC_EMBED_SCRIPT}
    DEPENDS ${ARGN} ${HERDC_EMBED_SCRIPT}
    VERBATIM)
  # As a source of TARGET, the file would be generated only after all libraries below TARGET are linked, and the other
  # sources would wait for it. An object library that links nothing is built at once.
  add_library(herdc_embedded_${name} OBJECT ${source})
  target_include_directories(herdc_embedded_${name} PRIVATE ${directory}/include)
  target_sources(${target} PRIVATE $<TARGET_OBJECTS:herdc_embedded_${name}>)
  target_include_directories(${target} PRIVATE ${directory}/include)
endfunction()

# herdc_embed_folder(TARGET NAME FOLDER): embeds all files below FOLDER.
function(herdc_embed_folder target name folder)
  file(GLOB_RECURSE files CONFIGURE_DEPENDS ${folder}/*)
  list(FILTER files EXCLUDE REGEX "/__pycache__/")
  herdc_embed(${target} ${name} ${folder} ${files})
endfunction()
