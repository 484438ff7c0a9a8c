#include "compiler/images/dockerfile_rules.h"

#include <algorithm>
#include <set>
#include <utility>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/commands.h"
#include "compiler/formats/dockerfile/downloaded_roots.h"
#include "compiler/formats/dockerfile/scripts.h"
#include "compiler/formats/dockerfile/secrets.h"
#include "compiler/images/quoting.h"
#include "compiler/images/steps.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::image {
namespace {

using dockerfile::Finding;
using dockerfile::Instruction;
using dockerfile::StageInstruction;
using dockerfile::Word;

const Word* find_flag(const Instruction& instruction, std::string_view prefix) {
  const auto found = std::ranges::find_if(instruction.flags,
                                          [&](const Word& flag) { return flag.text.starts_with(prefix); });
  return found == instruction.flags.end() ? nullptr : &*found;
}

/// Returns whether ADD downloads `source`. A variable of the base image at its start is taken for a URL.
bool is_remote(std::string_view source) {
  // BuildKit clones `USER@HOST:PATH` with git, whatever the user is.
  const bool scp_style = source.find(':', source.find('@')) != std::string_view::npos;
  return source.find("://") != std::string_view::npos || scp_style || source.starts_with("github.com/") ||
         source.starts_with("${");
}

/// Returns whether `source` is the URL of a git repository with the full hash of a commit.
bool names_commit(std::string_view source) {
  static const Regex pattern(R"((git@.*|git://.*|ssh://.*|.*\.git)#[0-9a-f]{40}(:.*)?)");
  return pattern.matches(source);
}

class InstructionChecker {
 public:
  InstructionChecker(const dockerfile::Build& build, const SourceMap& sources, FileId file,
                     const DockerfileContext& surroundings, DiagnosticSink& sink)
      : build_(build),
        file_(file),
        in_stdlib_(sources[file].path.starts_with(standard_prefix)),
        image_(surroundings.image),
        roots_(dockerfile::root_file_systems(surroundings.context)),
        sink_(sink) {}

  void run() {
    for (const auto& argument : build_.arguments) check_assignments(*argument);
    for (const auto& stage : build_.stages) {
      states_.push_back(stage.parent ? states_[*stage.parent] : State{});
      for (const auto& step : stage.steps) check_step(step);
      report_unverified_urls();
    }
    if (build_.target && build_.stages[*build_.target].starts_empty) check_scratch();
    for (const auto& root : dockerfile::downloaded_roots(build_)) {
      auto& diagnostic = sink_.report(catalog::downloaded_root, span(root.download))
                             .with_note(span(root.copy), "copied to the root here");
      with_image(diagnostic, image_)
          .with_hint("start from a base image, and create the files in build steps")
          .with_hint(
              "or save the archive to a file, and verify it: `echo 'DIGEST  FILE' | sha256sum --check`");
    }
  }

 private:
  /// The state of a stage after the instructions seen so far.
  struct State {
    dockerfile::Stage downloads;
    bool has_run = false;
    /// The first file that this stage takes from the context or a URL, directly or through stages without
    /// RUN.
    const Word* imported = nullptr;
  };

  Span span(dockerfile::Range range) const { return span_in(file_, range); }

  void check_step(const StageInstruction& step) {
    const auto& instruction = *step.instruction;
    const auto& keyword = instruction.keyword;
    if (keyword == "ADD" || keyword == "COPY") check_copy(step);
    if (keyword == "RUN") check_run(step);
    if (keyword == "ENV" || keyword == "ARG" || keyword == "LABEL") check_assignments(instruction);
    if (keyword == "RUN" || keyword == "CMD" || keyword == "ENTRYPOINT" || keyword == "HEALTHCHECK") {
      check_command_for_secrets(instruction);
    }
    if (keyword == "WORKDIR" && !step.operands.empty()) check_workdir(step.operands.front());
    if (keyword == "USER" && !step.operands.empty()) check_user(step.operands.front());
    for (const auto& script : dockerfile::scripts_of(instruction)) check_script(script);
    for (const auto& heredoc : instruction.heredocs) {
      check_secret("", heredoc.body.text, heredoc.marker, keyword);
    }
  }

