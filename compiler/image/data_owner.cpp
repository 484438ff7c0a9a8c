#include "compiler/image/data_owner.h"

#include <algorithm>

#include "compiler/base/text.h"
#include "compiler/dockerfile/parse.h"

namespace herdc::image {
namespace {

namespace field = schema::field;
using model::Declaration;
using model::Model;

bool is_number(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), is_digit);
}

/// The last USER of a Dockerfile of the user's own, if its last stage has one.
std::optional<ProcessUser> last_user(const Model& model, const model::Files& named) {
  std::optional<ProcessUser> found;
  for (const auto id : named.files) {
    const auto& file = model.files[id];
    if (file.path != named.path) continue;
    for (const auto& instruction : dockerfile::last_stage(file.bytes)) {
      if (instruction.keyword != "USER" || instruction.words.empty()) continue;
      const auto& [text, range] = instruction.words.front();
      found = {text, Span{file.source, static_cast<std::uint32_t>(range.begin),
                          static_cast<std::uint32_t>(range.end)}};
    }
  }
  return found;
}

std::optional<ProcessUser> own_user(const Model& model, const Declaration& image) {
  if (const auto* user = model::find_text(image, field::image::user))
    return ProcessUser{*user, model::place(image, field::image::user)};
  const auto* own = image.find(field::image::dockerfile);
  return own == nullptr ? std::nullopt : last_user(model, *own->get<model::Files>());
}

}  // namespace

bool is_numeric_user(std::string_view user) {
  const auto parts = split(user, ":");
  return parts.size() <= 2 && std::all_of(parts.begin(), parts.end(), is_number);
}

std::optional<ProcessUser> process_user(const Model& model, const Declaration& declaration) {
  const bool app = declaration.kind == schema::BlockType::app;
  const auto user_field = app ? field::app::user : field::service::user;
  if (const auto* user = model::find_text(declaration, user_field))
    return ProcessUser{*user, model::place(declaration, user_field)};
  auto id = model::reference(declaration, app ? field::app::image : field::service::image);
  while (model[id].kind == schema::BlockType::image) {
    if (auto user = own_user(model, model[id])) return user;
    const auto* base = model[id].find(field::image::base);
    if (base == nullptr) break;
    id = *base->get<model::DeclId>();
  }
  return std::nullopt;
}

std::vector<Span> places_of_owner(const Model& model, const Declaration& declaration) {
  std::vector<Span> places;
  const bool app = declaration.kind == schema::BlockType::app;
  const bool says = model::find_text(declaration, app ? field::app::user : field::service::user) != nullptr;
  const auto* image = says ? nullptr : declaration.find(app ? field::app::image : field::service::image);
  while (image != nullptr) {
    places.push_back(image->span);
    const auto& named = model[*image->get<model::DeclId>()];
    const bool last = named.kind != schema::BlockType::image || own_user(model, named);
    image = last ? nullptr : named.find(field::image::base);
  }
  if (const auto user = process_user(model, declaration)) places.push_back(user->span);
  return places;
}

std::string data_owner(const Model& model, const Declaration& declaration) {
  const auto user = process_user(model, declaration);
  if (!user || !is_numeric_user(user->text)) return "";
  return user->text.find(':') == std::string::npos ? user->text + ":0" : user->text;
}

}  // namespace herdc::image
