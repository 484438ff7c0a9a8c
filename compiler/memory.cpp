// `new` and `delete` of the program herdc are mimalloc's: see docs/decisions/0151-memory.md.
#include <mimalloc.h>

#include <new>

namespace {

/// Who asks for so much at once has a large cluster, and will ask for a hundred times as much. A small one is
/// done before pages of 2 MiB pay (docs/decisions/0182-threads-stay.md).
constexpr std::size_t much = 1u << 20;

void use_large_pages() {
  [[maybe_unused]] static const bool once = [] {
    mi_option_enable(mi_option_large_os_pages);
    // Else the first 32 MiB of each thread come in small ones.
    mi_option_set(mi_option_eager_commit_delay, 0);
    return true;
  }();
}

}  // namespace

// The library brings all forms of both. Its own `new` is written in C and aborts where there is no memory
// left.
void* operator new(std::size_t bytes) {
  if (bytes >= much) use_large_pages();
  if (void* memory = mi_malloc(bytes)) return memory;
  throw std::bad_alloc();
}

void* operator new[](std::size_t bytes) {
  return operator new(bytes);
}
