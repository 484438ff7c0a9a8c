#include "compiler/images/user_dockerfile.h"

#include <fmt/format.h>

#include <algorithm>

#include "compiler/formats/dockerfile/stages.h"
#include "compiler/images/contexts.h"
#include "compiler/images/dockerfile_rules.h"
#include "compiler/images/quoting.h"
#include "compiler/images/steps.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"
#include "compiler/support/base/utf8.h"

namespace herdc::image {
namespace {

using dockerfile::Reference;

/// Returns the size of the byte order mark at the start of `text`, or 0.
std::size_t bom_size(std::string_view text) {
  return text.starts_with("\xef\xbb\xbf") ? 3 : 0;
}

/// Returns whether `reference` names Docker's own frontend, in any registry.
bool is_docker_frontend(std::string_view reference) {
  static const Regex pattern("(.*/)?docker/dockerfile(-upstream)?(:[^/]*)?(@[^/]*)?");
  return pattern.matches(reference);
}

class DockerfileRewriter {
 public:
  DockerfileRewriter(const SourceMap& sources, FileId file, const DockerfileContext& surroundings,
                     DiagnosticSink& sink)
      : sources_(sources),
        text_(sources[file].text),
        file_(file),
        surroundings_(surroundings),
        sink_(sink),
        parsed_(dockerfile::parse(text_)),
        build_(dockerfile::resolve_stages(parsed_, surroundings.options)) {}

  artifact::Lines run() {
    check_text();
    // Another frontend may define a language that herdc cannot parse.
    if (!check_frontend()) return generated_copy();
    check_syntax();
    check_instructions(build_, sources_, file_, surroundings_, sink_);
    for (const auto& reference : build_.references) replace_reference(reference);
    for (const auto& stage : build_.stages) {
      lowercase_name(stage);
      for (const auto& step : stage.steps) {
        for (const auto& heredoc : step.instruction->heredocs) close_gap(heredoc);
        for (const auto& mount : step.secrets) require_secret(mount);
      }
    }
    return generated_copy();
  }

 private:
  Span span(dockerfile::Range range) const { return span_in(file_, range); }
  std::string_view written(dockerfile::Range range) const {
    return text_.substr(range.begin, range.end - range.begin);
  }

  /// Reports the first invalid or invisible character. Builders corrupt or drop these, and editors hide them.
  void check_text() {
    for (auto at = bom_size(text_); at < text_.size();) {
      const auto decoded = utf8::decode(text_, at);
      const auto size = std::max<std::size_t>(decoded.size, 1);
      const bool line_end = text_.substr(at).starts_with("\r\n");
      const bool is_valid = decoded.size > 0 && (text_[at] == '\n' || text_[at] == '\t' || line_end ||
                                                 utf8::is_safe_to_show(decoded.code_point));
      if (!is_valid) {
        const auto byte = static_cast<unsigned char>(text_[at]);
        sink_.report(catalog::dockerfile_text, span({at, at + size}),
                     decoded.size == 0 ? fmt::format("the byte {:#04x}, which is not valid UTF-8", byte)
                                       : fmt::format("the character U+{:04X}",
                                                     static_cast<std::uint32_t>(decoded.code_point)));
        return;
      }
      at += size;
    }
  }

  /// Reports a frontend other than Docker's, and returns false if there is one.
  bool check_frontend() {
    const auto& arguments = surroundings_.options.build_args;
    if (const auto found = arguments.find("BUILDKIT_SYNTAX"); found != arguments.end()) {
      sink_.report(catalog::foreign_frontend, surroundings_.image, "BUILDKIT_SYNTAX=" + found->second)
          .with_hint("remove it from `build_args`; only a `# syntax=` line in the Dockerfile can be pinned");
    }
    const auto frontend = std::ranges::find(build_.references, Reference::Kind::syntax, &Reference::kind);
    if (frontend == build_.references.end() || frontend->text.empty() || is_docker_frontend(frontend->text)) {
      return true;
    }
    sink_.report(catalog::foreign_frontend, span(frontend->range), frontend->text)
        .with_hint(
            "use `docker/dockerfile:1`; herdc cannot know what another frontend builds from this file");
    return false;
  }

  void check_syntax() {
    for (const auto& ambiguity : parsed_.ambiguities) report_ambiguity(ambiguity);
    for (const auto& error : parsed_.errors.empty() ? build_.errors : parsed_.errors) {
      sink_.report(catalog::dockerfile_syntax, span(error.range), error.message).with_hint(error.hint);
    }
    if (parsed_.errors.empty() && build_.stages.empty()) {
      sink_.report(catalog::dockerfile_without_from, span({0, 0}));
    }
    for (const auto& instruction : parsed_.instructions) {
      if (instruction.keyword == "ONBUILD") {
        with_image(sink_.report(catalog::dockerfile_onbuild, span(instruction.keyword_range)),
                   surroundings_.image)
            .with_hint("move the instruction into the Dockerfiles of the derived images");
      }
    }
  }

