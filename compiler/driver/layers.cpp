#include <ostream>

#include "compiler/driver/commands.h"
#include "compiler/driver/project.h"
#include "compiler/lower/session.h"

namespace herdc::driver {

int print_layers(const Project& project, const Options& options, Environment& environment) {
  Run run;
  std::optional<Result<std::string>> text;
  const auto finish = [&](sema::Session& session, const Compilation& c) {
    if (!run.sink.has_errors()) text = session.layers(options.layers, c.lowered.project_model());
  };
  const Inputs inputs{*project.files, standard_library(), project.entry, options.choices, options.limits};
  run.compilation = compile(inputs, Phase::model, run.sink, {}, finish);
  if (!text) return show_diagnostics(run, options, environment);
  if (!*text) return could_not_run(text->failure().message, environment);
  environment.out << **text;
  return exit_fine;
}

}  // namespace herdc::driver
