#include "tools/lock/release.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "compiler/model/views.h"
#include "compiler/support/base/text.h"
#include "tools/lock/pin_images.h"
#include "tools/project/comparison.h"

namespace herdc::pin {
namespace {

using dockerfile::ImageName;

/// The part of a file that names the version of an image. Its position is independent of the line endings,
/// which the compiler may have converted.
struct VersionText {
  std::string path;
  std::size_t line = 0;    ///< from 0
  std::size_t column = 0;  ///< in bytes, from 0
  std::string text;
  bool is_tag_field = false;  ///< the `tag` of a `base`; otherwise the end of a reference

  auto operator<=>(const VersionText&) const = default;
};

/// Returns what follows the repository in a reference: ":TAG", "@DIGEST" or both.
std::string version_suffix(const ImageName& name) {
  return name.text().substr(name.repository.size());
}

Result<ImageName> parse_release(const std::string& reference) {
  auto name = dockerfile::parse_image_name(reference);
  if (!name) return Failure{fmt::format("invalid image `{}`: {}", reference, name.failure().message)};
  if (!reference.ends_with(version_suffix(*name))) {
    return Failure{fmt::format("`{0}` has no version; write `{0}:TAG` or `{0}@DIGEST`", reference)};
  }
  return name;
}

/// Finds the version of `use` at the end of the strings, or of the Dockerfile's word, that it is computed
/// from. Looks only in the project's own files.
std::set<VersionText> find_version_texts(const image::ThirdPartyImage& use, const model::Model& model,
                                         const tools::CompiledProject& traced) {
  const auto& c = traced.compilation;
  const bool is_tag_field = use.base.valid() && !model[use.base].is_inline;
  const std::array start{is_tag_field ? model::BaseView(model[use.base]).tag().span() : use.span};
  const auto version = is_tag_field ? use.name.tag : version_suffix(use.name);

  std::set<VersionText> found;
  for (const auto span : traced.origins.transitive_inputs(start)) {
    const auto& file = c.sources[span.file];
    const auto is_in_package = [&](const auto& package) { return is_within(file.path, package.first); };
    if (c.sources.is_in_standard_library(span) || std::ranges::any_of(c.program.packages, is_in_package)) {
      continue;
    }
    auto text = std::string_view(file.text).substr(span.begin, span.end - span.begin);
    if (text.ends_with('"')) text.remove_suffix(1);
    if (is_tag_field ? text != "\"" + version : !text.ends_with(version)) continue;
    const auto before = std::string_view(file.text).substr(0, span.begin + text.size() - version.size());
    const auto line = static_cast<std::size_t>(std::ranges::count(before, '\n'));
    found.insert({file.path, line, before.size() - (before.rfind('\n') + 1), version, is_tag_field});
  }
  return found;
}

Status replace_version(const VersionText& old, const std::string& version, std::string& bytes) {
  auto lines = split(bytes, "\n");
  if (old.line >= lines.size() || lines[old.line].find(old.text, old.column) != old.column) {
    return Failure{fmt::format("cannot find `{}` in line {} of {}", old.text, old.line + 1, old.path)};
  }
  lines[old.line].replace(old.column, old.text.size(), version);
  bytes = join(lines, "\n");
  return success();
}

/// The uses of one repository in a project.
struct RepositoryUses {
  std::set<std::string> versions;           ///< as references
  std::set<std::string> base_repositories;  ///< as the `base` blocks spell it
  std::set<VersionText> texts;
  std::map<VersionText, std::string> other_environments;  ///< the name of one that reads each text
};

Result<RepositoryUses> find_repository_uses(const ImageName& wanted, const tools::Project& project,
                                            const std::vector<std::string>& environments,
                                            tools::CompileSettings settings) {
  RepositoryUses found;
  const auto selected = settings.choices.environment;
  settings.last = pipeline::Phase::graph;
  for (const auto& environment : environments) {
    settings.choices.environment = environment;
    const auto traced = tools::trace(project, settings);
    for (const auto& cluster : traced->compilation.clusters) {
      for (const auto& use : image::third_party_images(cluster.model)) {
        // A `base` may spell its repository without the default registry.
        const auto name = dockerfile::parse_image_name(use.name.text());
        if (!name || name->repository != wanted.repository || !use.user.valid()) continue;
        const auto texts = find_version_texts(use, cluster.model, *traced);
        if (!selected.empty() && selected != environment) {
          for (const auto& text : texts) found.other_environments.emplace(text, environment);
          continue;
        }
        if (texts.size() != 1) {
          return Failure{fmt::format(
              "{}: the version of `{}` is computed, or chosen by a package; it must end one string in the "
              "project's own files",
              traced->compilation.sources.place(use.span), use.name.text())};
        }
        found.versions.insert(use.name.text());
        found.texts.insert(*texts.begin());
        if (texts.begin()->is_tag_field) found.base_repositories.insert(use.name.repository);
      }
    }
  }
  return found;
}

Status check_release(const RepositoryUses& uses, const ImageName& wanted, const std::string& environment) {
  if (uses.versions.empty()) {
    return Failure{fmt::format("{} uses no image of `{}`; add its first version to the source",
                               environment.empty() ? "the project" : "environment " + environment,
                               wanted.repository)};
  }
  if (uses.versions.size() > 1) {
    return Failure{fmt::format(
        "the source has several versions of this image: {}; {}",
        enumerate({uses.versions.begin(), uses.versions.end()}),
        environment.empty() ? "select an environment with `--env`, or edit the source" : "edit the source")};
  }
  for (const auto& text : uses.texts) {
    if (const auto other = uses.other_environments.find(text); other != uses.other_environments.end()) {
      return Failure{
          fmt::format("environment {} takes its version from the same string in {}; give each "
                      "environment its own, or omit `--env`",
                      other->second, text.path)};
    }
    if (text.is_tag_field && wanted.tag.empty()) {
      return Failure{fmt::format("the `base` in {} needs a tag; write `{}:TAG@{}`", text.path,
                                 wanted.repository, wanted.digest)};
    }
  }
  return success();
}

}  // namespace

Result<Release> plan_release(const std::string& reference, const tools::Project& project,
                             const std::vector<std::string>& environments,
                             const tools::CompileSettings& settings, RegistryLogins& logins,
                             Environment& environment) {
  const auto wanted = parse_release(reference);
  if (!wanted) return wanted.failure();
  const auto uses = find_repository_uses(*wanted, project, environments, settings);
  if (!uses) return uses.failure();
  if (const auto checked = check_release(*uses, *wanted, settings.choices.environment); !checked) {
    return checked.failure();
  }

  Release release{*uses->versions.begin(), *wanted};
  if (wanted->digest.empty()) {
    const auto digest = resolve_image(*wanted, logins, environment);
    if (!digest) return Failure{fmt::format("cannot resolve `{}`: {}", reference, digest.failure().message)};
    release.image.digest = *digest;
  }

  // From the end of each file, so that the earlier offsets stay valid.
  for (auto text = uses->texts.rbegin(); text != uses->texts.rend(); ++text) {
    if (!release.files.contains(text->path)) {
      auto bytes = project.files->read(text->path, project.files->status(text->path).size);
      if (!bytes) return bytes.failure();
      release.files[text->path] = std::move(*bytes);
    }
    const auto version = text->is_tag_field ? wanted->tag : version_suffix(release.image);
    if (const auto replaced = replace_version(*text, version, release.files[text->path]); !replaced) {
      return replaced.failure();
    }
  }
  for (const auto& repository : uses->base_repositories) {
    release.pins[repository + ":" + wanted->tag] = release.image.digest;
  }
  return release;
}

}  // namespace herdc::pin