  void report_ambiguity(const dockerfile::Ambiguity& ambiguity) {
    sink_.report(catalog::dockerfile_doubt, span(ambiguity.range), ambiguity.construct)
        .with_hint(ambiguity.hint);
  }

  // Stage names are expanded too, so that no builder can take them for an image that is not pinned.
  void replace_reference(const Reference& reference) {
    if (reference.text.empty()) return;
    replace(reference.range, dockerfile::is_image(reference)
                                 ? surroundings_.resolve(reference, span(reference.range))
                                 : to_lower(reference.text));
  }

  // Docker ignores the case of stage names, but after `AS Node`, buildah would pull an image for `FROM node`.
  void lowercase_name(const dockerfile::BuildStage& stage) {
    if (!stage.name.empty() && stage.from->words.back().text != stage.name) {
      replace(stage.from->words.back().range, stage.name);
    }
  }

  void replace(dockerfile::Range range, const std::string& text) {
    const auto old = written(range);
    // The range of a flag's value excludes the quotes around it, so it must not contain one of a pair.
    const bool is_split = old.find('\n') != old.npos || std::ranges::count(old, '"') % 2 == 1 ||
                          std::ranges::count(old, '\'') % 2 == 1;
    if (is_split) {
      report_ambiguity({"a reference that is interrupted by a line break or a quote", range,
                        "write the reference in one piece"});
    } else {
      replacements_[range.begin] = {text, range};
    }
  }

  // Builders that do not accept `<< EOF` would read the body as instructions, which have not been checked.
  void close_gap(const dockerfile::Heredoc& heredoc) {
    if (written(heredoc.gap).find('\n') != std::string_view::npos) {
      report_ambiguity({"a line break after `<<`", heredoc.marker, "write `<<NAME` on one line"});
    } else if (heredoc.gap.end > heredoc.gap.begin) {
      replacements_[heredoc.gap.begin] = {"", heredoc.gap};
    }
  }

  // BuildKit's cache ignores whether a step has received its secret, so it would reuse a result from before
  // the declaration. The option changes the step's cache key, and the image's tag.
  void require_secret(const dockerfile::SecretMount& mount) {
    if (mount.is_required || !surroundings_.secrets.contains(mount.id)) return;
    replacements_[mount.flag.end] = {",required=true", {mount.flag.end, mount.flag.end}};
  }

  /// Returns one line of the file with the replacements applied.
  std::string rewritten(dockerfile::Range line) const {
    std::string result;
    auto at = line.begin;
    for (auto next = replacements_.lower_bound(at); next != replacements_.end() && next->first < line.end;
         ++next) {
      result.append(written({at, next->first})).append(next->second.text);
      at = next->second.range.end;
    }
    result += written({at, line.end});
    if (result.ends_with('\r')) result.pop_back();
    return result;
  }

  void copy_lines(dockerfile::Range range, artifact::Lines& lines) {
    for (auto at = range.begin; at < range.end;) {
      const dockerfile::Range line{at, std::min(text_.find('\n', at), text_.size())};
      const auto emitted = rewritten(line);
      if (emitted.size() > max_dockerfile_line_bytes) {
        sink_.report(catalog::dockerfile_line_too_long, span(line), "this instruction", emitted.size());
      }
      lines.add(emitted, span(line));
      at = line.end + 1;
    }
  }

  // A comment before a directive would turn the directive into a comment too.
  artifact::Lines generated_copy() {
    const auto& directives = parsed_.directives;
    const auto body = directives.empty()
                          ? bom_size(text_)
                          : std::min(text_.find('\n', directives.back().range.end), text_.size() - 1) + 1;
    artifact::Lines lines(Span{file_, 0, 0});
    copy_lines({bom_size(text_), body}, lines);
    lines.add(banner, surroundings_.image);
    copy_lines({body, text_.size()}, lines);
    return lines;
  }

  const SourceMap& sources_;
  std::string_view text_;
  FileId file_;
  const DockerfileContext& surroundings_;
  DiagnosticSink& sink_;
  dockerfile::File parsed_;
  dockerfile::Build build_;
  std::map<std::size_t, dockerfile::Word> replacements_;  ///< By their offsets.
};

}  // namespace

artifact::Lines rewrite_user_dockerfile(const SourceMap& sources, FileId file,
                                        const DockerfileContext& surroundings, DiagnosticSink& sink) {
  return DockerfileRewriter(sources, file, surroundings, sink).run();
}

}  // namespace herdc::image
