#include "compiler/formats/oci/history.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::oci {
namespace {

constexpr std::array<std::string_view, 4> verdict_names = {"dockerfile", "other-builder", "unknown",
                                                           "handcrafted"};

/// The prefix by which a builder identifies itself in a history entry. tests/unit/oci_history_test.cpp has
/// the sources.
struct BuilderSignature {
  std::string_view builder;
  std::string HistoryEntry::* field;
  std::string_view prefix;
};
constexpr BuilderSignature builder_signatures[] = {
    {"ko", &HistoryEntry::created_by, "ko "},
    {"Jib", &HistoryEntry::author, "Jib"},
    {"Nix", &HistoryEntry::comment, "store paths: "},
    {"Bazel", &HistoryEntry::created_by, "bazel build "},
    {"apko", &HistoryEntry::created_by, "apko"},
    {"KIWI", &HistoryEntry::created_by, "KIWI "},
    {"umoci", &HistoryEntry::created_by, "umoci "},
    {"crane", &HistoryEntry::created_by, "crane flatten "},
    {"debuerreotype", &HistoryEntry::comment, "debuerreotype "},
    {"Image Factory", &HistoryEntry::comment, "Created by Image Factory"},
    {"a BuildKit client", &HistoryEntry::comment, "buildkit.exporter.image."},
};

/// Returns whether a Dockerfile builder wrote `entry`. The exec form of RUN in the classic builder has no
/// marker and is not recognized.
bool is_dockerfile_step(const HistoryEntry& entry) {
  // The classic builder and buildah write `SHELL -c COMMAND`, after `|N` and the build arguments, if any.
  static const Regex classic(R"((?s)\|\d+ .+|/\S+ (\S+ ){0,6}-[a-z]*c .+|.*#\(nop\) .*)");
  return entry.comment.starts_with("buildkit.dockerfile.") || entry.author == "kaniko" ||
         entry.comment.starts_with("merge sha256:") || entry.comment.starts_with("create new from sha256:") ||
         classic.matches(entry.created_by);
}

std::optional<std::string_view> other_builder_of(const ImageConfig& config, std::size_t index) {
  const auto& entry = config.history[index];
  for (const auto& signature : builder_signatures) {
    if ((entry.*signature.field).starts_with(signature.prefix)) return signature.builder;
  }
  // Red Hat's build service ends a Dockerfile with its own labels, and then adds a bill of materials with
  // `buildah commit`. UBI 9 has this entry, and so do the official images that are built on it.
  if (index > 0 && entry.created_by == "/bin/sh" &&
      config.history[index - 1].created_by.find(R"("vcs-type"="git")") != std::string::npos) {
    return "Konflux";
  }
  // Source-to-Image commits the container that ran its `assemble` script.
  if (entry.created_by.ends_with("/assemble") && config.labels.contains("io.openshift.s2i.build.image")) {
    return "Source-to-Image";
  }
  // The history entries of buildpacks are empty before Platform API 0.12.
  static const Regex buildpacks("(Buildpacks |Application |Layer: |Software Bill).*|");
  if (config.labels.contains("io.buildpacks.lifecycle.metadata") && buildpacks.matches(entry.created_by)) {
    return "buildpacks";
  }
  return std::nullopt;
}

/// Removes the punctuation in which the spellings of one command differ between builders.
std::string bare_command(std::string_view command) {
  std::string bare(command);
  std::erase_if(bare, [](char c) { return !is_letter(c) && !is_digit(c); });
  return bare;
}

/// Returns whether `config.history[entry]` ran the command of the latest CMD instruction below it.
bool ran_default_command(const ImageConfig& config, std::size_t entry) {
  const auto command = bare_command(config.history[entry].created_by);
  for (auto below = entry; below-- > 0 && !command.empty();) {
    std::string_view text = config.history[below].created_by;
    if (text.starts_with("/bin/sh -c #(nop) ")) text = trim(text.substr(text.find(')') + 1));
    if (text.starts_with("CMD ")) return text.size() < 4096 && bare_command(text.substr(4)) == command;
  }
  return false;
}

/// Returns whether a user started the container of the last history entry. The classic builder creates its
/// containers detached and from an image ID. Source: Moby 20.10, builder/dockerfile/dispatchers.go.
bool was_started_by_user(const ImageConfig& config) {
  static const Regex image_id("((sha256:)?[0-9a-f]{64})?");
  const auto& created_by = config.history.back().created_by;
  // Other tools copy `container_config` from the base, where it describes an earlier entry.
  return config.container && join(config.container->cmd, " ") == created_by &&
         created_by.find("#(nop) ") == std::string::npos &&
         (config.container->attached || !image_id.matches(config.container->image));
}

/// Returns whether the labels or the repository identify the image as a distribution or as built on one.
bool names_distribution(const ImageConfig& config, std::string_view repository) {
  static const Regex name(
      "docker\\.io/library/.*|.*/(almalinux|alpine|amazonlinux|archlinux|azurelinux|busybox|cbl-mariner|"
      "centos|debian|fedora|minideb|opensuse|oraclelinux|photon|rhel|rockylinux|ubi|ubuntu)[0-9.]*"
      "(-(minimal|micro|slim))?(/.*)?");
  return name.matches(repository) || config.labels.contains("vendor") ||
         config.labels.contains("org.label-schema.vendor") ||
         config.labels.contains("org.opencontainers.image.vendor");
}

bool changes_files(const ImageConfig& config, std::size_t entry) {
  // The digest of a tar archive without members, which is 1024 zero bytes.
  constexpr std::string_view empty =
      "sha256:5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef";
  const auto layer = layers_before(config, entry);
  return !config.history[entry].empty_layer &&
         (layer >= config.diff_ids.size() || config.diff_ids[layer] != empty);
}

/// Returns the evidence that `config.history[entry]` is the commit of a container, or std::nullopt.
std::optional<std::string_view> commit_evidence(const ImageConfig& config, std::size_t entry) {
  // A commit records the container's command. Sources: Moby 20.10, daemon/images/image_commit.go; buildah,
  // image.go, which writes the shell instead.
  static const Regex shell(R"((/\S*/)?-?(ba|da|a|z|k|c|tc|fi)?sh( --?[a-z]+)*)");
  static const Regex idle(R"((\S*sh -c )?(/\S*/)?(sleep infinity|tail -f /dev/null)|(/usr)?/sbin/init)");
  const auto& step = config.history[entry];
  if (other_builder_of(config, entry)) return std::nullopt;
  if (entry + 1 == config.history.size() && was_started_by_user(config)) {
    return "it was committed from a container that `docker run` or `docker create` made";
  }
  // buildah writes this entry for a Dockerfile that has only a FROM instruction.
  if (step.created_by == "/bin/sh" && !changes_files(config, entry)) return std::nullopt;
  if (shell.matches(step.created_by)) return "it was committed from a container whose command was a shell";
  if (idle.matches(step.created_by)) return "it was committed from a container whose command never exits";
  if (!is_dockerfile_step(step) && ran_default_command(config, entry)) {
    return "it was committed from a container that ran the image's default command";
  }
  return std::nullopt;
}

std::optional<std::string_view> manual_evidence(const ImageConfig& config, std::size_t entry) {
  if (config.history[entry].comment.starts_with("Imported from ")) {
    return "it was imported from an archive, as by `docker import`";
  }
  return commit_evidence(config, entry);
}

Classification decided_by(const ImageConfig& config, std::size_t entry, Verdict verdict,
                          std::string_view evidence) {
  return {verdict, std::max<std::size_t>(layers_before(config, entry + 1), 1) - 1,
          config.history[entry].created_by, std::string(evidence)};
}

/// Classifies an image without commits and imports by the builder that came last. Layers below the first
/// Dockerfile instruction are the base image, which may be made by any tool.
Classification classify_by_builder(const ImageConfig& config) {
  const auto& history = config.history;
  auto last = history.size() - 1;
  while (last > 0 && history[last].empty_layer && !is_dockerfile_step(history[last])) --last;
  if (const auto builder = other_builder_of(config, last)) {
    return decided_by(config, last, Verdict::other_builder, fmt::format("it was built by {}", *builder));
  }

  bool above_base = false;
  for (std::size_t entry = 0; entry <= last; ++entry) {
    const auto& step = history[entry];
    if (is_dockerfile_step(step)) {
      above_base |= !step.empty_layer;
    } else if (entry == last || (above_base && !step.empty_layer && !other_builder_of(config, entry))) {
      return decided_by(config, entry, Verdict::unknown, "its history entry names no known builder");
    }
  }
  if (layers_before(config, history.size()) != config.diff_ids.size()) {
    return decided_by(config, last, Verdict::unknown, "the history does not account for every layer");
  }
  return decided_by(config, last, Verdict::dockerfile, "it was built from a Dockerfile");
}

}  // namespace

