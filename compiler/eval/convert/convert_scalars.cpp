#include <fmt/format.h>

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/eval/convert/conversion.h"
#include "compiler/eval/convert/host_names.h"
#include "compiler/syntax/units.h"
#include "compiler/types/quantity.h"
#include "compiler/types/text_types.h"
#include "compiler/types/wording.h"

namespace herdc::sema {

using diagnostics::replacing;
using schema::Scalar;

namespace {

/// "64 megabytes", "2g", "90 sec": the literal that it stands for.
std::string quantity_meant(std::string_view digits, std::string_view unit, Scalar scalar) {
  auto meant = syntax::intended_units(unit);
  std::erase_if(meant, [&](std::string_view u) { return u.ends_with('B') == (scalar == Scalar::duration); });
  return meant.empty() ? "" : fmt::format("{}{}", digits, meant.front());
}

/// The literal that the text was meant to be; "" when nobody can tell.
std::string literal_in(std::string_view text, Scalar scalar) {
  if (scalar == Scalar::boolean) {
    if (text == "yes" || text == "on") return "true";
    return text == "no" || text == "off"       ? "false"
           : text == "true" || text == "false" ? std::string(text)
                                               : "";
  }
  const auto end = std::min(text.find_first_not_of("0123456789."), text.size());
  const auto digits = text.substr(0, end);
  auto unit = text.substr(end);
  unit.remove_prefix(std::min(unit.find_first_not_of(' '), unit.size()));
  if (!parse_quantity(digits)) return "";
  if (scalar == Scalar::bytes || scalar == Scalar::size_limit || scalar == Scalar::duration)
    return quantity_meant(digits, unit, scalar);
  const bool fits = unit.empty() && (scalar == Scalar::number || digits.find('.') == std::string_view::npos);
  return fits ? std::string(digits) : "";
}

/// The name of the port that the process listens on there; "" for none.
std::string port_of_number(const EvalResult& ports, const Value& number) {
  const auto* map = ports ? ports->get<model::Map>() : nullptr;
  if (map == nullptr || number.get<std::int64_t>() == nullptr) return "";
  for (const auto& [name, port] : *map)
    if (const auto* record = port.get<model::Record>())
      if (const auto* listen = record->find(schema::field::port::listen);
          listen != nullptr && *listen->get<std::int64_t>() == *number.get<std::int64_t>())
        return name;
  return "";
}

Suggestion meant_by(std::string_view text, Scalar scalar) {
  const auto literal = literal_in(text, scalar);
  if (literal.empty()) return "";
  const bool may_be_octal = text.size() > 1 && text[0] == '0' && is_digit(text[1]);
  return diagnostics::safe_if(
      literal == text && !may_be_octal,
      replacing(fmt::format("{}`{}`", literal == text ? "write it without quotes: " : "write ", literal),
                fmt::format("\"{}\"", text), literal));
}

}  // namespace

EvalResult Conversion::convert_scalar(const Value& value, Scalar scalar) {
  if (scalar == Scalar::hosts) return convert_hosts(value);
  if (scalar == Scalar::endpoint) return convert_endpoint(value);
  if (scalar == Scalar::any) return is_open_value(value) ? EvalResult(value) : std::nullopt;
  if (scalar == Scalar::scalar) return convert_any_scalar(value);
  if (scalar == Scalar::env_value) return convert_env_value(value);
  if (const auto* text = value.get<std::string>())  // of a data file: it is mended there
    return evaluator_.files().is_data(value.span) ? at(what_, value.span).convert_text(*text, scalar)
                                                  : convert_text(*text, scalar);
  const auto* integer = value.get<std::int64_t>();
  const bool fits =
      (scalar == Scalar::boolean && value.get<bool>()) || (scalar == Scalar::integer && integer) ||
      (scalar == Scalar::number && (integer || value.get<Decimal>())) ||
      ((scalar == Scalar::bytes || scalar == Scalar::size_limit) && value.get<model::Bytes>()) ||
      (scalar == Scalar::count_limit && integer) ||
      (scalar == Scalar::duration && value.get<model::Duration>()) ||
      (scalar == Scalar::port_number && integer) || (scalar == Scalar::host && value.get<HostId>());
  if (!fits) {
    wrong_scalar(value, scalar);
    return std::nullopt;
  }
  return in_range(value, scalar);
}

void Conversion::wrong_scalar(const Value& value, Scalar scalar) {
  auto& diagnostic = report_wrong_type(value, scalar_title(scalar));
  const auto place = diagnostic.span;
  const bool number = value.get<std::int64_t>() != nullptr || value.get<Decimal>() != nullptr;
  const auto written = evaluator_.sources().text(place);
  const bool literal = !written.empty() && std::all_of(written.begin(), written.end(), is_digit);
  const auto* integer = value.get<std::int64_t>();
  const bool few = integer == nullptr || *integer < 64;
  if ((scalar == Scalar::size_limit || scalar == Scalar::count_limit) && integer != nullptr && *integer == -1)
    diagnostic.with_hint("without a limit it is \"unlimited\"")
        .with_safe_fix("write `\"unlimited\"`", place, "\"unlimited\"", written == "-1");
  else if ((scalar == Scalar::bytes || scalar == Scalar::size_limit) && number)
    diagnostic.with_hint("numbers of bytes carry a unit: B, KiB, MiB, GiB, TiB")
        .with_fix(literal
                      ? diagnostics::replacement_fix({place.file, place.end, place.end}, few ? "GiB" : "MiB")
                      : diagnostics::Fix{});
  if (scalar == Scalar::restart)
    diagnostic.with_hint("write \"always\", \"no\", \"unless-stopped\" or \"on-failure\"");
  if (scalar == Scalar::duration && number)
    diagnostic.with_hint("durations carry a unit: ms, s, min, h, d")
        .with_fix(literal ? diagnostics::replacement_fix({place.file, place.end, place.end}, "s")
                          : diagnostics::Fix{});
  if (number && scalar == Scalar::port_name && frame_.entity.valid()) {
    const auto ports = schema::find_field(evaluator_.entity(frame_.entity).blueprint->kind, "ports");
    const auto name = ports ? port_of_number(evaluator_.field(frame_.entity, *ports), value) : "";
    const auto quoted = fmt::format("\"{}\"", name);
    if (name.empty())
      diagnostic.with_hint("a port is named here, as in `ports { NAME = … }`");
    else
      diagnostic.with_hint(fmt::format("the port with this number is {}", quoted))
          .with_fix("write " + quoted, quoted);
  } else if (number && (scalar == Scalar::text ||
                        (is_text_type(scalar) && text_type_problem(scalar, written).empty()))) {
    // The type of a param may be what is wrong.
    const bool param = frame_.entity.valid() && find_below(*evaluator_.entity(frame_.entity).blueprint, what_,
                                                           NameEntry::Kind::param) != nullptr;
    diagnostic.with_hint("write it in quotes")
        .with_fix(
            {"write it in quotes", literal && !param, {{diagnostic.span, fmt::format("\"{}\"", written)}}});
  }
}

/// Numbers become exact decimals; nothing in a field is negative.
EvalResult Conversion::in_range(const Value& value, Scalar scalar) {
  const auto* integer = value.get<std::int64_t>();
  const auto refuse = [&](std::string_view wanted) -> EvalResult {
    auto& diagnostic = report(catalog::out_of_range, place_, what_, wanted, describe(value));
    if (scalar == Scalar::port_number && what_ == "host_port" && *integer == 0)  // Marathon's `hostPort`
      diagnostic.with_hint("where any port will do, none is written")
          .with_fix(diagnostics::removal_fix(diagnostic.span));
    return std::nullopt;
  };
  if (scalar == Scalar::port_number && (*integer < 1 || *integer > 65535))
    return refuse("a port from 1 to 65535");
  if (scalar == Scalar::count_limit && *integer < 0) return refuse("zero or more, or \"unlimited\"");
  if (const auto* bytes = value.get<model::Bytes>(); bytes != nullptr && bytes->count < 0)
    return refuse("zero or more");
  if (const auto* time = value.get<model::Duration>(); time != nullptr && time->milliseconds < 0)
    return refuse("zero or more");
  if (scalar == Scalar::number && integer != nullptr) {
    const auto decimal = Decimal::from_integer(*integer);
    return decimal ? EvalResult(Value{*decimal, place_}) : refuse("below ten million million");
  }
  return value;
}

/// What an environment variable, a label or an argument may be. It keeps its type; of a host it is the name.
EvalResult Conversion::convert_any_scalar(const Value& value) {
  if (value.get<std::string>() != nullptr) return value;
  if (auto text = evaluator_.text_form(value))
    return value.get<HostId>() == nullptr ? value : Value{std::move(*text), value.span};
  const auto* id = value.get<DeclId>();
  const bool secret = id != nullptr && evaluator_.entity(*id).blueprint->kind == schema::BlockType::secret;
  if (secret || value.get<model::Bytes>() != nullptr || value.get<model::Duration>() != nullptr) {
    evaluator_.no_text_form(value, place_, frame_);
    return std::nullopt;
  }
  report_wrong_type(value, scalar_title(Scalar::scalar))
      .with_hint(value.get<model::List>() != nullptr
                     ? "`join(list, \",\")` makes one text of a list, and `list[0]` is its first element"
                     : "");
  return std::nullopt;
}

/// A secret stays what it is: a reference, which Marathon resolves.
EvalResult Conversion::convert_env_value(const Value& value) {
  const auto* id = value.get<DeclId>();
  if (id == nullptr || evaluator_.entity(*id).blueprint->kind != schema::BlockType::secret)
    return convert_any_scalar(value);
  evaluator_.record_read(*id, place_);
  return Value{*id, place_};
}

/// A file or directory beside the source that names it.
EvalResult Conversion::convert_files(const std::string& path, Scalar scalar) {
  auto& known = evaluator_.files();
  auto files = scalar == Scalar::dockerfile ? known.find_context(path, place_, frame_.home)
                                            : known.find(path, place_, frame_.home);
  if (files) return model::make_shared_value(std::move(*files), place_);
  report(catalog::missing_input, place_, path, files.failure().message)
      .with_hint(known.near(path, place_, frame_.home));
  return std::nullopt;
}

/// Text where something else is wanted, with the way to write that if the text says it.
EvalResult Conversion::wrong_text(const std::string& text, Scalar scalar) {
  report(catalog::wrong_type, place_, what_, scalar_title(scalar), describe(Value{text, place_}))
      .with_hint(meant_by(text, scalar));
  return std::nullopt;
}

EvalResult Conversion::convert_text(const std::string& text, Scalar scalar) {
  const bool limit = scalar == Scalar::count_limit || scalar == Scalar::size_limit;
  if (scalar == Scalar::text || (limit && text == "unlimited")) return Value{text, place_};
  if (scalar == Scalar::file || scalar == Scalar::dockerfile) return convert_files(text, scalar);
  if (scalar == Scalar::bytes || scalar == Scalar::duration || scalar == Scalar::port_number) {
    auto data = parse_quantity(text);
    if (!data || std::holds_alternative<Decimal>(*data)) return wrong_text(text, scalar);
    return convert_scalar(Value{std::move(*data), place_}, scalar);
  }
  if (scalar == Scalar::host) {
    const auto host = find_host(evaluator_, text, place_, frame_);
    return host ? EvalResult(Value{*host, place_}) : std::nullopt;
  }
  if (!is_text_type(scalar)) return wrong_text(text, scalar);
  const auto problem = text_type_problem(scalar, text);
  if (problem.empty()) return Value{text, place_};
  if (evaluator_.sink().has_syntax_error_in(place_)) return std::nullopt;
  auto& diagnostic = report(catalog::bad_text, place_, text, text_type_title(scalar), problem)
                         .with_hint(foreign_interpolation(text));
  if (scalar == Scalar::path && !text.empty() && is_letter(text.front()))
    diagnostic.with_fix({fmt::format("write `/{}`", text), false, {{place_, "/" + text, text}}});
  return std::nullopt;
}

}  // namespace herdc::sema
