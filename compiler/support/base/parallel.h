#pragma once

#include <cstddef>
#include <functional>

namespace herdc {

/// Calls `body(i)` once for each `i` in [0, count), on up to one thread per CPU, and waits for all calls.
///
/// The calls run in no particular order and must not share mutable state. The calling thread takes part, so
/// the work is also done if no thread can be created or all are busy, and a call may start a loop of its own.
/// The other threads have a stack of 64 MiB, which is enough to parse at the default nesting limit. If `body`
/// throws, the remaining indices are skipped and one of the exceptions is rethrown.
void parallel_for(std::size_t count, const std::function<void(std::size_t)>& body);

/// Splits [0, count) into consecutive batches and calls `body(begin, end)` for each through `parallel_for`.
/// Meant for cheap items: a few hundred make one batch, which runs on the calling thread.
void parallel_for_batches(std::size_t count, const std::function<void(std::size_t, std::size_t)>& body);

/// Runs `first` on this thread and `second` on a new one with as much stack, and waits for both. They must
/// not share mutable state. Without such a thread, or if the address space is limited, they run sequentially.
void run_concurrently(const std::function<void()>& first, const std::function<void()>& second);

/// Runs `work` on a new thread with a stack of `stack_bytes`, and waits for it.
///
/// Returns false without running `work` if the thread cannot be created. Rethrows what `work` throws.
bool run_on_new_thread(std::size_t stack_bytes, const std::function<void()>& work);

/// Returns the unused bytes of this thread's stack, or 0 for a thread that these functions did not start.
std::size_t stack_left();

}  // namespace herdc
