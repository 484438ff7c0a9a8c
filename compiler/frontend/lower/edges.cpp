#include "compiler/frontend/lower/edges.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

#include "compiler/formats/dockerfile/parse.h"
#include "compiler/model/build_options.h"
#include "compiler/model/declared_images.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/views.h"
#include "compiler/support/base/text.h"

namespace herdc::sema {
namespace {

using model::Edge;
using model::EdgeKind;
using model::Model;
using schema::BlockType;

/// Calls `visit(field, read)` for each read of a declaration by a field of `instance`, in schema order. These
/// are either the uses of addresses, or all others.
template <class Visit>
void for_each_field_read(const Instance& instance, const Visit& visit, bool of_addresses = false) {
  for (const auto& [key, thunk] : instance.thunks) {
    if (const auto* field = std::get_if<schema::FieldId>(&key.subject)) {
      for (const auto& read : thunk.dependencies.reads) {
        if (read.target.valid() && read.port.has_value() == of_addresses) visit(*field, read);
      }
    }
  }
}

bool is_links(schema::FieldId field) {
  return field == schema::field::service::links || field == schema::field::job::links;
}

/// Returns whether a process can take a host name from the field, unlike from a label or a path.
bool configures_process(schema::FieldId field) {
  constexpr auto names = std::to_array<std::string_view>({"env", "settings", "entrypoint", "args", "cmd",
                                                          "command", "config", "health", "health_checks",
                                                          "steps", "build_args", "upgrade", "checks"});
  const auto name = schema::info(field).name;
  const bool is_raw_block = schema::traits_of(name).name == name;  // of a scheduler
  return is_raw_block || std::ranges::count(names, name) > 0;
}

/// Returns whether the field can make a container connect to an address.
bool can_hold_address(schema::FieldId field) {
  constexpr auto names = std::to_array<std::string_view>(
      {"drift_check", "leader_check", "extra_hosts", "dns", "route", "tls", "haproxy"});
  return configures_process(field) || std::ranges::count(names, schema::info(field).name) > 0;
}

/// Reading a value orders only what runs on hosts. On a scheduler, it would make one job trigger another.
bool runs_on_hosts(const model::Declaration& declaration) {
  return declaration.kind == BlockType::service ||
         (declaration.kind == BlockType::job && !model::scheduler_of(declaration).valid());
}

class EdgeBuilder {
 public:
  EdgeBuilder(Evaluator& ev, Model& model) : ev_(ev), model_(model) {}

  void run() {
    for (DeclId id{0}; id.index < model_.declarations.size(); ++id.index) add_waits_for_jobs(id);
    for (DeclId id{0}; id.index < model_.declarations.size(); ++id.index) add_field_edges(id);
    for (DeclId id{0}; id.index < model_.declarations.size(); ++id.index) add_address_uses(id);
    add_dockerfile_edges();
    add_indirect_start_edges();
    for (auto& edge : model_.edges) {
      if (edge.kind == EdgeKind::starts &&
          ev_.instances().cluster_of(edge.from) != ev_.instances().cluster_of(edge.to)) {
        edge.kind = EdgeKind::reads;
      }
    }
  }

 private:
  void add(const Edge& edge) {
    const auto [entry, is_new] =
        added_.emplace(std::tuple(edge.from, edge.to, edge.kind), model_.edges.size());
    if (is_new) model_.edges.push_back(edge);
    if (auto& use = model_.edges[entry->second].name_use; !use.known()) use = edge.name_use;
  }

  /// Returns the services and jobs that write to each volume, except the jobs that guard or restore volumes.
  std::map<DeclId, std::set<DeclId>> find_guarded_writers() const {
    std::map<DeclId, std::set<DeclId>> writers;
    for (DeclId id{0}; id.index < model_.declarations.size(); ++id.index) {
      const auto job = model::as<model::JobView>(model_[id]);
      if (!job.guards().empty() || !job.restores().empty()) continue;
      for (const auto& [target, mount] :
           job ? job.mounts() : model::as<model::ServiceView>(model_[id]).mounts()) {
        if (mount.volume() && !mount.read_only().is_true()) writers[*mount.volume()].insert(id);
      }
    }
    return writers;
  }

