#include <fmt/format.h>

#include <algorithm>

#include "compiler/backend/docker/draft.h"
#include "compiler/base/text.h"
#include "compiler/diagnostics/catalog_haproxy.h"
#include "compiler/diagnostics/catalog_rules.h"
#include "compiler/image/data_owner.h"
#include "compiler/image/dockerfile_words.h"

namespace herdc::docker {
namespace {

namespace field = schema::field;
using model::Value;

std::string mount_text(const std::string& source, const std::string& target, bool read_only) {
  return "type=bind," + csv_field("source=" + source) + "," + csv_field("target=" + target) +
         (read_only ? ",readonly" : "");
}

bool is_read_only(const model::Record& mount) {
  const auto* read_only = mount.find(field::mount::read_only);
  return read_only != nullptr && *read_only->get<bool>();
}

/// Whether the service writes into the directory; `places` get what says so or denies it.
bool writes(const model::Model& model, const model::Declaration& service, const Value& path,
            std::vector<Span>& places) {
  bool found = false;
  for (const auto& [target, value] : model::map(service, field::service::mounts)) {
    const auto& mount = *value.get<model::Record>();
    const auto* other =
        model[*mount.find(field::mount::volume)->get<model::DeclId>()].find(field::volume::host_path);
    if (other == nullptr || !model::same(*other, path)) continue;
    places.push_back(value.span);
    found |= !is_read_only(mount);
  }
  return found;
}

/// Names of all services that write into it, when they are several: each may find the mark of another one.
std::string sharers(const model::Model& model, const Value& path, std::vector<Span>& places) {
  std::vector<std::string> names;
  std::vector<Span> places_of_names;
  for (const auto id : model.of_kind(schema::BlockType::service)) {
    if (!writes(model, model[id], path, places)) continue;
    names.push_back(model[id].name);
    places_of_names.push_back(model::place(model[id], field::service::name));
  }
  if (names.size() < 2) return "";
  places.insert(places.end(), places_of_names.begin(), places_of_names.end());
  return join(names, ",");
}

const std::string& mount_string_at(const Value& value, model::HostId host) {
  const auto* table = value.get<model::PerHost>();
  return *(table == nullptr ? value : table->at(host)).get<std::string>();
}

/// A disk that is mounted elsewhere would say nothing about this directory.
void check_disk(Draft& draft, const Value& path, const Value& disk) {
  for (const auto host : draft.model().hosts_of(draft.id())) {
    const auto& below = mount_string_at(path, host);
    const auto& above = mount_string_at(disk, host);
    if (below == above || below.starts_with(above == "/" ? above : above + "/")) continue;
    draft.sink()
        .report(catalog::not_on_mount, disk.span, below, above)
        .with_note(path.span, "the directory")
        .with_hint("`requires_mount` is the directory itself or one above it, as `findmnt` names it")
        .with_fix(diagnostics::removal_fix(disk.span));
    return;
  }
}

/// What says whose the directory is: the volume, or else the user that the service runs as.
std::vector<Span> places_of_owner(const Draft& draft, const model::Declaration& volume) {
  if (volume.find(field::volume::owner) != nullptr) return {model::place(volume, field::volume::owner)};
  return image::places_of_owner(draft.model(), draft.service());
}

/// The directory has the mode 0750 when its owner is known.
void check_access(Draft& draft, const model::Declaration& volume, const Value& mount,
                  const std::string& owner) {
  const auto user = image::data_owner(draft.model(), draft.service());
  const auto number = [](std::string_view text) { return text.substr(0, text.find(':')); };
  const auto group = [](std::string_view text) { return text.substr(text.find(':') + 1); };
  const bool enters = user.empty() || number(user) == "0" || number(user) == number(owner);
  if (enters || (group(user) == group(owner) && is_read_only(*mount.get<model::Record>()))) return;
  draft.sink()
      .report(catalog::closed_directory, mount.span, draft.service().name, user, volume.name, owner)
      .with_note(model::place(volume, field::volume::owner), "the owner of the directory")
      .with_hint("without `owner` a directory belongs to whoever the service runs as");
}

/// The directory that is mounted: nobody but the service's user needs it, when that user is known.
void add_directory(Draft& draft, const model::Declaration& volume, const Value& mount, std::size_t number) {
  const auto& path = *volume.find(field::volume::host_path);
  const auto* said = model::find_text(volume, field::volume::owner);
  const auto owner = said == nullptr ? image::data_owner(draft.model(), draft.service()) : *said;
  const auto text = draft.word(path, fmt::format("path_{}", number), "the path", 16);
  if (said != nullptr) check_access(draft, volume, mount, *said);
  Directory directory{
      text, owner.empty() ? "0:0" : owner, owner.empty() ? "0755" : "0750", {}, {path.span, mount.span}};
  const auto places = places_of_owner(draft, volume);
  directory.origins.insert(directory.origins.end(), places.begin(), places.end());
  if (const auto* disk = volume.find(field::volume::requires_mount)) {
    check_disk(draft, path, *disk);
    const auto place = draft.word(*disk, fmt::format("disk_{}", number), "the path", 16);
    directory.notes.push_back(ShellWord::literal("mounted=") + place);
    directory.origins.push_back(disk->span);
  }
  if (is_read_only(*mount.get<model::Record>()))
    directory.notes.push_back(ShellWord::literal("read-only"));
  else if (const auto names = sharers(draft.model(), path, directory.origins); !names.empty())
    directory.notes.push_back(ShellWord::literal("shared=" + names));
  draft.container.directories.push_back(std::move(directory));
}

/// Mesos makes it for a task, and no task runs here.
void refuse_sized(Draft& draft, const Value& mount, const model::Declaration& volume) {
  draft.sink()
      .report(catalog::volume_of_mesos, mount.span, volume.name)
      .with_note(model::place(volume, field::volume::size), "its `size` says so")
      .with_hint("give a service a volume with `host_path`");
}

/// The machine's own `/sys`, for a program that watches it. docker mounts nothing over `/proc`.
bool is_system_view(const std::string& target) {
  return target == "/sys" || target.starts_with("/sys/");
}

void add_mount(Draft& draft, const std::string& target, const Value& value, std::size_t number) {
  const auto& model = draft.model();
  const auto& mount = *value.get<model::Record>();
  const auto& volume = model[*mount.find(field::mount::volume)->get<model::DeclId>()];
  const auto* found = volume.find(field::volume::host_path);
  if (found == nullptr) return refuse_sized(draft, value, volume);
  const auto& path = *found;
  const bool read_only = is_read_only(mount);
  if (!read_only || !is_system_view(target)) check_target(draft, target, value.span);
  const auto text = draft.word(path, fmt::format("mount_{}", number), "the path", 16, [&](const Value& own) {
    return mount_text(model::word(model, own), target, read_only);
  });
  if (path.get<model::PerHost>() != nullptr)
    for (auto& row : draft.container.rows) row.origins.push_back(value.span);
  draft.flag("mount", text, value.span);
  draft.container.flags.back().origins.push_back(path.span);
  add_directory(draft, volume, value, number);
}

/// Packages give their users whatever number is free: another build, and the data belongs to somebody else.
void check_writer(Draft& draft) {
  const auto& service = draft.service();
  const auto user = image::process_user(draft.model(), service);
  if (!user || image::is_numeric_user(user->text) || user->text == "root") return;
  const auto& mounts = model::map(service, field::service::mounts);
  const auto written = std::find_if(mounts.begin(), mounts.end(), [](const auto& mount) {
    return !is_read_only(*mount.second.template get<model::Record>());
  });
  if (written == mounts.end()) return;
  if (draft.sink().find(catalog::user_by_name.code, user->span) != nullptr) return;  // by way of its image
  draft.sink()
      .report(catalog::user_by_name, user->span, service.name, user->text)
      .with_note(written->second.span, "it writes here")
      .with_hint(
          "give the user a number in a step of the image, `useradd --uid 2181 …`, and write that: "
          "\"2181:2181\"");
}

}  // namespace

void check_target(Draft& draft, const std::string& target, Span span) {
  if (target == "/")
    draft.sink().report(catalog::mount_over_root, span).with_fix(diagnostics::removal_fix(span));
  if (image::is_kernel_directory(target)) draft.sink().report(catalog::kernel_directory, span, target);
}

void decide_mounts(Draft& draft) {
  check_writer(draft);
  std::size_t number = 0;
  for (const auto& [target, value] : model::map(draft.service(), field::service::mounts))
    add_mount(draft, target, value, ++number);
}

}  // namespace herdc::docker