  void check_run(const StageInstruction& step) {
    states_.back().has_run = true;
    const auto* security = find_flag(*step.instruction, "--security=");
    if (security != nullptr && security->text != "--security=sandbox") {
      with_image(sink_.report(catalog::insecure_step, span(security->range)), image_)
          .with_hint("remove the flag; such a step can copy files from the host, or from its containers");
    }
    for (const auto& source : step.operands) check_context_source(source);
  }

  void check_script(const dockerfile::Script& script) {
    // A file that the step only writes may run later, or never. It verifies nothing and installs nothing.
    dockerfile::Stage separate;
    const auto words = dockerfile::texts_of(script.words);
    auto findings = (script.runs ? states_.back().downloads : separate).run(words);
    if (script.runs && !urls_.empty() && dockerfile::verifies_download(words)) urls_.clear();
    std::erase_if(findings, [&](const Finding& finding) {
      if (!script.runs) {
        return finding.kind != Finding::Kind::piped_download &&
               finding.kind != Finding::Kind::unchecked_download;
      }
      // Users cannot edit the standard library, whose package versions follow its pinned base.
      return in_stdlib_ && finding.kind == Finding::Kind::unpinned_package;
    });
    report_step(findings, [&](std::size_t word) { return span(script.words[word].range); }, image_, sink_);
  }

  void check_copy(const StageInstruction& step) {
    const auto& instruction = *step.instruction;
    if (states_.back().imported == nullptr) states_.back().imported = imported_by(step);
    if (!instruction.sources.empty()) return;
    for (const auto& source : step.operands) {
      if (instruction.keyword == "COPY" || !is_remote(source.text)) {
        check_context_source(source);
      } else if (find_flag(instruction, "--checksum=") == nullptr && !names_commit(source.text)) {
        urls_.push_back(&source);
      }
    }
  }

  void report_unverified_urls() {
    for (const auto* url : std::exchange(urls_, {})) {
      with_image(sink_.report(catalog::dockerfile_remote_add, span(url->range), url->text), image_)
          .with_hint("add `--checksum=sha256:…`, or verify the file in a later RUN of this stage");
      reported_.insert(url);
    }
  }

  void check_context_source(const Word& source) {
    if (dockerfile::leaves_context(source.text)) {
      with_image(sink_.report(catalog::source_not_in_context, span(source.range), source.text), image_)
          .with_hint("set the image's `context` to a directory that contains it, and start the path there");
    } else if (std::ranges::count(split(source.text, "/"), ".git") > 0) {
      with_image(sink_.report(catalog::source_not_in_context, span(source.range), source.text), image_)
          .with_hint("`.git` is never part of a context; pass the version or the commit in `build_args`");
    }
    std::erase_if(roots_, [&](const dockerfile::RootFileSystem& root) {
      if (std::ranges::none_of(root.files,
                               [&](const auto& path) { return includes_file(source.text, path); })) {
        return false;
      }
      report_root(root, span(source.range), image_, sink_);
      reported_.insert(&source);
      return true;
    });
  }

  /// Returns the first source of COPY or ADD that no stage has built, or null.
  const Word* imported_by(const StageInstruction& step) const {
    if (step.instruction->sources.empty()) return step.operands.empty() ? nullptr : &step.operands.front();
    return step.stages.empty() || states_[step.stages[0]].has_run ? nullptr
                                                                  : states_[step.stages[0]].imported;
  }

  /// Checks a target that is `FROM scratch`. Other such stages only hold files, as the context does.
  void check_scratch() {
    for (const auto index : dockerfile::target_chain(build_)) {
      for (const auto& step : build_.stages[index].steps) {
        const auto& keyword = step.instruction->keyword;
        const auto* source = keyword == "COPY" || keyword == "ADD" ? imported_by(step) : nullptr;
        if (source == nullptr || !reported_.insert(source).second) continue;
        with_image(sink_.report(catalog::prebuilt_scratch, span(source->range), source->text), image_)
            .with_hint("build the files in an earlier stage, and copy them with `COPY --from=STAGE`");
      }
    }
  }

