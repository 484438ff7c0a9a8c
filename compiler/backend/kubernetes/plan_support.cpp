// The Kubernetes backend's contribution to `herdc plan`: the properties of apps and jobs, and a check.

#include <fmt/format.h>

#include "compiler/backend/kubernetes/backend.h"
#include "compiler/backend/kubernetes/builder.h"
#include "compiler/checks/model_diff.h"
#include "compiler/model/instances.h"
#include "compiler/model/schedulers.h"

namespace herdc::kubernetes {
namespace {

using backend::Effect;
using backend::Property;
using schema::BlockType;

std::string scalar_string(const Document& value) {
  if (const auto* word = value.as_string()) return *word;
  if (const auto* number = value.as_number()) return number->digits;
  return value.as_bool() == nullptr ? "null" : *value.as_bool() ? "true" : "false";
}

/// Appends a property for each scalar, named by its path. A list item with a name or a mount path is
/// identified by that, so that an insertion does not change the others: "env.TZ.value".
void flatten(const Document& value, const std::string& path, Effect effect,
             std::vector<Property>& properties) {
  const auto below = [&](const std::string& name) {
    return path.empty() || path.ends_with(' ') ? path + name : path + "." + name;
  };
  if (const auto* members = value.as_object()) {
    for (const auto& [name, member] : *members) {
      if (name != "name" || !path.ends_with("." + scalar_string(member))) {
        flatten(member, below(name), effect, properties);
      }
    }
  } else if (const auto* items = value.as_array()) {
    for (std::size_t i = 0; i < items->size(); ++i) {
      const auto& item = (*items)[i];
      const auto& key = item.string_at(item.find("mountPath") != nullptr ? "mountPath" : "name");
      flatten(item, below(key.empty() ? std::to_string(i) : key), effect, properties);
    }
  } else {
    properties.push_back(backend::property(path, scalar_string(value), effect, value.origins()));
  }
}

/// Removes the member at a dotted path and returns it, or an empty object if there is none.
Document take(Document& object, std::string_view parent, const std::string& name) {
  auto node = object_at(object, parent, {}).as_object()->extract(name);
  return node.empty() ? Document::object({}) : std::move(node.mapped());
}

/// Names the properties of the container and the pod by their short paths, because most changes are there.
void add_workload(Builder& builder, std::vector<Property>& properties) {
  auto& object = builder.objects.back();
  const auto pod_effect = builder.job && builder.job.schedule() ? Effect::update_in_place : Effect::replace;
  auto pod =
      take(object, object.find("spec.jobTemplate") != nullptr ? "spec.jobTemplate.spec" : "spec", "template");
  auto containers = take(pod, "spec", "containers");
  for (auto& container : *containers.as_array()) {
    const auto& name = container.string_at("name");
    flatten(container, name == builder.name ? "" : "container " + name + " ", pod_effect, properties);
  }
  flatten(pod, "pod ", pod_effect, properties);
  const auto claims = take(object, "spec", "volumeClaimTemplates");
  if (const auto* list = claims.as_array()) {
    for (const auto& claim : *list) {
      flatten(claim, "volume " + claim.string_at("metadata.name") + " ", Effect::refuse, properties);
    }
  }
  if (builder.job) take(object, "metadata", "name");  // its digest repeats the other changes
  flatten(object, "", builder.job ? pod_effect : Effect::update_in_place, properties);
}

void add_properties(Builder& builder, std::vector<Property>& properties) {
  build_objects(builder);
  add_workload(builder, properties);
  builder.objects.pop_back();
  const auto effect = builder.job && !builder.job.schedule() ? Effect::replace : Effect::update_in_place;
  for (auto& object : builder.objects) {
    const auto title = fmt::format("{} {}", object.string_at("kind"), object.string_at("metadata.name"));
    properties.push_back(backend::property(title, "set", effect, {object.span}));
    for (const auto* repeated : {"labels", "name", "namespace"}) take(object, "metadata", repeated);
    for (const auto* repeated : {"apiVersion", "kind"}) object.as_object()->erase(repeated);
    take(object, "spec", "selector");
    flatten(object, title + " ", effect, properties);
  }
}

bool is_stateful(const model::Model& model, const std::string& name) {
  return topology::has_persistent_volume(model,
                                         model::AppView(*checks::find_by_name(model, BlockType::app, name)));
}

void complete_app_change(const backend::Transition& transition, const backend::Resource*,
                         backend::ResourceChange& planned) {
  // The first volume, or the removal of the last one, makes launch.sh replace the object.
  if (planned.action != backend::Action::refuse || (is_stateful(transition.before.model, planned.name) &&
                                                    is_stateful(transition.after.model, planned.name))) {
    return;
  }
  planned.action = backend::Action::replace;
  for (auto& change : planned.changes) change.refused = false;
}

/// A new definition of a job without a schedule is a new Job, which runs.
void complete_job_change(const backend::Transition& transition, const backend::Resource*,
                         backend::ResourceChange& planned) {
  const auto* job = checks::find_by_name(transition.after.model, BlockType::job, planned.name);
  const bool is_new = planned.action == backend::Action::add || planned.action == backend::Action::replace;
  if (is_new && job != nullptr && !model::JobView(*job).schedule()) planned.action = backend::Action::run;
}

}  // namespace

const std::array<backend::ResourceKind, 2> resource_kinds = {{
    {.name = "Kubernetes app",
     .plural_name = "Kubernetes apps",
     .noun = "Kubernetes app",
     .summary_rank = 34,
     .declared_by = {BlockType::app},
     .directories = {"kubernetes/"},
     .shared_file = "kubernetes/launch.sh",
     .complete_change = &complete_app_change},
    {.name = "Kubernetes job",
     .plural_name = "Kubernetes jobs",
     .noun = "Kubernetes job",
     .summary_rank = 35,
     .declared_by = {BlockType::job},
     .directories = {"kubernetes/"},
     .shared_file = "kubernetes/launch.sh",
     .complete_change = &complete_job_change},
}};

void check_claim_changes(const backend::PlanContext& context) {
  for (const auto& planned : context.resource_changes) {
    if (planned.kind != resource_kinds.data() || planned.action != backend::Action::refuse ||
        !context.scope.includes(planned.name)) {
      continue;
    }
    const model::AppView app(*checks::find_by_name(context.after.model, BlockType::app, planned.name));
    context.sink
        .report(catalog::reserved_resource_changed, app.mounts().span(), app->path, "Kubernetes", "volumes")
        .with_subjects(model::subjects_of(context.after.model, *app))
        .with_hint(
            fmt::format("revert the change, or resize the claims and run `kubectl delete statefulset {} "
                        "--cascade=orphan` before you deploy",
                        dns_label(app->name)));
  }
}

void state(const backend::Input& input, const backend::TreeDiff& compared, backend::State& state) {
  const auto& model = input.model;
  const Cluster cluster(model, input.images, compared.tree.name);
  DiagnosticSink ignored;  // `emit` has already reported these
  for (const auto& kind : resource_kinds) {
    for (const auto id : model::of_kind_on(model, kind.declared_by.front(), engine_name)) {
      const auto& workload = model[id];
      const model::KubernetesView target(model[model::scheduler_on(model, workload, engine_name)]);
      const auto on = model::field_span(workload, *schema::find_field(workload.kind, "on"));
      auto& resource = state.emplace_back(
          backend::Resource{std::string(kind.name), workload.name, "", workload.span, false, {}});
      resource.properties = {{"on", target->name, Effect::move, on},
                             {"context", *target.context(), Effect::replace, target.context().span()}};
      if (!compared.differs(manifest_path(model, workload))) continue;
      Builder builder(cluster, id, ignored);
      add_properties(builder, resource.properties);
    }
  }
}

}  // namespace herdc::kubernetes
