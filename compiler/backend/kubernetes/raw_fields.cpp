// Converts `kubernetes { … }`, the API fields that have no field in herdc, and merges it into the objects.

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/backend/kubernetes/builder.h"
#include "compiler/images/release.h"
#include "compiler/model/host_paths.h"
#include "compiler/support/base/text.h"

namespace herdc::kubernetes {
namespace {

using model::AnyView;

/// The position of a value in the block: its key, and the key of the map or the list around that.
struct Position {
  std::string_view key, parent;

  bool is_user_data() const {
    return parent == "annotations" || parent == "labels" || parent == "nodeSelector";
  }
};

diagnostics::Diagnostic& report(const Builder& builder, Span span, std::string_view key,
                                std::string_view problem) {
  return builder.sink.report(catalog::invalid_kubernetes_field, span, key, problem);
}

/// Reports what the `baseline` Pod Security Standard forbids and no field of herdc allows.
void check_host_access(const Builder& builder, AnyView value, Position at) {
  constexpr auto switches =
      std::to_array<std::string_view>({"hostIPC", "hostNetwork", "hostPID", "hostProcess", "privileged"});
  const auto word = value.as_string();
  const bool is_on = std::ranges::count(switches, at.key) > 0 && value.as<bool>().is_true();
  if (is_on || (at.key == "procMount" && word == "Unmasked") || (at.key == "type" && word == "Unconfined")) {
    builder.sink
        .report(catalog::weakened_isolation, value.span(),
                fmt::format("`{}`", at.key == "type" ? at.parent : at.key))
        .with_hint("grant only what the program needs, with `capabilities`, `mounts` and `network`");
  }
  if (at.parent != "hostPath" || at.key != "path" || !word) return;
  auto parts = split(*word, "/");
  std::erase_if(parts, [](const auto& part) { return part.empty() || part == "."; });
  if (model::is_system_path("/" + join(parts, "/"))) {
    builder.sink.report(catalog::dangerous_path, value.span(), *word)
        .with_hint("use a dedicated directory, for example below /srv or the mount point of a disk");
  }
}

Document convert(const Builder& builder, AnyView value, Position at) {
  const auto span = value.span();
  if (!value) return Document::null(span);
  if (const auto map = value.as_map()) {
    auto object = Document::object(span);
    for (const auto& [key, member] : map) object.put(key, convert(builder, member, {key, at.key}));
    return object;
  }
  if (const auto list = value.as_list()) {
    auto array = Document::array(span);
    for (const auto item : list) array.add(convert(builder, item, at));
    return array;
  }
  if (at.is_user_data() && value.text()) return text(*value.text(), span);
  check_host_access(builder, value, at);
  if (const auto id = value.as<model::DeclId>()) {  // evaluation allows no other reference
    return text(image::deployed_reference(builder.cluster.images, *id), span);
  }
  if (const auto word = value.as_string()) {
    if (at.key == "image" || at.parent == "image") {
      builder.sink.report(catalog::image_in_setting, span, at.key)
          .with_hint("declare the image with `image` or `base`, and use that name without quotes");
    }
    return text(*word, span);
  }
  if (const auto flag = value.as<bool>(); flag.exists()) return Document::boolean(*flag, span);
  if (const auto number = value.as<std::int64_t>()) return Document::integer(*number, span);
  if (const auto number = value.as<Decimal>()) return Document::number(*number, span);
  if (const auto size = value.as<model::Bytes>()) return quantity(*size, span);
  if (const auto duration = value.as<model::Duration>()) return builder.seconds(duration, 0);
  return text(model::word(builder.model, *value), span);  // a host
}

/// Returns whether launch.sh or other objects depend on the value that herdc generates for `key`.
bool is_fixed(std::string_view key) {
  return key == "apiVersion" || key == "kind" || key == "name" || key == "namespace" || key == "image" ||
         key.starts_with("app.kubernetes.io/");
}

/// Removes the generated members that the API does not accept together with those of `added`.
void remove_alternatives(Document::Object& existing, const Document& added) {
  static const std::vector<std::vector<std::string>> groups = {
      {"exec", "grpc", "httpGet", "sleep", "tcpSocket"}, {"value", "valueFrom"}};
  const auto is_added = [&](const std::string& name) { return added.as_object()->contains(name); };
  for (const auto& group : groups) {
    for (const auto& name : group) {
      if (!is_added(name) && std::ranges::any_of(group, is_added)) existing.erase(name);
    }
  }
  if (added.string_at("type") == "Recreate") existing.erase("rollingUpdate");
  if (const auto kept = existing.find("rollingUpdate"); kept != existing.end() && is_added("type")) {
    kept->second.extra_origins.push_back(added.as_object()->at("type").span);
  }
}

void merge(const Builder& builder, Document& existing, Document added, std::string_view key);

/// Merges items with the same `name`, and appends the others. Mounts of one volume all have its name.
void merge_items(const Builder& builder, Document::Array& existing, Document::Array added,
                 std::string_view key) {
  const auto identity = key == "volumeMounts" ? "mountPath" : "name";
  for (auto& item : added) {
    const auto same = std::ranges::find_if(existing, [&](const Document& other) {
      return !item.string_at(identity).empty() && other.string_at(identity) == item.string_at(identity);
    });
    if (same == existing.end()) {
      existing.push_back(std::move(item));
    } else {
      merge(builder, *same, std::move(item), key);
    }
  }
}

void merge(const Builder& builder, Document& existing, Document added, std::string_view key) {
  if (auto* members = existing.as_object(); members != nullptr && added.as_object() != nullptr) {
    remove_alternatives(*members, added);
    for (auto& [name, member] : *added.as_object()) {
      if (const auto found = members->find(name); found != members->end()) {
        merge(builder, found->second, std::move(member), name);
      } else {
        members->emplace(name, std::move(member));
      }
    }
  } else if (auto* items = existing.as_array(); items != nullptr && added.as_array() != nullptr &&
                                                !items->empty() && items->front().as_object() != nullptr) {
    merge_items(builder, *items, std::move(*added.as_array()), key);
  } else if (is_fixed(key)) {
    if (existing.as_string() == nullptr || added.as_string() == nullptr ||
        *existing.as_string() != *added.as_string()) {
      report(builder, added.span, key, "herdc sets this field")
          .with_hint("remove it; use `name`, `image` and the `kubernetes` declaration instead");
    }
  } else if (existing.as_object() != nullptr ||
             (existing.as_array() != nullptr && added.as_array() == nullptr)) {
    report(builder, added.span, key,
           existing.as_object() != nullptr ? "it must be a map" : "it must be a list");
  } else {
    existing = std::move(added);
  }
}

}  // namespace

void merge_raw_fields(const Builder& builder, Document& target, model::MapView<AnyView> fields) {
  if (fields) merge(builder, target, convert(builder, AnyView(fields), {}), "");
}

}  // namespace herdc::kubernetes
