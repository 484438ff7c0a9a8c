# Builds use ccache where it is installed, and two checkouts share what it holds.
#
# CCACHE_DEPEND makes it go by the bytes of the headers. Else it goes by the preprocessed text, which has no comments, and
# hands out the precompiled header of before a comment was edited. gcc knows a `#pragma once` file in there by its bytes: it
# reads the edited one a second time, and everything is defined twice (tests/architecture/ccache.sh).
find_program(CCACHE ccache)
if(CCACHE)
  set(CMAKE_CXX_COMPILER_LAUNCHER
      ${CMAKE_COMMAND} -E env CCACHE_DEPEND=1 CCACHE_SLOPPINESS=pch_defines,time_macros
      CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_NAMESPACE=herdc ${CCACHE})
  add_compile_options(-fpch-preprocess)
endif()
