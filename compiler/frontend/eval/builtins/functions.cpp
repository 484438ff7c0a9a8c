#include "compiler/frontend/eval/builtins/functions.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/frontend/eval/builtins/arithmetic.h"
#include "compiler/frontend/eval/builtins/call_context.h"
#include "compiler/frontend/eval/builtins/documents.h"
#include "compiler/frontend/eval/builtins/operators.h"
#include "compiler/frontend/eval/builtins/special_forms.h"
#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/eval/expressions.h"
#include "compiler/frontend/eval/string_builder.h"
#include "compiler/frontend/resolve/functions.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/validation/string_types.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::sema {

namespace {

using ast::Operator;
using model::Bytes;
using model::Duration;
using model::List;
using model::Map;

// Strings

/// Reports `join(",", list)` and returns true, if that is the call.
bool report_swapped_join_arguments(const CallContext& call) {
  if (call[0].get<std::string>() == nullptr || call[1].get<model::List>() == nullptr) return false;
  const auto separator = call.node.arguments[0].span, list = call.node.arguments[1].span;
  const std::string first(call.ev.sources().text(list)), second(call.ev.sources().text(separator));
  call.ev.report(call.frame, catalog::wrong_argument, separator, "join", "a list", describe(call.ev, call[0]))
      .with_hint(fmt::format("the list comes first: `join({}, {})`", first, second))
      .with_fix({"swap the arguments", false, {{separator, first}, {list, second}}});
  return true;
}

EvalResult builtin_join(const CallContext& call) {
  if (report_swapped_join_arguments(call)) return std::nullopt;
  const auto* list = call.list(0);
  const auto* separator = list == nullptr ? nullptr : call.string(1);
  if (list == nullptr || separator == nullptr) return std::nullopt;
  StringBuilder result(call.ev);
  for (const auto& item : *list) {
    if (!result.add(item, call.node.arguments[0].span, call.frame)) return std::nullopt;
    if (&item != &list->back()) result.add(*separator, call[1].span);
  }
  return std::move(result).finish(call.span);
}

EvalResult builtin_split(const CallContext& call) {
  const auto* text = call.string(0);
  const auto* separator = text == nullptr ? nullptr : call.string(1);
  if (text == nullptr || separator == nullptr) return std::nullopt;
  if (separator->empty()) return call.wrong_argument(1, "a non-empty string");
  model::List list;
  for (auto& part : split(*text, *separator)) list.push_back(Value{std::move(part), call.span});
  return call.result(std::move(list));
}

EvalResult builtin_replace(const CallContext& call) {
  const auto* text = call.string(0);
  const auto* from = text == nullptr ? nullptr : call.string(1);
  const auto* to = from == nullptr ? nullptr : call.string(2);
  if (text == nullptr || from == nullptr || to == nullptr) return std::nullopt;
  if (from->empty()) return call.wrong_argument(1, "a non-empty string");
  if (!call.spend_bytes(text->size() / from->size() * to->size())) return std::nullopt;
  return call.string_result(replace_all(*text, *from, *to));
}

EvalResult builtin_upper(const CallContext& call) {
  const auto* text = call.string(0);
  return text == nullptr ? std::nullopt : call.string_result(to_upper(*text));
}

EvalResult builtin_lower(const CallContext& call) {
  const auto* text = call.string(0);
  return text == nullptr ? std::nullopt : call.string_result(to_lower(*text));
}

/// Escapes all but the unreserved characters. Source: RFC 3986, sections 2.1 and 2.3.
std::string percent_encoded(std::string_view text) {
  std::string result;
  for (const char c : text) {
    result += is_letter(c) || is_digit(c) || c == '-' || c == '.' || c == '_' || c == '~'
                  ? std::string(1, c)
                  : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return result;
}

EvalResult builtin_url_encode(const CallContext& call) {
  if (const auto text = string_form(call.ev, call[0])) return call.string_result(percent_encoded(*text));
  auto secret = template_of(call.ev, call[0], call.span);
  if (!secret) return call.wrong_argument(0, "a string or a secret");
  secret->text = model::filter_template(secret->text, "url", percent_encoded);
  return call.spend_bytes(secret->text.size()) ? string_value(call.ev, std::move(*secret), call.span)
                                               : std::nullopt;
}

EvalResult builtin_pad(const CallContext& call) {
  const auto* number = call.integer(0);
  const auto* width = number == nullptr ? nullptr : call.integer(1);
  if (number == nullptr || width == nullptr) return std::nullopt;
  if (*number < 0) return call.wrong_argument(0, "a non-negative integer");
  if (*width < 1 || *width > 18) return call.wrong_argument(1, "a width from 1 to 18");
  return call.string_result(fmt::format("{:0{}}", *number, *width));
}

template <class Test>
EvalResult test_strings(const CallContext& call, Test test) {
  const auto* text = call.string(0);
  const auto* part = text == nullptr ? nullptr : call.string(1);
  return text == nullptr || part == nullptr ? std::nullopt : call.result(test(*text, *part));
}

EvalResult builtin_contains(const CallContext& call) {
  return test_strings(
      call, [](const std::string& t, const std::string& p) { return t.find(p) != std::string::npos; });
}

EvalResult builtin_starts_with(const CallContext& call) {
  return test_strings(call, [](const std::string& t, const std::string& p) { return t.starts_with(p); });
}

EvalResult builtin_ends_with(const CallContext& call) {
  return test_strings(call, [](const std::string& t, const std::string& p) { return t.ends_with(p); });
}

// Lists and maps

EvalResult builtin_count(const CallContext& call) {
  if (const auto* list = call[0].get<List>()) return call.result(static_cast<std::int64_t>(list->size()));
  if (const auto* map = call[0].get<Map>()) return call.result(static_cast<std::int64_t>(map->size()));
  if (const auto* text = call[0].get<std::string>()) {
    return call.result(static_cast<std::int64_t>(utf8::length(*text)));
  }
  return call.wrong_argument(0, "a list, a map or a string");
}

EvalResult builtin_sum(const CallContext& call) {
  const auto* list = call.list(0);
  if (list == nullptr) return std::nullopt;
  if (list->empty()) return call.result(std::int64_t{0});
  const auto& first = list->front();
  if (!first.get<std::int64_t>() && !first.get<Decimal>() && !first.get<model::Bytes>() &&
      !first.get<model::Duration>()) {
    return call.wrong_argument(0, "a list of numbers, sizes or durations");
  }
  Value total = list->front();
  for (std::size_t i = 1; i < list->size(); ++i) {
    auto next = apply_operator(Operator::add, total, (*list)[i]);
    if (const auto* error = std::get_if<ArithmeticError>(&next)) {
      return *error == ArithmeticError::inexact
                 ? call.inexact()
                 : call.wrong_argument(0, "numbers, sizes or durations of the same type");
    }
    total.data = std::get<Value::Data>(next);
  }
  return call.result(total.data);
}

/// Returns the minimum or maximum, as selected by `op`, of one list or of all arguments.
EvalResult extreme(const CallContext& call, Operator op) {
  const List all =
      call.size() == 1 && call[0].get<List>() != nullptr ? *call[0].get<List>() : List(call.arguments);
  if (all.empty()) return call.wrong_argument(0, "a non-empty list");
  const auto* best = &all.front();
  for (const auto& item : all) {
    const auto better = apply_operator(op, item, *best);
    const auto* data = std::get_if<Value::Data>(&better);
    if (data == nullptr) {
      return call.wrong_argument(0, "numbers, strings, sizes or durations of the same type");
    }
    if (std::get<bool>(*data)) best = &item;
  }
  return call.result(best->data);
}

EvalResult builtin_min(const CallContext& call) {
  return extreme(call, Operator::less);
}

EvalResult builtin_max(const CallContext& call) {
  return extreme(call, Operator::greater);
}

EvalResult builtin_distinct(const CallContext& call) {
  const auto* list = call.list(0);
  if (list == nullptr) return std::nullopt;
  if (contains_secret(call.ev, call[0])) return call.wrong_argument(0, "a list without secrets");
  List result;
  for (const auto& item : *list) {
    if (!call.spend_bytes(result.size())) {
      return std::nullopt;  // The quadratic comparisons count against the byte limit.
    }
    const bool known = std::any_of(result.begin(), result.end(),
                                   [&](const Value& v) { return values_equal(call.ev, v, item); });
    if (!known) result.push_back(item);
  }
  return call.result(std::move(result));
}

/// Sorts strings and hosts in natural order (`a9` before `a10`), and everything else by value.
EvalResult builtin_sort(const CallContext& call) {
  const auto* list = call.list(0);
  if (list == nullptr) return std::nullopt;
  if (contains_secret(call.ev, call[0])) return call.wrong_argument(0, "a list without secrets");
  List result = *list;
  bool failed = false;
  std::stable_sort(result.begin(), result.end(), [&](const Value& a, const Value& b) {
    const auto left = a.get<std::int64_t>() != nullptr ? std::nullopt : string_form(call.ev, a);
    const auto right = b.get<std::int64_t>() != nullptr ? std::nullopt : string_form(call.ev, b);
    if (left && right && a.get<Decimal>() == nullptr) return natural_less(*left, *right);
    const auto less = apply_operator(Operator::less, a, b);
    const auto* data = std::get_if<Value::Data>(&less);
    failed |= data == nullptr;
    return data != nullptr && std::get<bool>(*data);
  });
  return failed ? call.wrong_argument(0, "numbers, strings, hosts, sizes or durations of the same type")
                : call.result(std::move(result));
}

EvalResult builtin_flatten(const CallContext& call) {
  const auto* list = call.list(0);
  if (list == nullptr) return std::nullopt;
  List result;
  for (const auto& item : *list) {
    const auto* inner = item.get<List>();
    if (inner == nullptr) return call.wrong_argument(0, "a list of lists");
    if (!call.spend_bytes(inner->size() * value_cost)) return std::nullopt;
    result.insert(result.end(), inner->begin(), inner->end());
  }
  return call.result(std::move(result));
}

EvalResult builtin_concat(const CallContext& call) {
  List result;
  for (std::size_t i = 0; i < call.size(); ++i) {
    const auto* list = call.list(i);
    if (list == nullptr || !call.spend_bytes(list->size() * value_cost)) return std::nullopt;
    result.insert(result.end(), list->begin(), list->end());
  }
  return call.result(std::move(result));
}

/// Merges maps; later arguments take precedence.
EvalResult builtin_merge(const CallContext& call) {
  Map result;
  std::uint32_t next = 0;
  for (std::size_t i = 0; i < call.size(); ++i) {
    const auto* map = call.map(i);
    if (map == nullptr || !call.spend_bytes(map->size() * value_cost)) return std::nullopt;
    for (const auto* entry : model::in_written_order(*map)) {
      model::set_entry(result, entry->first, entry->second, next);
    }
  }
  return call.result(std::move(result));
}

EvalResult builtin_keys(const CallContext& call) {
  const auto* map = call.map(0);
  if (map == nullptr) return std::nullopt;
  List result;
  for (const auto& [key, value] : *map) result.push_back(Value{key, call.span});
  return call.result(std::move(result));
}

EvalResult builtin_values(const CallContext& call) {
  const auto* map = call.map(0);
  if (map == nullptr) return std::nullopt;
  List result;
  for (const auto& [key, value] : *map) result.push_back(value);
  return call.result(std::move(result));
}

EvalResult builtin_get(const CallContext& call) {
  const auto* map = call.map(0);
  if (map == nullptr) return std::nullopt;
  const auto key = string_form(call.ev, call[1]);
  if (!key) return call.wrong_argument(1, "a key");
  const auto found = map->find(*key);
  return found == map->end() ? call[2] : found->second;
}

EvalResult fold_bools(const CallContext& call, bool stop) {
  const auto* list = call.list(0);
  if (list == nullptr) return std::nullopt;
  bool result = !stop;
  for (const auto& item : *list) {
    const auto* truth = item.get<bool>();
    if (truth == nullptr) return call.wrong_argument(0, "a list of bools");
    if (*truth == stop) result = stop;
  }
  return call.result(result);
}

EvalResult builtin_any(const CallContext& call) {
  return fold_bools(call, true);
}

EvalResult builtin_all(const CallContext& call) {
  return fold_bools(call, false);
}

// Numbers

std::optional<std::pair<std::int64_t, std::int64_t>> division_operands(const CallContext& call) {
  const auto* dividend = call.integer(0);
  const auto* divisor = dividend == nullptr ? nullptr : call.integer(1);
  if (dividend == nullptr || divisor == nullptr) return std::nullopt;
  if (*divisor != 0 && *divisor != -1) return std::pair{*dividend, *divisor};
  if (*divisor == 0) {
    call.ev.report(call.frame, catalog::division_by_zero, call.span);
  } else {
    call.wrong_argument(1, "a divisor other than -1");
  }
  return std::nullopt;
}

/// Rounds towards negative infinity, so that `mod` is never negative for a positive divisor.
EvalResult builtin_div(const CallContext& call) {
  const auto numbers = division_operands(call);
  if (!numbers) return std::nullopt;
  const auto [a, b] = *numbers;
  return call.result(a / b - ((a % b != 0) && ((a < 0) != (b < 0)) ? 1 : 0));
}

EvalResult builtin_mod(const CallContext& call) {
  const auto numbers = division_operands(call);
  if (!numbers) return std::nullopt;
  const auto [a, b] = *numbers;
  return call.result(a % b + ((a % b != 0) && ((a < 0) != (b < 0)) ? b : 0));
}

EvalResult builtin_floor(const CallContext& call) {
  if (call[0].get<std::int64_t>() != nullptr) return call.result(call[0].data);
  const auto* number = call.argument<Decimal>(0, "a number");
  return number == nullptr ? std::nullopt : call.result(number->floor());
}

EvalResult builtin_ceil(const CallContext& call) {
  if (call[0].get<std::int64_t>() != nullptr) return call.result(call[0].data);
  const auto* number = call.argument<Decimal>(0, "a number");
  return number == nullptr ? std::nullopt : call.result(number->floor() + (number->is_integer() ? 0 : 1));
}

/// Returns the smallest majority of a list or of a number of members.
EvalResult builtin_quorum(const CallContext& call) {
  if (const auto* list = call[0].get<List>()) {
    return call.result(static_cast<std::int64_t>(list->size() / 2 + 1));
  }
  const auto* number = call[0].get<std::int64_t>();
  if (number == nullptr || *number < 1) {
    return call.wrong_argument(0, "a list or a positive number of members");
  }
  return call.result(*number / 2 + 1);
}

EvalResult whole_units(const CallContext& call, std::int64_t count, std::int64_t unit) {
  if (count % unit != 0) return call.inexact();
  return call.result(count / unit);
}

EvalResult builtin_mib(const CallContext& call) {
  const auto* bytes = call.argument<Bytes>(0, "a size");
  return bytes == nullptr ? std::nullopt : whole_units(call, bytes->count, 1 << 20);
}

EvalResult builtin_seconds(const CallContext& call) {
  const auto* time = call.argument<Duration>(0, "a duration");
  return time == nullptr ? std::nullopt : whole_units(call, time->milliseconds, 1000);
}

EvalResult builtin_cidr_host(const CallContext& call) {
  const auto* network = call.string(0);
  const auto* number = network == nullptr ? nullptr : call.integer(1);
  if (network == nullptr || number == nullptr) return std::nullopt;
  if (!validate_string_type(schema::Scalar::cidr, *network).empty()) {
    return call.wrong_argument(0, "a network such as \"10.0.0.0/24\"");
  }
  std::uint64_t address = 0;
  const auto slash = network->find('/');
  for (const auto& part : split(network->substr(0, slash), ".")) {
    address = address * 256 + static_cast<std::uint64_t>(Decimal::parse(part)->floor());
  }
  const auto free_bits = 32 - Decimal::parse(network->substr(slash + 1))->floor();
  const std::uint64_t hosts = std::uint64_t{1} << free_bits;
  if (*number < 0 || static_cast<std::uint64_t>(*number) >= hosts) {
    return call.wrong_argument(1, fmt::format("a number from 0 to {}", hosts - 1));
  }
  const std::uint64_t result = address / hosts * hosts + static_cast<std::uint64_t>(*number);
  return call.string_result(
      fmt::format("{}.{}.{}.{}", result >> 24, (result >> 16) & 255, (result >> 8) & 255, result & 255));
}

// Data files

EvalResult read_data_file(const CallContext& call, DataFormat format) {
  const auto* path = call.string(0);
  if (path == nullptr) return std::nullopt;
  const auto span = call[0].span.known() ? call[0].span : call.span;
  auto data = call.ev.files().read_data(*path, format, span, call.frame.module);
  if (data) return std::move(*data);
  call.ev.report(call.frame, catalog::missing_input, span, *path, data.failure().message);
  return std::nullopt;
}
EvalResult builtin_yaml(const CallContext& call) {
  return read_data_file(call, DataFormat::yaml);
}
EvalResult builtin_csv(const CallContext& call) {
  return read_data_file(call, DataFormat::csv);
}
EvalResult builtin_json(const CallContext& call) {
  return read_data_file(call, DataFormat::json);
}

EvalResult builtin_to_yaml(const CallContext& call) {
  return format_document(call.ev, call[0], DataFormat::yaml, call.span, call.frame);
}
EvalResult builtin_to_json(const CallContext& call) {
  return format_document(call.ev, call[0], DataFormat::json, call.span, call.frame);
}

struct Builtin {
  std::string_view name;
  EvalResult (*apply)(const CallContext& call);
};

constexpr std::array builtins = {
    Builtin{"join", builtin_join},
    Builtin{"split", builtin_split},
    Builtin{"replace", builtin_replace},
    Builtin{"upper", builtin_upper},
    Builtin{"lower", builtin_lower},
    Builtin{"url_encode", builtin_url_encode},
    Builtin{"pad", builtin_pad},
    Builtin{"contains", builtin_contains},
    Builtin{"starts_with", builtin_starts_with},
    Builtin{"ends_with", builtin_ends_with},
    Builtin{"count", builtin_count},
    Builtin{"sum", builtin_sum},
    Builtin{"min", builtin_min},
    Builtin{"max", builtin_max},
    Builtin{"distinct", builtin_distinct},
    Builtin{"sort", builtin_sort},
    Builtin{"flatten", builtin_flatten},
    Builtin{"concat", builtin_concat},
    Builtin{"merge", builtin_merge},
    Builtin{"keys", builtin_keys},
    Builtin{"values", builtin_values},
    Builtin{"get", builtin_get},
    Builtin{"any", builtin_any},
    Builtin{"all", builtin_all},
    Builtin{"div", builtin_div},
    Builtin{"mod", builtin_mod},
    Builtin{"floor", builtin_floor},
    Builtin{"ceil", builtin_ceil},
    Builtin{"quorum", builtin_quorum},
    Builtin{"mib", builtin_mib},
    Builtin{"seconds", builtin_seconds},
    Builtin{"cidr_host", builtin_cidr_host},
    Builtin{"yaml", builtin_yaml},
    Builtin{"json", builtin_json},
    Builtin{"csv", builtin_csv},
    Builtin{"to_yaml", builtin_to_yaml},
    Builtin{"to_json", builtin_to_json},
};

}  // namespace

EvalResult evaluate_call(Evaluator& ev, const ast::Call& call, Span span, const Frame& frame) {
  const auto& name = call.function.text;
  const auto* signature = find_function(name);
  if (signature == nullptr || call.arguments.size() < signature->min_arguments ||
      call.arguments.size() > signature->max_arguments) {
    return std::nullopt;
  }
  if (name == "exists") return evaluate_exists(ev, call.arguments[0], frame);
  if (name == "at") return evaluate_at(ev, call.arguments[0], call.arguments[1], frame);
  if (name == "unordered") return evaluate_unordered(ev, call.arguments[0], frame);
  if (name == "template") return evaluate_template(ev, call, frame);
  if (name == "artifact") return evaluate_artifact(ev, call.arguments[0], span, frame);

  auto* dependencies = ev.context().dependencies;
  const auto earlier_reads = dependencies == nullptr ? 0 : std::ssize(dependencies->reads);
  List arguments;
  for (const auto& argument : call.arguments) {
    auto value = evaluate(ev, argument, frame);
    if (value && !is_container(*value)) ev.provenance().add_condition(*value);
    if (value) arguments.push_back(std::move(*value));
  }
  if (arguments.size() != call.arguments.size()) return std::nullopt;
  if (dependencies != nullptr && (name == "count" || name == "quorum")) {  // a number is no address
    auto& reads = dependencies->reads;
    const auto uses_address = [](const Read& read) { return read.port.has_value(); };
    reads.erase(std::remove_if(reads.begin() + earlier_reads, reads.end(), uses_address), reads.end());
  }
  const auto builtin = std::ranges::find(builtins, name, &Builtin::name);
  HERDC_ASSERT(builtin != builtins.end(), "each function signature has an implementation");
  auto value = builtin->apply({ev, frame, call, span, arguments});
  ev.provenance().derive_new_elements(value, span);
  return value;
}

}  // namespace herdc::sema
