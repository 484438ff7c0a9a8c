#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <initializer_list>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"

namespace herdc::checks {
namespace {

namespace field = schema::field;
using model::Declaration;
using model::Value;

constexpr std::string_view option = "--port";

/// What an option is given: `--port 80` and `--port=80`.
void add_given(const model::List& words, std::string_view name, std::vector<const Value*>& given) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto* word = words[i].get<std::string>();
    if (word == nullptr || !word->starts_with(name)) continue;
    if (*word == name && i + 1 < words.size()) given.push_back(&words[i + 1]);
    if (word->substr(name.size()).starts_with('=')) given.push_back(&words[i]);
  }
}

/// By a variable, or by options; nothing with more to its name, which may be somebody else's or a second one.
std::vector<const Value*> told_by(const Declaration& container, std::string_view variable,
                                  std::initializer_list<std::string_view> options) {
  std::vector<const Value*> given;
  if (const auto* value = domain::env_value(container, variable)) given.push_back(value);
  for (const auto id : {field::app::args, field::service::command, field::service::args})
    for (const auto name : options) add_given(model::list(container, id), name, given);
  return given;
}

/// Whether it is told of a host, too: then the port is that host's, and the program a client. A server is
/// told of all addresses.
bool is_client(const Declaration& container) {
  constexpr std::array<std::string_view, 5> all = {"", "0.0.0.0", "::", "[::]", "*"};
  const auto hosts = told_by(container, "HOST", {"--host", "--hostname", "-h"});
  return std::any_of(hosts.begin(), hosts.end(), [&](const Value* host) {
    const auto* text = host->get<std::string>();
    const auto name = text == nullptr ? "?" : text->substr(text->starts_with('-') ? text->find('=') + 1 : 0);
    return std::find(all.begin(), all.end(), name) == all.end();
  });
}

/// Nothing where it differs from host to host.
std::optional<std::int64_t> number_in(const Value& told) {
  if (told.get<model::PerHost>() != nullptr) return std::nullopt;
  const auto* text = told.get<std::string>();
  if (text == nullptr || !text->starts_with(option)) return domain::integer_on(told, {});
  return parse_integer(text->substr(option.size() + 1));
}

std::vector<std::int64_t> listened(const Value& ports) {
  std::vector<std::int64_t> numbers;
  for (const auto& [name, port] : *ports.get<model::Map>())
    if (const auto* listen = port.get<model::Record>()->find(field::port::listen))
      numbers.push_back(*listen->get<std::int64_t>());
  return numbers;
}

}  // namespace

/// The machine's port leads into the container, to one where nobody listens.
void told_ports(const model::Model& model, DiagnosticSink& sink) {
  each_container(model, [&](const Declaration& declaration, const ContainerFields&) {
    const auto with_image = as_run(model, declaration);
    const auto& container = with_image ? *with_image : declaration;
    const bool app = container.kind == schema::BlockType::app;
    const auto* ports = container.find(app ? field::app::ports : field::service::ports);
    if (ports == nullptr) return;
    const auto numbers = listened(*ports);
    for (const auto* told : told_by(container, "PORT", {option})) {
      const auto number = number_in(*told);
      if (!number || *number == 0 ||  // 0 is off
          std::find(numbers.begin(), numbers.end(), *number) != numbers.end() ||
          sink.find(catalog::told_port.code, told->span) != nullptr)  // by way of its image
        continue;
      if (is_client(container)) return;
      Suggestion hint(fmt::format("`listen = {}` in `ports` would say so", *number));
      if (numbers.size() == 1 && !is_of_image(model, container, *told)) {
        hint.wrong = std::to_string(*number);
        hint.right = std::to_string(numbers.front());
      }
      sink.report(catalog::told_port, told->span, container.path, *number)
          .about(container.span)
          .with_note(ports->span, "these are its `ports`")
          .with_hint(std::move(hint));
    }
  });
}

}  // namespace herdc::checks
