#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/images/health.h"
#include "compiler/images/third_party.h"
#include "compiler/model/official_images.h"
#include "compiler/support/base/text.h"
#include "tools/import/import.h"

namespace herdc::importer {
namespace {

using diagnostics::Diagnostic;

constexpr int max_rounds = 30;

/// The risks of running a container as the input does. None is part of the Dockerfile-only rule, and none
/// puts a secret into the source.
constexpr auto accepted_risks = std::to_array<std::string_view>(
    {"dangerous_path", "docker_client_variable", "exposes_agent", "host_networking",
     "multiline_haproxy_label", "nested_volume", "no_restart_after_reboot", "overlapping_upgrade",
     "privileged_container", "public_port", "scaled_single_instance", "secret_in_arguments",
     "several_writers", "shared_data", "weakened_isolation", "wildcard_address",
     // These depend on the agents, of which an app definition says nothing.
     "agent_lacks_setting", "marathon_lacks_setting", "port_not_offered", "unknown_attribute",
     "volume_of_root"});

/// Makes each Dockerfile that names an image of the input use that image. Returns whether an alias was new.
bool declare_aliases(Draft& draft, const pipeline::Compilation& compilation) {
  bool has_changed = false;
  for (const auto& one : compilation.clusters) {
    for (const auto& use : image::third_party_images(one.model)) {
      for (auto& block : draft.blocks) {
        const auto name = use.name.text();
        // An image that starts from its own tag means the one in the registry.
        const bool is_own = use.user.valid() && one.model[use.user].path == block.name.text();
        if (!block.tags.contains(name) || is_own || block.has_item("aliases", name)) continue;
        block.append("aliases", name);
        block.is_needed = has_changed = true;
      }
    }
  }
  return has_changed;
}

/// Adds the namespace of each third-party image, or its repository if it has no namespace, to
/// `trusted_publishers`. Returns whether any was new.
bool declare_publishers(Draft& draft, const pipeline::Compilation& compilation) {
  auto& cluster = draft.blocks.front();
  const auto before = cluster.fields.size();
  for (const auto& one : compilation.clusters) {
    for (const auto& use : image::third_party_images(one.model)) {
      const auto parts = split(use.name.repository, "/");
      const auto publisher = parts[0] + "/" + parts[1];
      if (publisher != "docker.io/library" && use.name.repository != "docker.io/docker/dockerfile") {
        cluster.append("trusted_publishers", publisher);
      }
    }
  }
  return cluster.fields.size() != before;
}

/// Returns whether a service has a port or a health check, or is a database with a volume.
bool is_server(const pipeline::Cluster& cluster, const Block& block, model::ServiceView service) {
  const bool has_inherited_check =
      !image::inherited_check(cluster.model, cluster.images, *service).command.empty() &&
      !block.has_item("docker_flags", "--no-healthcheck");
  bool writes_volume = false;
  for (const auto& [path, mount] : service.mounts()) writes_volume |= !mount.read_only().is_true();
  return !service.ports().empty() || service.health() || has_inherited_check ||
         (writes_volume && model::official_database(cluster.model, *service));
}

/// Removes a suppression that has become unused from a block and from the summary.
void withdraw_suppression(Draft& draft, Block& block, int code) {
  block.allowed.erase(code);
  for (auto& [remark, paths] : draft.remarks) {
    if (remark.text.starts_with(fmt::format("HERD{}:", code))) paths.erase(block.name.text());
  }
  std::erase_if(draft.remarks, [](const auto& entry) {
    return entry.first.kind == Remark::Kind::suppressed && entry.second.empty();
  });
}

/// Applies the diagnostics of one compilation to the draft.
class Round {
 public:
  Round(Draft& draft, const Rendering& source, const pipeline::Compilation& compilation)
      : draft_(draft), source_(source), sources_(compilation.sources) {}

  void handle(const Diagnostic& diagnostic) {
    const bool is_risk = std::ranges::count(accepted_risks, diagnostic.code.name) > 0;
    if (diagnostic.code.number == catalog::git_ignored_file.code.number) {
      draft_.remarks[{Remark::Kind::kept, "exclude it if it has a secret"}].insert(diagnostic.message);
    }
    if (diagnostic.is_harm) return;  // the user must decide, and dropping a mount would lose data
    if (!is_risk && !is_error(diagnostic.code.severity)) return;
    const auto region = locate(diagnostic);
    if (!region) return;
    auto& block = draft_.blocks[region->block];
    const auto why = fmt::format("HERD{}: {}", diagnostic.code.number, diagnostic.message);
    if (is_risk) {
      has_changed_ |= block.allowed.insert(diagnostic.code.number).second;
      draft_.remarks[{Remark::Kind::suppressed, why}].insert(block.name.text());
      return;
    }
    if (block.is_from_arguments) return;
    if (region->entry) {
      rejected_entries_[&block.fields[region->fields.front()]].emplace(*region->entry, why);
      return;
    }
    if (!block.is_auxiliary()) {
      for (const auto index : region->fields) {
        const auto& field = block.fields[index];
        if (!field.keeps_position || field.value != Expression(Map{})) rejected_.emplace(&field, why);
      }
      return;
    }
    // Drop the whole block through its users, because a volume without its path would be another volume.
    for (auto& user : draft_.blocks) {
      for (auto& field : user.fields) {
        if (std::ranges::count(field.value.uses(), block.name.text()) > 0) rejected_.emplace(&field, why);
      }
    }
  }

