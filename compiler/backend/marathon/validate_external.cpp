// Marathon's validation of the volumes of Docker volume drivers. Source: Marathon 1.11, `DVDIProvider.scala`.

#include <fmt/format.h>

#include "compiler/backend/marathon/validate.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::marathon {
namespace {

constexpr std::string_view driver_option = "dvdi/driver";

bool is_driver_volume(const Document& volume) {
  return volume.string_at("external.provider") == "dvdi";
}

void check_driver_volume(const AppBuilder& builder, const Document& volume) {
  static const Regex label("[a-z0-9]([-a-z0-9]*[a-z0-9])?");
  const auto* options = volume.find("external.options");
  const auto* driver = options == nullptr ? nullptr : options->find(driver_option);
  const auto* size = volume.find("external.size");
  const bool in_docker = builder.document.string_at("container.type") == "DOCKER";
  if (volume.string_at("external.name").empty()) {
    report_rejection(builder, volume.span, "an external volume needs a `name`");
  } else if (driver == nullptr || !label.matches(*driver->as_string())) {
    report_rejection(
        builder, driver == nullptr ? volume.span : driver->span,
        "an external volume needs a driver whose name has only lowercase letters, digits and dashes");
  } else if (in_docker && (size != nullptr || options->as_object()->size() > 1)) {
    report_rejection(builder, size == nullptr ? options->span : size->span,
                     "the `size` and `options` of an external volume require the Mesos containerizer")
        .with_hint("remove them, and create the volume with `docker volume create`");
  } else if (!in_docker && volume.string_at("mode") != "RW") {
    report_rejection(builder, volume.span,
                     "the Mesos containerizer cannot mount an external volume read-only");
  }
}

}  // namespace

void check_external_volumes(const AppBuilder& builder) {
  const auto& document = builder.document;
  const Document* first = nullptr;
  for (const auto& volume : document.array_at("container.volumes")) {
    if (!is_driver_volume(volume)) continue;
    check_driver_volume(builder, volume);
    if (first == nullptr) first = &volume;
    const auto* options = volume.find("external.options");
    const auto* other = first->find("external.options");
    if (document.string_at("container.type") == "DOCKER" && options != nullptr && other != nullptr &&
        options->string_at(driver_option) != other->string_at(driver_option)) {
      builder.sink()
          .report(catalog::platform_limit, volume.span, "driver", "different for two volumes", "Mesos",
                  "one driver per Docker container")
          .with_note(first->span, "this volume has the other driver");
    }
  }
  if (first == nullptr) return;
  const auto* surge = document.find("upgradeStrategy.maximumOverCapacity");
  if (const auto* instances = document.find("instances"); integer_of(*instances) > 1) {
    report_rejection(builder, instances->span, "an app with an external volume can have only one instance");
  } else if (surge != nullptr && surge->as_number()->to_double() > 0) {
    report_rejection(
        builder, document.find("upgradeStrategy")->span,
        "a task with an external volume cannot run twice, so `upgrade` needs `maximum_over_capacity = 0`");
  }
}

std::vector<VolumeClaim> volume_claims(const AppBuilder& app) {
  std::vector<VolumeClaim> claims;
  for (const auto& volume : app.document.array_at("container.volumes")) {
    const auto* shared = volume.find("external.shared");
    if (is_driver_volume(volume) && (shared == nullptr || !*shared->as_bool())) {
      claims.push_back({volume.string_at("external.name"), volume.span});
    }
  }
  return claims;
}

void CrossAppCheck::add_volumes(const std::vector<VolumeClaim>& claims) {
  for (const auto& [name, span] : claims) {
    if (const auto [first, is_new] = volumes_.emplace(name, span); !is_new) {
      sink_
          .report(catalog::marathon_rule, span,
                  fmt::format("the external volume `{}` is mounted twice", printable(name)))
          .with_note(first->second, "it is also mounted here")
          .with_hint("use another volume, or set `shared = true` if the driver supports that");
    }
  }
}

}  // namespace herdc::marathon
