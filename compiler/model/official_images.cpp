#include "compiler/model/official_images.h"

#include <algorithm>

#include "compiler/formats/dockerfile/parse.h"
#include "compiler/model/build_options.h"
#include "compiler/model/jobs.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/tables.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/text.h"

namespace herdc::model {
namespace {

std::optional<OfficialDatabase> look_up(const dockerfile::ImageName& name, Span span) {
  for (const auto& facts : all_database_facts()) {
    if (name.repository.ends_with("/" + facts.repository)) return OfficialDatabase{&facts, name.tag, span};
  }
  return std::nullopt;
}

/// Looks up the last element of a lineage: a `base`, or an image whose Dockerfile names a third-party one.
std::optional<OfficialDatabase> look_up_root(const Model& model, DeclId root_id) {
  const auto& root = model[root_id];
  if (root.kind == schema::BlockType::base) {
    const auto name = name_of_base(root);
    return name ? look_up(*name, root.span) : std::nullopt;
  }
  const auto image = as<ImageView>(root);
  if (!image.dockerfile()) return std::nullopt;
  for (const auto id : image.dockerfile()->files) {
    const auto& file = model.files[id];
    if (file.path != image.dockerfile()->path) continue;
    const auto from = dockerfile::first_from(dockerfile::parse(file.bytes), build_options(image));
    if (const auto name = dockerfile::parse_image_name(from.text)) {
      return look_up(*name, {file.source, static_cast<std::uint32_t>(from.range.begin),
                             static_cast<std::uint32_t>(from.range.end)});
    }
  }
  return std::nullopt;
}

/// Returns the `database` of the nearest image that sets it.
Typed<bool> declared_database(const Model& model, const Declaration& workload) {
  for (const auto id : image_lineage(model, workload)) {
    if (const auto field = as<ImageView>(model[id]).database(); field.exists()) return field;
  }
  return {};
}

bool has_writable_mount(const Declaration& workload) {
  for (const auto& [target, mount] : Workload(workload).mounts()) {
    if (!mount.read_only().is_true()) return true;
  }
  return false;
}

/// Returns the writable mount that has the data of such a database. The result may be absent.
MountView data_mount(Workload workload, const DatabaseFacts& facts) {
  const auto moved = AnyView(workload.env()[facts.data_variable]).text();
  for (const auto& [target, mount] : workload.mounts()) {
    const bool has_data = moved ? is_within(*moved, target) : is_within(target, facts.data_path);
    if (has_data && !mount.read_only().is_true()) return mount;
  }
  return {};
}

/// Recognizes a derived image by how it is used. MariaDB also accepts the variables of MySQL, so the row with
/// the most variables wins, and then the one whose program the name of the image has.
std::optional<OfficialDatabase> recognize(Workload workload, const Declaration& root) {
  std::optional<OfficialDatabase> found;
  std::pair<std::ptrdiff_t, bool> best_rank = {0, true};
  for (const auto& facts : all_database_facts()) {
    const auto mount = facts.data_path.empty() ? MountView() : data_mount(workload, facts);
    if (!mount) continue;
    const auto is_set = [&](const std::string& variable) { return workload.env().contains(variable); };
    const auto name = root.kind == schema::BlockType::base ? name_of_base(root) : std::nullopt;
    const bool is_named = name && name->repository.find(base_name(facts.repository)) != std::string::npos;
    const std::pair rank = {std::ranges::count_if(facts.init_env, is_set), is_named};
    if (rank > best_rank) {
      best_rank = rank;
      found = OfficialDatabase{&facts, "", mount.span()};
    }
  }
  return found;
}

}  // namespace

std::optional<OfficialDatabase> official_database(const Model& model, const Declaration& workload) {
  const auto lineage = image_lineage(model, workload);
  if (lineage.empty() || workload.kind == schema::BlockType::job) return std::nullopt;
  const auto found = *derived(model, look_up_root, lineage.back());
  if (!found && Workload(workload).mounts().empty()) return std::nullopt;
  if (job_of(model, workload) || declared_database(model, workload) == false) return std::nullopt;
  if (!found) return recognize(Workload(workload), model[lineage.back()]);
  return found->facts->may_be_cache && !has_writable_mount(workload) ? std::nullopt : found;
}

bool has_configured_replicas(const Declaration& workload, const DatabaseFacts& facts) {
  for (const auto value : possible_templates(workload)) {
    const auto text = value.text().value_or("");
    for (const auto& word : facts.replica_words) {
      if (text.find(word) != std::string::npos) return true;
    }
  }
  return false;
}

bool is_database(const Model& model, const Declaration& workload) {
  return declared_database(model, workload).is_true() || official_database(model, workload);
}

bool may_be_database(const Model& model, const Declaration& workload) {
  if (const auto declared = declared_database(model, workload); declared.exists()) return declared.is_true();
  const auto lineage = image_lineage(model, workload);
  if (lineage.empty()) return false;
  if (derived(model, look_up_root, lineage.back())->has_value()) return true;

  const auto* settings = settings_of(model, lineage.back());
  return std::ranges::any_of(all_database_facts(), [&](const DatabaseFacts& facts) {
    if (facts.data_path.empty()) return false;
    const auto is_data = [&](const std::string& volume) { return is_within(volume, facts.data_path); };
    return data_mount(Workload(workload), facts).exists() ||
           (settings != nullptr && std::ranges::any_of(settings->volumes, is_data));
  });
}

}  // namespace herdc::model