  /// Drops or replaces the rejected fields. Returns whether the draft has changed.
  bool finish() {
    for (const auto& [field, entries] : rejected_entries_) {
      for (const auto& [key, why] : entries) draft_.lose_entry(*field, key, why);
    }
    // A skeleton adds a block, which invalidates iterators.
    for (std::size_t i = 0; i < draft_.blocks.size(); ++i) {
      auto& block = draft_.blocks[i];
      std::vector<Field> kept;
      for (auto& field : block.fields) {
        const auto rejection = rejected_.find(&field);
        const bool is_image = field.is("image");
        if (rejection != rejected_.end() && is_image) {
          field.value = draft_.add_skeleton(block.name, field.source, rejection->second);
        }
        if (rejection != rejected_.end() && field.keeps_position) {
          for (const auto& entry : Map(std::get<Map>(field.value.data))) {
            draft_.lose_entry(field, entry.key, rejection->second);
          }
        }
        if (rejection == rejected_.end() || is_image || field.keeps_position) {
          kept.push_back(field);
        } else if (!field.source.empty()) {
          draft_.lose(field.source, rejection->second);
        }
      }
      block.fields = std::move(kept);
    }
    return has_changed_ || !rejected_.empty() || !rejected_entries_.empty();
  }

 private:
  std::optional<Rendering::Region> region_at(Span span) const {
    if (!span.known() || sources_[span.file].text != source_.text) return std::nullopt;
    for (const auto& region : source_.regions) {
      if (region.begin <= span.begin && span.begin < region.end) return region;
    }
    return std::nullopt;
  }

  /// Finds the cause of a diagnostic: its span, or else the image whose Dockerfile has that span, or else a
  /// note, or else the block that it is about.
  std::optional<Rendering::Region> locate(const Diagnostic& diagnostic) const {
    if (auto region = region_at(diagnostic.span)) return region;
    for (const auto& region : source_.regions) {
      for (const auto& field : draft_.blocks[region.block].fields) {
        if (diagnostic.span.known() && field.is("dockerfile") &&
            field.value == Expression(sources_[diagnostic.span.file].path)) {
          return region;
        }
      }
    }
    for (const auto& note : diagnostic.notes) {
      if (auto region = region_at(note.span)) return region;
    }
    return region_at(diagnostic.block);
  }

  Draft& draft_;
  const Rendering& source_;
  const SourceMap& sources_;
  std::map<const Field*, std::string> rejected_;                           ///< with the first reason
  std::map<Field*, std::map<std::string, std::string>> rejected_entries_;  ///< by key
  bool has_changed_ = false;
};

}  // namespace

bool is_resolved_by_lock(const Diagnostic& diagnostic) {
  return diagnostic.code.number == catalog::missing_pin.code.number ||
         diagnostic.code.number == catalog::unresolved_host.code.number;
}

void repair(Draft& draft, const Compiler& compile, const std::set<std::string>& tried) {
  for (int count = 0; count < max_rounds; ++count) {
    const auto source = render(draft);
    DiagnosticSink sink;
    const auto compilation = compile(source, sink);
    if (declare_aliases(draft, compilation) || declare_publishers(draft, compilation)) continue;
    Round round(draft, source, compilation);
    for (const auto& diagnostic : sink.sorted()) {
      const auto is_named = [&](const auto& reference) {
        return diagnostic.message.find(reference + "`") != std::string::npos;
      };
      if (!is_resolved_by_lock(diagnostic) || std::ranges::any_of(tried, is_named)) round.handle(diagnostic);
    }
    if (!round.finish()) return;
  }
}

void declare_completions(Draft& draft, const pipeline::Compilation& compilation) {
  for (const auto& one : compilation.clusters) {
    for (const auto service : model::all<model::ServiceView>(one.model)) {
      auto* block = draft.find(service->path);
      if (block == nullptr || block->completion_source.empty() || is_server(one, *block, service)) continue;
      block->set("completes", true, block->completion_source);
      draft.approximate(block->completion_source,
                        "it may exit with status 0; remove `completes` if it must keep running");
      withdraw_suppression(draft, *block, catalog::no_restart_after_reboot.code.number);
    }
  }
}

}  // namespace herdc::importer
