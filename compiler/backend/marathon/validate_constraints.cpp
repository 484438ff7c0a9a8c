// Validates placement constraints and their regular expressions, which Marathon reads with java.util.regex.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/marathon/validate.h"
#include "compiler/model/topology/placement.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/spelling.h"
#include "compiler/support/base/text.h"

namespace herdc::marathon {
namespace {

/// Returns the length of the unbounded quantifier at `at`, or 0 if there is none.
std::size_t unbounded_repetition_length(std::string_view text, std::size_t at) {
  if (at >= text.size()) return 0;
  if (text[at] == '*' || text[at] == '+') return 1;
  if (text[at] != '{') return 0;
  const auto close = text.find('}', at);
  const bool open_ended = close != std::string_view::npos && text[close - 1] == ',';
  return open_ended ? close - at + 1 : 0;
}

/// A scanner that checks the brackets and quantifiers of a pattern.
class RegexScanner {
 public:
  explicit RegexScanner(std::string_view text) : text_(text) {}

  std::string_view problem() {
    for (at_ = 0; at_ < text_.size() && problem_.empty(); ++at_) step(text_[at_]);
    if (!problem_.empty()) return problem_;
    if (classes_ > 0) return "a `[` is not closed";
    return groups_ > 0 ? "a `(` is not closed" : "";
  }

 private:
  void step(char c) {
    if (c == '\\') {
      skip_escaped();
    } else if (c == '[') {
      open_class();
    } else if (classes_ > 0) {
      inside_class(c);
    } else if (std::string_view("*+?{").find(c) != std::string_view::npos) {
      repeat(c);
    } else {
      plain(c);
    }
  }

  void skip_escaped() {
    if (at_ + 1 == text_.size()) {
      problem_ = "it ends with a lone `\\`";
    } else if (text_.substr(at_, 2) == "\\Q") {
      const auto end = text_.find("\\E", at_);
      at_ = end == std::string_view::npos ? text_.size() : end + 1;
    } else {
      const char kind = text_[++at_];
      const bool braced = at_ + 1 < text_.size() && text_[at_ + 1] == '{';
      if (std::string_view("gijlmoqyCEFIJKLMNOTUXY").find(kind) != std::string_view::npos) {
        problem_ = "it has an unknown escape sequence";
      }
      if (kind == 'c') ++at_;
      if (braced && std::string_view("pPx").find(kind) != std::string_view::npos) at_ = text_.find('}', at_);
    }
    repeatable_ = true;
  }

  /// A `]` directly after the `[` is a literal.
  void open_class() {
    ++classes_;
    if (at_ + 1 < text_.size() && text_[at_ + 1] == '^') ++at_;
    if (at_ + 1 < text_.size() && text_[at_ + 1] == ']') ++at_;
    repeatable_ = true;
  }

  void inside_class(char c) {
    classes_ -= c == ']' ? 1 : 0;
    if (c != '-' || at_ + 1 == text_.size()) return;
    const auto is_plain = [](char end) { return is_letter(end) || is_digit(end); };
    const char first = text_[at_ - 1], last = text_[at_ + 1];
    const bool starts_range = at_ < 3 || (text_[at_ - 2] != '\\' && text_[at_ - 2] != '-');
    if (starts_range && is_plain(first) && is_plain(last) && first > last) {
      problem_ = "a range is reversed; `[a-b]` matches one character, not a number";
    }
  }

  /// A following `?` makes the quantifier reluctant, and a `+` makes it possessive.
  void repeat(char c) {
    if (!repeatable_) problem_ = "a quantifier has nothing to repeat";
    repeatable_ = false;
    const auto close = c == '{' ? text_.find('}', at_) : at_;
    if (close == std::string_view::npos) problem_ = "a `{` is not closed";
    static const Regex count(R"(\{\d+(,\d*)?\})");
    if (c == '{' && problem_.empty() && !count.matches(std::string(text_.substr(at_, close - at_ + 1)))) {
      problem_ = "`{…}` must contain a number of repetitions";
    }
    at_ = std::min(close, text_.size() - 1);
    if (at_ + 1 < text_.size() && (text_[at_ + 1] == '?' || text_[at_ + 1] == '+')) ++at_;
  }

