// Routes `new` and `delete` of the herdc executable to mimalloc, which is much faster than glibc's allocator
// for the many small objects of a large cluster.
#include <mimalloc.h>

#include <new>

// mimalloc's own `new` is written in C and aborts when memory runs out, so this one throws.
void* operator new(std::size_t bytes) {
  if (void* memory = mi_malloc(bytes)) return memory;
  throw std::bad_alloc();
}

void* operator new[](std::size_t bytes) {
  return operator new(bytes);
}

// Debian's mimalloc also replaces `delete`, but conda-forge's does not.
void operator delete(void* memory) noexcept {
  mi_free(memory);
}

void operator delete(void* memory, std::size_t) noexcept {
  mi_free(memory);
}

void operator delete[](void* memory) noexcept {
  mi_free(memory);
}

void operator delete[](void* memory, std::size_t) noexcept {
  mi_free(memory);
}
