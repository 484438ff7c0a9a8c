#include "compiler/checks/rules.h"
#include "compiler/dockerfile/secrets.h"
#include "compiler/model/refusals.h"

namespace herdc::checks {
namespace {

/// Searches all values of one declaration for secrets. It does not depend on a list of fields, so raw blocks
/// get the same check as typed fields.
class SecretSearch {
 public:
  SecretSearch(const model::Declaration& declaration, DiagnosticSink& sink)
      : declaration_(declaration), sink_(sink) {}

  void run() {
    const auto mark = sink_.mark();
    for (const auto& field : declaration_.fields)
      if (!field.is_default) search(field.value, {.field = schema::info(field.field).name});
    model::attach_owner(declaration_, mark, sink_);
  }

 private:
  struct Context {
    std::string_view field;        ///< the innermost field of the schema
    std::string_view name = {};    ///< the map key or the option that the value belongs to
    std::string_view parent = {};  ///< the key of the enclosing map
    std::string_view outer = {};   ///< the key of the map around that one
  };

  /// Returns whether a value in `marathon { … }` is the name of one of Marathon's secrets.
  static bool is_secret_reference(const Context& at) {
    if (at.field != "marathon") return false;
    if (at.parent == "node_stage_secret" || at.parent == "node_publish_secret") return true;
    return at.name == "secret" && (at.outer == "env" || at.parent == "volumes" || at.parent == "pull_config");
  }

  /// Returns whether a secret was reported in `value`.
  bool search(const model::Value& value, const Context& at) {
    bool found = false;
    if (const auto* table = value.get<model::PerHost>()) {
      for (const auto& [host, own] : table->values) found = found || search(own, at);
    } else if (const auto* record = value.get<model::Record>()) {
      for (const auto& [id, member] : record->fields)
        found |= search(member, {.field = schema::info(id).name});
    } else if (const auto* map = value.get<model::Map>()) {
      for (const auto& [key, member] : *map)
        found |= search(member, {at.field, key == "value" ? name_of_pair(*map) : key, at.name, at.parent});
    } else if (const auto* list = value.get<model::List>()) {
      found = search_list(*list, at);
    } else if (const auto* text = value.get<std::string>()) {
      found = check(*text, value.span, at);
    } else if (const auto* number = value.get<std::int64_t>(); number != nullptr && *number > 999) {
      found = check(std::to_string(*number), value.span, at);  // smaller numbers are counts
    }
    return found;
  }

  /// Returns NAME for `{ key = NAME, value = … }`, as in Docker parameters and Mesos modules.
  static std::string_view name_of_pair(const model::Map& pair) {
    const auto key = pair.find("key");
    const auto* name = key == pair.end() ? nullptr : key->second.get<std::string>();
    return name == nullptr ? std::string_view("value") : *name;
  }

  bool search_list(const model::List& list, const Context& at) {
    bool found = false;
    std::string_view option;
    for (const auto& item : list) {
      auto inner = at;
      if (!option.empty()) inner.name = option;
      found |= search(item, inner);
      const auto* text = item.get<std::string>();
      option = text == nullptr ? std::string_view() : dockerfile::pending_option(*text);
    }
    return found;
  }

  bool check(const std::string& text, Span span, const Context& at) {
    if (is_secret_reference(at)) return false;
    const auto name = dockerfile::find_secret(at.name, text, at.field);
    if (!name) return false;
    if (dockerfile::has_url_password(text))
      sink_.report(catalog::url_password, span, *name)
          .with_note(declaration_.span, "given to this one")
          .with_hint(hint(at));
    else
      sink_.report(catalog::literal_secret, span, *name).about(declaration_.span).with_hint(hint(at));
    return true;
  }

  std::string hint(const Context& at) const {
    if (declaration_.kind == schema::BlockType::slaves)
      return "put the flag's value in a file on the agents, and set the flag to \"file:///PATH\"";
    if (declaration_.kind != schema::BlockType::app)
      return "keep it in a file of the machines: `secret NAME { file = \"…\" }` and `secrets = [NAME]`; the "
             "process reads /run/secrets/NAME";
    if (at.field == "env")
      return "let Marathon keep it: `secret NAME { marathon = \"…\" }`, and write NAME here";
    return "declare `secret NAME { marathon = \"…\" }`, and pass it in the app's own `env { VARIABLE = NAME "
           "}`";
  }

  const model::Declaration& declaration_;
  DiagnosticSink& sink_;
};

}  // namespace

/// Reports secrets that would be committed with the generated directory. Images are checked where their
/// Dockerfiles are made.
void literal_secrets(const model::Model& model, DiagnosticSink& sink) {
  for (const auto kind : {schema::BlockType::service, schema::BlockType::app, schema::BlockType::slaves})
    for (const auto id : model.of_kind(kind)) SecretSearch(model[id], sink).run();
}

}  // namespace herdc::checks
