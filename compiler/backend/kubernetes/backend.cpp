#include "compiler/backend/kubernetes/backend.h"

#include <fmt/format.h>

#include <atomic>
#include <unordered_map>

#include "compiler/backend/kubernetes/builder.h"
#include "compiler/backend/kubernetes/launch_script.h"
#include "compiler/model/schedulers.h"
#include "compiler/model/topology/engines/launchers.h"
#include "compiler/support/base/parallel.h"
#include "compiler/support/base/text.h"

namespace herdc::kubernetes {
namespace {

using model::DeclId;
using model::KubernetesView;
using schema::BlockType;

/// The output for one app or job. The documents are dropped, because they need much more memory than their
/// text.
struct Manifest {
  artifact::Artifact file;
  std::vector<std::string> names;  ///< of its objects
  DiagnosticSink sink;
};

std::vector<LaunchRow> launch_rows(const backend::Input& input) {
  std::vector<LaunchRow> rows;
  for (const auto id : model::only_on(input.model, input.graph.launch_order, engine_name)) {
    rows.push_back({id, {}});
  }
  for (const auto id : topology::ordered_jobs(input.model, engine_name)) rows.push_back({id, {}});
  return rows;
}

/// Prints objects as one YAML stream.
artifact::Artifact yaml_file(std::string path, const model::Declaration& owner, std::span<Document> objects) {
  artifact::Lines lines(owner.span);
  lines.add(image::banner);
  for (const auto& object : objects) lines.add("---", object.span).append(artifact::print_yaml(object));
  return std::move(lines).finish(std::move(path),
                                 fmt::format("{} {}", schema::info(owner.kind).name, owner.path), false);
}

void build_manifest(const Cluster& cluster, LaunchRow& row, Manifest& manifest) {
  Builder builder(cluster, row.workload, manifest.sink);
  build_objects(builder);
  row.secrets = std::move(builder.secrets);
  manifest.names = {builder.name};
  for (const auto& object : builder.objects) manifest.names.push_back(object.string_at("metadata.name"));
  const auto& workload = cluster.model[row.workload];
  manifest.file = yaml_file(manifest_path(cluster.model, workload), workload, builder.objects);
}

void check_targets(const model::Model& model, DiagnosticSink& sink) {
  std::map<std::pair<std::string, std::string>, KubernetesView> seen;
  for (const auto target : model::all<KubernetesView>(model)) {
    if (!target->valid) continue;
    if (const auto& context = *target.context(); context.empty() || printable(context) != context) {
      sink.report(catalog::out_of_range, target.context().span(), "context",
                  "the name of a context in a kubeconfig", fmt::format("\"{}\"", printable(context)));
    }
    if (const auto [other, is_new] = seen.try_emplace({*target.context(), *target.namespace_()}, target);
        !is_new) {
      sink.report(catalog::kubernetes_name_taken, target.namespace_().span(), other->second->path,
                  target->path, fmt::format("the namespace `{}`", *target.namespace_()))
          .with_note(other->second.namespace_().span(), "it is also used here")
          .with_hint("each would remove the apps of the other; use one declaration, or different namespaces");
    }
  }
}

/// Builds the manifests of `rows` in parallel, and reports their diagnostics in order.
std::vector<Manifest> build_manifests(const Cluster& cluster, std::vector<LaunchRow>& rows,
                                      std::size_t max_size, std::size_t& discarded, DiagnosticSink& sink) {
  const auto& model = cluster.model;
  std::vector<Manifest> manifests(rows.size());
  std::atomic<std::size_t> size = 0;
  parallel_for(rows.size(), [&](std::size_t i) {
    build_manifest(cluster, rows[i], manifests[i]);
    if ((size += manifests[i].file.bytes.size()) > max_size) manifests[i].file = {};
  });
  if (size > max_size) discarded += size;
  std::map<DeclId, std::unordered_map<std::string_view, DeclId>> owners;  // by target and name
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto& workload = model[rows[i].workload];
    for (auto& found : manifests[i].sink.take_since(0)) sink.add(std::move(found));
    auto& taken = owners[model::scheduler_on(model, workload, engine_name)];
    for (const auto& name : manifests[i].names) {
      const auto& other = model[taken.try_emplace(name, rows[i].workload).first->second];
      if (&other == &workload) continue;
      sink.report(catalog::kubernetes_name_taken, workload.span, other.path, workload.path,
                  fmt::format("the name `{}`", name))
          .with_note(other.span, "the other one is declared here")
          .with_hint("give one of them a different `name`");
      break;
    }
  }
  return manifests;
}

/// Other programs may use the namespace, so Flux and Argo CD must not delete it.
Document namespace_object(KubernetesView target) {
  const auto span = target->span;
  auto object = Document::object(span);
  object.put("apiVersion", text("v1", span));
  object.put("kind", text("Namespace", span));
  put(object, "metadata.name", text(*target.namespace_(), target.namespace_().span()));
  auto& annotations = object_at(object, "metadata.annotations", span);
  annotations.put("argocd.argoproj.io/sync-options", text("Prune=false,Delete=false", span));
  annotations.put("kustomize.toolkit.fluxcd.io/prune", text("disabled", span));
  return object;
}

void add_directory_files(const model::Model& model, KubernetesView target, artifact::Tree& tree) {
  const auto span = target->span;
  const auto directory = fmt::format("kubernetes/{}/", target->name);
  auto index = Document::object(span), name_space = namespace_object(target);
  index.put("apiVersion", text("kustomize.config.k8s.io/v1beta1", span));
  index.put("kind", text("Kustomization", span));
  append(index, "resources", text("namespace.yaml", span));
  for (const auto kind : {BlockType::app, BlockType::job}) {
    for (const auto id : model.of_kind(kind)) {
      if (const auto& workload = model[id];
          model::scheduler_on(model, workload, engine_name) == model.id_of(*target)) {
        append(index, "resources",
               text(manifest_path(model, workload).substr(directory.size()), workload.span));
      }
    }
  }
  tree.add(yaml_file(directory + "kustomization.yaml", *target, {&index, 1}));
  tree.add(yaml_file(directory + "namespace.yaml", *target, {&name_space, 1}));
}

}  // namespace

