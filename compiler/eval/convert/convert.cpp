#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/eval/convert/conversion.h"
#include "compiler/schema/other_words.h"
#include "compiler/syntax/docker_ports.h"
#include "compiler/types/text_types.h"
#include "compiler/types/wording.h"

namespace herdc::sema {

using schema::Scalar;
using schema::Type;

EvalResult Conversion::convert(const Value& value, const Type& type) {
  if (!evaluator_.budget().spend_step(place_)) return std::nullopt;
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
  evaluator_.readings().come_by(*result, place_);
  result->span = evaluator_.readings().derive(place_, {value.span, result->span});
  return result;
}

/// What a data file says is mended there; the source only passes it on.
diagnostics::Diagnostic& Conversion::report_wrong_type(const Value& value, std::string_view wanted) {
  const bool data = evaluator_.files().is_data(value.span);
  auto& diagnostic = report(catalog::wrong_type, data ? value.span : place_, what_, wanted, describe(value));
  if (value.span.known() && value.span != place_)
    diagnostic.with_note(data ? place_ : value.span, data ? "it is used here" : "it comes from here");
  return diagnostic;
}

EvalResult Conversion::wrong_type(const Value& value, std::string_view wanted) {
  report_wrong_type(value, wanted);
  return std::nullopt;
}

namespace {

/// Counts the copy of a string that is defined outside `place`, since many declarations can share one list or
/// map. Returns false if the byte limit is exceeded.
bool charge_copy(Budget& budget, const Value& item, Span place) {
  const auto* text = item.get<std::string>();
  return text == nullptr || is_inside(item.span, place) || budget.spend_bytes(text->size(), place);
}

/// `["hostname", "UNIQUE"]` where `[["hostname", "UNIQUE"]]` is meant.
bool is_one_of_the_lists(const model::List& list, const Type& type) {
  return type.element.front().form == Type::Form::list && !list.empty() &&
         std::none_of(list.begin(), list.end(),
                      [](const Value& item) { return item.is_none() || item.get<model::List>() != nullptr; });
}

/// `"sh", "-c", "…"` for `"sh -c '…'"`; "" for other texts.
std::string handed_to_shell(std::string_view written) {
  constexpr std::string_view option = " -c ";
  const auto parts = split(written, "'");
  if (parts.size() != 3 || !parts[0].ends_with("sh -c ") || parts[2] != "\"") return "";
  const auto shell = parts[0].substr(0, parts[0].size() - option.size());
  return shell.find(' ') == std::string::npos ? fmt::format("{}\", \"-c\", \"{}\"", shell, parts[1]) : "";
}

/// One element, or the words of a command line as far as no shell would read more into them.
diagnostics::Fix as_list(const std::string* text, std::string_view written, Span place) {
  const bool words = text != nullptr && text->find(' ') != std::string::npos;
  const bool plain = words && written == fmt::format("\"{}\"", *text) &&
                     text->find_first_of("'\"\\$`|&;<>*?()") == std::string::npos;
  const auto elements = plain   ? replace_all(written, " ", "\", \"")
                        : words ? handed_to_shell(written)
                                : std::string(written);
  if (elements.empty()) return {};
  return {fmt::format("write `[{}]`", elements), false, {{place, fmt::format("[{}]", elements)}}};
}

}  // namespace

EvalResult Conversion::convert_list(const Value& value, const Type& type) {
  const auto* list = value.get<model::List>();
  if (list == nullptr) {
    const auto* text = value.get<std::string>();
    report(catalog::wrong_type, place_, what_, "a list", describe(value))
        .with_hint(text != nullptr ? "each word is an element of its own: [\"a\", \"b\"]"
                                   : "one element is a list too: [x]")
        .with_fix(type.element.front().form == Type::Form::list
                      ? diagnostics::Fix{}
                      : as_list(text, evaluator_.sources().text(place_), place_));
    return std::nullopt;
  }
  if (is_one_of_the_lists(*list, type)) {
    report(catalog::wrong_type, place_, what_, "a list of lists", "one list")
        .with_hint("put it into brackets once more: [[\"a\", \"b\"]]");
    return std::nullopt;
  }
  model::List result;
  result.reserve(list->size());
  bool failed = false;
  for (const auto& item : *list) {
    const auto item_place = item.span.known() ? item.span : place_;
    if (item.is_none()) {
      report(catalog::none_in_list, item_place)
          .with_hint("`[for x in list if x != none: x]` leaves it out")
          .with_fix(diagnostics::removal_fix(item_place));
      failed = true;
      continue;
    }
    if (!charge_copy(evaluator_.budget(), item, place_)) return std::nullopt;
    auto converted = at(what_, item_place).convert(item, type.element.front());
    failed |= !converted;
    if (converted) result.push_back(std::move(*converted));
  }
  return failed ? EvalResult{} : model::make_shared_value(std::move(result), place_);
}

namespace {

/// What may stand for an entry: a size where the short form of its record is one.
std::string_view example_of(const Type& element) {
  if (element.form != Type::Form::record) return "NAME";
  const auto shape = element.shapes.front();
  const auto field = schema::find_field(shape, schema::info(shape).short_form);
  const bool size = field && schema::info(*field).type.form == Type::Form::scalar &&
                    schema::info(*field).type.scalar == Scalar::bytes;
  return size ? "64MiB" : "NAME";
}

/// A map where somebody wrote something else.
std::string map_hint(const Value& value, const Type& type, std::string_view what) {
  const auto& element = type.element.front();
  const auto* list = value.get<model::List>();
  const auto& first = list == nullptr || list->empty() ? value : list->front();
  if (element.form == Type::Form::record && element.shapes.front() == schema::BlockType::port)
    if (auto hint = syntax::port_hint(model::scalar_text(first).value_or("")); !hint.empty()) return hint;
  return type.key == Scalar::path
             ? fmt::format("write `{} {{ \"/path/in/the/container\" = {} }}`", what, example_of(element))
             : fmt::format("write `{} {{ NAME = … }}`", what);
}

}  // namespace

EvalResult Conversion::convert_map(const Value& value, const Type& type) {
  const auto* map = value.get<model::Map>();
  if (map == nullptr) {
    report(catalog::wrong_type, place_, what_, "a map", describe(value))
        .with_hint(map_hint(value, type, what_));
    return std::nullopt;
  }
  model::Map result;
  bool failed = false;
  for (const auto& [key, item] : *map) {
    if (item.is_none()) continue;
    if (!charge_copy(evaluator_.budget(), item, place_)) return std::nullopt;
    const auto item_place = item.span.known() ? item.span : place_;
    auto converted = key_fits(evaluator_, key, type.key, item.key.known() ? item.key : item_place, frame_)
                         ? at(key, item_place).convert(item, type.element.front())
                         : std::nullopt;
    failed |= !converted;
    if (!converted) continue;
    converted->key = item.key;
    converted->position = item.position;
    result[key] = std::move(*converted);
  }
  return failed ? EvalResult{} : model::make_shared_value(std::move(result), place_);
}

EvalResult Conversion::convert_choice(const Value& value, const Type& type) {
  const auto* text = value.get<std::string>();
  if (text == nullptr) {
    const auto word = std::string(evaluator_.sources().text(place_));
    const bool meant = std::find(type.words.begin(), type.words.end(), word) != type.words.end();
    report(catalog::wrong_type, place_, what_, type_title(type), describe(value))
        .with_hint(meant ? diagnostics::replacing(fmt::format("text is quoted: \"{}\"", word), word,
                                                  fmt::format("\"{}\"", word))
                         : "");
    return std::nullopt;
  }
  for (const auto& word : type.words)
    if (word == *text || (type.any_case && to_lower(word) == to_lower(*text))) return Value{word, place_};
  report(catalog::not_a_choice, place_, *text, type.to_text()).with_hint(did_you_mean(*text, type.words));
  return std::nullopt;
}

namespace {

/// `HTTP` as `http`, `my-var` as `my_var`, `backoffSeconds` as `backoff_seconds`: what the type takes;
/// nothing when that is not it, or when the problem already names another way.
Suggestion near_key(const std::string& key, Scalar scalar, std::string_view problem) {
  const auto plain = replace_all(key, "-", "_");
  std::vector candidates = {plain, schema::snake_case(plain), to_lower(plain)};
  if (scalar == Scalar::port_name)  // Marathon accepts `-` in a port name, but not `_`
    for (auto& candidate : candidates) candidate = replace_all(candidate, "_", "-");
  for (const auto& near : candidates) {
    const bool other_way =
        problem.find('`') != std::string_view::npos && problem.find(near) == std::string_view::npos;
    if (near != key && text_type_problem(scalar, near).empty() &&
        !(scalar == Scalar::marathon_field && other_way))
      return diagnostics::replacing(fmt::format("write `{}`", near), key, near);
  }
  return "";
}

}  // namespace

bool key_fits(Evaluator& evaluator, const std::string& key, Scalar scalar, Span place, const Frame& frame) {
  if (scalar == Scalar::text) return true;
  auto problem = text_type_problem(scalar, key);
  if (problem.empty() && scalar == Scalar::path && (key.ends_with(":ro") || key.ends_with(":rw")))
    problem = fmt::format("`{}` is an option of docker's: write `{{ volume = NAME, read_only = true }}`",
                          key.substr(key.size() - 3));
  if (problem.empty()) return true;
  auto& diagnostic = evaluator.report(frame, catalog::bad_text, place, key, text_type_title(scalar), problem)
                         .with_hint(foreign_interpolation(key))
                         .with_hint(near_key(key, scalar, problem));
  if (scalar == Scalar::path)
    diagnostic.with_hint("the path in the container stands on the left: \"/data\" = NAME");
  return false;
}

}  // namespace herdc::sema
