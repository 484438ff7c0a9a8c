#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/frontend/eval/access.h"
#include "compiler/frontend/eval/conversion.h"
#include "compiler/frontend/eval/data_values.h"
#include "compiler/frontend/eval/fields.h"
#include "compiler/frontend/eval/hosts.h"
#include "compiler/frontend/eval/string_builder.h"
#include "compiler/frontend/syntax/units.h"
#include "compiler/model/validation/quantity.h"
#include "compiler/model/validation/string_types.h"
#include "compiler/model/validation/type_names.h"
#include "compiler/support/base/text.h"
#include "compiler/support/diagnostics/replacing.h"

namespace herdc::sema {

using diagnostics::replacing;
using schema::Scalar;

namespace {

/// Returns the literal for a quantity such as "64 megabytes", "2g" or "90 sec"; "" if the unit is unknown.
std::string intended_quantity(std::string_view digits, std::string_view unit, Scalar scalar) {
  auto intended = syntax::intended_units(unit);
  std::erase_if(intended,
                [&](std::string_view u) { return u.ends_with('B') == (scalar == Scalar::duration); });
  return intended.empty() ? "" : fmt::format("{}{}", digits, intended.front());
}

/// Returns the literal of type `scalar` that `text` resembles; "" if there is none.
std::string intended_literal(std::string_view text, Scalar scalar) {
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
  if (scalar == Scalar::bytes || scalar == Scalar::size_limit || scalar == Scalar::duration) {
    return intended_quantity(digits, unit, scalar);
  }
  const bool fits = unit.empty() && (scalar == Scalar::number || digits.find('.') == std::string_view::npos);
  return fits ? std::string(digits) : "";
}

/// Returns the name of the port in `ports` that listens on `number`; "" if there is none.
std::string port_name_for(const EvalResult& ports, const Value& number) {
  const auto* map = ports ? ports->get<model::Map>() : nullptr;
  if (map == nullptr || number.get<std::int64_t>() == nullptr) return "";
  for (const auto& [name, port] : *map) {
    if (const auto* record = port.get<model::Record>()) {
      if (const auto* listen = record->find(schema::field::port::listen);
          listen != nullptr && *listen->get<std::int64_t>() == *number.get<std::int64_t>()) {
        return name;
      }
    }
  }
  return "";
}

Suggestion literal_suggestion(std::string_view text, Scalar scalar) {
  const auto literal = intended_literal(text, scalar);
  if (literal.empty()) return "";
  const bool may_be_octal = text.size() > 1 && text[0] == '0' && is_digit(text[1]);
  return diagnostics::safe_if(
      literal == text && !may_be_octal,
      replacing(fmt::format("{}`{}`", literal == text ? "remove the quotes: " : "write ", literal),
                fmt::format("\"{}\"", text), literal));
}

/// Removes the last element of a list literal whose source is `text`.
diagnostics::Fix duplicate_host_fix(const Value& list, const std::string& text, const SourceMap& sources) {
  const auto* items = list.get<model::List>();
  if (items == nullptr) return {};
  const auto same = [&](const Value& item) { return item.span.known() && sources.text(item.span) == text; };
  const auto found = std::find_if(items->rbegin(), items->rend(), same);
  return found == items->rend() ? diagnostics::Fix{} : diagnostics::removal_fix(found->span);
}

}  // namespace

EvalResult Conversion::convert_scalar(const Value& value, Scalar scalar) {
  if (scalar == Scalar::hosts) return convert_hosts(value);
  if (scalar == Scalar::endpoint) return convert_endpoint(value);
  if (scalar == Scalar::any) return check_plain_data(value) ? EvalResult(value) : std::nullopt;
  if (scalar == Scalar::scalar) return convert_any_scalar(value);
  if (scalar == Scalar::env_value) return convert_env_value(value);
  if (scalar == Scalar::text && value.get<model::SecretString>() != nullptr) return convert_any_scalar(value);
  if (scalar == Scalar::text && value.lines != nullptr) return value;
  if (const auto typed = read_as(value, scalar)) return convert_scalar(*typed, scalar);
  if ((scalar == Scalar::number || takes_integer(scalar)) && may_group_thousands(value)) {
    report_wrong_type(value, describe_scalar_type(scalar))
        .with_hint("the separator may mark thousands or decimals; write 1500 or 1.5, not 1,500");
    return std::nullopt;
  }
  if (const auto* text = value.get<std::string>()) {  // A string from a data file is reported there.
    return ev_.files().is_data(value.span) ? for_element(name_, value.span).convert_string(*text, scalar)
                                           : convert_string(*text, scalar);
  }
  const auto* integer = value.get<std::int64_t>();
  const bool fits =
      (scalar == Scalar::boolean && value.get<bool>()) || (scalar == Scalar::integer && integer) ||
      (scalar == Scalar::number && (integer || value.get<Decimal>())) ||
      ((scalar == Scalar::bytes || scalar == Scalar::size_limit) && value.get<model::Bytes>()) ||
      (scalar == Scalar::count_limit && integer) ||
      (scalar == Scalar::duration && value.get<model::Duration>()) ||
      (scalar == Scalar::port_number && integer) || (scalar == Scalar::host && value.get<HostId>());
  if (!fits) {
    report_wrong_scalar(value, scalar);
    return std::nullopt;
  }
  return check_range(value, scalar);
}

void Conversion::report_wrong_scalar(const Value& value, Scalar scalar) {
  auto& diagnostic = report_wrong_type(value, describe_scalar_type(scalar));
  const auto span = diagnostic.span;
  const bool number = value.get<std::int64_t>() != nullptr || value.get<Decimal>() != nullptr;
  const auto written = ev_.sources().text(span);
  const bool literal = !written.empty() && std::all_of(written.begin(), written.end(), is_digit);
  const auto* integer = value.get<std::int64_t>();
  const bool small_number = integer == nullptr || *integer < 64;
  if ((scalar == Scalar::size_limit || scalar == Scalar::count_limit) && integer != nullptr &&
      *integer == -1) {
    diagnostic.with_hint("use \"unlimited\" for no limit")
        .with_safe_fix("write `\"unlimited\"`", span, "\"unlimited\"", written == "-1");
  } else if ((scalar == Scalar::bytes || scalar == Scalar::size_limit) && number) {
    diagnostic.with_hint("a size needs a unit: B, KiB, MiB, GiB, TiB")
        .with_fix(literal ? diagnostics::replacement_fix({span.file, span.end, span.end},
                                                         small_number ? "GiB" : "MiB")
                          : diagnostics::Fix{});
  }
  if (scalar == Scalar::text && value.get<model::Map>() != nullptr) {
    diagnostic.with_hint("use `to_yaml(x)` or `to_json(x)` to format a map as a string");
  }
  if (scalar == Scalar::restart) {
    diagnostic.with_hint("write \"always\", \"no\", \"unless-stopped\" or \"on-failure\"");
  }
  if (scalar == Scalar::duration && number) {
    diagnostic.with_hint("a duration needs a unit: ms, s, min, h, d")
        .with_fix(literal ? diagnostics::replacement_fix({span.file, span.end, span.end}, "s")
                          : diagnostics::Fix{});
  }
  if (number && scalar == Scalar::port_name && frame_.instance.valid()) {
    const auto ports = schema::find_field(ev_.instance(frame_.instance).kind(), "ports");
    const auto name = ports ? port_name_for(evaluate_field(ev_, frame_.instance, *ports), value) : "";
    const auto quoted = fmt::format("\"{}\"", name);
    if (name.empty()) {
      diagnostic.with_hint("refer to a port by the name that it has in `ports { NAME = … }`");
    } else {
      diagnostic.with_hint(fmt::format("the port with this number is named {}", quoted))
          .with_fix("write " + quoted, quoted);
    }
  } else if (number && (scalar == Scalar::text ||
                        (is_string_type(scalar) && validate_string_type(scalar, written).empty()))) {
    // For a param, the error may be in the param's type instead, so the fix is not safe.
    const bool param = frame_.instance.valid() && find_below(*ev_.instance(frame_.instance).decl, name_,
                                                             NameEntry::Kind::param) != nullptr;
    diagnostic.with_hint("add quotes")
        .with_fix({"add quotes", literal && !param, {{diagnostic.span, fmt::format("\"{}\"", written)}}});
  }
}

/// Rejects negative quantities and invalid ports, and turns an integer into a decimal for the type `number`.
EvalResult Conversion::check_range(const Value& value, Scalar scalar) {
  const auto* integer = value.get<std::int64_t>();
  const auto report_range = [&](std::string_view expected) -> EvalResult {
    auto& diagnostic = report(catalog::out_of_range, span_, name_, expected, describe(value));
    if (scalar == Scalar::port_number && name_ == "host_port" && *integer == 0) {  // Marathon's `hostPort`
      diagnostic.with_hint("omit it to let the scheduler choose a port")
          .with_fix(diagnostics::removal_fix(diagnostic.span));
    }
    return std::nullopt;
  };
  if (scalar == Scalar::port_number && (*integer < 1 || *integer > 65535)) {
    return report_range("a port from 1 to 65535");
  }
  if (scalar == Scalar::count_limit && *integer < 0) return report_range("zero or more, or \"unlimited\"");
  if (const auto* bytes = value.get<model::Bytes>(); bytes != nullptr && bytes->count < 0) {
    return report_range("zero or more");
  }
  if (const auto* time = value.get<model::Duration>(); time != nullptr && time->milliseconds < 0) {
    return report_range("zero or more");
  }
  if (scalar == Scalar::number && integer != nullptr) {
    const auto decimal = Decimal::from_integer(*integer);
    return decimal ? EvalResult(Value{*decimal, span_}) : report_range("at most 9223372036854");
  }
  return value;
}

/// Converts the value of an environment variable, label or argument. It keeps its type, except that a host
/// becomes its name, and a secret a template. Lowering decides whether the field can hold a template.
EvalResult Conversion::convert_any_scalar(const Value& value) {
  if (value.get<std::string>() != nullptr) return value;
  if (auto text = string_form(ev_, value)) {
    return value.get<HostId>() == nullptr ? value : Value{std::move(*text), value.span};
  }
  if (const auto* text = value.get<model::SecretString>()) {
    for (const auto secret : text->secrets) ev_.record_read(secret, span_);
    return value;
  }
  if (auto text = template_of(ev_, value, span_)) {
    return model::make_shared_value(std::move(*text), value.span);
  }
  if (value.get<model::Bytes>() != nullptr || value.get<model::Duration>() != nullptr) {
    report_no_string_form(ev_, value, span_, frame_);
    return std::nullopt;
  }
  auto& diagnostic = report_wrong_type(value, describe_scalar_type(Scalar::scalar));
  if (value.get<model::List>() != nullptr) {
    diagnostic.with_hint(
        "use `join(list, \",\")` to turn a list into a string, or `list[0]` for its first element");
  }
  explain_address(ev_, value, frame_, diagnostic);
  return std::nullopt;
}

/// Also accepts a secret, which stays a reference that Marathon or the service's script resolves.
EvalResult Conversion::convert_env_value(const Value& value) {
  const auto* id = value.get<DeclId>();
  if (id == nullptr || ev_.instance(*id).kind() != schema::BlockType::secret) {
    return convert_any_scalar(value);
  }
  ev_.record_read(*id, span_);
  return Value{*id, span_};
}

/// Reads a file or directory, relative to the source file.
EvalResult Conversion::convert_files(const std::string& path, Scalar scalar) {
  auto& inputs = ev_.files();
  auto files = scalar == Scalar::dockerfile  ? inputs.read_dockerfile(path, span_, frame_.module)
               : scalar == Scalar::directory ? inputs.find_directory(path, span_, frame_.module)
                                             : inputs.read_path(path, span_, frame_.module);
  if (files) return model::make_shared_value(std::move(*files), span_);
  report(catalog::missing_input, span_, path, files.failure().message)
      .with_hint(inputs.suggest_path(path, span_, frame_.module));
  return std::nullopt;
}

/// Reports a string where another type is expected, and suggests the literal that it resembles.
EvalResult Conversion::report_wrong_string(const std::string& text, Scalar scalar) {
  auto& diagnostic =
      report(catalog::wrong_type, span_, name_, describe_scalar_type(scalar), describe(Value{text, span_}))
          .with_hint(literal_suggestion(text, scalar));
  if (name_ == "generate" && frame_.instance.valid() &&
      ev_.instance(frame_.instance).kind() == schema::BlockType::secret) {
    diagnostic.with_hint(
        "write `generate = true`; `herdc secret set NAME < FILE` stores the value of a file");
  }
  return std::nullopt;
}

EvalResult Conversion::convert_string(const std::string& text, Scalar scalar) {
  const bool limit = scalar == Scalar::count_limit || scalar == Scalar::size_limit;
  if (scalar == Scalar::text || (limit && text == "unlimited")) return Value{text, span_};
  if (scalar == Scalar::file || scalar == Scalar::dockerfile || scalar == Scalar::directory) {
    return convert_files(text, scalar);
  }
  if (scalar == Scalar::bytes || scalar == Scalar::duration || scalar == Scalar::port_number) {
    auto data = parse_quantity(text);
    if (!data || std::holds_alternative<Decimal>(*data)) return report_wrong_string(text, scalar);
    return convert_scalar(Value{std::move(*data), span_}, scalar);
  }
  if (scalar == Scalar::host) {
    const auto host = find_host(ev_, text, span_, frame_);
    return host ? EvalResult(Value{*host, span_}) : std::nullopt;
  }
  if (!is_string_type(scalar)) return report_wrong_string(text, scalar);
  const auto problem = validate_string_type(scalar, text);
  if (problem.empty()) return Value{text, span_};
  if (ev_.sink().has_syntax_error_in(span_)) return std::nullopt;
  auto& diagnostic = report(catalog::bad_text, span_, text, string_type_name(scalar), problem)
                         .with_hint(foreign_interpolation(text));
  if (scalar == Scalar::path && !text.empty() && is_letter(text.front())) {
    diagnostic.with_fix({fmt::format("write `/{}`", text), false, {{span_, "/" + text, text}}});
  }
  return std::nullopt;
}

/// Converts patterns, hosts, machines and lists of these to a list of hosts. In a param the value stays
/// unchanged, because its hosts may not be defined yet.
EvalResult Conversion::convert_hosts(const Value& value) {
  // A job may name a scheduler instead; see model/schedulers.h.
  if (const auto* id = value.get<DeclId>();
      id != nullptr && !schema::defines_hosts(ev_.instance(*id).kind()) && name_ == "on" &&
      frame_.instance.valid() && ev_.instance(frame_.instance).kind() == schema::BlockType::job) {
    ev_.record_read(*id, span_);
    return Value{*id, span_};
  }
  if (!ev_.context().resolve_hosts) return value;
  std::vector<HostId> found;
  if (!collect_hosts(value, found)) return std::nullopt;
  const auto& hosts = ev_.hosts();
  model::List list;
  std::set<HostId> seen;
  for (const auto host : found) {
    if (hosts[host].is_retired) continue;
    if (!seen.insert(host).second) {
      report(catalog::duplicate_host, span_, hosts[host].name)
          .with_fix(duplicate_host_fix(value, "\"" + hosts[host].name + "\"", ev_.sources()));
      return std::nullopt;
    }
    list.push_back(Value{host, ev_.provenance().derive(span_, {hosts[host].span, value.span})});
  }
  return model::make_shared_value(std::move(list), span_);
}

bool Conversion::collect_hosts(const Value& value, std::vector<HostId>& found) {
  const auto here = span_of(value);
  if (const auto* host = value.get<HostId>()) {
    found.push_back(*host);
    return true;
  }
  if (const auto* list = value.get<model::List>()) {
    return std::all_of(list->begin(), list->end(), [&](const Value& item) {
      return for_element(name_, here).collect_hosts(item, found);
    });
  }
  if (const auto* id = value.get<DeclId>();
      id != nullptr && schema::defines_hosts(ev_.instance(*id).kind())) {
    ev_.record_read(*id, span_);
    const auto hosts = read_hosts(ev_, *id);
    const auto hosts_field = *schema::hosts_field(ev_.instance(*id).kind());
    if (const auto known = evaluate_field(ev_, *id, hosts_field); !known || known->is_none()) {
      return false;  // reported
    }
    found.insert(found.end(), hosts.begin(), hosts.end());
    return true;
  }
  const auto* text = value.get<std::string>();
  if (text == nullptr) {
    for_element("on", span_).report_wrong_type(value, "machines, hosts or a host pattern");
    return false;
  }
  const auto names = expand_pattern(ev_, *text, here, frame_);
  if (!names) return false;
  return std::all_of(names->begin(), names->end(), [&](const std::string& name) {
    const auto host = find_host(ev_, name, here, frame_, names->size() > 1);
    if (host) found.push_back(*host);
    return host.has_value();
  });
}

/// Returns whether `text` is the path of an existing port, such as "shop.ports.http".
bool Conversion::names_port(const std::string& text) {
  const auto parts = split(text, ".");
  if (parts.size() != 3 || parts[1] != "ports") return false;
  const auto* member = ev_.instances().visible_member(parts[0], frame_);
  if (member == nullptr || !member->single.valid()) return false;
  const auto row = schema::find_field(ev_.instance(member->single).kind(), parts[1]);
  const auto ports = row ? evaluate_field(ev_, member->single, *row) : EvalResult{};
  const auto* map = ports ? ports->get<model::Map>() : nullptr;
  return map != nullptr && map->contains(parts[2]);
}

/// Accepts a port that belongs to a service or an app.
EvalResult Conversion::convert_endpoint(const Value& value) {
  const auto* port = value.get<model::Record>();
  if (port != nullptr && port->shape == schema::BlockType::port && port->owner.valid()) return value;
  auto& diagnostic =
      report(catalog::wrong_type, span_, name_, "a port of a service or an app", describe(value));
  const auto* text = value.get<std::string>();
  if (const auto* id = value.get<DeclId>()) {
    diagnostic.with_hint(fmt::format("select one of its ports: `{}.ports.NAME`", ev_.instance(*id).path));
  } else if (text != nullptr && names_port(*text)) {
    diagnostic.with_hint(diagnostics::replacing(fmt::format("refer to a port without quotes: `{}`", *text),
                                                fmt::format("\"{}\"", *text), *text));
  } else if (text != nullptr && ev_.instances().visible_member(*text, frame_) != nullptr) {
    diagnostic.with_hint(fmt::format("select one of its ports, without quotes: `{}.ports.NAME`", *text));
  } else {
    diagnostic.with_hint("for a server outside this cluster, write `servers = [\"10.0.0.9:8080\"]`");
  }
  return std::nullopt;
}

/// Checks a value of type `any`, which must not contain references or files. The backend checks the rest.
bool Conversion::check_plain_data(const Value& value) {
  // A shared list is visited once for each occurrence, so each visit costs a step.
  if (!ev_.budget().spend_step(span_)) return false;
  if (const auto* text = value.get<std::string>()) return ev_.budget().spend_bytes(text->size(), span_);
  const auto here = span_of(value);
  if (!check_field_is_set(ev_, name_, value, here, frame_)) return false;
  if (const auto* list = value.get<model::List>()) {
    return std::all_of(list->begin(), list->end(),
                       [&](const Value& item) { return for_element(name_, here).check_plain_data(item); });
  }
  if (const auto* map = value.get<model::Map>()) {
    return std::all_of(map->begin(), map->end(), [&](const auto& item) {
      return for_element(item.first, here).check_plain_data(item.second);
    });
  }
  // The raw block of an app or a job can name the image of a sidecar.
  if (const auto* id = value.get<DeclId>(); id != nullptr && name_ == "image" && frame_.instance.valid()) {
    using enum schema::BlockType;
    const auto named = ev_.instance(*id).kind(), owner = ev_.instance(frame_.instance).kind();
    if ((named == image || named == base) && (owner == app || owner == job)) return true;
  }
  const bool is_reference = value.get<DeclId>() != nullptr || value.get<model::Record>() != nullptr ||
                            value.get<model::Files>() != nullptr ||
                            value.get<model::SecretString>() != nullptr;
  if (is_reference) {
    report_wrong_type(value, "a string, number, bool, size or duration, or a list or map of these");
  }
  return !is_reference;
}

}  // namespace herdc::sema
