#include <algorithm>
#include <array>
#include <utility>

#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

/// `$PORT0`, `${PORT0}` or, as Kubernetes has it, `$(PORT0)`: the first variable in a text, as it is written
/// there, that `is_set`.
template <class IsSet>
std::string_view variable_in(std::string_view text, const IsSet& is_set) {
  const auto is_part = [](char c) { return is_letter(c) || is_digit(c) || c == '_'; };
  for (auto at = text.find('$'); at != std::string_view::npos; at = text.find('$', at + 1)) {
    const bool braces = text.substr(at + 1).starts_with('{') || text.substr(at + 1).starts_with('(');
    const auto begin = at + 1 + (braces ? 1 : 0);
    const auto end = std::find_if_not(text.begin() + static_cast<std::ptrdiff_t>(begin), text.end(), is_part);
    const auto length = static_cast<std::size_t>(end - text.begin()) - begin;
    if (length > 0 && is_set(text.substr(begin, length)))
      return text.substr(at, begin + length + (braces ? 1 : 0) - at);
  }
  return "";
}

/// `$DATA_DIR`, `$PORT0`, whoever may set it.
bool is_of_environment(std::string_view name) {
  return name.size() > 1 && is_upper(name.front()) && std::none_of(name.begin(), name.end(), is_lower);
}

/// `&&`, `>` as words of their own. `--delimiter |` means the sign itself.
bool is_for_shell(std::string_view argument, std::string_view before) {
  if (argument == "|" && before.starts_with('-')) return false;
  static constexpr std::array<std::string_view, 8> signs = {"&&", "||", "|", ">", ">>", "<", "2>&1", "&"};
  return std::find(signs.begin(), signs.end(), argument) != signs.end();
}

/// `sh -c`, `bash -lc`: what follows is read by a shell.
bool hands_to_shell(std::string_view argument) {
  return argument.size() < 5 && argument.starts_with('-') && argument.ends_with('c');
}

/// `entrypoint = ["/bin/sh", "-c"]`
bool is_run_by_shell(const model::Model& model, const model::Value* image) {
  for (const auto* part : with_bases(model, image))
    if (const auto& words = model::list(*part, schema::field::image::entrypoint); !words.empty())
      return hands_to_shell(*words.back().get<std::string>());
  return false;
}

/// `curl … || exit 1` as words of a health check.
void check(const model::Record* health, DiagnosticSink& sink) {
  if (health == nullptr) return;
  std::string before;
  for (const auto& word : *health->find(schema::field::health::command)->get<model::List>()) {
    const auto& text = *word.get<std::string>();
    if (hands_to_shell(text)) return;
    if (!is_for_shell(text, std::exchange(before, text))) continue;
    sink.report(catalog::unexpanded_variable, word.span, text)
        .with_hint("leave it out, or let a shell read it: \"sh\", \"-c\", \"…\"");
    return;
  }
}

}  // namespace

/// A shell puts values where `$NAME` stands; arguments go to the program as they are.
void unexpanded_variables(const model::Model& model, DiagnosticSink& sink) {
  each_container(model, [&](const model::Declaration& declaration, const ContainerFields& fields) {
    const bool task = declaration.kind == schema::BlockType::app;
    const bool no_ports =
        task && model::map(declaration, schema::field::app::ports).empty();  // reported there
    const auto is_set = [&](std::string_view name) {
      return (is_of_environment(name) || domain::env_value(declaration, name) != nullptr) &&
             !(no_ports && name.starts_with("PORT"));
    };
    bool shell = is_run_by_shell(model, declaration.find(fields.image));
    std::string before;
    each_text(declaration, [&](std::string_view name, const std::string& text, const model::Value& value) {
      if (name != "args" && name != "entrypoint") return;
      const bool sign = is_for_shell(text, std::exchange(before, text));
      const auto found = shell ? "" : sign ? text : variable_in(text, is_set);
      shell = shell || hands_to_shell(text);
      if (found.empty()) return;
      sink.report(catalog::unexpanded_variable, value.span, found)
          .with_hint(task ? "a shell reads `cmd`; in a container the port is the one that `ports` names"
                          : "write the value itself, or let a shell read it: \"sh\", \"-c\", \"exec …\"");
    });
  });
  for (const auto id : model.of_kind(schema::BlockType::service))
    check(model::record(model[id], schema::field::service::health), sink);
  for (const auto id : model.of_kind(schema::BlockType::image))
    check(model::record(model[id], schema::field::image::health), sink);
}

}  // namespace herdc::checks
