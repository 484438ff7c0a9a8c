#include "compiler/image/user_dockerfile.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "compiler/base/git_names.h"
#include "compiler/base/text.h"
#include "compiler/base/utf8.h"
#include "compiler/dockerfile/arguments.h"
#include "compiler/dockerfile/parse.h"
#include "compiler/dockerfile/secrets.h"
#include "compiler/dockerfile/steps.h"
#include "compiler/image/quoting.h"
#include "compiler/image/steps.h"

namespace herdc::image {
namespace {

constexpr std::string_view default_registry = "docker.io";

struct Replacement {
  dockerfile::Range range;
  std::string text;
};

class DockerfileChecker {
 public:
  DockerfileChecker(const SourceMap& sources, FileId file, const DockerfileContext& surroundings,
                    DiagnosticSink& sink)
      : text_(sources[file].text),
        file_(file),
        in_stdlib_(sources[file].path.starts_with(standard_prefix)),
        surroundings_(surroundings),
        sink_(sink) {}

  std::vector<Replacement> run() {
    check_text();
    const auto parsed = dockerfile::parse(text_);
    for (const auto& directive : parsed.directives) report_directive(directive);
    for (const auto& ambiguity : parsed.ambiguities) report_ambiguity(ambiguity);
    // After a directive, the rest of the file may be in a syntax that herdc does not parse.
    if (parsed.directives.empty())
      for (const auto& error : parsed.errors)
        sink_.report(catalog::dockerfile_syntax, span(error.range), error.message).with_hint(error.hint);
    for (const auto& instruction : parsed.instructions) check_instruction(instruction);
    const auto references = dockerfile::references(parsed);
    if (parsed.errors.empty() &&
        std::none_of(references.begin(), references.end(), [](const auto& r) { return r.is_from; }))
      sink_.report(catalog::dockerfile_without_from, span({0, 0}));
    for (const auto& reference : references) check_reference(reference);
    return std::move(replacements_);
  }

 private:
  Span span(dockerfile::Range range) const {
    return {file_, static_cast<std::uint32_t>(range.begin), static_cast<std::uint32_t>(range.end)};
  }

  void report_directive(const dockerfile::Directive& directive) {
    sink_.report(catalog::dockerfile_directive, span(directive.range), directive.name)
        .with_hint("remove this line; herdc supports only Docker's default Dockerfile syntax");
  }

  void report_ambiguity(const dockerfile::Ambiguity& ambiguity) {
    switch (ambiguity.kind) {
      case dockerfile::Ambiguity::Kind::double_backslash:
        sink_.report(catalog::dockerfile_doubt, span(ambiguity.range), "a line that ends in two backslashes");
        return;
      case dockerfile::Ambiguity::Kind::heredoc:
        sink_.report(catalog::dockerfile_doubt, span(ambiguity.range), "a here-document")
            .with_hint("move the content to a file next to the Dockerfile and COPY it");
        return;
      case dockerfile::Ambiguity::Kind::quoted_flag:
        sink_.report(catalog::dockerfile_doubt, span(ambiguity.range), "a flag with quotes or backslashes");
    }
  }

