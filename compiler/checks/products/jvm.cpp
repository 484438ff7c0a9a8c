#include <limits>

#include "compiler/checks/queries.h"
#include "compiler/checks/rules.h"
#include "compiler/model/units.h"

namespace herdc::checks {
namespace {

/// Returns the size in bytes of the last `-Xmx` option in `text`, if there is one. Source: java(1).
std::optional<std::int64_t> max_heap_option(std::string_view text) {
  constexpr std::string_view option = "-Xmx";
  const auto at = text.rfind(option);
  if (at == std::string_view::npos) return std::nullopt;
  const auto rest = text.substr(at + option.size());
  const auto digits = rest.substr(0, rest.find_first_not_of("0123456789"));
  const auto number = parse_integer(digits);
  const auto suffix = to_lower(rest.substr(digits.size(), 1));
  const int shift = suffix == "k" ? 10 : suffix == "m" ? 20 : suffix == "g" ? 30 : 0;
  if (!number || *number > std::numeric_limits<std::int64_t>::max() >> shift) return std::nullopt;
  return *number << shift;
}

/// Returns the heap size in bytes that a `-Xmx` option or a variable such as `ZK_HEAP_MIB` sets.
std::optional<std::int64_t> heap_size(const ProcessString& string) {
  const auto mib = string.name.ends_with("_HEAP_MIB") ? parse_integer(string.text) : std::nullopt;
  return mib && *mib < std::int64_t{1} << 40 ? std::optional(*mib << 20) : max_heap_option(string.text);
}

}  // namespace

/// A JVM whose heap is as large as the memory limit is killed before the heap is full.
void check_jvm_heap(const Model& model, DiagnosticSink& sink) {
  for (const auto workload : all<Workload>(model)) {
    const auto memory = workload.memory();
    if (!memory) continue;
    const auto effective = with_image_defaults(model, workload);
    auto strings = process_strings(Workload(effective));
    for (const auto& [name, value] : Workload(effective).env()) {
      if (value.as<std::int64_t>()) strings.push_back({name, *value.text(), value.span()});
    }
    for (const auto& string : strings) {
      if (const auto heap = heap_size(string); heap && *heap >= memory->count) {
        sink.report(catalog::heap_too_large, string.span, workload->name, to_text(model::Bytes{*heap}),
                    to_text(*memory))
            .about(workload->span)
            .with_note(memory.span(), "the memory limit is set here")
            .with_hint("the JVM also needs memory outside the heap; leave at least a quarter of the limit");
      }
    }
  }
}

}  // namespace herdc::checks
