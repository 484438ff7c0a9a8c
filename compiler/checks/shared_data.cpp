#include <fmt/format.h>

#include <set>

#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

using model::DeclId;
using model::Model;

/// Where the directory is chosen: the volume's path, or the mount of a volume that both have.
Span place_of(const Model& model, const Mounted& mounted, bool same_volume) {
  return same_volume ? mounted.span : model::place(model[mounted.volume], schema::field::volume::host_path);
}

void report_shared_data(const Model& model, const Mounted& one, const Mounted& other, DiagnosticSink& sink) {
  const bool same = one.volume == other.volume;
  const auto &path = one.path.size() < other.path.size() ? other.path : one.path,
             &name = model[one.service].path;
  sink.report(catalog::shared_data, place_of(model, other, same), name, model[other.service].path, path)
      .with_note(place_of(model, one, same), fmt::format("`{}` writes there", name))
      .with_hint("give each a volume of its own; where one only reads: `{ volume = …, read_only = true }`");
}

/// Two volumes with one directory in one service: a block was copied, and its path left as it was.
void report_copy(const Model& model, const Mounted& one, const Mounted& other, DiagnosticSink& sink) {
  sink.report(catalog::shared_data, place_of(model, other, false), model[one.volume].path,
              model[other.volume].path, one.path)
      .with_note(place_of(model, one, false), fmt::format("`{}` has it, and `{}` mounts both",
                                                          model[one.volume].path, model[one.service].path))
      .with_hint("give each volume a directory of its own");
}

/// One volume at `/data` and at `/data-log`: the name of the second one was left as it was copied.
void report_twice(const Model& model, const Mounted& one, const Mounted& other, DiagnosticSink& sink) {
  sink.report(catalog::mounted_twice, other.span, model[one.service].path, model[one.volume].path)
      .with_note(one.span, fmt::format("it is at `{}`, too", one.container))
      .with_hint("what is written there is one directory: give each place a volume of its own");
}

/// Whether both may write where the other does.
bool overlap(const Mounted& one, const Mounted& other) {
  if (one.read_only || other.read_only || one.path.empty() || other.path.empty()) return false;
  if (one.service == other.service) return one.path == other.path;
  return is_within(one.path, other.path) || is_within(other.path, one.path);
}

}  // namespace

/// Two processes that do not know of each other write into one directory.
void shared_data(const Model& model, DiagnosticSink& sink) {
  const auto by_host = model::mounted_by_host(model);
  std::set<std::pair<DeclId, DeclId>> reported;
  for (std::uint32_t host = 0; host < by_host.size(); ++host)
    for (std::size_t i = 0; i < by_host[host].size(); ++i)
      for (std::size_t k = 0; k < i; ++k) {
        const auto &one = by_host[host][k], &other = by_host[host][i];
        if (!overlap(one, other) || !reported.emplace(one.service, other.service).second) continue;
        const bool in_order = place_of(model, one, false) < place_of(model, other, false) ||
                              (one.volume == other.volume && one.span < other.span);
        const auto tell = one.service != other.service ? report_shared_data
                          : one.volume == other.volume ? report_twice
                                                       : report_copy;
        tell(model, in_order ? one : other, in_order ? other : one, sink);
      }
}

}  // namespace herdc::checks
