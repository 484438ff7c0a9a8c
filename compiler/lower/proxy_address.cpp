#include "compiler/lower/proxy_address.h"

#include <algorithm>

#include "compiler/base/text.h"

namespace herdc::sema {
namespace {

using model::Declaration;
using model::Value;
namespace proxy = schema::field::proxy;
namespace service = schema::field::service;
namespace vip = schema::field::vip;

// Measured: 5 MB and next to nothing.
constexpr model::Bytes memory{64 << 20};
constexpr std::int64_t processes = 64;

Value words(const std::vector<std::string>& texts, Span span) {
  model::List list;
  for (const auto& text : texts) list.push_back(Value{text, span});
  return model::make_shared_value(std::move(list), span);
}

/// To add an address to the machine's interface, and to speak VRRP.
Value capabilities(Span span) {
  return model::make_shared_value(
      model::Record{schema::BlockType::capabilities,
                    {{schema::field::capabilities::add, words({"NET_ADMIN", "NET_RAW"}, span)}},
                    {},
                    ""},
      span);
}

Value machines(const model::Model& model, const Declaration& declaration,
               const ProvenanceRecorder& readings) {
  std::vector<std::string> addresses;
  auto span = model::place(declaration, proxy::on);
  for (const auto& host : model::list(declaration, proxy::on)) {
    const auto& machine = model.hosts[*host.get<model::HostId>()];
    addresses.push_back(machine.address);
    span = readings.derive(span, {machine.span});
  }
  return {join(addresses, ","), span};
}

/// The ports that have to answer on a machine that holds the address.
Value ports(const Declaration& declaration, const ProvenanceRecorder& readings) {
  auto result = std::to_string(model::integer(declaration, proxy::port));
  auto span = model::place(declaration, proxy::port);
  if (const auto* tls = model::record(declaration, proxy::tls)) {
    const auto& https = *tls->find(schema::field::tls::port);
    result += "," + std::to_string(*https.get<std::int64_t>());
    span = readings.derive(span, {model::place(declaration, proxy::tls), https.span});
  }
  return {std::move(result), span};
}

Value environment(const model::Model& model, const Declaration& declaration,
                  const ProvenanceRecorder& readings) {
  const auto& record = *model::record(declaration, proxy::vip);
  const auto span = model::place(declaration, proxy::vip);
  model::Map map;
  map["ADDRESS"] = *record.find(vip::address);
  map["MACHINES"] = machines(model, declaration, readings);
  map["CHECKS"] = ports(declaration, readings);
  if (const auto* group = record.find(vip::group)) map["GROUP_ID"] = *group;
  return model::make_shared_value(std::move(map), span);
}

}  // namespace

Declaration address_service(const model::Model& model, const Declaration& declaration,
                            const ProvenanceRecorder& readings) {
  const auto span = readings.derive(model::place(declaration, proxy::vip), {declaration.span});  // its name
  Declaration result;
  result.kind = schema::BlockType::service;
  result.name = declaration.name + "-address";
  result.path = declaration.path + "-address";
  result.span = span;
  result.owner = declaration.owner;
  result.valid = declaration.valid;
  result.fields = {
      {service::image, *model::record(declaration, proxy::vip)->find(vip::image), true},
      {service::on, *declaration.find(proxy::on), true},
      {service::memory, Value{memory, span}, true},
      {service::cpus, Value{Decimal::from_millionths(100'000), span}, true},
      {service::restart, Value{std::string("always"), span}, true},
      {service::network, Value{std::string("host"), span}, true},
      {service::env, environment(model, declaration, readings), true},
      {service::pids, Value{processes, span}, true},
      {service::stop_timeout, Value{model::Duration{10'000}, span}, true},
      {service::capabilities, capabilities(span), true},
  };
  std::sort(result.fields.begin(), result.fields.end(),
            [](const auto& a, const auto& b) { return a.field < b.field; });
  return result;
}

}  // namespace herdc::sema
