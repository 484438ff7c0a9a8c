#include "compiler/images/contexts.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/formats/artifact/lines.h"
#include "compiler/images/build_inputs.h"
#include "compiler/images/layout.h"
#include "compiler/images/packages.h"
#include "compiler/images/recipe.h"
#include "compiler/images/steps.h"
#include "compiler/images/user_dockerfile.h"
#include "compiler/model/declared_images.h"
#include "compiler/model/instances.h"
#include "compiler/model/topology/architectures.h"
#include "compiler/model/views.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"

namespace herdc::image {
namespace {

using artifact::Artifact;
using model::Declaration;
using model::DeclId;

constexpr std::size_t tag_digits = 32;

ShellUse shell_use(const Context& context) {
  auto use = ShellUse::none;
  const auto file = dockerfile::parse(context.files.front().bytes);
  for (const auto& instruction : dockerfile::stage_chain(file, context.options)) {
    if (instruction.keyword == "SHELL") return ShellUse::custom;
    const bool is_shell_form = !instruction.arguments.text.starts_with('[') && instruction.heredocs.empty();
    if (instruction.keyword == "RUN" && instruction.flags.empty() && is_shell_form) use = ShellUse::standard;
  }
  return use;
}

class ContextBuilder {
 public:
  ContextBuilder(const model::Model& model, const SourceMap& sources, DiagnosticSink& sink)
      : model_(model), sources_(sources), architectures_(model), sink_(sink) {}

  Contexts run(const std::vector<DeclId>& order, const std::vector<ThirdPartyImage>& third_party,
               std::size_t max_size) {
    add_third_party(third_party);
    for (const auto& edge : model_.edges) {
      if (edge.kind == model::EdgeKind::builds && model_[edge.from].kind == schema::BlockType::image) {
        parents_[edge.from].push_back(edge.to);
      }
    }
    for (const auto id : order) {
      if (model_[id].kind == schema::BlockType::image && result_.size <= max_size) add_image(id);
    }
    return std::move(result_);
  }

  /// Checks each image on its own. Parents get placeholder references, so that their errors do not cascade.
  void check_all() {
    for (const auto kind : {schema::BlockType::base, schema::BlockType::image}) {
      for (const auto id : model_.of_kind(kind)) result_.references[id] = model_[id].name;
    }
    for (const auto id : valid_of_kind(model_, schema::BlockType::image)) {
      const auto context = context_of(id, architectures_.of(id), sink_);
      check_paths(model_[id], context);
    }
  }

 private:
  /// Sets the references of the bases, and finds everything that depends on a missing pin.
  void add_third_party(const std::vector<ThirdPartyImage>& uses) {
    MissingPins missing;
    for (const auto& use : uses) {
      if (!use.is_pinned()) {
        missing[use.base.valid() ? use.base : use.user].insert("image " + use.name.text());
      }
      if (!use.base.valid()) continue;
      result_.references[use.base] = use.pinned_reference();
      tagged_bases_[use.base] = dockerfile_reference({use.name.repository, use.name.tag, use.digest});
      const auto architecture = topology::platform_architecture(use.platform);
      if (use.is_needed && std::ranges::count(architectures_.of(use.base), architecture) > 0) {
        result_.host_bases[use.base].insert(architecture);
      }
    }
    for (const auto& use : uses) {
      if (missing.contains(use.base)) {
        result_.references[use.base] = unpinned_reference(use.name.text());
        result_.host_bases.erase(use.base);
        tagged_bases_.erase(use.base);
      }
    }
    for (const auto& package : third_party_packages(model_)) {
      if (package.pin(model_) == nullptr) missing[package.user].insert("package " + *package.source.name());
    }
    result_.missing_pins = with_dependents(model_, std::move(missing));
  }

  void add_image(DeclId id) {
    const auto& image = model_[id];
    auto context = context_of(id, architectures_.of(id), sink_);
    if (context.files.empty()) return;
    if (!result_.missing_pins.contains(id)) check_shared_dockerfile(id, context);
    context.reads_checkout = context.source != nullptr;
    for (const auto parent : parents_[id]) {
      if (!result_.contexts.contains(parent)) continue;
      context.parents.push_back(parent);
      context.reads_checkout |= result_.contexts.at(parent).reads_checkout;
    }
    context.shell = shell_use(context);
    check_paths(image, context);
    const auto rebuilds = model_.rebuilds.find(image.name);
    context.no_cache = rebuilds != model_.rebuilds.end();
    context.digest = digest_of(context, context.no_cache ? rebuilds->second : 0);
    context.reference = reference_of(image, context.digest);
    add_recorded_builds(image, context);
    result_.references[id] =
        result_.missing_pins.contains(id) ? unpinned_reference(context.reference) : context.reference;
    for (const auto& file : context.files) result_.size += file.bytes.size();
    result_.contexts[id] = std::move(context);
  }