  /// Adds the edges to jobs that the `before`, `guards` and `after` of a declaration create.
  void add_waits_for_jobs(DeclId id) {
    const auto add_wait = [&](DeclId later, DeclId job, Span span) {
      if (model::scheduler_of(model_[later]) != model::scheduler_of(model_[job])) return;  // an error
      add({later, job, EdgeKind::starts, span, {}, true});
      waits_.emplace(later, job);
    };
    const auto job = model::as<model::JobView>(model_[id]);
    for (const auto entry : job.before()) add_wait(*entry, id, entry.span());
    for (const auto volume : job.guards()) {
      for (const auto writer : guarded_writers_[*volume]) add_wait(writer, id, volume.span());
    }
    for (const auto entry : job ? job.after() : model::as<model::ServiceView>(model_[id]).after()) {
      if (model_[*entry].kind == BlockType::job) add_wait(id, *entry, entry.span());
    }
  }

  void add_field_edges(DeclId from) {
    for_each_field_read(ev_.instance(from), [&](schema::FieldId field, Read read) {
      if (field == schema::field::job::before || field == schema::field::job::backs_up) return;
      const bool in_after = field == schema::field::service::after || field == schema::field::job::after ||
                            field == schema::field::app::after ||
                            field == schema::field::service::after_start ||
                            field == schema::field::job::after_start;
      // A migration typically takes its image and variables from the service that waits for it.
      read.unordered |= !in_after && waits_.contains({read.target, from});
      const auto kind = edge_kind(from, read, field);
      // Reading an own field is normal. Starting after itself, or being built on itself, is a cycle to
      // report.
      if (!kind || (read.target == from && !in_after && kind != EdgeKind::builds)) return;
      const bool uses_name = (read.uses_name && configures_process(field)) || is_links(field);
      add({from, read.target, *kind, read.span, {}, in_after, uses_name ? read.span : Span{}});
      if (!read.unordered && model_[read.target].kind == BlockType::service) {
        service_reads_.emplace(from, Read{read.target, false, read.span, uses_name});
      }
    });
  }

  void add_address_uses(DeclId from) {
    std::set<std::pair<DeclId, std::string>> seen;
    const auto add_use = [&](schema::FieldId field, const Read& read) {
      if (read.target != from && can_hold_address(field) && seen.emplace(read.target, *read.port).second) {
        model_.address_uses.push_back({from, read.target, *read.port, read.span});
        // The address of an app may have come through the output of a third declaration.
        if (model_[read.target].kind == BlockType::app) add({from, read.target, EdgeKind::reads, read.span});
      }
    };
    for_each_field_read(ev_.instance(from), add_use, true);
  }

  std::optional<EdgeKind> edge_kind(DeclId from, const Read& read, schema::FieldId id) const {
    namespace field = schema::field;
    const auto source = model_[from].kind, target = model_[read.target].kind;
    if (target == BlockType::cluster) return std::nullopt;
    const bool names_image =
        id == field::service::image || id == field::image::base || id == field::job::image ||
        id == field::app::image || id == field::proxy::image || id == field::dns::image ||
        id == field::dhcp::image || id == field::pxe::image || id == field::service::upgrade ||
        id == field::app::kubernetes || id == field::job::kubernetes;
    if (names_image && (target == BlockType::image || target == BlockType::base)) return EdgeKind::builds;
    if (target == BlockType::volume) return EdgeKind::mounts;
    if (id == field::proxy::route && target != BlockType::secret) return EdgeKind::routes;
    if (id == field::proxy::service_ports && target == BlockType::app) return EdgeKind::routes;
    if (source == BlockType::app && id == field::app::after) return EdgeKind::starts;
    const bool between_services = runs_on_hosts(model_[from]) && runs_on_hosts(model_[read.target]);
    return between_services && !read.unordered && !is_links(id) ? EdgeKind::starts : EdgeKind::reads;
  }

  /// Adds an edge for each declared image or base that a Dockerfile names in `FROM` or `COPY --from`.
  void add_dockerfile_edges() {
    for (DeclId id{0}; id.index < model_.declarations.size(); ++id.index) {
      if (const auto context = model::as<model::ImageView>(model_[id]).dockerfile()) {
        for (const auto file : context->files) {
          if (model_.files[file].path == context->path) add_image_references(id, model_.files[file]);
        }
      }
    }
  }

