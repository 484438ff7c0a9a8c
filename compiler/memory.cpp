// `new` and `delete` of the program herdc are mimalloc's: see docs/decisions/0151-memory.md.
#include <mimalloc.h>

#include <new>

// The library brings all forms of both. Its own `new` is written in C and aborts where there is no memory
// left.
void* operator new(std::size_t bytes) {
  if (void* memory = mi_malloc(bytes)) return memory;
  throw std::bad_alloc();
}

void* operator new[](std::size_t bytes) {
  return operator new(bytes);
}