std::string manifest_path(const model::Model& model, const model::Declaration& workload) {
  return fmt::format("kubernetes/{}/{}s/{}.yaml",
                     model[model::scheduler_on(model, workload, engine_name)].name,
                     schema::info(workload.kind).name, workload.name);
}

bool claims(const model::Model& model, const model::Declaration& declaration) {
  return model::runs_on(model, declaration, engine_name);
}

void check(const model::Model& model, const backend::Engines&, DiagnosticSink& sink) {
  if (model.of_kind(BlockType::kubernetes).empty() || !model.cluster.valid()) return;
  check_targets(model, sink);
  std::vector<LaunchRow> rows;
  for (const auto kind : {BlockType::app, BlockType::job}) {
    for (const auto id : model::only_on(model, model::valid_of_kind(model, kind), engine_name)) {
      if (model[model::scheduler_on(model, model[id], engine_name)].valid) rows.push_back({id, {}});
    }
  }
  const image::Contexts not_built;
  std::size_t discarded = 0;
  build_manifests({model, not_built, ""}, rows, 0, discarded, sink);
}

void emit(const backend::Input& input, artifact::Tree& tree, DiagnosticSink& sink) {
  const auto& model = input.model;
  const auto targets = model::all<KubernetesView>(model);
  if (targets.empty()) return;
  check_targets(model, sink);
  auto rows = launch_rows(input);
  for (auto& manifest :
       build_manifests({model, input.images, input.tree}, rows, input.max_size, tree.size, sink)) {
    tree.add(std::move(manifest.file));
  }
  for (const auto target : targets) add_directory_files(model, target, tree);
  if (!sink.has_blocking_errors()) add_launcher(input, rows, tree);
}

}  // namespace herdc::kubernetes
