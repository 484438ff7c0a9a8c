#include "compiler/images/source_context.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/images/dockerfile_rules.h"
#include "compiler/support/base/file_hash.h"
#include "compiler/support/base/hash.h"
#include "compiler/support/base/text.h"

namespace herdc::image {
namespace {

using model::ContextEntry;
using model::SourceContext;

/// Returns whether the target of `link` is absolute or climbs above the context.
bool is_outside_link(const ContextEntry& link) {
  auto depth = std::ranges::count(link.path, '/');
  for (const auto& part : split(link.link_target, "/")) {
    if (part == ".." && --depth < 0) return true;
    if (part != ".." && part != "." && !part.empty()) ++depth;
  }
  return link.link_target.starts_with('/');
}

/// Returns one record for each file and link. Those of files have the format of `sha256sum --zero`.
Result<std::vector<std::string>> context_records(const SourceContext& context, const FileSystem& project) {
  std::vector<std::string> records;
  for (const auto& entry : context.entries) {
    if (entry.kind == FileKind::symlink) {
      records.push_back(fmt::format("link ./{}//{}", entry.path, entry.link_target));
    }
    if (entry.executable) records.push_back("executable ./" + entry.path);
    if (entry.kind != FileKind::regular) continue;
    const auto path = join_path(context.directory, entry.path);
    const auto hash = project.summary(path, "sha256", [&] { return hash_file(project, path); });
    if (!hash) return hash.failure();
    records.push_back(fmt::format("{}  ./{}", *hash, entry.path));
  }
  return records;
}

bool copies_from_context(const dockerfile::BuildStage& stage, const std::string& path) {
  return std::ranges::any_of(stage.steps, [&](const dockerfile::StageInstruction& step) {
    const auto& instruction = *step.instruction;
    return (instruction.keyword == "COPY" || instruction.keyword == "ADD") && instruction.sources.empty() &&
           std::ranges::any_of(step.operands,
                               [&](const auto& source) { return includes_file(source.text, path); });
  });
}

/// Returns whether `step` copies the whole working directory of `stage`, as `COPY --from=build /app .` does.
bool copies_working_directory(const dockerfile::StageInstruction& step, const dockerfile::BuildStage& stage) {
  std::string directory;
  for (const auto& earlier : stage.steps) {
    if (earlier.instruction->keyword == "WORKDIR" && !earlier.operands.empty()) {
      directory = dockerfile::path_in_context(earlier.operands.front().text);
    }
  }
  const auto& words = step.instruction->words;
  return step.instruction->keyword == "COPY" && words.size() > 1 &&
         std::any_of(words.begin(), words.end() - 1,
                     [&](const auto& word) { return dockerfile::path_in_context(word.text) == directory; });
}

/// Returns whether a file of the context ends up in the image, and not only in a stage that builds it.
bool reaches_image(const dockerfile::Build& build, const std::string& path) {
  for (const auto index : dockerfile::target_chain(build)) {
    if (copies_from_context(build.stages[index], path)) return true;
    for (const auto& step : build.stages[index].steps) {
      for (const auto source : step.stages) {
        const auto& stage = build.stages[source];
        if (copies_from_context(stage, path) && copies_working_directory(step, stage)) return true;
      }
    }
  }
  return false;
}

/// Returns whether a path says that its keys protect nothing: they are for tests, or come with a dependency.
bool is_fixture(std::string path) {
  constexpr std::string_view words[] = {"test",        "tests",  "testing", "testdata", "fixtures",
                                        "spec",        "e2e",    "example", "examples", "dev",
                                        "development", "vendor", "modules"};
  std::ranges::replace_if(path, [](char c) { return c == '.' || c == '_' || c == '-'; }, '/');
  return std::ranges::any_of(split(to_lower(path), "/"),
                             [&](const auto& part) { return std::ranges::count(words, part) > 0; });
}

}  // namespace

bool is_copied(const dockerfile::Build& build, const std::string& path) {
  return std::ranges::any_of(build.stages,
                             [&](const auto& stage) { return copies_from_context(stage, path); });
}

void check_source_context(model::ImageView image, const SourceContext& context,
                          const dockerfile::Build& build, DiagnosticSink& sink) {
  const auto span = (image.context() ? image.context() : image.dockerfile()).span();
  const auto ignore_file =
      context.ignore_path.empty() ? join_path(context.directory, ".dockerignore") : context.ignore_path;
  auto git_ignored = context.git_ignored;
  for (const auto& entry : context.entries) {
    const auto path = join_path(context.directory, entry.path);
    if (entry.kind == FileKind::symlink && is_outside_link(entry)) {
      sink.report(catalog::link_leaves_context, span, path)
          .with_note(image->span, "in this block")
          .with_hint(fmt::format("links are copied as links; set `context` to a directory that contains the "
                                 "target, or exclude the link in `{}`",
                                 ignore_file));
    }
    if (entry.secret_kind.empty() || !is_copied(build, entry.path)) continue;
    // Repositories commit default settings and test keys. A file that git ignores is a local secret.
    const bool is_local = std::erase(git_ignored, path) > 0;
    const bool is_leak = entry.has_secret && !is_fixture(entry.path) && reaches_image(build, entry.path);
    (is_local ? sink.report(catalog::secret_file, span, path, entry.secret_kind, "the image")
              : sink.report(catalog::secret_in_context, span, path, entry.secret_kind).as_harm(is_leak))
        .with_note(image->span, "in this block")
        .with_hint(fmt::format("exclude the file in `{}`", ignore_file))
        .with_hint("to use it at run time, declare a `secret`, which is mounted at /run/secrets/NAME");
  }
  if (git_ignored.empty()) return;
  sink.report(catalog::git_ignored_file, span, git_ignored.front(), "part of the build context")
      .with_label(git_ignored.size() > 1 ? fmt::format("contains {} ignored files", git_ignored.size()) : "")
      .with_note(image->span, "in this block")
      .with_hint(fmt::format("exclude the file in `{}`, or commit it if the image needs it", ignore_file));
}

Status hash_checkout(const model::Model& model, const graph::DependencyGraph& graph,
                     const FileSystem& project, Contexts& images) {
  std::map<const SourceContext*, std::vector<std::string>> hashed{
      {nullptr, {}}};  // Images can share a context.
  for (const auto id : graph.build_order) {
    const auto image = images.contexts.find(id);
    if (image == images.contexts.end()) continue;
    auto& context = image->second;
    if (!hashed.contains(context.source)) {
      auto records = context_records(*context.source, project);
      if (!records) return records.failure();
      hashed[context.source] = std::move(*records);
    }
    auto records = hashed[context.source];
    for (const auto parent : context.parents) {
      if (const auto& digest = images.contexts.at(parent).checkout_digest; !digest.empty()) {
        records.push_back(fmt::format("image {} {}", model[parent].name, digest));
      }
    }
    if (records.empty() && context.source == nullptr) continue;
    std::ranges::sort(records);
    Sha256 hash;
    for (const auto& record : records) hash.update(record + '\0');
    context.checkout_digest = "sha256:" + hash.finish();
  }
  return success();
}

void report_outdated_builds(const model::Model& model, const Contexts& images, DiagnosticSink& sink) {
  if (model.signs_builds) return;
  for (const auto& [id, context] : images.contexts) {
    const auto is_current = [&context = context](const auto& entry) {
      return context.is_recorded(entry.first);
    };
    if (std::ranges::all_of(context.builds, is_current)) continue;
    // Unlike other checks of a plan, this one also runs without a baseline, so its suppression lasts.
    const auto suppresses = [&name = model[id].name](const model::PlanSuppression& one) {
      return one.code == code_text(catalog::image_out_of_date.code) && one.declaration == name &&
             !one.is_expired;
    };
    if (std::ranges::any_of(model.plan_suppressions, suppresses)) continue;
    sink.report(catalog::image_out_of_date, model[id].span, model[id].name,
                context.source == nullptr ? "the context of a parent image"
                : context.parents.empty() ? "its context"
                                          : "its context or that of a parent image")
        .with_hint(
            "run `herdc build --images` or `herdc deploy`; until then, hosts keep running the recorded "
            "build");
  }
}

}  // namespace herdc::image
