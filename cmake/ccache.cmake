# Uses ccache if it is installed, with settings that let several checkouts share the cache.
#
# CCACHE_DEPEND hashes the headers themselves. By default, ccache hashes the preprocessed text, which has no comments,
# and so returns a stale precompiled header after a comment is edited. GCC identifies a `#pragma once` file by its
# contents, so it would then include the edited header again and report redefinitions (tests/lint/ccache.sh).
find_program(CCACHE ccache)
if(CCACHE)
  set(CMAKE_CXX_COMPILER_LAUNCHER
      ${CMAKE_COMMAND} -E env CCACHE_DEPEND=1 CCACHE_SLOPPINESS=pch_defines,time_macros
      CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_NAMESPACE=herdc ${CCACHE})
  add_compile_options("$<IF:$<CXX_COMPILER_ID:GNU>,-fpch-preprocess,SHELL:-Xclang -fno-pch-timestamp>")
endif()