  void plain(char c) {
    groups_ += c == '(' ? 1 : 0;
    if (c == ')' && groups_-- == 0) problem_ = "a `)` has no matching `(`";
    if (text_.substr(at_).starts_with("(?P")) problem_ = "a named group is written `(?<name>…)`";
    if (c == '(' && at_ + 1 < text_.size() && text_[at_ + 1] == '?') ++at_;
    repeatable_ = c != '(' && c != '|';
  }

  const std::string_view text_;
  std::size_t at_ = 0;
  std::size_t groups_ = 0, classes_ = 0;  ///< the nesting depths
  bool repeatable_ = false;               ///< the previous token can be repeated
  std::string_view problem_;
};

enum class Operand { nothing, anything, maybe_number, number, expression, word };

struct Operator {
  std::string_view name;
  Operand operand;
  std::string_view words;
};
constexpr std::array operators = {
    Operator{"UNIQUE", Operand::nothing, "no value"},
    Operator{"CLUSTER", Operand::anything, "an optional value"},
    Operator{"GROUP_BY", Operand::maybe_number, "an optional number of groups"},
    Operator{"MAX_PER", Operand::number, "a number"},
    Operator{"LIKE", Operand::expression, "a regular expression"},
    Operator{"UNLIKE", Operand::expression, "a regular expression"},
    Operator{"IS", Operand::word, "a value of letters, digits and `_` `.` `/` `-`"},
};

constexpr std::array<std::string_view, 4> built_in_fields = {"hostname", "@hostname", "@region", "@zone"};

bool is_number(std::string_view text) {
  return !text.empty() && text.size() <= 9 && std::all_of(text.begin(), text.end(), is_digit);
}

bool is_plain_word(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) {
    return is_letter(c) || is_digit(c) || std::string_view("_./-").find(c) != std::string_view::npos;
  });
}

bool fits(Operand operand, const std::string* value) {
  switch (operand) {
    case Operand::nothing:
      return value == nullptr;
    case Operand::anything:
      return true;
    case Operand::maybe_number:
      return value == nullptr || is_number(*value);
    case Operand::number:
      return value != nullptr && is_number(*value);
    case Operand::expression:
      return value != nullptr && !value->empty() && value->size() <= 1024;
    case Operand::word:
      return value != nullptr && is_plain_word(*value);
  }
  return false;
}

void report_constraint(const AppBuilder& builder, Span span, std::string_view why) {
  builder.sink().report(catalog::bad_constraint, span, why);
}

void check_attribute(const AppBuilder& builder, const Document& field) {
  const auto& agents = builder.cluster().agents;
  const auto& name = *field.as_string();
  if (!agents.declared || !agents.attributes_known || agents.attributes.contains(name)) return;
  if (std::find(built_in_fields.begin(), built_in_fields.end(), name) != built_in_fields.end()) return;
  std::vector<std::string> names(agents.attributes.begin(), agents.attributes.end());
  names.emplace_back("hostname");
  builder.sink()
      .report(catalog::unknown_attribute, field.span, name)
      .with_hint(suggest(name, names, "the attributes are"))
      .with_hint(fmt::format("define it on the agents with `flags {{ attributes = {{ {} = … }} }}`", name));
}

