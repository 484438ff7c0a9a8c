# Links two programs from the same archives, so nothing is compiled twice:
#
# - `herdc` contains its C++ libraries, because looking up their symbols took a tenth of a small build. The C libraries
#   other than libarchive stay shared, and get Debian's security updates.
# - `herdc_static` contains all libraries, and `cmake --build DIR --target tarball` packs it as
#   DIR/herdc-VERSION-linux-ARCHITECTURE.tar.gz. It uses glibc's allocator, because Debian ships mimalloc only as a
#   shared library.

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

add_library(static_libraries OBJECT tools/static_libraries.cpp)
target_link_libraries(static_libraries PRIVATE herdc_options)
add_executable(herdc_static tools/main.cpp)
set_target_properties(herdc_static PROPERTIES OUTPUT_NAME herdc RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/static)

# The archives are named as files, because their targets would bring in the shared libraries.
list(TRANSFORM archives REPLACE "(.+)" "$<TARGET_FILE:\\1>" OUTPUT_VARIABLE archive_files)
foreach(program herdc herdc_static)
  target_include_directories(${program} PRIVATE ${CMAKE_SOURCE_DIR})
  add_dependencies(${program} ${archives})
  target_link_libraries(
    ${program} PRIVATE herdc_options static_libraries -Wl,--start-group ${archive_files} -Wl,--end-group
                       -Wl,--push-state,-Bstatic -lantlr4-runtime -larchive -lyaml-cpp
                       -Wl,--start-group ${STATIC_RE2_STATIC_LDFLAGS} -Wl,--end-group -Wl,--pop-state
                       -luuid -lz -lzstd -lbz2 -llzma -lnettle -lutf8proc)
  target_link_options(${program} PRIVATE -Wl,--gc-sections)
endforeach()
target_link_options(herdc PRIVATE -static-libstdc++ -static-libgcc)
target_link_options(herdc_static PRIVATE -static -s)

set(tarball ${CMAKE_BINARY_DIR}/herdc-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR}.tar.gz)
file(GLOB_RECURSE manual CONFIGURE_DEPENDS docs/*)
add_custom_command(
  OUTPUT ${tarball}
  COMMAND ${CMAKE_SOURCE_DIR}/cmake/tarball.sh $<TARGET_FILE:herdc_static> ${tarball} ${CMAKE_CROSSCOMPILING_EMULATOR}
  DEPENDS herdc_static cmake/tarball.sh cmake/manual.sh cmake/licenses.sh LICENSE ${manual}
  VERBATIM)
add_custom_target(tarball ALL DEPENDS ${tarball})
