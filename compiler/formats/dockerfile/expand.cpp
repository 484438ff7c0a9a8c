#include "compiler/formats/dockerfile/expand.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "compiler/support/base/text.h"

namespace herdc::dockerfile {
namespace {

constexpr std::size_t max_expansion_bytes = 64 * 1024;
constexpr std::size_t max_pattern_operand_bytes = 512;  // Matching takes up to cubic time.
constexpr int max_expansion_depth = 64;

/// Returns the lengths of the prefixes of `text` that `pattern`, with `*` and `?`, matches, in ascending
/// order.
std::vector<std::size_t> matching_prefixes(std::string_view pattern, std::string_view text) {
  std::vector<std::size_t> lengths = {0};
  for (const char c : pattern) {
    if (lengths.empty()) break;
    std::vector<std::size_t> next;
    if (c == '*') {
      for (auto length = lengths.front(); length <= text.size(); ++length) next.push_back(length);
    } else {
      for (const auto length : lengths) {
        if (length < text.size() && (c == '?' || c == text[length])) next.push_back(length + 1);
      }
    }
    lengths = std::move(next);
  }
  return lengths;
}

std::string without_prefix(const std::string& value, std::string_view pattern, bool longest) {
  const auto lengths = matching_prefixes(pattern, value);
  return lengths.empty() ? value : value.substr(longest ? lengths.back() : lengths.front());
}

std::string reversed(std::string_view text) {
  return {text.rbegin(), text.rend()};
}

std::string with_replacement(std::string_view value, std::string_view pattern, std::string_view replacement,
                             bool all) {
  std::string result;
  while (!value.empty()) {
    const auto lengths = matching_prefixes(pattern, value);
    const auto length = lengths.empty() ? 0 : lengths.back();
    result += length == 0 ? value.substr(0, 1) : replacement;
    value.remove_prefix(std::max<std::size_t>(length, 1));
    if (length > 0 && !all) break;
  }
  return result.append(value);
}

class Expander {
 public:
  Expander(std::string_view word, const VariableLookup& lookup, char escape, Unset unset)
      : rest_(word), lookup_(lookup), escape_(escape), unset_(unset) {}

  Result<std::string> run() {
    auto text = read_until('\0');
    if (!error_.empty()) return Failure{error_};
    return text;
  }

 private:
  /// Records the first error and skips the remaining input.
  std::string fail(std::string message) {
    if (error_.empty()) error_ = std::move(message);
    rest_ = {};
    return {};
  }

  bool accept(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  std::string take(std::size_t size) {
    const auto part = rest_.substr(0, size);
    rest_.remove_prefix(part.size());
    return std::string(part);
  }

  /// Reads up to and including `stop`, or to the end if `stop` is NUL.
  std::string read_until(char stop) {
    if (++depth_ > max_expansion_depth) return fail("the expression is nested too deeply");
    std::string text;
    while (stop == '\0' ? !rest_.empty() : !accept(stop)) {
      if (rest_.empty()) return fail(fmt::format("a closing `{}` is missing", stop));
      text += stop == '"' ? read_double_quoted_part() : read_part();
      if (text.size() > max_expansion_bytes) return fail("the result is too long");
    }
    --depth_;
    return text;
  }

  std::string read_part() {
    if (accept('$')) return read_variable();
    if (accept('"')) return read_until('"');
    if (accept('\'')) {
      const auto text = take(rest_.find('\''));
      return accept('\'') ? text : fail("a closing `'` is missing");
    }
    accept(escape_);
    return take(1);
  }

  std::string read_double_quoted_part() {
    if (accept('$')) return read_variable();
    if (rest_.size() > 1 && (rest_[1] == '"' || rest_[1] == '$' || rest_[1] == escape_)) accept(escape_);
    return take(1);
  }

  std::string read_name() {
    if (!rest_.empty() && std::string_view("@*#?-$!").find(rest_[0]) != std::string_view::npos) {
      return take(1);
    }
    const auto end = std::ranges::find_if_not(
        rest_, [&](char c) { return is_digit(c) || (!is_digit(rest_[0]) && (is_letter(c) || c == '_')); });
    return take(static_cast<std::size_t>(end - rest_.begin()));
  }

  std::string value_of(const std::string& name) const {
    return lookup_(name).value_or(unset_ == Unset::kept ? "${" + name + "}" : "");
  }

  std::string read_variable() {
    const bool braced = accept('{');
    const auto name = read_name();
    if (name.empty()) return braced ? fail("`${` is not followed by a name") : "$";
    if (!braced || accept('}')) return value_of(name);
    if (rest_.empty()) return fail("a closing `}` is missing");
    const auto operation = take(rest_.starts_with(':') ? 2 : 1);
    if (operation == "#" || operation == "%" || operation == "/") return read_edit(name, operation[0]);
    if (operation.find_first_of("-+?") == std::string::npos) {
      return fail(fmt::format("builders do not support the operator `{}`", operation));
    }
    const auto operand = read_until('}');
    const auto value = lookup_(name);
    const bool is_missing = !value || (operation.starts_with(':') && value->empty());
    if (operation.ends_with('+')) return is_missing ? "" : operand;
    if (!is_missing) return *value;
    return operation.ends_with('-') ? operand : fail(fmt::format("`{}` is not set", name));
  }

  /// Reads the rest of `${X#pattern}`, `${X%pattern}` or `${X/pattern/replacement}`.
  std::string read_edit(const std::string& name, char operation) {
    const bool doubled = accept(operation);
    const auto pattern = read_until(operation == '/' ? '/' : '}');
    const auto replacement = operation == '/' ? read_until('}') : "";
    const auto value = lookup_(name);
    if (!value) return value_of(name);
    if (std::max(value->size(), pattern.size()) > max_pattern_operand_bytes) {
      return fail("the value or the pattern is too long");
    }
    if (operation == '/') return with_replacement(*value, pattern, replacement, doubled);
    if (operation == '#') return without_prefix(*value, pattern, doubled);
    return reversed(without_prefix(reversed(*value), reversed(pattern), doubled));
  }

  std::string_view rest_;
  const VariableLookup& lookup_;
  char escape_;
  Unset unset_;
  int depth_ = 0;
  std::string error_;
};

}  // namespace

Result<std::string> expand(std::string_view word, const VariableLookup& lookup, char escape, Unset unset) {
  return Expander(word, lookup, escape, unset).run();
}

}  // namespace herdc::dockerfile
