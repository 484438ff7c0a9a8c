#include "tools/audit/assess.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "compiler/model/topology/architectures.h"
#include "compiler/support/base/text.h"

namespace herdc::tools {
namespace {

constexpr std::size_t max_files_shown = 8;

bool is_recorded_build(const oci::Image& image, const ExpectedBuild& build) {
  const auto* recorded = build.context->build_for(build.architecture);
  return recorded && (has_digest(image, recorded->id) || has_digest(image, recorded->digest));
}

/// Returns the normalized names of `image`, without those that are not references.
std::vector<dockerfile::ImageName> references_of(const oci::Image& image) {
  std::vector<dockerfile::ImageName> names;
  for (const auto& text : image.names) {
    if (auto name = dockerfile::parse_image_name(text)) names.push_back(std::move(*name));
  }
  return names;
}

std::string list_files(const std::vector<std::string>& files, std::size_t count) {
  const auto shown = std::span(files).first(std::min(files.size(), max_files_shown));
  const auto more = count > shown.size() ? fmt::format(" and {} more", count - shown.size()) : "";
  return fmt::format("{}{}", fmt::join(shown, ", "), more);
}

void add_layer_notes(diagnostics::Diagnostic& diagnostic, const Assessment& assessment) {
  if (assessment.evidence) {
    for (auto& line : describe_layer(*assessment.evidence)) diagnostic.with_note({}, std::move(line));
  }
}

/// Returns what prevents the level `reproduced`, such as "2 files and 1 setting", or "".
std::string count_differences(const Comparison& comparison) {
  std::size_t files = 0;
  for (const auto& step : comparison.steps) {
    files += static_cast<std::size_t>(std::ranges::count(step.files, false, &FileDifference::is_volatile));
  }
  std::vector<std::string> parts;
  if (files > 0) parts.push_back(count_noun(files, "file"));
  if (!comparison.settings.empty()) parts.push_back(count_noun(comparison.settings.size(), "setting"));
  return join(parts, " and ");
}

void add_difference_notes(diagnostics::Diagnostic& diagnostic, const Comparison& comparison) {
  bool has_explanation = false;
  for (const auto& step : comparison.steps) {
    std::vector<std::string> paths;
    for (const auto& file : step.files) {
      if (!file.is_volatile) paths.push_back(file.path);
      has_explanation |= !file.explanation.empty();
    }
    if (paths.empty()) continue;
    diagnostic.with_note(step.span, "the result of this step differs in " + list_files(paths, paths.size()));
  }
  std::vector<std::string> names;
  for (const auto& setting : comparison.settings) names.push_back(setting.name);
  if (!names.empty()) diagnostic.with_note({}, "the settings differ in " + list_files(names, names.size()));
  if (has_explanation) {
    diagnostic.with_hint(
        "if the mirror has newer packages than the image, replace it with `herdc deploy --rebuild IMAGE`");
  }
  diagnostic.with_hint("audit the image in a checkout of the commit that it was built from")
      .with_hint(
          "if a file differs in each build, delete it in the step that writes it, or add it to "
          "`volatile_files`");
}

class Assessor {
 public:
  Assessor(const oci::Image& image, const Expectations& expectations)
      : image_(image), expectations_(expectations), names_(references_of(image)) {
    result_.id = image.id;
    result_.names.assign(image.names.begin(), image.names.end());
  }

  Assessment run(const ExpectedBuild* new_build) {
    if (!image_.inconsistency.empty()) {
      result_.reason = image_.inconsistency;
      sink_.report(catalog::inconsistent_image, {}, result_.title(), image_.inconsistency)
          .with_hint("save or pull the image again; if the error persists, the image was altered");
    } else {
      result_.level = Level::consistent;
      new_build != nullptr ? check_new_build(*new_build) : identify();
      if (result_.level != Level::recorded && !sink_.has_errors()) warn_about_sessions();
    }
    result_.diagnostics = sink_.take_since(0);
    return std::move(result_);
  }

 private:
  void check_new_build(const ExpectedBuild& build) {
    const auto wanted = topology::platform_architecture(build.options.platform);
    const auto& actual = image_.config.architecture;
    if (actual.empty() || actual == wanted) return compare_with(build, true);
    result_.reason = fmt::format("its build is for {:.20}", printable(actual));
    sink_.report(catalog::wrong_architecture, build.span, build.name, wanted, result_.reason)
        .with_hint("build it with a Docker engine of that architecture, on a base that exists for it");
  }