  void add_recorded_builds(const Declaration& image, Context& context) const {
    const bool has_registry = model::ClusterView(model_[model_.cluster]).registry().exists();
    for (const auto& architecture : context.architectures) {
      const auto found = model_.builds.find(build_key(image.name, architecture));
      if (found == model_.builds.end() || found->second.reference != context.reference) continue;
      auto build = found->second;
      if (!has_registry) build.digest.clear();  // a digest makes the scripts pull
      context.builds[architecture] = std::move(build);
    }
  }

  /// Returns the inputs and the files of an image, for the first of `architectures`.
  Context context_of(DeclId id, std::vector<std::string> architectures, DiagnosticSink& sink) {
    Context context;
    context.architectures = std::move(architectures);
    add_build_inputs(model_, id, context, sink);
    const bool is_user_written = model::ImageView(model_[id]).dockerfile().exists();
    const auto mark = sink.mark();
    context.files =
        is_user_written ? user_context(model_[id], context, sink) : generated_context(id, context, sink);
    model::attach_owner(model_[id], mark, sink);
    return context;
  }

  /// All architectures are built from one Dockerfile, whose pins must therefore not depend on them.
  void check_shared_dockerfile(DeclId id, const Context& context) {
    DiagnosticSink repeated;
    for (const auto& other : std::span(context.architectures).subspan(1)) {
      if (context_of(id, {other}, repeated).files.front().bytes != context.files.front().bytes) {
        sink_
            .report(catalog::wrong_architecture, model_[id].span, model_[id].name, other,
                    "its Dockerfile pins a package or an image for " + context.architectures.front())
            .with_hint("declare an image for each architecture, or run it on hosts of one architecture");
      }
    }
  }

  static std::string owner_of(const Declaration& image) { return "image " + image.path; }

  /// Returns the reference by which a Dockerfile names the image or base `id`, or null if it has none.
  const std::string* reference_in_dockerfile(DeclId id) const {
    const auto& references = tagged_bases_.contains(id) ? tagged_bases_ : result_.references;
    const auto found = references.find(id);
    return found == references.end() ? nullptr : &found->second;
  }

  std::vector<Artifact> generated_context(DeclId id, const Context& context, DiagnosticSink& sink) {
    const auto& image = model_[id];
    const auto* from = reference_in_dockerfile(*model::ImageView(image).base());
    if (from == nullptr) return {};  // The error in the parent has been reported.
    const auto recipe = image::recipe(model_, id, *from, context.architectures.front(), sink);
    artifact::Lines lines(image.span);
    lines.add(banner);
    std::string_view previous = "FROM";
    for (const auto& [keyword, arguments, origins] : recipe.instructions) {
      if (keyword != previous || keyword == "RUN") lines.add("", origins);
      lines.add(wrap_instruction(keyword, arguments), origins);
      previous = keyword;
    }
    std::vector<Artifact> files = {lines.finish(std::string(default_dockerfile), owner_of(image), false)};
    for (const auto& file : recipe.files) {
      files.push_back(artifact::copy(file.path, owner_of(image), file.executable, sources_,
                                     model_.files[file.file].source, file.named));
    }
    return files;
  }

  std::vector<Artifact> user_context(const Declaration& image, const Context& context, DiagnosticSink& sink) {
    const auto dockerfile = model::ImageView(image).dockerfile();
    const auto resolve = [&](const dockerfile::Reference& reference, Span span) {
      const auto* declared =
          reference_in_dockerfile(model::declared_image(model_, model_.id_of(image), reference.text));
      return declared != nullptr ? *declared : pin_reference(model_, reference.text, span, sink);
    };
    DockerfileContext surroundings{image.span, {}, context.options, resolve};
    for (const auto& secret : context.secrets) surroundings.secrets.insert(secret.id);
    if (context.source != nullptr) {
      for (const auto& entry : context.source->entries) {
        if (entry.kind != FileKind::directory) surroundings.context[entry.path] = entry.root_evidence;
      }
    }
    std::vector<Artifact> files(1);
    for (const auto id : dockerfile->files) {
      const auto& file = model_.files[id];
      if (file.path == dockerfile->path) {
        files.front() = rewrite_user_dockerfile(sources_, file.source, surroundings, sink)
                            .finish(std::string(default_dockerfile), owner_of(image), false);
      } else if (context.source == nullptr) {  // a file of the standard library
        files.push_back(artifact::copy(file.path.substr(dockerfile->path.rfind('/') + 1), owner_of(image),
                                       file.executable, sources_, file.source, dockerfile.span()));
      }
    }
    return files;
  }