std::string_view verdict_name(Verdict verdict) {
  return verdict_names[static_cast<std::size_t>(verdict)];
}

std::optional<Verdict> parse_verdict(std::string_view name) {
  const auto found = std::ranges::find(verdict_names, name);
  if (found == verdict_names.end()) return std::nullopt;
  return static_cast<Verdict>(found - verdict_names.begin());
}

Classification classify(const ImageConfig& config, std::string_view repository) {
  const auto& history = config.history;
  if (history.empty()) return {Verdict::unknown, 0, "", "the image has no history"};
  if (history.size() > max_history_entries) {
    return {Verdict::unknown, 0, "", "the history is implausibly long"};
  }

  const auto root = static_cast<std::size_t>(std::ranges::find(history, false, &HistoryEntry::empty_layer) -
                                             history.begin());
  for (auto entry = root + 1; entry < history.size(); ++entry) {
    if (const auto evidence = manual_evidence(config, entry)) {
      return decided_by(config, entry, Verdict::handcrafted, *evidence);
    }
  }

  const auto evidence = root < history.size() ? manual_evidence(config, root) : std::nullopt;
  if (!evidence || names_distribution(config, repository)) return classify_by_builder(config);
  if (root + 1 == history.size()) return decided_by(config, root, Verdict::handcrafted, *evidence);
  // An image that is built on an imported root layer has lost the name of that base.
  return decided_by(config, root, Verdict::unknown,
                    "it was imported, and may be a distribution's base image or a flattened container");
}

}  // namespace herdc::oci