  void identify() {
    for (const auto& pin : expectations_.pins) {
      if (image_.id == pin.id || has_digest(image_, pin.digest)) return accept_pin(pin);
    }
    for (const auto& build : expectations_.builds) {
      if (is_recorded_build(image_, build)) return compare_with_lock(build, true);
    }
    auto candidates =
        expectations_.builds | std::views::filter([&](const auto& build) {
          return build.context->architectures.size() == 1 || build.architecture == image_.config.architecture;
        });
    for (const auto& build : candidates) {
      if (is_named(build.context->reference, true) ||
          is_named(build.context->build_tag(build.architecture), true)) {
        return compare_with_lock(build, true);
      }
    }
    for (const auto& build : candidates) {  // images with different contexts can have the same history
      if (is_named(build.context->reference, false) && !mismatch_with(build)) {
        return compare_with_lock(build, false);
      }
    }
    const ExpectedBuild* closest = nullptr;
    std::size_t most_matched = 0;
    for (const auto& build : candidates) {
      const auto mismatch = mismatch_with(build);
      if (!mismatch) return compare_with_lock(build, false);
      // An image in the repository of a build is probably that image, built from an older source.
      const auto matched = is_named(build.context->reference, false) ? SIZE_MAX : mismatch->matched;
      if (matched > most_matched) closest = &build, most_matched = matched;
    }
    if (closest != nullptr) return compare_with(*closest, false);
    result_.reason = expectations_.has_project
                         ? "it is not in herd.lock, and it matches no Dockerfile of the project"
                         : "there is no project to compare it with";
    is_handcrafted(names_.empty() ? "" : names_.front().repository, {});
  }

  bool is_named(const std::string& reference, bool with_tag) const {
    const auto wanted = dockerfile::parse_image_name(reference);
    return wanted && std::ranges::any_of(names_, [&](const auto& name) {
             return name.repository == wanted->repository && (!with_tag || name.tag == wanted->tag);
           });
  }

  /// Does not report the verdict, because the compilation has already accepted this image.
  void accept_pin(const ExpectedPin& pin) {
    result_.level = Level::recorded;
    result_.declaration = pin.name.text();
    result_.verdict = oci::classify(image_.config, pin.name.repository).verdict;
  }

  std::optional<oci::Mismatch> mismatch_with(const ExpectedBuild& build) const {
    std::vector<oci::DockerfileBuild> builds;
    for (const auto* link : chain_of(build, expectations_)) {
      builds.push_back({link->dockerfile, link->options});
    }
    return oci::match(image_.config, builds, build.base, image_.layers);
  }

  /// `is_claimed` makes a mismatch an error.
  void compare_with(const ExpectedBuild& build, bool is_claimed) {
    const auto mismatch = mismatch_with(build);
    if (is_claimed || !mismatch) result_.declaration = build.name;
    if (!mismatch && build.base.diff_ids) {
      result_.verdict = oci::Verdict::dockerfile;  // every layer is in the pinned base or from an instruction
    } else if (is_handcrafted(build.base_repository, build.span)) {
      return;
    } else if (mismatch) {
      result_.reason =
          fmt::format("it does not match the Dockerfile of `{}`: {}", build.name, mismatch->reason);
      if (mismatch->layer) record_layer(*mismatch->layer, mismatch->created_by);
      if (is_claimed) report_mismatch(build, *mismatch);
      return;
    }
    result_.level = Level::matches;
    result_.build = &build;
    result_.is_base_verified = build.base.diff_ids.has_value();
  }

  void compare_with_lock(const ExpectedBuild& build, bool is_claimed) {
    compare_with(build, is_claimed);
    if (result_.level != Level::matches) return;
    const auto* recorded = build.context->build_for(build.architecture);
    if (is_recorded_build(image_, build)) {
      result_.level = Level::recorded;
    } else if (!recorded) {
      result_.reason = fmt::format("herd.lock records no build of `{}`", build.name);
    } else {
      result_.reason = fmt::format("herd.lock records {} for `{}`", short_digest(recorded->id), build.name);
      if (is_claimed) {
        sink_.report(catalog::other_build_recorded, build.span, result_.title(), build.name)
            .with_note({}, fmt::format("its ID is {}, but {}", short_digest(image_.id), result_.reason))
            .with_hint("run images/build.sh, which restores the tag")
            .with_hint("if this is a new build from images/build.sh, record it with `herdc lock --built`");
      }
    }
  }

  /// Classifies the history, and reports an error if it shows a commit or an import.
  bool is_handcrafted(std::string_view repository, Span span) {
    const auto found = oci::classify(image_.config, repository);
    result_.verdict = found.verdict;
    if (found.verdict != oci::Verdict::handcrafted) return false;
    result_.reason = "it is handcrafted: " + found.evidence;
    auto& diagnostic =
        sink_.report(catalog::audited_image_handcrafted, span, result_.title(), found.evidence);
    record_layer(found.layer, found.created_by);
    add_layer_notes(diagnostic, result_);
    diagnostic.with_hint("move these changes into a Dockerfile, and rebuild the image from it");
    return true;
  }

