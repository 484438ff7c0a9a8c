# `cmake --build DIR --target tarball` creates DIR/herdc-VERSION-linux-ARCHITECTURE.tar.gz with a statically linked
# herdc. It is linked from the same archives as the normal one, so nothing is compiled twice. It uses glibc's allocator,
# because Debian ships mimalloc only as a shared library.

# Appends the static libraries of a directory and its subdirectories to `archives`.
function(herdc_collect_archives directory)
  get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_target_property(type ${target} TYPE)
    if(type STREQUAL STATIC_LIBRARY)
      list(APPEND archives ${target})
    endif()
  endforeach()
  get_directory_property(children DIRECTORY ${directory} SUBDIRECTORIES)
  foreach(child IN LISTS children)
    herdc_collect_archives(${child})
  endforeach()
  set(archives ${archives} PARENT_SCOPE)
endfunction()
set(archives "")
herdc_collect_archives(compiler)
herdc_collect_archives(tools)
herdc_collect_archives(grammar)

find_package(PkgConfig REQUIRED)
pkg_check_modules(STATIC_RE2 REQUIRED re2) # newer versions need Abseil

add_executable(herdc_static tools/main.cpp tools/static_libraries.cpp)
set_target_properties(herdc_static PROPERTIES OUTPUT_NAME herdc RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/static)
target_include_directories(herdc_static PRIVATE ${CMAKE_SOURCE_DIR})
add_dependencies(herdc_static ${archives})
# The archives are named as files, because their targets would bring in the shared libraries.
list(TRANSFORM archives REPLACE "(.+)" "$<TARGET_FILE:\\1>")
target_link_libraries(
  herdc_static PRIVATE herdc_options -Wl,--start-group ${archives} -Wl,--end-group
                       -lantlr4-runtime -luuid -larchive -lz -lzstd -lbz2 -llzma -lnettle -lyaml-cpp -lutf8proc
                       -Wl,--start-group ${STATIC_RE2_STATIC_LDFLAGS} -Wl,--end-group)
target_link_options(herdc_static PRIVATE -static -s -Wl,--gc-sections)

set(tarball ${CMAKE_BINARY_DIR}/herdc-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR}.tar.gz)
file(GLOB_RECURSE manual CONFIGURE_DEPENDS docs/*)
add_custom_command(
  OUTPUT ${tarball}
  COMMAND ${CMAKE_SOURCE_DIR}/cmake/tarball.sh $<TARGET_FILE:herdc_static> ${tarball} ${CMAKE_CROSSCOMPILING_EMULATOR}
  DEPENDS herdc_static cmake/tarball.sh cmake/manual.sh cmake/licenses.sh LICENSE ${manual}
  VERBATIM)
add_custom_target(tarball ALL DEPENDS ${tarball})
