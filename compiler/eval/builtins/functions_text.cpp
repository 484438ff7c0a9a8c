#include <array>

#include "compiler/base/text.h"
#include "compiler/eval/builtins/given.h"

namespace herdc::sema {
namespace {

/// `join(",", list)`
bool report_turned_round(const CallContext& given) {
  if (given[0].get<std::string>() == nullptr || given[1].get<model::List>() == nullptr) return false;
  const auto separator = given.call.arguments[0].span, list = given.call.arguments[1].span;
  const std::string first(given.evaluator.sources().text(list)),
      second(given.evaluator.sources().text(separator));
  given.evaluator
      .report(given.frame, catalog::wrong_argument, separator, "join", "a list",
              given.evaluator.describe(given[0]))
      .with_hint(fmt::format("the list stands first: `join({}, {})`", first, second))
      .with_fix({"turn them round", false, {{separator, first}, {list, second}}});
  return true;
}

EvalResult join_texts(const CallContext& given) {
  if (report_turned_round(given)) return std::nullopt;
  const auto* list = given.list(0);
  const auto* separator = list == nullptr ? nullptr : given.text(1);
  if (list == nullptr || separator == nullptr) return std::nullopt;
  std::vector<std::string> parts;
  for (const auto& item : *list) {
    auto form = given.evaluator.text_form(item);
    if (!form)
      return given.evaluator.no_text_form(item, given.call.arguments[0].span, given.frame), std::nullopt;
    parts.push_back(std::move(*form));
  }
  return given.give_text(join(parts, *separator));
}

EvalResult split_text(const CallContext& given) {
  const auto* text = given.text(0);
  const auto* separator = text == nullptr ? nullptr : given.text(1);
  if (text == nullptr || separator == nullptr) return std::nullopt;
  if (separator->empty()) return given.wrong(1, "text that is not empty");
  model::List list;
  for (auto& part : split(*text, *separator)) list.push_back(Value{std::move(part), given.span});
  return given.give(std::move(list));
}

EvalResult replace_text(const CallContext& given) {
  const auto* text = given.text(0);
  const auto* from = text == nullptr ? nullptr : given.text(1);
  const auto* to = from == nullptr ? nullptr : given.text(2);
  if (text == nullptr || from == nullptr || to == nullptr) return std::nullopt;
  if (from->empty()) return given.wrong(1, "text that is not empty");
  if (!given.evaluator.budget().spend_bytes(text->size() / from->size() * to->size(), given.span))
    return std::nullopt;
  return given.give_text(replace_all(*text, *from, *to));
}

EvalResult upper_text(const CallContext& given) {
  const auto* text = given.text(0);
  return text == nullptr ? std::nullopt : given.give_text(to_upper(*text));
}

EvalResult lower_text(const CallContext& given) {
  const auto* text = given.text(0);
  return text == nullptr ? std::nullopt : given.give_text(to_lower(*text));
}

/// pad(7, 5) is "00007"
EvalResult pad_number(const CallContext& given) {
  const auto* number = given.integer(0);
  const auto* width = number == nullptr ? nullptr : given.integer(1);
  if (number == nullptr || width == nullptr) return std::nullopt;
  if (*number < 0) return given.wrong(0, "an integer from 0");
  if (*width < 1 || *width > 18) return given.wrong(1, "a width from 1 to 18");
  return given.give_text(fmt::format("{:0{}}", *number, *width));
}

template <class Test>
EvalResult test_texts(const CallContext& given, Test test) {
  const auto* text = given.text(0);
  const auto* part = text == nullptr ? nullptr : given.text(1);
  return text == nullptr || part == nullptr ? std::nullopt : given.give(test(*text, *part));
}

EvalResult contains_text(const CallContext& given) {
  return test_texts(
      given, [](const std::string& t, const std::string& p) { return t.find(p) != std::string::npos; });
}

EvalResult starts_with_text(const CallContext& given) {
  return test_texts(given, [](const std::string& t, const std::string& p) { return t.starts_with(p); });
}

EvalResult ends_with_text(const CallContext& given) {
  return test_texts(given, [](const std::string& t, const std::string& p) { return t.ends_with(p); });
}

constexpr std::array string_table = {
    Builtin{"join", join_texts, nullptr},          Builtin{"split", split_text, nullptr},
    Builtin{"replace", replace_text, nullptr},     Builtin{"upper", upper_text, nullptr},
    Builtin{"lower", lower_text, nullptr},         Builtin{"pad", pad_number, nullptr},
    Builtin{"contains", contains_text, nullptr},   Builtin{"starts_with", starts_with_text, nullptr},
    Builtin{"ends_with", ends_with_text, nullptr},
};

}  // namespace

std::span<const Builtin> text_functions() {
  return string_table;
}

}  // namespace herdc::sema