  void check_assignments(const Instruction& instruction) {
    for (const auto& assignment : dockerfile::assignments(instruction)) {
      if (instruction.keyword == "LABEL" && assignment.name.starts_with("org.herdc.")) {
        sink_.report(catalog::reserved_label, span(assignment.range), assignment.name)
            .with_hint("use a prefix other than `org.herdc.`");
      }
      check_secret(assignment.name, assignment.value, assignment.range, instruction.keyword);
    }
  }

  void check_command_for_secrets(const Instruction& instruction) {
    auto command = join(dockerfile::texts_of(instruction.words), " ");
    for (const auto* separator : {"\", \"", "\",\""}) {  // between the words of the exec form
      command = replace_all(command, separator, " ");
    }
    check_secret("", command, instruction.range, instruction.keyword);
  }

  // Dockerfiles often set placeholders and development passwords, so only a recognized token is an error.
  void check_secret(std::string_view name, std::string_view text, dockerfile::Range range,
                    std::string_view keyword) {
    const auto found = dockerfile::find_secret(name, text, keyword);
    if (!found) return;
    if (dockerfile::looks_like_secret("", text)) return report_secret(*found, span(range), image_, sink_);
    with_image(sink_.report(catalog::secret_in_dockerfile, span(range), *found), image_)
        .with_hint("if the value is real, declare a `secret`, which is mounted at /run/secrets/NAME");
  }

  void check_workdir(const Word& path) {
    if (path.text.empty() || path.text.starts_with('$')) return;
    if (!path.text.starts_with('/')) {
      with_image(sink_.report(catalog::relative_workdir, span(path.range), path.text), image_)
          .with_hint("use an absolute path");
    } else if (is_kernel_directory("/" + dockerfile::path_in_context(path.text))) {
      sink_.report(catalog::kernel_directory, span(path.range), path.text);
    }
  }

  // An argument without a value leaves the user or the group empty, which builders accept.
  void check_user(const Word& user) {
    static const Regex pattern(R"(([\w$][\w.@${}-]*)?(:[\w.@${}-]*)?)");
    if (!pattern.matches(user.text)) {
      sink_.report(catalog::dockerfile_user, span(user.range), user.text)
          .with_hint("write a name or a UID, optionally followed by a colon and a group: `USER 2181:2181`");
    }
  }

  const dockerfile::Build& build_;
  FileId file_;
  bool in_stdlib_;
  Span image_;
  std::vector<dockerfile::RootFileSystem> roots_;  ///< Those that have not been reported yet.
  DiagnosticSink& sink_;
  std::vector<State> states_;       ///< One for each stage so far.
  std::vector<const Word*> urls_;   ///< The downloads of ADD that this stage has not verified yet.
  std::set<const Word*> reported_;  ///< The sources that already have an error.
};

}  // namespace

bool includes_file(std::string source, const std::string& path) {
  for (auto at = source.find("${"); at != std::string::npos; at = source.find("${", at)) {
    source.replace(at, std::min(source.find('}', at), source.size() - 1) - at + 1, "*");
  }
  auto pattern = dockerfile::path_in_context(source);
  pattern.erase(std::min(pattern.find("**"), pattern.size()));
  if (pattern != dockerfile::path_in_context(source)) {
    pattern += '*';  // `COPY --parents` searches recursively.
  }
  for (auto slash = path.find('/'); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    if (dockerfile::matches_pattern(pattern, path.substr(0, slash))) return true;
  }
  return pattern.empty() || dockerfile::matches_pattern(pattern, path);
}

void check_instructions(const dockerfile::Build& build, const SourceMap& sources, FileId file,
                        const DockerfileContext& surroundings, DiagnosticSink& sink) {
  InstructionChecker(build, sources, file, surroundings, sink).run();
}

}  // namespace herdc::image