  void check_paths(const Declaration& image, const Context& context) {
    std::set<std::string> seen;
    for (const auto& file : context.files) {
      auto problem = artifact::validate_path(file.path);
      if (problem.empty() && !seen.insert(to_lower(file.path)).second) {
        problem = "another file has the same name";
      }
      if (!problem.empty()) {
        sink_.report(catalog::bad_context_file, image.span, file.path, image.name, problem);
      }
    }
  }

  // The banner is not hashed, so that rewording it changes no tag. The rebuild count is, which changes the
  // tag and thereby rebuilds all derived images too.
  static std::string digest_of(const Context& context, std::int64_t rebuilds) {
    std::map<std::string, const Artifact*> sorted;
    for (const auto& file : context.files) sorted[file.path] = &file;
    std::string canonical = "herd-context-1";
    for (const auto& flag : context.flags) {
      canonical += fmt::format("\n{}{} {}", flag.prefix, flag.value.size(), flag.value);
    }
    if (rebuilds > 0) canonical += fmt::format("\nrebuild {}", rebuilds);
    for (const auto& [path, file] : sorted) {
      auto bytes = file->bytes;
      if (path == default_dockerfile) bytes.erase(bytes.find(banner), banner.size() + 1);
      canonical += fmt::format("\n{} {} {} ", path, file->executable ? "0755" : "0644", bytes.size());
      canonical += bytes;
    }
    return sha256(canonical);
  }

  std::string reference_of(const Declaration& image, const std::string& digest) const {
    const model::ClusterView cluster(model_[model_.cluster]);
    const auto registry = cluster.registry().value_or(model::placeholder_registry(cluster->name));
    return registry + "/" + image.name + ":" + digest.substr(0, tag_digits);
  }

  const model::Model& model_;
  const SourceMap& sources_;
  const topology::Architectures architectures_;
  DiagnosticSink& sink_;
  std::map<DeclId, std::vector<DeclId>> parents_;
  std::map<DeclId, std::string> tagged_bases_;  ///< The references of the pinned bases, with their tags.
  Contexts result_;
};

}  // namespace

const model::Build* Context::build_for(const std::string& architecture) const {
  const auto found = builds.find(architecture);
  return found == builds.end() ? nullptr : &found->second;
}

bool Context::is_recorded(const std::string& architecture) const {
  const auto* build = build_for(architecture);
  return build != nullptr && build->context == checkout_digest;
}

std::string Context::build_tag(const std::string& architecture) const {
  const auto* build = build_for(architecture);
  return reference + (build != nullptr && !build->context.empty() ? "-" + build->id.substr(7, 12) : "") +
         (architecture == topology::default_architecture ? "" : "-" + architecture);
}

std::string Context::pinned_reference() const {
  const auto* build = build_for(architectures.front());
  if (build == nullptr || build->digest.empty()) return "";
  return reference.substr(0, reference.rfind(':')) + "@" + build->digest;
}

std::string build_key(const std::string& image, const std::string& architecture) {
  return architecture == topology::default_architecture ? image : image + "@" + architecture;
}

std::string bundle_path(const std::string& key, const std::string& id) {
  return fmt::format("images/bundle/{}-{:.12}.tar", key, id.substr(id.find(':') + 1));
}

Contexts build_contexts(const model::Model& model, const graph::DependencyGraph& graph,
                        const std::vector<ThirdPartyImage>& third_party, const SourceMap& sources,
                        DiagnosticSink& sink, std::size_t max_size) {
  return ContextBuilder(model, sources, sink).run(graph.build_order, third_party, max_size);
}

void check(const model::Model& model, const SourceMap& sources, DiagnosticSink& sink) {
  ContextBuilder(model, sources, sink).check_all();
}

}  // namespace herdc::image
