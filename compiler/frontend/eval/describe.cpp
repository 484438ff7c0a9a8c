#include "compiler/frontend/eval/describe.h"

#include <fmt/format.h>

#include "compiler/frontend/eval/access.h"
#include "compiler/frontend/eval/fields.h"
#include "compiler/model/validation/quantity.h"
#include "compiler/support/base/utf8.h"

namespace herdc::sema {
namespace {

/// A formatter that stops early, because a value with shared elements can be exponentially large.
class ValueFormatter {
 public:
  explicit ValueFormatter(const Evaluator& ev) : ev_(ev) {}

  void add(const Value& value) {
    if (is_full()) return;
    if (const auto* list = value.get<model::List>()) return add_list(*list);
    if (const auto* map = value.get<model::Map>()) return add_map(*map);
    if (const auto* record = value.get<model::Record>()) return add_record(*record);
    output_ += format_scalar(value);
  }
  std::string result() const { return utf8::shortened(output_, max_characters); }

 private:
  static constexpr std::size_t max_characters = 72;
  bool is_full() const { return output_.size() > 4 * max_characters; }  // UTF-8 has up to 4 bytes for each

  std::string format_scalar(const Value& value) const {
    if (value.is_none()) return "none";
    if (const auto* v = value.get<std::string>()) return fmt::format("\"{}\"", *v);
    if (const auto* v = value.get<model::SecretString>()) return fmt::format("\"{}\"", v->text);
    if (const auto* v = value.get<model::Bytes>()) return to_text(*v);
    if (const auto* v = value.get<model::Duration>()) return to_text(*v);
    if (const auto* v = value.get<DeclId>()) return ev_.instance(*v).path;
    if (const auto* v = value.get<model::Files>()) return fmt::format("\"{}\"", v->path);
    return string_form(ev_, value).value_or("…");
  }

  void add_list(const model::List& list) {
    output_ += "[";
    for (std::size_t i = 0; i < list.size() && !is_full(); ++i) {
      if (i > 0) output_ += ", ";
      add(list[i]);
    }
    output_ += "]";
  }

  void add_map(const model::Map& map) {
    output_ += "{ ";
    bool first = true;
    for (const auto& [key, value] : map) {
      if (is_full()) break;
      output_ += fmt::format("{}{}", std::exchange(first, false) ? "" : ", ", key);
      if (value.get<DeclId>() != nullptr) continue;  // In the result of `every`, the key is enough.
      output_ += " = ";
      add(value);
    }
    output_ += first ? "}" : " }";
  }

  void add_record(const model::Record& record) {
    output_ += "{ ";
    bool first = true;
    for (const auto& [field, value] : record.fields) {
      output_ += fmt::format("{}{} = ", std::exchange(first, false) ? "" : ", ", schema::info(field).name);
      add(value);
    }
    output_ += " }";
  }

  const Evaluator& ev_;
  std::string output_;
};

}  // namespace

std::optional<std::string> string_form(const Evaluator& ev, const Value& value) {
  if (const auto* host = value.get<HostId>()) return ev.hosts()[*host].name;
  return model::scalar_text(value);
}

void report_no_string_form(Evaluator& ev, const Value& value, Span span, const Frame& frame) {
  auto& diagnostic = ev.report(frame, catalog::no_string_form, span, describe(ev, value));
  const auto suggest_call = [&](std::string_view function, std::string_view unit) {
    diagnostic.with_hint(fmt::format("use `{}(x)` to get the number of {}", function, unit))
        .with_fix(fmt::format("convert it to {}", unit), span,
                  fmt::format("{}({})", function, ev.sources().text(span)));
  };
  if (value.get<model::Bytes>() != nullptr) suggest_call("mib", "MiB");
  if (value.get<model::Duration>() != nullptr) suggest_call("seconds", "seconds");
  if (value.get<model::List>() != nullptr) {
    diagnostic.with_hint("use `join(list, \",\")` to turn a list into a string");
  }
  const auto* id = value.get<DeclId>();
  if (explain_address(ev, value, frame, diagnostic) || id == nullptr) return;
  if (ev.instance(*id).kind() == schema::BlockType::secret) {
    diagnostic.with_hint(
        fmt::format("a secret cannot be used as a string; make it the whole value of a variable in `env`, or "
                    "add `secrets = [{}]` to the service and read the file /run/secrets/{}",
                    ev.instance(*id).path, emitted_name(ev, *id)));
  } else {
    diagnostic.with_hint("read one of its fields, such as `.name`");
  }
}

std::string describe(const Evaluator& ev, const Value& value) {
  if (value.is_none()) return "`none`";
  if (const auto* v = value.get<bool>()) return *v ? "`true`" : "`false`";
  if (const auto* v = value.get<std::int64_t>()) return fmt::format("the number {}", *v);
  if (const auto* v = value.get<Decimal>()) return fmt::format("the number {}", v->as_written());
  if (const auto* v = value.get<std::string>()) {
    return fmt::format("the string \"{}\"", utf8::shortened(*v, 41));
  }
  if (const auto* v = value.get<model::Bytes>()) return fmt::format("the size {}", to_text(*v));
  if (const auto* v = value.get<model::Duration>()) return fmt::format("the duration {}", to_text(*v));
  if (const auto* v = value.get<HostId>()) return fmt::format("the host `{}`", ev.hosts()[*v].name);
  if (const auto* v = value.get<DeclId>()) return fmt::format("the {}", ev.instance(*v).title());
  if (const auto* v = value.get<model::List>()) return "a list of " + count_noun(v->size(), "element");
  if (const auto* v = value.get<model::Map>()) {
    return "a map with " + count_noun(v->size(), "entry", "entries");
  }
  if (const auto* v = value.get<model::Record>()) return fmt::format("a {}", schema::info(v->shape).name);
  return value.get<model::SecretString>() != nullptr ? "a string that contains a secret" : "files";
}

std::string format_value(const Evaluator& ev, const Value& value) {
  ValueFormatter formatter(ev);
  formatter.add(value);
  return formatter.result();
}

}  // namespace herdc::sema
