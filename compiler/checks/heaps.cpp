#include <fmt/format.h>

#include <limits>

#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/model/units.h"

namespace herdc::checks {
namespace {

namespace field = schema::field;

std::int64_t unit_bytes(char unit) {
  switch (unit) {
    case 'k':
    case 'K':
      return std::int64_t{1} << 10;
    case 'm':
    case 'M':
      return std::int64_t{1} << 20;
    case 'g':
    case 'G':
      return std::int64_t{1} << 30;
    default:
      return 1;
  }
}

/// What the last `-Xmx8g` of a text asks for; nothing when there is none.
std::optional<std::int64_t> heap_in(std::string_view text) {
  constexpr std::string_view option = "-Xmx";
  const auto at = text.rfind(option);
  if (at == std::string_view::npos) return std::nullopt;
  const auto rest = text.substr(at + option.size());
  const auto end = std::min(rest.find_first_not_of("0123456789"), rest.size());
  const auto number = parse_integer(rest.substr(0, end));
  const auto unit = unit_bytes(end < rest.size() ? rest[end] : ' ');
  if (!number || *number > std::numeric_limits<std::int64_t>::max() / unit) return std::nullopt;
  return *number * unit;
}

/// `ZK_HEAP_MIB = 2048`
std::optional<std::int64_t> heap_of(std::string_view name, const std::string& text) {
  const auto mib = name.ends_with("_HEAP_MIB") ? parse_integer(text) : std::nullopt;
  return mib && *mib < std::int64_t{1} << 40 ? std::optional(*mib << 20) : heap_in(text);
}

}  // namespace

/// A process with a heap as large as its container's memory is killed as soon as it needs the heap.
void heaps(const model::Model& model, DiagnosticSink& sink) {
  each_container(model, [&](const model::Declaration& declaration, const ContainerFields& fields) {
    const auto id = declaration.kind == schema::BlockType::app ? field::app::memory : field::service::memory;
    const auto* memory = declaration.find(id);
    const auto* bytes = memory == nullptr ? nullptr : memory->get<model::Bytes>();
    if (bytes == nullptr) return;
    const auto see = [&](std::string_view name, const std::string& text, const model::Value& value) {
      const auto heap = heap_of(name, text);
      if (!heap || *heap < bytes->count || sink.find(catalog::large_heap.code, value.span) != nullptr) return;
      sink.report(catalog::large_heap, value.span, declaration.name, to_text(model::Bytes{*heap}),
                  to_text(*bytes))
          .about(declaration.span)
          .with_note(memory->span, "all that the container may use")
          .with_hint("a process needs memory beside its heap: leave it a quarter at least");
    };
    const auto with_image = as_run(model, declaration);
    const auto& run = with_image ? *with_image : declaration;
    each_text(run, see);
    for (const auto& [name, value] : model::map(run, fields.env))
      if (const auto* number = value.get<std::int64_t>()) see(name, std::to_string(*number), value);
  });
}

}  // namespace herdc::checks
