#include "compiler/backend/pxe/publishers.h"

#include <algorithm>

#include "compiler/model/topology/servers.h"

namespace herdc::pxe {
namespace {

using model::make_shared_value;
using model::Value;

Value image_command(const char* command, Span span) {
  return make_shared_value(
      model::List{Value{std::string("/usr/local/sbin/herd-image"), span}, Value{std::string(command), span}},
      span);
}

Value publisher_health(Span span) {
  namespace field = schema::field::health;
  const auto seconds = [&](std::int64_t count) { return Value{model::Duration{count * 1000}, span}; };
  return make_shared_value(model::Record{schema::BlockType::health,
                                         {{field::command, image_command("health", span)},
                                          {field::interval, seconds(10)},
                                          {field::timeout, seconds(10)},
                                          {field::retries, Value{std::int64_t{3}, span}},
                                          {field::start_period, seconds(900)}},
                                         {},
                                         ""},
                           span);
}

model::Declaration publisher(const model::Model& model, const model::Declaration& block, model::DeclId image,
                             Value mount, Span span) {
  namespace field = schema::field::service;
  const auto& name = model[image].name;
  const auto build = model.builds.find(name);
  const model::Map env = {{"IMAGE_NAME", Value{name, span}},
                          {"IMAGE_ID", Value{build == model.builds.end() ? "" : build->second.id, span}}};
  model::Declaration service;
  service.kind = schema::BlockType::service;
  service.name = topology::publisher_name(model, image);
  service.path = block.path + "-" + name;
  service.span = span;
  service.owner = block.owner;
  service.fields = {{field::image, Value{image, span}, true},
                    {field::on, *model::PxeView(block).on().raw(), true},
                    {field::entrypoint, image_command("serve", span), true},
                    {field::user, Value{std::string("0:0"), span}, true},
                    {field::env, make_shared_value(env, span), true},
                    {field::mounts, make_shared_value(model::Map{{"/mnt", std::move(mount)}}, span), true},
                    {field::health, publisher_health(span), true},
                    {field::network, Value{std::string("none"), span}, true},
                    {field::memory, *model::PxeView(block).memory().raw(), true},
                    {field::cpus, *model::PxeView(block).cpus().raw(), true},
                    {field::pids, Value{std::int64_t{64}, span}, true},
                    {field::restart, Value{std::string("always"), span}, true},
                    {field::stop_timeout, Value{model::Duration{10'000}, span}, true}};
  return service;
}

}  // namespace

model::Map add_publishers(model::Model& model, model::DeclId pxe, const std::vector<Role>& roles,
                          ProvenanceGraph* provenance) {
  const model::Declaration block = model[pxe];
  std::map<model::DeclId, Span> references;  // by image
  for (const auto& role : roles) references.emplace(role.image, role.os);
  model::Map mounts;
  for (const auto& [image, reference] : references) {
    const auto span =
        provenance == nullptr ? block.span : provenance->derive(block.span, std::vector{reference});
    const auto volume = topology::add_state_volume(model, block, "-" + model[image].name, span);
    mounts["/srv/images/" + model[image].name] = topology::mount_of(volume, span, true);
    const auto service =
        model.declarations.push(publisher(model, block, image, topology::mount_of(volume, span), span));
    model.runners[service] = pxe;
    model.edges.push_back({service, image, model::EdgeKind::builds, reference});
  }
  return mounts;
}

}  // namespace herdc::pxe