void check_value(const AppBuilder& builder, const Operator& row, const Document::Array& words, Span span) {
  const auto* value = words.size() > 2 ? words[2].as_string() : nullptr;
  if (!fits(row.operand, value)) {
    report_constraint(builder, span, fmt::format("{} takes {}", row.name, row.words));
  } else if (row.name == "IS" && builder.version() < is_constraint_since) {
    report_constraint(builder, span,
                      fmt::format("IS requires Marathon 1.5, but the target version is {}",
                                  builder.cluster().version_text));
  } else if (row.operand == Operand::expression && !validate_java_regex(*value).empty()) {
    report_constraint(
        builder, words[2].span,
        fmt::format("{} takes a Java regular expression, but {}", row.name, validate_java_regex(*value)));
  } else if (row.operand == Operand::expression && has_nested_repetition(*value)) {
    builder.sink()
        .report(catalog::catastrophic_regex, words[2].span, *value)
        .with_hint("remove one of the nested repetitions");
  }
}

/// Returns a fix that completes an abbreviated operator: `UNIQ` to `UNIQUE`.
diagnostics::Fix complete_prefix(std::string_view word, const std::vector<std::string>& names, Span span) {
  const auto found =
      std::find_if(names.begin(), names.end(), [&](const auto& name) { return name.starts_with(word); });
  return word.empty() || found == names.end()
             ? diagnostics::Fix{}
             : diagnostics::replacement_fix(span, fmt::format("\"{}\"", *found));
}

/// Returns whether the source constrains `attribute`. herdc adds a constraint on
/// `backend::deployed_attribute`.
bool is_constrained_in_source(const AppBuilder& builder, const std::string& attribute) {
  const auto constraints = topology::constraints_of(*builder.app());
  return std::ranges::count(constraints, attribute, &topology::Constraint::field) > 0;
}

void check_constraint(const AppBuilder& builder, const Document& constraint) {
  const auto& words = *constraint.as_array();
  const auto& name = *words[1].as_string();
  const auto row =
      std::find_if(operators.begin(), operators.end(), [&](const Operator& o) { return o.name == name; });
  if (row != operators.end()) {
    check_attribute(builder, words[0]);
    return check_value(builder, *row, words, constraint.span);
  }
  std::vector<std::string> names;
  for (const auto& known : operators) names.emplace_back(known.name);
  builder.sink()
      .report(catalog::bad_constraint, words[1].span, fmt::format("unknown operator {}", name))
      .with_hint(suggest(name, names, "the operators are"))
      .with_fix(complete_prefix(name, names, words[1].span));
}

}  // namespace

std::string_view validate_java_regex(std::string_view text) {
  return RegexScanner(text).problem();
}

bool has_nested_repetition(std::string_view expression) {
  // A group such as `(\.[a-z]+)` starts with a separator that the rest cannot match, so it has only one way
  // to match.
  static const Regex separated(R"(\((\\\.|[_/-])(\[(a-z|A-Z|0-9)+\]|\\d)[+*]\))");
  std::string text(expression);
  for (auto open = text.find('('); open != std::string::npos; open = text.find('(', open + 1)) {
    if (const auto group = text.substr(open, text.find(')', open) - open + 1); separated.matches(group)) {
      text.replace(open, group.size(), "(x)");
    }
  }
  std::vector<bool> repeats = {false};  // whether each open group contains a repetition
  bool in_class = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (in_class || text[i] == '[') {
      in_class = text[i] != ']';
    } else if (text[i] == '(') {
      repeats.push_back(false);
    } else if (text[i] == ')' && repeats.size() > 1) {
      const bool inner = repeats.back();
      repeats.pop_back();
      const bool repeated = unbounded_repetition_length(text, i + 1) > 0;
      if (inner && repeated) return true;
      repeats.back() = repeats.back() || inner || repeated;
    } else if (unbounded_repetition_length(text, i) > 0) {
      repeats.back() = true;
    }
  }
  return false;
}

void check_constraints(const AppBuilder& builder) {
  for (const auto& constraint : builder.document.array_at("constraints")) {
    const auto& attribute = *constraint.as_array()->front().as_string();
    if (attribute == backend::deployed_attribute && !is_constrained_in_source(builder, attribute)) continue;
    check_constraint(builder, constraint);
  }
}

}  // namespace herdc::marathon
