#include "compiler/frontend/eval/conversion.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/frontend/eval/data_values.h"
#include "compiler/frontend/eval/merge.h"
#include "compiler/frontend/resolve/components.h"
#include "compiler/frontend/syntax/recovery/docker_ports.h"
#include "compiler/model/schema/foreign_fields.h"
#include "compiler/model/validation/field_hints.h"
#include "compiler/model/validation/quantity.h"
#include "compiler/model/validation/string_types.h"
#include "compiler/model/validation/type_names.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/replacing.h"

namespace herdc::sema {

using schema::Scalar;
using schema::Type;

namespace {

/// Counts the copy of a string that is defined outside `place`, since many declarations can share one list or
/// map. Returns false if the byte limit is exceeded.
bool count_string_copy(Budget& budget, const Value& item, Span span) {
  const auto* text = item.get<std::string>();
  return text == nullptr || is_inside(item.span, span) || budget.spend_bytes(text->size(), span);
}

/// Detects `["hostname", "UNIQUE"]` where `[["hostname", "UNIQUE"]]` is expected.
bool lacks_outer_list(const model::List& list, const Type& type) {
  return type.element.front().form == Type::Form::list && !list.empty() &&
         std::none_of(list.begin(), list.end(),
                      [](const Value& item) { return item.is_none() || item.get<model::List>() != nullptr; });
}

/// Turns the literal `"sh -c '…'"` into `"sh", "-c", "…"`. Returns "" for other literals.
std::string shell_command_elements(std::string_view written) {
  constexpr std::string_view option = " -c ";
  const auto parts = split(written, "'");
  if (parts.size() != 3 || !parts[0].ends_with("sh -c ") || parts[2] != "\"") return "";
  const auto shell = parts[0].substr(0, parts[0].size() - option.size());
  return shell.find(' ') == std::string::npos ? fmt::format("{}\", \"-c\", \"{}\"", shell, parts[1]) : "";
}

/// Wraps a value in brackets. A command line is split at spaces, unless it contains shell syntax.
diagnostics::Fix list_fix(const std::string* text, std::string_view written, Span span) {
  const bool words = text != nullptr && text->find(' ') != std::string::npos;
  const bool plain = words && written == fmt::format("\"{}\"", *text) &&
                     text->find_first_of("'\"\\$`|&;<>*?()") == std::string::npos;
  const auto elements = plain   ? replace_all(written, " ", "\", \"")
                        : words ? shell_command_elements(written)
                                : std::string(written);
  if (elements.empty()) return {};
  return {fmt::format("write `[{}]`", elements), false, {{span, fmt::format("[{}]", elements)}}};
}

/// Returns an example value for an entry of type `element`.
std::string_view example_entry(const Type& element) {
  if (element.form != Type::Form::record) return "NAME";
  const auto shape = element.shapes.front();
  const auto field = schema::find_field(shape, schema::info(shape).short_form);
  const bool size = field && schema::info(*field).type.form == Type::Form::scalar &&
                    schema::info(*field).type.scalar == Scalar::bytes;
  return size ? "64MiB" : "NAME";
}

/// Returns the hint for a value that should be a map.
std::string map_hint(const Value& value, const Type& type, std::string_view name) {
  const auto& element = type.element.front();
  const auto* list = value.get<model::List>();
  const auto& first = list == nullptr || list->empty() ? value : list->front();
  if (element.form == Type::Form::record && element.shapes.front() == schema::BlockType::port) {
    if (auto hint = syntax::port_hint(model::scalar_text(first).value_or("")); !hint.empty()) return hint;
  }
  if (element.form == Type::Form::record && element.shapes.front() == schema::BlockType::disk) {
    return "each file system is a block: `disk \"/srv\" { device = \"/dev/sdb\" }`";
  }
  return type.key == Scalar::path
             ? fmt::format("write `{} {{ \"/path/in/the/container\" = {} }}`", name, example_entry(element))
             : fmt::format("write `{} {{ NAME = … }}`", name);
}

/// Suggests a valid spelling of `key`, such as `http` for `HTTP` or `my_var` for `my-var`. Returns no
/// suggestion if `problem` already names a different replacement.
Suggestion key_suggestion(const std::string& key, Scalar scalar, std::string_view problem) {
  const auto plain = replace_all(key, "-", "_");
  std::vector candidates = {plain, schema::snake_case(plain), to_lower(plain)};
  if (scalar == Scalar::port_name) {  // Marathon accepts `-` in a port name, but not `_`
    for (auto& candidate : candidates) candidate = replace_all(candidate, "_", "-");
  }
  for (const auto& candidate : candidates) {
    const bool suggests_other =
        problem.find('`') != std::string_view::npos && problem.find(candidate) == std::string_view::npos;
    if (candidate != key && validate_string_type(scalar, candidate).empty() &&
        !(scalar == Scalar::marathon_field && suggests_other)) {
      return diagnostics::replacing(fmt::format("write `{}`", candidate), key, candidate);
    }
  }
  return "";
}

/// Returns whether `value` is a port. For the forms "53/udp" and "8000-8010", also sets the fields of
/// `record`; a plain number is left to the caller.
bool parse_port(const Value& value, model::Record& record) {
  using namespace schema::field;
  if (read_as(value, Scalar::port_number) || may_group_thousands(value)) return true;
  const auto* text = value.get<std::string>();
  if (text == nullptr) return value.get<std::int64_t>() != nullptr;
  const auto parts = split(*text, "/");
  const auto bounds = split(parts.front(), "-");
  if (parts.size() == 1 && (bounds.size() == 1 || bounds.front().empty())) {
    return parse_quantity(*text).has_value();
  }
  if (parts.size() > 2 || bounds.size() > 2 ||
      (parts.size() == 2 && parts[1] != "tcp" && parts[1] != "udp")) {
    return false;
  }
  std::vector<std::int64_t> numbers;
  for (const auto& bound : bounds) {
    numbers.push_back(parse_integer(bound).value_or(0));
    if (numbers.back() < 1 || numbers.back() > 65535) return false;
  }
  set_field(record, port::listen, Value{numbers.front(), value.span});
  if (numbers.size() == 2) set_field(record, port::last, Value{numbers.back(), value.span});
  if (parts.size() == 2) set_field(record, port::protocol, Value{parts[1], value.span});
  return true;
}

bool is_made_from(const Instance& instance, std::string_view component) {
  return std::any_of(instance.layers.begin(), instance.layers.end(), [&](const Layer& layer) {
    return layer.decl->is_component() && path_of(*layer.decl) == component;
  });
}

bool is_accepted(const Instance& instance, const Type& type) {
  const auto kind = instance.kind();
  return std::find(type.shapes.begin(), type.shapes.end(), kind) != type.shapes.end() &&
         (type.component.empty() || is_made_from(instance, type.component));
}

/// Strips the interpolation syntax of other languages: `${shop}` becomes `shop`.
std::string without_braces(const std::string& text) {
  const bool braces = text.starts_with("${") && text.ends_with('}');
  return braces ? text.substr(2, text.size() - 3) : text;
}

}  // namespace

EvalResult Conversion::convert(const Value& value, const Type& type) {
  if (!ev_.budget().spend_step(span_)) return std::nullopt;
  EvalResult result;
  switch (type.form) {
    case Type::Form::scalar:
      result = convert_scalar(value, type.scalar);
      break;
    case Type::Form::list:
      result = convert_list(value, type);
      break;
    case Type::Form::map:
      result = convert_map(value, type);
      break;
    case Type::Form::record:
      result = convert_record(value, type);
      break;
    case Type::Form::reference:
      result = convert_reference(value, type);
      break;
    case Type::Form::choice:
      result = convert_choice(value, type);
      break;
  }
  if (!result) return result;
  // A field such as `cpus` holds an amount, so 1.0 generates the same files as 1.
  if (const auto* number = result->get<Decimal>();
      number != nullptr && type.scalar == Scalar::number && !type.is_of_param) {
    result->data = number->without_trailing_zeros();
  }
  ev_.provenance().derive_from_reference(*result, span_);
  result->span = ev_.provenance().derive(span_, {value.span, result->span});
  return result;
}

/// A value from a data file is reported in that file, where it has to be fixed.
diagnostics::Diagnostic& Conversion::report_wrong_type(const Value& value, std::string_view expected) {
  const bool data = ev_.files().is_data(value.span);
  auto& diagnostic = report(catalog::wrong_type, data ? value.span : span_, name_, expected, describe(value));
  if (value.span.known() && value.span != span_) {
    diagnostic.with_note(data ? span_ : value.span, data ? "used here" : "the value comes from here");
  }
  return diagnostic;
}

EvalResult Conversion::wrong_type(const Value& value, std::string_view expected) {
  report_wrong_type(value, expected);
  return std::nullopt;
}

EvalResult Conversion::convert_list(const Value& value, const Type& type) {
  const auto* list = value.get<model::List>();
  if (list == nullptr) {
    const auto* text = value.get<std::string>();
    if (type.shell_form) {
      const auto line = convert_scalar(value, Scalar::shell);
      if (!line) return std::nullopt;
      return model::make_shared_value(
          model::List{{std::string("/bin/sh"), span_}, {std::string("-c"), span_}, *line}, span_);
    }
    // `allow_from = "cluster"` and `on = nomad` need no brackets.
    if (text != nullptr ? type.element.front().scalar == Scalar::client_network : name_ == "on") {
      return convert_list(model::make_shared_value(model::List{value}, value.span), type);
    }
    const bool has_words = text != nullptr && text->find(' ') != std::string::npos;
    report(catalog::wrong_type, span_, name_, "a list", describe(value))
        .with_hint(has_words ? "write each argument as a separate element: [\"a\", \"b\"]"
                             : fmt::format("wrap a single element in brackets: [{}]",
                                           text != nullptr ? "\"…\"" : "x"))
        .with_fix(type.element.front().form == Type::Form::list
                      ? diagnostics::Fix{}
                      : list_fix(text, ev_.sources().text(span_), span_));
    return std::nullopt;
  }
  if (lacks_outer_list(*list, type)) {
    report(catalog::wrong_type, span_, name_, "a list of lists", "a flat list")
        .with_hint("add another pair of brackets: [[\"a\", \"b\"]]");
    return std::nullopt;
  }
  model::List result;
  result.reserve(list->size());
  bool failed = false;
  for (const auto& item : *list) {
    const auto item_span = span_of(item);
    if (item.is_none()) {
      report(catalog::none_in_list, item_span)
          .with_hint("filter it out with `[for x in list if x != none: x]`")
          .with_fix(diagnostics::removal_fix(item_span));
      failed = true;
      continue;
    }
    if (!count_string_copy(ev_.budget(), item, span_)) return std::nullopt;
    auto converted = for_element(name_, item_span).convert(item, type.element.front());
    failed |= !converted;
    if (converted) result.push_back(std::move(*converted));
  }
  return failed ? EvalResult{} : model::make_shared_value(std::move(result), span_);
}

EvalResult Conversion::convert_map(const Value& value, const Type& type) {
  const auto* map = value.get<model::Map>();
  if (map == nullptr) {
    report(catalog::wrong_type, span_, name_, "a map", describe(value))
        .with_hint(map_hint(value, type, name_));
    return std::nullopt;
  }
  model::Map result;
  bool failed = false;
  for (const auto& [key, item] : *map) {
    failed |= !check_field_is_set(ev_, key, item, span_of(item), frame_);
    if (item.is_none()) continue;
    if (!count_string_copy(ev_.budget(), item, span_)) return std::nullopt;
    const auto item_span = span_of(item);
    auto converted = check_key(ev_, key, type.key, item.key.known() ? item.key : item_span, frame_)
                         ? for_element(key, item_span).convert(item, type.element.front())
                         : std::nullopt;
    failed |= !converted;
    if (!converted) continue;
    converted->key = item.key;
    converted->position = item.position;
    result[key] = std::move(*converted);
  }
  return failed ? EvalResult{} : model::make_shared_value(std::move(result), span_);
}

EvalResult Conversion::convert_choice(const Value& value, const Type& type) {
  const auto* text = value.get<std::string>();
  if (text == nullptr) {
    const auto word = std::string(ev_.sources().text(span_));
    const bool intended = std::find(type.words.begin(), type.words.end(), word) != type.words.end();
    report(catalog::wrong_type, span_, name_, describe_field_type(type), describe(value))
        .with_hint(intended ? diagnostics::replacing(fmt::format("strings need quotes: \"{}\"", word), word,
                                                     fmt::format("\"{}\"", word))
                            : "");
    return std::nullopt;
  }
  for (const auto& word : type.words) {
    if (word == *text || (type.any_case && to_lower(word) == to_lower(*text))) return Value{word, span_};
  }
  report(catalog::not_a_choice, span_, *text, type.to_text()).with_hint(did_you_mean(*text, type.words));
  return std::nullopt;
}

bool check_field_is_set(Evaluator& ev, std::string_view name, const Value& value, Span span,
                        const Frame& frame) {
  if (!value.is_unset_field) return true;
  auto& diagnostic = ev.report(frame, catalog::wrong_type, span, name, "a value", "a field that is not set");
  if (!is_inside(value.span, span)) diagnostic.with_note(value.span, "the field is read here");
  diagnostic.with_hint("set that field; if it is optional, write `if FIELD == none then none else FIELD`");
  return false;
}

bool check_forwarded_field(Evaluator& ev, std::string_view name, const Value& value, Span span,
                           const Frame& frame) {
  if (!value.is_unset_field || !value.span.known()) return true;
  const bool is_intended =
      ev.sources().text(value.span) == name || ev.sources().is_in_standard_library(value.span);
  return is_intended || check_field_is_set(ev, name, value, span, frame);
}

bool check_key(Evaluator& ev, const std::string& key, Scalar scalar, Span span, const Frame& frame) {
  if (scalar == Scalar::text) return true;
  auto problem = validate_string_type(scalar, key);
  if (problem.empty() && scalar == Scalar::path && (key.ends_with(":ro") || key.ends_with(":rw"))) {
    problem = fmt::format("`{}` is Docker syntax; write `{{ volume = NAME, read_only = true }}`",
                          key.substr(key.size() - 3));
  }
  if (problem.empty()) return true;
  auto& diagnostic = ev.report(frame, catalog::bad_text, span, key, string_type_name(scalar), problem)
                         .with_hint(foreign_interpolation(key))
                         .with_hint(key_suggestion(key, scalar, problem));
  if (scalar == Scalar::path) diagnostic.with_hint("the key is the path in the container: \"/data\" = NAME");
  return false;
}

EvalResult Conversion::convert_record(const Value& value, const Type& type) {
  const auto shape = type.shapes.front();
  if (const auto* record = value.get<model::Record>(); record != nullptr && record->shape == shape) {
    return value;
  }
  if (const auto* map = value.get<model::Map>()) {
    const auto row = match_columns(*map, ev_.files(), [&](const std::string& name) {
      return schema::find_field(shape, name).has_value();
    });
    return record_from_map(row ? *row : *map, shape);
  }
  const auto short_form = schema::info(shape).short_form;
  if (short_form.empty() && shape == schema::BlockType::step) return wrong_type(value, "a step");
  if (short_form.empty()) {
    report_wrong_type(value, "a block").with_hint(sub_block_hint(name_, shape, value));
    return std::nullopt;
  }
  model::Record record{shape, {}, frame_.instance, std::string(name_)};
  if (shape == schema::BlockType::port && !parse_port(value, record)) {
    const auto* text = value.get<std::string>();
    const auto lowercase = text == nullptr ? "" : to_lower(*text);
    const bool only_case =
        text != nullptr && lowercase != *text && parse_port(Value{lowercase, span_}, record);
    const auto here = ev_.files().is_data(value.span) ? value.span : span_;
    report(catalog::wrong_type, here, name_, "a port such as 2181 or \"53/udp\"", describe(value))
        .with_hint(
            only_case
                ? diagnostics::replacing(fmt::format("write `\"{}\"`", lowercase), *text, lowercase)
                : "to publish a different port on the host, write `{ listen = 2181, host_port = 12181 }`");
    return std::nullopt;
  }
  if (record.fields.empty()) {
    const auto id = *schema::find_field(shape, short_form);
    auto field = convert(value, schema::info(id).type);
    if (!field) return std::nullopt;
    set_field(record, id, std::move(*field));
  }
  return add_record_defaults(ev_, std::move(record), span_);
}

EvalResult Conversion::record_from_map(const model::Map& map, schema::BlockType shape) {
  model::Record record{shape, {}, frame_.instance, std::string(name_)};
  bool failed = false;
  for (const auto& [key, item] : map) {
    const auto id = schema::find_field(shape, key);
    if (!id) {
      const auto here = item.key.known() ? item.key : span_of(item);
      FieldOwner owner{shape};
      for (const auto& entry : map) owner.written.insert(entry.first);
      // The key may be quoted or computed, and then a fix cannot replace it.
      const auto name_span = here.known() && ev_.sources().text(here) == key ? here : Span{};
      explain_unknown_field(
          owner, {.name = key, .name_span = name_span, .value = item},
          report(catalog::unknown_field, here, with_article(schema::info(shape).name), key));
      failed = true;
    } else if (item.is_none()) {
      failed |= !check_forwarded_field(ev_, key, item, span_of(item), frame_);
    } else {
      auto field = for_element(key, span_of(item)).convert(item, schema::info(*id).type);
      failed |= !field;
      if (field) set_field(record, *id, std::move(*field));
    }
  }
  return failed ? EvalResult{} : add_record_defaults(ev_, std::move(record), span_);
}

/// Returns whether `text` is the name of a visible declaration, or a path such as `std.zookeeper.image`.
bool Conversion::names_declaration(const std::string& text) {
  const auto parts = split(text, ".");
  if (parts.size() != 3 || parts[0] != "std") return ev_.instances().visible_member(text, frame_) != nullptr;
  const auto& modules = all_standard_modules(ev_.symbols());
  const auto module = modules.find(parts[1]);
  return module != modules.end() && module->second->names.contains(parts[2]);
}

std::string Conversion::reference_hint(const std::string& text, const Type& type) {
  if (names_declaration(text)) return fmt::format("refer to a declaration without quotes: `{}`", text);
  const bool volume = type.shapes.front() == schema::BlockType::volume;
  if (volume && text.starts_with('/')) {
    return fmt::format("declare `volume NAME {{ host_path = \"{}\" }}`, and refer to it here as NAME", text);
  }
  return fmt::format("declare it first: `{} NAME {}{{ … }}`", schema::info(type.shapes.front()).name,
                     type.component.empty() ? "" : fmt::format("from {} ", type.component));
}

/// Accepts a declaration of one of the kinds in `type`. Where that may be a `base`, also accepts an
/// image reference as a string, which `declare_inline_bases` later turns into one.
EvalResult Conversion::convert_reference(const Value& value, const Type& type) {
  const auto* id = value.get<DeclId>();
  if (id != nullptr && is_accepted(ev_.instance(*id), type)) {
    ev_.record_read(*id, span_);
    return Value{*id, span_};
  }
  const auto* text = value.get<std::string>();
  if (id != nullptr && !type.component.empty()) {
    report(catalog::wrong_type, span_, name_, describe_field_type(type), describe(value))
        .with_note(ev_.instance(*id).decl->name.span, "declared here")
        .with_hint(fmt::format("declare one with `{} NAME from {} {{ … }}`",
                               schema::info(type.shapes.front()).name, type.component));
    return std::nullopt;
  }
  if (text == nullptr) return wrong_type(value, describe_field_type(type));
  const auto name = without_braces(*text);
  const bool named = names_declaration(name);
  if (schema::accepts_base(type) && !named) {
    const auto image = dockerfile::parse_image_name(*text);
    if (image) return Value{*text, span_};
    report(catalog::bad_image_reference, span_, *text, image.failure().message)
        .with_hint("write a reference such as \"postgres:16\", or the name of a declared `base` or `image`");
    return std::nullopt;
  }
  report(catalog::wrong_type, span_, name_, describe_field_type(type), describe(value))
      .with_hint(diagnostics::replacing(reference_hint(name, type), fmt::format("\"{}\"", *text),
                                        named ? name : ""));
  return std::nullopt;
}

}  // namespace herdc::sema
