#pragma once

#include <cstddef>
#include <functional>

namespace herdc::syntax {

/// Evaluation may nest as deep as its published limits allow, whatever `ulimit -s` says.
constexpr std::size_t evaluation_stack = 512u << 20;

/// Runs `work` with a stack of `bytes`, whatever the caller has: where less is left of it, on another thread,
/// for which it waits. False when there is no such thread to be had; then nothing has run. What `work` throws
/// is thrown here.
bool run_on_own_stack(std::size_t bytes, const std::function<void()>& work);

/// As `both`, and `beside` has a stack of `bytes`. Where there is none to be had, it runs afterwards, on this
/// one.
void both_with_stack(std::size_t bytes, const std::function<void()>& here,
                     const std::function<void()>& beside);

}  // namespace herdc::syntax
