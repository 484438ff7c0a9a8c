# A layer is one folder of compiler/ or tools/, which may include the layers named after INCLUDES.
# Neighbouring layers are compiled into one static library.
add_library(herdc_options INTERFACE)
target_compile_options(herdc_options INTERFACE -Wall -Wextra -Wpedantic)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # GCC 12 reports false positives in std::optional, std::variant and <regex> (bugs 80635 and 105562). They depend on
  # inlining, so in a unity build an edit of one file would break another. -Wuninitialized stays on.
  target_compile_options(herdc_options INTERFACE -Wno-maybe-uninitialized)
  if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    # With -O2, it also claims that `+` copies past the end of a short std::string.
    target_compile_options(herdc_options INTERFACE -Wno-array-bounds)
  else()
    # Newer versions warn whenever a function that returns a reference has a temporary argument, and about the inlined
    # destructor of std::vector. AddressSanitizer finds the real cases.
    target_compile_options(herdc_options INTERFACE -Wno-dangling-reference -Wno-free-nonheap-object)
  endif()
  if(CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 16)
    # This one mistakes a list in one branch of `?:`, which is copied at once, for a dangling pointer.
    target_compile_options(herdc_options INTERFACE -Wno-dangling-pointer)
  endif()
  if(HERDC_UNITY)
    # GCC treats an included source as a header, where it warns about member types from anonymous namespaces.
    target_compile_options(herdc_options INTERFACE -Wno-subobject-linkage)
  endif()
endif()
# The tests start herdc thousands of times, and half of the startup time went into relocations and redzones around
# globals. PIE and those redzones are therefore off, as are the UBSan checks that AddressSanitizer duplicates (null,
# object-size). libstdc++ assertions check indices, iterators and empty optionals.
if(HERDC_SANITIZE)
  target_compile_options(
    herdc_options INTERFACE -fsanitize=address,undefined -fno-sanitize=null,object-size,alignment,vptr
                            -fno-sanitize-recover=all -fno-omit-frame-pointer)
  target_compile_options(herdc_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:--param=asan-globals=0>)
  target_compile_definitions(herdc_options INTERFACE _GLIBCXX_ASSERTIONS)
  target_link_options(herdc_options INTERFACE -fsanitize=address,undefined -no-pie)
endif()
if(HERDC_FUZZ)
  # Clang 22 warns about deprecated functions in the headers of GCC 12's standard library.
  target_compile_options(herdc_options INTERFACE -fsanitize=fuzzer-no-link -Wno-deprecated-declarations)
  target_compile_definitions(herdc_options INTERFACE FUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION)
endif()

# herdc_sources(TARGET FILE…): adds sources to TARGET. With HERDC_UNITY they are compiled as one translation unit, so
# that headers are parsed and templates are instantiated only once. File-local names must then be unique in TARGET.
#
# CMake's own UNITY_BUILD writes absolute paths (before CMake 4.0), which keeps two checkouts from sharing ccache
# entries.
function(herdc_sources target)
  if(NOT HERDC_UNITY)
    target_sources(${target} PRIVATE ${ARGN})
    return()
  endif()
  get_target_property(includes ${target} HERDC_UNITY_TEXT)
  if(NOT includes)
    set(unit ${CMAKE_BINARY_DIR}/unity/${target}.cpp)
    file(GENERATE OUTPUT ${unit} CONTENT "$<TARGET_PROPERTY:${target},HERDC_UNITY_TEXT>")
    target_sources(${target} PRIVATE ${unit})
    target_include_directories(${target} PRIVATE ${CMAKE_SOURCE_DIR})
  endif()
  foreach(source IN LISTS ARGN)
    cmake_path(ABSOLUTE_PATH source)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
    set_property(TARGET ${target} APPEND_STRING PROPERTY HERDC_UNITY_TEXT "#include \"${source}\"\n")
  endforeach()
endfunction()

# Precompiles the standard library and fmt, which every layer includes. Project headers are left out, so that editing
# one rebuilds only its users.
function(herdc_precompile target)
  if(target STREQUAL herdc_support)
    target_precompile_headers(${target} PRIVATE <algorithm> <cstdint> <functional> <map> <memory> <optional> <set>
                              <span> <string> <string_view> <unordered_map> <utility> <variant> <vector>
                              <fmt/format.h> <fmt/ranges.h>)
  else()
    target_precompile_headers(${target} REUSE_FROM herdc_support)
  endif()
endfunction()

# herdc_library(NAME): adds the static library herdc_NAME, to which the following layers belong.
#
# Each translation unit spends about five seconds on the same headers and templates, so a library should have several
# thousand lines. Beyond 15,000, it takes too much memory, and an edit too much time.
function(herdc_library name)
  add_library(herdc_${name} STATIC)
  target_include_directories(herdc_${name} PUBLIC ${CMAKE_SOURCE_DIR})
  target_link_libraries(herdc_${name} PUBLIC fmt::fmt PRIVATE herdc_options)
  herdc_precompile(herdc_${name})
  set(current_library herdc_${name} PARENT_SCOPE)
endfunction()

# herdc_layer(PATH [FOLDERS SUBFOLDER…] [INCLUDES LAYER…] [FENCE LIBRARY…]): adds a layer to the current library.
# A LAYER is a path below the same top folder, or one that starts with compiler/. FENCE lists the third-party libraries
# that the layer wraps.
function(herdc_layer path)
  cmake_parse_arguments(LAYER "" "" "FOLDERS;INCLUDES;FENCE" ${ARGN})
  list(TRANSFORM LAYER_FOLDERS REPLACE ".+" "${path}/\\0/*.cpp")
  file(GLOB sources CONFIGURE_DEPENDS ${path}/*.cpp ${LAYER_FOLDERS})
  herdc_sources(${current_library} ${sources})
  target_link_libraries(${current_library} PRIVATE ${LAYER_FENCE})

  file(RELATIVE_PATH layer ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${path})
  string(REGEX MATCH "^[^/]+" top ${layer})
  foreach(included IN LISTS LAYER_INCLUDES)
    if(NOT included MATCHES "^compiler/")
      set(included ${top}/${included})
    endif()
    get_property(library GLOBAL PROPERTY library_of_${included})
    if(NOT library) # which rules out a cycle
      message(FATAL_ERROR "${layer} includes ${included}, which is not an earlier layer")
    elseif(NOT library STREQUAL current_library)
      target_link_libraries(${current_library} PUBLIC ${library})
    endif()
  endforeach()
  set_property(GLOBAL PROPERTY library_of_${layer} ${current_library})
endfunction()
