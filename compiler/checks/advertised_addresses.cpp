#include <algorithm>
#include <array>

#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/diagnostics/replacing.h"

namespace herdc::checks {
namespace {

constexpr std::array<std::string_view, 3> own_machine = {"localhost", "127.0.0.1", "0.0.0.0"};

/// KAFKA_ADVERTISED_LISTENERS, --advertise-address, advertisedAddress; ADVERTISER_DB is a business.
bool speaks_to_others(std::string_view text) {
  constexpr std::string_view word = "advertise";
  const auto at = to_lower(text).find(word);
  if (at == std::string::npos) return false;
  auto rest = text.substr(at + word.size());
  if (rest.starts_with('d') || rest.starts_with('D')) rest.remove_prefix(1);
  const bool new_word = is_lower(text[at + 1]) && !rest.empty() && is_upper(rest.front());
  return rest.empty() || !is_letter(rest.front()) || new_word;
}

/// `localhost` in "http://localhost:2379"; "" when it is another address, or a network like 0.0.0.0/0.
std::string_view own_machine_in(std::string_view address) {
  const auto is_part = [](char c) { return is_letter(c) || is_digit(c) || c == '-' || c == '.'; };
  for (const auto name : own_machine) {
    const auto at = address.find(name);
    if (at == std::string_view::npos || (at > 0 && is_part(address[at - 1]))) continue;
    const auto rest = address.substr(at + name.size());
    const bool network = rest.size() > 1 && rest[0] == '/' && is_digit(rest[1]);
    if (rest.empty() || (!is_part(rest[0]) && !network)) return name;
  }
  return "";
}

/// The same of a list; one with another address has that for the others, and this for the machine itself.
std::string_view only_own_machine_in(std::string_view list) {
  const auto entries = split(list, ",");
  const bool only = std::none_of(entries.begin(), entries.end(),
                                 [](const auto& entry) { return own_machine_in(entry).empty(); });
  return only ? own_machine_in(list) : "";
}

/// `localhost` where a text tells it to others. `option` stands in front of it, and becomes its last word.
std::string_view advertised_in(std::string_view name, const std::string& text, std::string& option) {
  if (speaks_to_others(name)) return only_own_machine_in(text);
  for (const auto& word : split(text, " ")) {
    const bool is_option = word.starts_with('-');
    const bool to_others =
        speaks_to_others(is_option ? "" : option) || speaks_to_others(word.substr(0, word.find("://")));
    option = is_option && word.find('=') == std::string::npos ? word : "";
    const auto found = to_others ? only_own_machine_in(word) : "";
    if (!found.empty()) return found;
  }
  return "";
}

}  // namespace

/// Whoever is told `localhost` looks on his own machine.
void advertised_addresses(const model::Model& model, DiagnosticSink& sink) {
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    if (model.hosts_of(id).size() < 2) continue;
    const auto with_image = as_run(model, model[id]);
    const auto& service = with_image ? *with_image : model[id];
    std::string option;
    each_text(service, [&](std::string_view name, const std::string& text, const model::Value& value) {
      const std::string found(advertised_in(name, text, option));
      if (found.empty() || sink.find(catalog::own_address.code, value.span) != nullptr ||
          sink.find(catalog::advertised_localhost.code, value.span) != nullptr)  // by way of its image
        return;
      sink.report(catalog::advertised_localhost, value.span, service.path, found)
          .about(service.span)
          .with_hint(is_of_image(model, service, value)
                         ? "the service may say it better: `\\(host.address)` is the machine that it runs on"
                         : diagnostics::replacing("`\\(host.address)` is the machine that it runs on", found,
                                                  "\\(host.address)"));
    });
  }
}

}  // namespace herdc::checks