  void report_mismatch(const ExpectedBuild& build, const oci::Mismatch& mismatch) {
    const auto span = mismatch.range
                          ? origin_of(*chain_of(build, expectations_).at(mismatch.build), *mismatch.range)
                          : build.span;
    auto& diagnostic =
        sink_.report(catalog::dockerfile_mismatch, span, result_.title(), build.name, mismatch.reason);
    add_layer_notes(diagnostic, result_);
    diagnostic.with_hint("rebuild the image with images/build.sh");
  }

  /// Records a zero-based layer as the evidence.
  void record_layer(std::size_t index, const std::string& created_by) {
    if (index >= image_.layers.size()) return;
    const auto& layer = image_.layers[index];
    auto files = layer.session_files;
    for (const auto& path : layer.written) {
      if (std::ranges::find(files, path) == files.end()) files.push_back(path);
    }
    for (const auto& path : layer.removed) files.push_back(path + " (deleted)");
    result_.evidence =
        LayerEvidence{index + 1,  image_.layers.size(), image_.config.diff_ids[index],
                      created_by, std::move(files),     layer.written_count + layer.removed_count};
  }

  void warn_about_sessions() {
    for (std::size_t i = 0; i < image_.layers.size(); ++i) {
      if (const auto& files = image_.layers[i].session_files; !files.empty()) {
        sink_.report(catalog::session_files_in_image, {}, static_cast<std::int64_t>(i + 1), result_.title())
            .with_note({}, "it contains " + list_files(files, files.size()))
            .with_hint(
                "find out whether the layer was committed from a container, or copied from a home directory");
      }
    }
  }

  const oci::Image& image_;
  const Expectations& expectations_;
  std::vector<dockerfile::ImageName> names_;
  DiagnosticSink sink_;
  Assessment result_;
};

}  // namespace

std::array<std::string, 2> describe_layer(const LayerEvidence& evidence) {
  const auto origin = evidence.created_by.empty()
                          ? "has no command in the history"
                          : fmt::format("was created by `{:.200}`", evidence.created_by);
  return {fmt::format("layer {} of {} ({}) {}", evidence.layer, evidence.layer_count,
                      short_digest(evidence.diff_id), origin),
          evidence.files.empty() ? "it changes no files"
                                 : "it changes " + list_files(evidence.files, evidence.file_count)};
}

std::string Assessment::title() const {
  return names.empty() ? short_digest(id) : fmt::format("{:.300}", names.front());
}

Assessment assess(const oci::Image& image, const Expectations& expectations) {
  return Assessor(image, expectations).run(nullptr);
}

Assessment assess_new_build(const oci::Image& image, const ExpectedBuild& build,
                            const Expectations& expectations) {
  return Assessor(image, expectations).run(&build);
}

void assess_rebuild(Assessment& assessment, const oci::Image& image, const Result<oci::Image>& rebuilt,
                    const Expectations& expectations) {
  const auto& build = *assessment.build;
  auto& list = assessment.diagnostics;
  DiagnosticSink sink;
  if (!rebuilt) {
    const auto lines = split(rebuilt.failure().message, "\n");
    assessment.reason = "it could not be rebuilt: " + lines.front();
    list.push_back(sink.report(catalog::rebuild_failed, build.span, build.name, lines.front()));
    for (const auto& line : std::span(lines).subspan(1)) list.back().with_note({}, line);
    return;
  }

  assessment.comparison = compare_images(image, *rebuilt, chain_of(build, expectations));
  if (const auto count = count_differences(*assessment.comparison); !count.empty()) {
    assessment.reason = fmt::format("it differs from a new build of `{}` in {}", build.name, count);
    list.push_back(sink.report(catalog::rebuild_differs, build.span, assessment.title(), build.name, count));
    return add_difference_notes(list.back(), *assessment.comparison);
  }
  assessment.level = Level::reproduced;
  assessment.reason.clear();
  assessment.is_base_verified = true;
  // The only possible error is that herd.lock records another build, and this one has proved to be honest.
  std::erase_if(list, [](const auto& diagnostic) { return is_error(diagnostic.code.severity); });
}

void require_level(Assessment& assessment, Level required) {
  auto& list = assessment.diagnostics;
  const bool is_pin = assessment.level == Level::recorded && assessment.build == nullptr;
  if (assessment.level >= required || is_pin) {
    for (auto& diagnostic : list) diagnostic.code.severity = diagnostics::Severity::warning;
  } else if (std::ranges::none_of(list, [](const auto& d) { return is_error(d.code.severity); })) {
    DiagnosticSink sink;
    list.push_back(sink.report(catalog::level_not_reached, {}, assessment.title(), level_name(required),
                               assessment.reason)
                       .with_hint("if the image is an earlier build, replace its containers; otherwise "
                                  "declare it and run `herdc build --images`"));
    add_layer_notes(list.back(), assessment);
  }
}

}  // namespace herdc::tools
