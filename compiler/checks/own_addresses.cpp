#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/base/spelling.h"
#include "compiler/base/text.h"
#include "compiler/checks/reading.h"
#include "compiler/checks/rules.h"
#include "compiler/diagnostics/replacing.h"
#include "compiler/model/ports.h"

namespace herdc::checks {
namespace {

using model::Declaration;
using model::Model;
using model::Value;
namespace field = schema::field;

constexpr std::array<std::string_view, 5> for_http = {"http", "https", "web", "api", "ui"};

/// And not as a part of a longer one, or of a digest.
bool has_number(std::string_view text, std::string_view number) {
  const auto goes_on = [&](std::size_t at) {
    return at < text.size() && (is_letter(text[at]) || is_digit(text[at]));
  };
  for (auto at = text.find(number); at != std::string_view::npos; at = text.find(number, at + 1))
    if (!goes_on(at - 1) && !goes_on(at + number.size())) return true;
  return false;
}

/// Whether a number is written somewhere in it, be it in a file that it names.
bool mentions(const Model& model, const Value& value, const std::string& number) {
  const auto in = [&](const Value& part) { return mentions(model, part, number); };
  if (const auto* list = value.get<model::List>()) return std::any_of(list->begin(), list->end(), in);
  if (const auto* map = value.get<model::Map>())
    return std::any_of(map->begin(), map->end(), [&](const auto& entry) { return in(entry.second); });
  if (const auto* table = value.get<model::PerHost>())
    return std::any_of(table->values.begin(), table->values.end(),
                       [&](const auto& row) { return in(row.second); });
  if (const auto* record = value.get<model::Record>())
    return std::any_of(record->fields.begin(), record->fields.end(),
                       [&](const auto& entry) { return in(entry.second); });
  if (const auto* named = value.get<model::Files>())
    return std::any_of(named->files.begin(), named->files.end(),
                       [&](model::InputFileId id) { return has_number(model.files[id].bytes, number); });
  const auto text = model::scalar_text(value);
  return text && has_number(*text, number);
}

/// What its program is told, or its image holds: everything but where it is asked.
bool is_told(const Model& model, const Declaration& service, std::int64_t port) {
  auto told = with_bases(model, service.find(field::service::image));
  told.push_back(&service);
  return std::any_of(told.begin(), told.end(), [&](const Declaration* declaration) {
    return std::any_of(declaration->fields.begin(), declaration->fields.end(), [&](const auto& entry) {
      const bool asked = entry.field == field::service::health || entry.field == field::service::ports;
      return !asked && mentions(model, entry.value, std::to_string(port));
    });
  });
}

class Addresses {
 public:
  Addresses(const Model& model, DiagnosticSink& sink) : model_(model), sink_(sink) {}

  void check(const Declaration& service) {
    if (model::text(service, field::service::network) != "bridge") return;
    // An address alone may say where the process listens itself; a scheme says whom it asks, and so does the
    // name of the service that has the port.
    each_text(service, [&](std::string_view name, const std::string& text, const Value& value) {
      const auto number = model::own_port_in(text);
      if (number && (text.find("://") != std::string::npos || names_owner(name, *number)))
        look_for_owner(service, *number, value);
    });
    for (const auto& [number, word] : model::asked_ports(service))
      if (!is_told(model_, service, number) && !look_for_owner(service, number, *word) &&
          is_known(model_, *service.find(field::service::image)))
        look_for_moved(service, number, *word);
  }

 private:
  /// CACHE_ADDR where the port is that of a service `cache` or `shop-cache`. A DB_ADDR is no other program's.
  bool names_owner(std::string_view variable, std::int64_t number) const {
    const auto about = replace_all(to_lower(variable.substr(0, variable.rfind('_'))), "_", "-");
    const auto services = model_.of_kind(schema::BlockType::service);
    return std::any_of(services.begin(), services.end(), [&](auto id) {
      return model::port_by(model_[id], field::port::listen, number) != nullptr &&
             (about.ends_with("db") ||
              fmt::format("-{}-", model_[id].name).find(fmt::format("-{}-", about)) != std::string::npos);
    });
  }

  /// Whether there is nothing more to say of it.
  bool look_for_owner(const Declaration& service, std::int64_t number, const Value& value) {
    if (model::port_by(service, field::port::listen, number) != nullptr) return true;
    if (const auto* own = model::port_by(service, field::port::machine, number)) {
      if (own->second.get<model::Record>()->find(field::port::listen) != nullptr)
        report(service, number, value, *own, "this port is published on the machine");
      return true;
    }
    for (const auto id : model_.of_kind(schema::BlockType::service))
      for (const auto place : {field::port::machine, field::port::listen})
        if (const auto* other = model::port_by(model_[id], place, number)) {
          sink_.report(catalog::own_address, value.span, service.path, number)
              .about(service.span)
              .with_note(other->second.span, "this port is published on the machine")
              .with_hint(fmt::format("`{0}.ports.{1}.endpoints` is where `{0}` listens", model_[id].path,
                                     other->first));
          return true;
        }
    return false;
  }

  /// A program may have a port for checks alone, which is published nowhere; that one mostly has the higher
  /// number. Below one for HTTP the service had its port, or somebody mistyped it.
  void look_for_moved(const Declaration& service, std::int64_t number, const Value& value) {
    constexpr std::int64_t near = 20;
    for (const auto& port : model::map(service, field::service::ports)) {
      const auto* listen = port.second.get<model::Record>()->find(field::port::listen);
      if (listen == nullptr || std::find(for_http.begin(), for_http.end(), port.first) == for_http.end())
        continue;
      const auto right = *listen->get<std::int64_t>();
      const bool mistyped = nearest(std::to_string(number), {std::to_string(right)}).has_value();
      if (number < right && (right - number <= near || mistyped))
        return report(service, number, value, port, "it listens here");
    }
  }

  void report(const Declaration& service, std::int64_t number, const Value& value,
              const model::Map::value_type& port, std::string note) {
    const auto listen = *port.second.get<model::Record>()->find(field::port::listen)->get<std::int64_t>();
    sink_.report(catalog::own_address, value.span, service.path, number)
        .about(service.span)
        .with_note(port.second.span, std::move(note))
        .with_hint(diagnostics::replacing(fmt::format("inside it is port {}", listen), std::to_string(number),
                                          std::to_string(listen)));
  }

  const Model& model_;
  DiagnosticSink& sink_;
};

}  // namespace

/// A container has a network of its own: `localhost` is the container, not its machine.
void own_addresses(const Model& model, DiagnosticSink& sink) {
  Addresses addresses(model, sink);
  for (const auto id : model.of_kind(schema::BlockType::service)) addresses.check(model[id]);
}

}  // namespace herdc::checks
