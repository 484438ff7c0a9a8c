#pragma once

#include <string>
#include <vector>

#include "compiler/diagnostics/sink.h"
#include "compiler/model/model.h"

/// What services and apps are given by the same fields: as options of `docker run`, which the docker client
/// takes from a service's script and from Mesos.
namespace herdc::image {

/// `--name=value`
struct RunOption {
  std::string name;
  std::string value;
  Span span;
  std::vector<Span> also = {};  ///< other places that the value is made from
};

/// From `ulimits`, `shm_size`, `capabilities`, `read_only`, `tmpfs`, `init` and `sysctls`; reports what
/// docker refuses, or silently takes for something else.
std::vector<RunOption> run_options(const model::Model& model, const model::Declaration& declaration,
                                   DiagnosticSink& sink);

/// From a `log` block, or from none: a container always has a bound for what it prints.
std::vector<RunOption> log_options(const model::Record* log, Span span);

/// `memory` and the `swap` on top of it, as docker counts: one sum.
std::string memory_with_swap(const model::Declaration& declaration);

}  // namespace herdc::image
