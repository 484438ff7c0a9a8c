#include "compiler/model/official_images.h"

#include <algorithm>

#include "compiler/formats/dockerfile/parse.h"
#include "compiler/model/build_options.h"
#include "compiler/model/jobs.h"
#include "compiler/model/secret_strings.h"
#include "compiler/model/workloads.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/data.h"
#include "herdc/embedded_official_images.h"

namespace herdc::model {
namespace {

/// Returns the entry `key` of a map in the table, or an empty value if it has none.
template <class T>
T entry_of(const data::Node& node, std::string_view key) {
  const auto& entries = std::get<data::Node::Map>(node.data);
  const auto found = std::ranges::find(entries, key, &data::Node::Entry::key);
  return found == entries.end() ? T{} : std::get<T>(found->value.data);
}

DatabaseFacts read_facts(const data::Node::Entry& row) {
  DatabaseFacts facts;
  facts.repository = row.key;
  for (const auto& item : entry_of<data::Node::List>(row.value, "init_env")) {
    const auto& name = std::get<std::string>(item.data);
    facts.init_env.insert(facts.init_env.end(), {name, name + "_FILE"});
  }
  for (const auto& item : entry_of<data::Node::List>(row.value, "versions")) {
    facts.versions.push_back({.variable = entry_of<std::string>(item, "variable"),
                              .pattern = entry_of<std::string>(item, "pattern"),
                              .subject = entry_of<std::string>(item, "subject")});
  }
  facts.password_change = entry_of<std::string>(row.value, "password_change");
  for (const auto& item : entry_of<data::Node::List>(row.value, "replica_words")) {
    facts.replica_words.push_back(std::get<std::string>(item.data));
  }
  facts.may_be_cache = entry_of<bool>(row.value, "may_be_cache");
  return facts;
}

std::vector<DatabaseFacts> read_table() {
  const auto document = data::parse_yaml(embedded::official_images.front().bytes);
  HERDC_ASSERT(document.errors.empty(), "stdlib/official_images.yaml is invalid");
  std::vector<DatabaseFacts> table;
  for (const auto& row : std::get<data::Node::Map>(document.root.data)) table.push_back(read_facts(row));
  return table;
}

std::optional<OfficialDatabase> look_up(const dockerfile::ImageName& name, Span span) {
  static const auto table = read_table();
  for (const auto& facts : table) {
    if (name.repository.ends_with("/" + facts.repository)) return OfficialDatabase{&facts, name.tag, span};
  }
  return std::nullopt;
}

/// Looks up the last element of a lineage: a `base`, or an image whose Dockerfile names a third-party one.
std::optional<OfficialDatabase> look_up_root(const Model& model, const Declaration& root) {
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

}  // namespace

std::optional<OfficialDatabase> official_database(const Model& model, const Declaration& workload) {
  const auto lineage = image_lineage(model, workload);
  if (lineage.empty() || workload.kind == schema::BlockType::job || job_of(model, workload) ||
      declared_database(model, workload) == false) {
    return std::nullopt;
  }
  const auto found = look_up_root(model, model[lineage.back()]);
  return found && found->facts->may_be_cache && !has_writable_mount(workload) ? std::nullopt : found;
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

}  // namespace herdc::model
