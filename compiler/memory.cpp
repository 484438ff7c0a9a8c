// Routes `new` and `delete` of the herdc executable to mimalloc, which is much faster than glibc's allocator
// for the many small objects of a large cluster.
#include <mimalloc.h>

#include <new>

// mimalloc provides all forms of `new` and `delete`. Its `new` is written in C and aborts when memory runs
// out, so it is replaced by one that throws.
void* operator new(std::size_t bytes) {
  if (void* memory = mi_malloc(bytes)) return memory;
  throw std::bad_alloc();
}

void* operator new[](std::size_t bytes) {
  return operator new(bytes);
}
