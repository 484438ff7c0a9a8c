#include <set>

#include "compiler/model/refusals.h"
#include "compiler/rules/reading.h"
#include "compiler/rules/rules.h"

namespace herdc::rules {
namespace {

/// The password in "scheme://user:password@host/"; "" when there is none, or a variable stands for it.
std::string_view password_in(std::string_view text) {
  for (auto at = text.find("://"); at != std::string_view::npos; at = text.find("://", at + 1)) {
    const auto rest = text.substr(at + 3);
    const auto credentials = rest.substr(0, rest.find_first_of("/?# \"'"));
    const auto end = credentials.rfind('@'), colon = credentials.find(':');
    if (end == std::string_view::npos || colon == std::string_view::npos || colon + 1 >= end) continue;
    const auto password = credentials.substr(colon + 1, end - colon - 1);
    if (password.find_first_of("$<{") == std::string_view::npos) return password;
  }
  return {};
}

void check_urls(const model::Declaration& declaration, Sink& sink) {
  const auto mark = sink.mark();
  each_text(declaration, [&](std::string_view name, const std::string& text, const model::Value& value) {
    if (text.find('@') == std::string::npos || password_in(text).empty()) return;
    sink.report(catalog::url_password, value.span, name)
        .with_note(declaration.span, "given to this one")
        .with_hint(
            declaration.kind == schema::Shape::app
                ? "let Marathon keep the whole address: `secret NAME { marathon = \"…\" }`, and write NAME "
                  "here"
                : "keep it in a file of the machines: `secret NAME { file = \"…\" }` and `secrets = [NAME]`");
  });
  model::say_whose(declaration, mark, sink);
}

}  // namespace

/// A password in an address is read by everybody who reads the tree, and shown by every tool that shows
/// processes.
void url_passwords(const model::Model& model, Sink& sink) {
  for (const auto kind : {schema::Shape::service, schema::Shape::app})
    for (const auto id : model.of_kind(kind)) check_urls(model[id], sink);
}

}  // namespace herdc::rules
