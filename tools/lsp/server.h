#pragma once

#include <functional>

#include "compiler/support/base/byte_stream.h"
#include "compiler/support/platform/environment.h"

namespace herdc::lsp {

/// The messages from the editor.
struct Input {
  ByteStream read;
  /// Returns whether `read` would return at once. Diagnostics are computed only while it is false.
  std::function<bool()> is_ready;
};

/// Answers requests on `environment.out` until the input ends or the editor sends `exit`. Returns the exit
/// status: 0 after `shutdown`, and otherwise 1.
///
/// Calls `throw_on_internal_error`, so that a failed assertion ends only its request.
int serve(const Input& input, platform::Environment& environment);

}  // namespace herdc::lsp