  /// Reports the first invalid or invisible character. Builders corrupt or drop these, and editors hide them.
  void check_text() {
    for (std::size_t at = text_.starts_with("\xef\xbb\xbf") ? 3 : 0; at < text_.size();) {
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

  void check_instruction(const dockerfile::Instruction& instruction) {
    const auto& keyword = instruction.keyword;
    if (keyword == "ONBUILD") sink_.report(catalog::dockerfile_onbuild, span(instruction.range));
    if (keyword == "FROM") enter_stage(instruction);
    if (keyword == "ADD") check_add(instruction);
    if (keyword == "ADD" || keyword == "COPY") check_sources(instruction);
    if (keyword == "RUN") check_run(instruction);
    if (keyword == "LABEL") check_labels(instruction);
    if (keyword == "ENV" || keyword == "ARG" || keyword == "LABEL") check_variables(instruction);
    if (keyword == "RUN" || keyword == "CMD" || keyword == "ENTRYPOINT" || keyword == "HEALTHCHECK")
      check_command_for_secrets(instruction);
    if (keyword == "WORKDIR") check_workdir(instruction);
    if (keyword == "USER") check_user(instruction);
  }

  /// Starts a stage. It inherits the unverified downloads and archives of the stage that it is built on.
  void enter_stage(const dockerfile::Instruction& from) {
    const auto& words = from.words;
    if (words.empty()) return;
    const auto base = to_lower(words[0].text);
    const auto known = stages_.find(base);
    state_ = known == stages_.end() ? State{} : known->second;
    name_ = words.size() == 3 ? to_lower(words[2].text) : "";
  }

  void check_run(const dockerfile::Instruction& run) {
    const auto run_words = dockerfile::run_words(run);
    std::vector<std::string> words;
    for (const auto& word : run_words) words.push_back(word.text);
    auto findings = state_.steps.run(words);
    // Users cannot edit the standard library, whose package versions follow its pinned base.
    if (in_stdlib_)
      std::erase_if(findings,
                    [](const auto& f) { return f.kind == dockerfile::Finding::Kind::unpinned_package; });
    report_step(
        findings, [&](std::size_t word) { return span(run_words[word].range); }, surroundings_.image,
        state_.packed, sink_);
    save_stage();
  }

  void save_stage() {
    if (!name_.empty()) stages_[name_] = state_;
  }

  void check_sources(const dockerfile::Instruction& instruction) {
    if (!instruction.sources.empty()) return;
    if (const auto outside = dockerfile::outside_source(instruction))
      sink_.report(catalog::bad_context_file, span(outside->range), outside->text, surroundings_.name,
                   "it is outside the Dockerfile's directory");
    for (const auto& source : dockerfile::add_sources(instruction))
      if (is_git_metadata(source.text.substr(0, source.text.find('/'))) ||
          is_git_metadata(source.text.substr(source.text.rfind('/') + 1)))
        sink_
            .report(catalog::bad_context_file, span(source.range), source.text, surroundings_.name,
                    "git metadata is excluded from build contexts")
            .with_hint("store the file under another name, and rename it in the destination of COPY");
    const bool unpacks = instruction.keyword == "ADD";
    for (const auto& source : dockerfile::add_sources(instruction))
      for (const auto& [path, kind] : packed_files()) {
        const bool is_named = dockerfile::matches_pattern(source.text, path);
        const Packed packed{span(source.range), path, kind};
        if (is_named && unpacks && kind != "zip" && kind != "cpio")
          report_archive(packed, surroundings_.image, sink_);
        else if (is_named || source.text.empty() || is_below(path, source.text))
          state_.packed.push_back(packed);
      }
    save_stage();
  }

  static bool is_below(const std::string& path, const std::string& pattern) {
    for (auto slash = path.find('/'); slash != std::string::npos; slash = path.find('/', slash + 1))
      if (dockerfile::matches_pattern(pattern, path.substr(0, slash))) return true;
    return false;
  }

  const std::map<std::string, std::string_view>& packed_files() {
    if (!packed_files_) {
      packed_files_.emplace();
      for (const auto& [path, bytes] : surroundings_.context)
        if (const auto kind = dockerfile::packed_kind(bytes)) (*packed_files_)[path] = *kind;
    }
    return *packed_files_;
  }

  void check_labels(const dockerfile::Instruction& label) {
    for (const auto& assignment : dockerfile::assignments(label))
      if (assignment.name.starts_with("org.herdc."))
        sink_.report(catalog::reserved_label, span(assignment.range), assignment.name)
            .with_hint("use a prefix other than `org.herdc.`");
  }

  void check_variables(const dockerfile::Instruction& instruction) {
    for (const auto& assignment : dockerfile::assignments(instruction))
      if (const auto name = dockerfile::find_secret(assignment.name, assignment.value, instruction.keyword))
        report_secret(*name, span(assignment.range), surroundings_.image, sink_);
  }

  void check_command_for_secrets(const dockerfile::Instruction& instruction) {
    std::string command;
    for (const auto& word : instruction.words) command += word.text + ' ';
    for (const auto* separator : {"\", \"", "\",\""})  // between the words of the exec form
      command = replace_all(command, separator, " ");
    if (const auto name = dockerfile::find_secret("", command, instruction.keyword))
      report_secret(*name, span(instruction.range), surroundings_.image, sink_);
  }

  void check_workdir(const dockerfile::Instruction& workdir) {
    if (workdir.words.empty()) return;
    const auto range_span = span({workdir.words.front().range.begin, workdir.words.back().range.end});
    const auto path = dockerfile::without_quotes(workdir.words[0].text);
    if (path.starts_with('$')) return;
    if (!path.starts_with('/')) {
      sink_.report(catalog::relative_workdir, range_span, path).with_hint("use an absolute path");
    } else if (is_kernel_directory("/" + dockerfile::path_in_context(path))) {
      sink_.report(catalog::kernel_directory, range_span, path);
    }
  }

  void check_user(const dockerfile::Instruction& user) {
    if (user.words.empty()) return;
    const auto range_span = span({user.words.front().range.begin, user.words.back().range.end});
    std::string text;
    for (const auto& word : user.words)
      text += (text.empty() ? "" : " ") + dockerfile::without_quotes(word.text);
    const bool is_valid = std::all_of(text.begin(), text.end(), [](char c) {
      return is_letter(c) || is_digit(c) || std::string_view("_.-:${}").find(c) != std::string_view::npos;
    });
    if (text.empty() || !is_valid || text.front() == '-' || std::count(text.begin(), text.end(), ':') > 1)
      sink_.report(catalog::dockerfile_user, range_span, text)
          .with_hint("write a name or a UID, optionally followed by a colon and a group: `USER 2181:2181`");
  }

  void check_add(const dockerfile::Instruction& add) {
    const auto& flags = add.flags;
    if (std::any_of(flags.begin(), flags.end(),
                    [](const auto& f) { return f.text.starts_with("--checksum=sha256:"); }))
      return;
    for (const auto& source : dockerfile::written_sources(add))
      if (is_remote(source.text))
        sink_.report(catalog::dockerfile_remote_add, span(source.range), source.text)
            .with_hint("add `--checksum=sha256:…`, or put the file next to the Dockerfile");
  }

  static bool is_remote(std::string_view source) {
    // BuildKit clones `USER@HOST:PATH` with git, whatever the user is.
    const bool scp_style = source.find(':', source.find('@')) != std::string_view::npos;
    return source.find("://") != std::string_view::npos || scp_style || source.starts_with("github.com/") ||
           source.find('$') != std::string_view::npos;
  }

  void check_reference(const dockerfile::Reference& reference) {
    const auto& name = reference.text;
    if (reference.is_stage || name == "scratch") return;
    if (dockerfile::is_pinned(name)) return check_registry(reference);
    if (name.find('$') != std::string::npos) {
      sink_.report(catalog::variable_from, span(reference.range), name)
          .with_hint("write the name of a declared `base` or `image`");
      return;
    }
    const auto declared = surroundings_.lookup(name);
    if (!declared) return report_unpinned(reference);
    if (text_.substr(reference.range.begin, name.size()) != name) {
      sink_.report(catalog::dockerfile_doubt, span(reference.range),
                   "a name that continues on the next line");
      return;
    }
    replacements_.push_back({reference.range, *declared});
  }

  /// Checks the registry of a pinned reference. A digest fixes the content, but not who supplies it.
  void check_registry(const dockerfile::Reference& reference) {
    const auto registry = registry_of(reference.text);
    if (registry == default_registry || surroundings_.registries.contains(registry)) return;
    sink_.report(catalog::foreign_registry, span(reference.range), registry)
        .with_note(surroundings_.image, "in the Dockerfile of this image")
        .with_hint(
            "declare `base NAME { repository = …, tag = … }`, write FROM NAME here, and run `herdc lock`");
  }

  void report_unpinned(const dockerfile::Reference& reference) {
    sink_.report(catalog::unknown_from, span(reference.range), reference.text)
        .with_label("this name can refer to a different image in each build")
        .with_hint(
            "declare `base NAME { repository = …, tag = … }`, write FROM NAME here, and run `herdc lock`");
  }

  /// The state of a stage after the instructions seen so far.
  struct State {
    dockerfile::Stage steps;
    std::vector<Packed> packed;
  };

  std::string_view text_;
  FileId file_;
  bool in_stdlib_;
  const DockerfileContext& surroundings_;
  DiagnosticSink& sink_;
  State state_;
  std::string name_;  ///< The name of the current stage.
  std::map<std::string, State> stages_;
  std::optional<std::map<std::string, std::string_view>> packed_files_;
  std::vector<Replacement> replacements_;
};

/// Returns one line of the file with the replacements applied.
std::string rewritten(std::string_view text, dockerfile::Range line,
                      const std::vector<Replacement>& replacements) {
  std::string result;
  auto at = line.begin;
  for (const auto& replacement : replacements) {
    if (replacement.range.begin < line.begin || replacement.range.begin >= line.end) continue;
    result += text.substr(at, replacement.range.begin - at);
    result += replacement.text;
    at = replacement.range.end;
  }
  result += text.substr(at, line.end - at);
  if (result.ends_with('\r')) result.pop_back();
  return result;
}

}  // namespace

std::string registry_of(std::string_view reference) {
  const auto slash = reference.find('/');
  const auto first = slash == std::string_view::npos ? std::string_view() : reference.substr(0, slash);
  const bool registry = first == "localhost" || first.find_first_of(".:") != std::string_view::npos;
  return std::string(registry ? first : default_registry);
}

artifact::Lines rewrite_user_dockerfile(const SourceMap& sources, FileId file,
                                        const DockerfileContext& surroundings, DiagnosticSink& sink) {
  const auto replacements = DockerfileChecker(sources, file, surroundings, sink).run();
  const std::string_view text = sources[file].text;
  artifact::Lines lines(Span{file, 0, 0});
  auto next = replacements.begin();
  for (std::size_t at = text.starts_with("\xef\xbb\xbf") ? 3 : 0; at < text.size();) {
    const dockerfile::Range line{at, std::min(text.find('\n', at), text.size())};
    const auto first = next;
    while (next != replacements.end() && next->range.begin < line.end) ++next;
    const Span origin{file, static_cast<std::uint32_t>(line.begin), static_cast<std::uint32_t>(line.end)};
    const auto emitted = rewritten(text, line, {first, next});
    if (emitted.size() > max_dockerfile_line_bytes)
      sink.report(catalog::dockerfile_line_too_long, origin, "this instruction", emitted.size());
    lines.add(emitted, origin);
    at = line.end + 1;
  }
  return lines;
}

}  // namespace herdc::image
