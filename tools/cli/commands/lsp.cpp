#include "compiler/support/platform/process.h"
#include "compiler/support/platform/streams.h"
#include "tools/cli/commands.h"
#include "tools/cli/project.h"
#include "tools/lsp/server.h"

namespace herdc::cli {

int run_lsp(const Options&, Environment& environment) {
  auto input = platform::open_stream("-");
  if (!input) return report_fatal(input.failure().message, environment);
  if (platform::input_is_terminal()) {
    environment.err
        << "herdc lsp is started by an editor; see docs/how-to/editors.md. Press Ctrl-D to exit.\n";
  }
  // An editor sends the request that follows an edit at once, and its answer must not wait for the
  // diagnostics.
  constexpr std::chrono::milliseconds delay{3};
  return lsp::serve({std::move(*input), [&] { return platform::wait_for_input(delay); }}, environment);
}

}  // namespace herdc::cli
