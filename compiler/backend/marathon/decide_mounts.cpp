#include <fmt/format.h>

#include "compiler/backend/marathon/draft.h"

namespace herdc::marathon {
namespace {

namespace field = schema::field;

constexpr std::int64_t bytes_per_mib = 1 << 20;

std::string mode_of(const model::Value& mount) {
  const bool read_only = *mount.get<model::Record>()->find(field::mount::read_only)->get<bool>();
  return read_only ? "RO" : "RW";
}

/// Space that Mesos keeps lies in the task's sandbox, under a name without `/`. A second volume puts it where
/// the container looks: a relative `hostPath` is one in the sandbox. Marathon keeps it for writing only.
void add_sized(Draft& draft, Json& volumes, const std::string& inside, const model::Value& value,
               const model::Declaration& volume) {
  const auto& size = *volume.find(field::volume::size);
  const auto count = size.get<model::Bytes>()->count;
  if (count == 0 || count % bytes_per_mib != 0)
    draft.sink().report(catalog::marathon_limit, size.span, "size", fmt::format("{} bytes", count),
                        "Marathon", "whole MiB");
  auto kept = Json::object(value.span);
  kept.also = {size.span, value.span};
  kept.put("containerPath", Json::text(volume.name, volume.span));
  kept.put("mode", Json::text("RW", value.span));
  kept.object_at("persistent", size.span).put("size", Json::integer(count / bytes_per_mib, size.span));
  volumes.add(std::move(kept));
  auto shown = Json::object(value.span);
  shown.also = {size.span, value.span};
  shown.put("containerPath", Json::text(inside, value.span));
  shown.put("hostPath", Json::text(volume.name, volume.span));
  shown.put("mode", Json::text(mode_of(value), value.span));
  volumes.add(std::move(shown));
}

/// Nobody looks at a slave's disks before a task starts there.
void refuse_services_fields(Draft& draft, const model::Declaration& volume, const model::Value& mount) {
  for (const auto id : {field::volume::requires_mount, field::volume::owner})
    if (volume.find(id) != nullptr)
      draft.sink()
          .report(catalog::not_on_slaves, model::place(volume, id), schema::info(id).name)
          .with_note(mount.span, fmt::format("`{}` mounts it", draft.app().name))
          .with_hint("leave it out, and let `slaves { directories = […] }` make the directory")
          .with_fix(diagnostics::removal_fix(model::place(volume, id)));
}

void add_mount(Draft& draft, Json& volumes, const std::string& inside, const model::Value& value) {
  const auto& mount = *value.get<model::Record>();
  const auto& volume = draft.model()[*mount.find(field::mount::volume)->get<model::DeclId>()];
  refuse_services_fields(draft, volume, value);
  const auto* path = volume.find(field::volume::host_path);
  if (path == nullptr) return add_sized(draft, volumes, inside, value, volume);
  if (path->get<std::string>() == nullptr) {
    draft.sink()
        .report(catalog::differs_by_machine, value.span, volume.name)
        .with_note(path->span, "it is written here")
        .with_hint("mount a volume whose `host_path` is the same everywhere");
    return;
  }
  auto entry = Json::object(value.span);
  entry.also = {path->span, value.span};
  entry.put("containerPath", Json::text(inside, value.span));
  entry.put("hostPath", Json::text(*path->get<std::string>(), path->span));
  entry.put("mode", Json::text(mode_of(value), value.span));
  volumes.add(std::move(entry));
}

}  // namespace

void decide_mounts(Draft& draft) {
  const auto& mounts = model::map(draft.app(), field::app::mounts);
  if (mounts.empty()) return;
  const auto place = draft.place(field::app::mounts);
  auto volumes = Json::list(place);
  for (const auto& [inside, value] : mounts) add_mount(draft, volumes, inside, value);
  draft.document.object_at("container", place).put("volumes", std::move(volumes));
}

}  // namespace herdc::marathon