  void add_image_references(DeclId image, const model::InputFile& file) {
    const auto parsed = dockerfile::parse(file.bytes);
    const auto options = model::build_options(model::ImageView(model_[image]));
    const auto chain = dockerfile::stage_chain(parsed, options);
    for (const auto& reference : dockerfile::references(parsed, options)) {
      const auto target = reference.is_stage ? DeclId{} : images_.find(image, reference.text);
      if (!target.valid()) {
        record_missing_module(reference.text);
        continue;
      }
      const Span span{file.source, static_cast<std::uint32_t>(reference.range.begin),
                      static_cast<std::uint32_t>(reference.range.end)};
      add({image, target, EdgeKind::builds, span});
      if (!chain.empty() && span.begin >= chain.front().range.begin && span.end <= chain.front().range.end) {
        model_.dockerfile_bases[image] = target;
      }
    }
  }

  /// Records the module of a reference such as `std.ruby.image`, if only a Dockerfile names it.
  void record_missing_module(const std::string& reference) {
    const auto parts = split(reference, ".");
    if (parts.size() > 2 && parts[0] == "std" && ev_.symbols().program->unloaded_modules.contains(parts[1])) {
      ev_.features().missing_modules.insert(parts[1]);
    }
  }

  /// Makes each service start after the services that its images and volumes read.
  void add_indirect_start_edges() {
    if (service_reads_.empty()) return;
    const auto uses = model::dependencies(model_, [](const model::Edge& edge) {
      return edge.kind == EdgeKind::builds || edge.kind == EdgeKind::mounts;
    });
    for (DeclId id{0}; id.index < model_.declarations.size(); ++id.index) {
      if (runs_on_hosts(model_[id])) {
        for (const auto& [path, used] : transitive_uses(id, uses)) add_start_edges(id, used);
      }
    }
  }

  /// The result is keyed by path, so that the edges do not depend on the order of declarations.
  std::map<std::string_view, DeclId> transitive_uses(DeclId service, const Digraph<DeclId>& uses) const {
    std::map<std::string_view, DeclId> used;
    for (const auto id : uses.reachable_from({service})) {
      if (id != service) used.emplace(model_[id].path, id);
    }
    return used;
  }

  void add_start_edges(DeclId service, DeclId used) {
    if (ev_.budget().is_exhausted()) return;
    const auto before = model_.edges.size();
    for (auto [read, end] = service_reads_.equal_range(used); read != end; ++read) {
      if (read->second.target != service) {
        add({service, read->second.target, EdgeKind::starts, read->second.span, used, false,
             read->second.uses_name ? read->second.span : Span{}});
      }
    }
    if (!model_[service].library) {
      ev_.budget().spend_edges(model_.edges.size() - before, model_[service].span);
    }
  }

  Evaluator& ev_;
  Model& model_;
  const model::DeclaredImages images_{model_};
  std::map<DeclId, std::set<DeclId>> guarded_writers_ = find_guarded_writers();
  std::map<std::tuple<DeclId, DeclId, EdgeKind>, std::size_t> added_;  ///< the index of each edge
  std::set<std::pair<DeclId, DeclId>> waits_;  ///< each declaration with a job that it explicitly waits for
  std::multimap<DeclId, Read> service_reads_;  ///< the ordered reads of services, by reader
};

}  // namespace

void add_edges(Evaluator& ev, Model& model) {
  if (!ev.budget().is_exhausted()) EdgeBuilder(ev, model).run();
  if (ev.budget().is_exhausted()) model.edges = {};  // Compilation has failed, and there may be very many.
}

std::size_t count_dependencies(const Evaluator& ev, DeclId id) {
  std::set<DeclId> targets;
  for_each_field_read(ev.instance(id), [&](schema::FieldId, const Read& read) {
    if (read.target != id && ev.instance(read.target).kind() != BlockType::cluster) {
      targets.insert(read.target);
    }
  });
  return targets.size();
}

void mark_reachable(Model& model, const std::function<bool(DeclId)>& follow) {
  const auto to_unused = model::dependencies(
      model, [&](const model::Edge& edge) { return !model[edge.to].in_use && follow(edge.to); });
  std::set<DeclId> used;
  for (const auto id : to_unused.nodes()) {
    if (model[id].in_use) used.insert(id);
  }
  for (const auto id : to_unused.reachable_from(used)) model.declarations[id].in_use = true;
}

}  // namespace herdc::sema
