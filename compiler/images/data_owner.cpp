#include "compiler/images/data_owner.h"

#include <algorithm>

#include "compiler/model/tables.h"
#include "compiler/model/views.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::image {
namespace {

using model::Declaration;
using model::Model;

bool is_number(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), is_digit);
}

/// Returns the last USER in the target stage of a user-written Dockerfile, if any.
std::optional<ProcessUser> last_user(const Model& model, model::ImageView image) {
  const auto stage = model::target_stage(model, model.id_of(*image));
  std::optional<ProcessUser> found;
  for (const auto& instruction : stage->instructions) {
    if (instruction.keyword != "USER" || instruction.words.empty()) continue;
    const auto& [text, range] = instruction.words.front();
    found = {text, Span{stage->source, static_cast<std::uint32_t>(range.begin),
                        static_cast<std::uint32_t>(range.end)}};
  }
  return found;
}

}  // namespace

std::optional<ProcessUser> process_user(const Model& model, const Declaration& declaration) {
  const model::Workload workload(declaration);
  if (const auto user = workload.user()) return ProcessUser{*user, user.span()};
  for (auto reference = workload.image(); reference;) {
    const auto image = model::as<model::ImageView>(model, reference);
    if (const auto user = image.user()) return ProcessUser{*user, user.span()};
    if (image.dockerfile()) {
      if (auto user = last_user(model, image)) return user;
    }
    // A name would be as stable as the digest, but only the host can look it up.
    if (const auto* settings = model::settings_of(model, *reference);
        settings && is_numeric_user(settings->user)) {
      return ProcessUser{settings->user, model[*reference].span};
    }
    reference = image.base();
  }
  return std::nullopt;
}

bool is_numeric_user(std::string_view user) {
  const auto parts = split(user, ":");
  return parts.size() <= 2 && std::all_of(parts.begin(), parts.end(), is_number);
}

Span data_owner_span(const Model& model, const Declaration& declaration) {
  const auto user = process_user(model, declaration);
  return user ? user->span : Span{};
}

std::string data_owner(const Model& model, const Declaration& declaration) {
  const auto user = process_user(model, declaration);
  if (!user || !is_numeric_user(user->text)) return "";
  return user->text.find(':') == std::string::npos ? user->text + ":0" : user->text;
}

}  // namespace herdc::image
