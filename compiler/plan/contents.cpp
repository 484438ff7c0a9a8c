#include "compiler/plan/contents.h"

#include <fmt/format.h>

#include "compiler/base/utf8.h"
#include "compiler/image/health.h"
#include "compiler/model/units.h"

namespace herdc::plan {
namespace {

namespace field = schema::field;
using Words = std::vector<std::string>;

const model::Declaration* declaration_of_step(const model::Model& model, const Step& step) {
  for (const auto& declaration : model.declarations) {
    const auto kind = declaration.kind;
    const bool has_contents = kind == schema::BlockType::app || kind == schema::BlockType::service ||
                              kind == schema::BlockType::image;
    if (has_contents && declaration.in_use && declaration.name == step.name &&
        schema::info(kind).name == step.kind)
      return &declaration;
  }
  return nullptr;
}

std::string text_of(const model::Value* value) {
  return value == nullptr ? "" : model::scalar_text(*value).value_or("");
}

std::string counted(const std::string& count, std::string_view one) {
  return fmt::format("{} {}{}", count, one, count == "1" ? "" : "s");
}

/// "port http 8080"; an app may leave the number to Marathon.
void add_ports(const model::Map& ports, Words& words) {
  Words texts;
  for (const auto* entry : model::in_written_order(ports)) {
    const auto& [name, port] = *entry;
    const auto number = text_of(port.get<model::Record>()->find(field::port::listen));
    texts.push_back(number.empty() ? name : name + " " + number);
  }
  if (!texts.empty()) words.push_back((texts.size() == 1 ? "port " : "ports ") + enumerate(texts));
}

std::string health_command(std::string_view command) {
  constexpr std::size_t longest = 60;
  return "health check " + utf8::shortened(command, longest);
}

std::string health_of_app(const model::Declaration& app) {
  const auto* health = model::record(app, field::app::health);
  if (health == nullptr) return "no health check";
  const auto command = text_of(health->find(field::app_health::command));
  const auto path = text_of(health->find(field::app_health::path));
  const auto protocol = text_of(health->find(field::app_health::protocol));
  if (!command.empty()) return health_command(command);
  return fmt::format("health check {} {}", protocol.empty() ? "MESOS_HTTP" : protocol,
                     path.empty() ? "/" : path);
}

/// Its own, or that of its image.
std::string health_of_service(const Side& side, const model::Declaration& service) {
  const auto* health = model::record(service, field::service::health);
  Words words;
  if (health != nullptr)
    for (const auto& word : *health->find(field::health::command)->get<model::List>())
      words.push_back(model::word(side.model, word));
  const auto image = model::reference(service, field::service::image);
  const auto command = health != nullptr ? join(words, " ") : image::health_command(side.images, image);
  return command.empty() ? "no health check" : health_command(command);
}

Words words_of_app(const model::Model& model, const model::Declaration& app) {
  const auto* image = app.find(field::app::image);
  Words words = {image == nullptr ? "no image" : "image " + model[*image->get<model::DeclId>()].path,
                 counted(text_of(app.find(field::app::instances)), "instance"),
                 counted(text_of(app.find(field::app::cpus)), "cpu"),
                 model::to_text(model::bytes(app, field::app::memory))};
  add_ports(model::map(app, field::app::ports), words);
  words.push_back(health_of_app(app));
  return words;
}

Words words_of_service(const Side& side, const model::Declaration& service) {
  const auto& model = side.model;
  Words words = {"image " + model[model::reference(service, field::service::image)].path,
                 counted(text_of(service.find(field::service::cpus)), "cpu"),
                 model::to_text(model::bytes(service, field::service::memory))};
  add_ports(model::map(service, field::service::ports), words);
  words.push_back(health_of_service(side, service));
  return words;
}

Words words_of_image(const model::Model& model, const model::Declaration& image) {
  if (const auto* dockerfile = image.find(field::image::dockerfile))
    return {"made by " + dockerfile->get<model::Files>()->path};
  Words words;
  if (const auto* base = image.find(field::image::base))
    words.push_back("built on " + model[*base->get<model::DeclId>()].path);
  const auto steps = model::list(image, field::image::steps).size();
  if (steps > 0) words.push_back(counted(std::to_string(steps), "step"));
  return words;
}

}  // namespace

std::string contents_of_new(const Side& before, const Side& after, const Step& step) {
  if (step.action != Action::add) return "";
  const auto* declaration = declaration_of_step(after.model, step);
  if (declaration == nullptr || declaration_of_step(before.model, step) != nullptr) return "";
  switch (declaration->kind) {
    case schema::BlockType::app:
      return join(words_of_app(after.model, *declaration), ", ");
    case schema::BlockType::service:
      return join(words_of_service(after, *declaration), ", ");
    default:
      return declaration->library ? "" : join(words_of_image(after.model, *declaration), ", ");
  }
}

}  // namespace herdc::plan
