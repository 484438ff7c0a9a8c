#include "compiler/dockerfile/parse.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>

#include "compiler/base/text.h"
#include "compiler/dockerfile/arguments.h"
#include "compiler/dockerfile/validate.h"

namespace herdc::dockerfile {
namespace {

bool is_line_space(char c) {
  return c == ' ' || c == '\t' || c == '\r' || c == '\v' || c == '\f';
}

std::size_t skip_spaces(std::string_view text, std::size_t at, std::size_t end) {
  while (at < end && is_line_space(text[at])) ++at;
  return at;
}

/// Returns the end of `line` without trailing whitespace.
std::size_t trimmed_end(std::string_view text, Range line) {
  auto end = line.end;
  while (end > line.begin && is_line_space(text[end - 1])) --end;
  return end;
}

/// Returns the line that starts at `at`, without its newline.
Range line_at(std::string_view text, std::size_t at) {
  return {at, std::min(text.find('\n', at), text.size())};
}

bool is_comment(std::string_view text, Range line) {
  const auto first = skip_spaces(text, line.begin, line.end);
  return first < line.end && text[first] == '#';
}

bool is_empty(std::string_view text, Range line) {
  return skip_spaces(text, line.begin, line.end) == line.end;
}

/// An instruction with its continuation lines joined. `at[i]` is the file offset of byte i of `text`.
struct Joined {
  std::string text;
  std::vector<std::size_t> at;
};

void append(Joined& joined, std::string_view text, Range range) {
  for (auto i = range.begin; i < range.end; ++i) {
    joined.text += text[i];
    joined.at.push_back(i);
  }
}

/// Returns the terminator if `word` may start a here-document; `next` is the following word. The result also
/// covers `<<EOF` inside a word or quotes, where builders differ.
/// Source: BuildKit 0.32, `reHeredoc` in `parser.go`.
std::optional<std::string> heredoc_terminator(std::string_view word, std::string_view next) {
  const auto at = word.find("<<");
  if (at == std::string_view::npos) return std::nullopt;
  auto name = word.substr(at + 2);
  if (name.starts_with('-')) name.remove_prefix(1);
  const bool redirects = word.find_first_not_of("0123456789") == at;
  if (redirects && name.empty()) name = next;
  if (name.empty() || name[0] == '<') return std::nullopt;
  if (!redirects && !is_letter(name[0]) && name[0] != '_' && name[0] != '\'' && name[0] != '"')
    return std::nullopt;
  return without_quotes(name);
}

/// Returns the range of `part`, which is a view into `joined.text`.
Range range_of(const Joined& joined, std::string_view part) {
  const auto begin = static_cast<std::size_t>(part.data() - joined.text.data());
  return {joined.at[begin], joined.at[begin + part.size() - 1] + 1};
}

/// Splits at ASCII whitespace. The results are views into `text`.
std::vector<std::string_view> split_words(std::string_view text) {
  std::vector<std::string_view> words;
  for (auto at = skip_spaces(text, 0, text.size()); at < text.size();
       at = skip_spaces(text, at, text.size())) {
    const auto begin = at;
    while (at < text.size() && !is_line_space(text[at])) ++at;
    words.push_back(text.substr(begin, at - begin));
  }
  return words;
}

/// Returns the images or stages that a flag names, as views into `flag`.
std::vector<std::string_view> flag_sources(std::string_view keyword, std::string_view flag) {
  if (keyword == "COPY" && flag.starts_with("--from=")) return {flag.substr(7)};
  std::vector<std::string_view> sources;
  if (keyword != "RUN" || !flag.starts_with("--mount=")) return sources;
  for (std::size_t at = 8; at < flag.size();) {
    const auto option = flag.substr(at, flag.find(',', at) - at);
    if (option.starts_with("from=")) sources.push_back(option.substr(5));
    at += option.size() + 1;
  }
  return sources;
}

bool takes_heredocs(std::string_view keyword) {
  return keyword == "RUN" || keyword == "COPY" || keyword == "ADD" || keyword == "ONBUILD";
}

class Parser {
 public:
  explicit Parser(std::string_view text) : text_(text) {}

  File run() {
    read_directives();
    while (at_ < text_.size()) read_instruction();
    for (auto& error : validate(file_.instructions)) file_.errors.push_back(std::move(error));
    return std::move(file_);
  }

 private:
  // Docker stops looking for directives at the first line that is not one.
  void read_directives() {
    if (text_.starts_with("\xef\xbb\xbf")) at_ = 3;
    if (text_.substr(at_).starts_with("#!")) at_ = std::min(line_at(text_, at_).end + 1, text_.size());
    for (auto line = line_at(text_, at_); is_comment(text_, line); line = line_at(text_, line.end + 1)) {
      const auto name = directive_name(line);
      if (name.empty()) return;
      file_.directives.push_back({name, {line.begin, trimmed_end(text_, line)}});
      if (line.end == text_.size()) return;
    }
  }

  std::string directive_name(Range line) const {
    auto comment = text_.substr(line.begin, line.end - line.begin);
    comment.remove_prefix(comment.find('#') + 1);
    const auto equals = comment.find('=');
    if (equals == std::string_view::npos) return "";
    const auto begin = skip_spaces(comment, 0, equals);
    const auto name = to_lower(comment.substr(begin, trimmed_end(comment, {begin, equals}) - begin));
    constexpr std::array known = {"syntax", "escape", "check"};
    return std::find(known.begin(), known.end(), name) == known.end() ? "" : name;
  }

  void read_instruction() {
    Joined joined;
    const auto begin = at_;
    auto end = at_;
    for (bool more = true; more && at_ < text_.size();) {
      const auto line = without_unicode_indent(line_at(text_, at_));
      at_ = line.end + 1;
      if (is_comment(text_, line) || is_empty(text_, line)) {
        more = !joined.text.empty();  // Docker skips such lines inside an instruction.
        continue;
      }
      more = add_line(joined, line);
      end = line.end;
    }
    finish(joined, {begin, end});
  }

  /// Reports and skips non-ASCII spaces at the start of a line. Docker skips them, but other builders do not.
  Range without_unicode_indent(Range line) {
    auto end = skip_spaces(text_, line.begin, line.end);
    if (end == line.end || space_size(text_, end) == 0) return line;
    report_unicode_space(text_.substr(end), {end, end + space_size(text_, end)});
    while (end < line.end && space_size(text_, end) > 0) end += space_size(text_, end);
    return {end, line.end};
  }

  void report_unicode_space(std::string_view space, Range range) {
    const auto code_point = utf8::decode(space, 0).code_point;
    if (!utf8::is_safe_to_show(code_point)) return;  // Such characters are errors anywhere in the file.
    file_.errors.push_back(
        {fmt::format("non-ASCII whitespace U+{:04X}", static_cast<std::uint32_t>(code_point)), range,
         "replace it with an ordinary space, or put it inside a quoted value"});
  }

  /// Reports non-ASCII spaces outside quotes, which separate words in some instructions but not in others.
  /// Replaces them with ASCII spaces so that they cause no further errors.
  void replace_unicode_spaces(Joined& joined) {
    Quoting quoting;
    for (std::size_t at = 0; at < joined.text.size(); ++at) {
      const auto size = space_size(joined.text, at);
      if (!quoting.is_literal(joined.text[at]) && size > 1) {
        const auto space = std::string_view(joined.text).substr(at, size);
        report_unicode_space(space, range_of(joined, space));
        joined.text.replace(at, size, size, ' ');
      }
    }
  }

  /// Appends `line` and returns whether the instruction continues on the next line.
  bool add_line(Joined& joined, Range line) {
    const auto end = trimmed_end(text_, line);
    if (text_[end - 1] != '\\') {
      append(joined, text_, line);
      return false;
    }
    if (end - line.begin >= 2 && text_[end - 2] == '\\')
      file_.ambiguities.push_back({Ambiguity::Kind::double_backslash, {end - 2, end}});
    append(joined, text_, {line.begin, end - 1});
    return true;
  }

  void finish(Joined& joined, Range range) {
    replace_unicode_spaces(joined);
    const auto words = split_words(joined.text);
    if (words.empty()) return;
    const auto located = [&](std::string_view part) {
      return Word{std::string(part), range_of(joined, part)};
    };
    Instruction instruction;
    instruction.keyword = to_upper(words[0]);
    instruction.keyword_range = range_of(joined, words[0]);
    instruction.range = {instruction.keyword_range.begin, range.end};
    auto word = words.begin() + 1;
    for (; word != words.end() && word->starts_with("--"); ++word) {
      instruction.flags.push_back(located(*word));
      if (word->find_first_of("\"'\\") != std::string_view::npos)
        file_.ambiguities.push_back({Ambiguity::Kind::quoted_flag, range_of(joined, *word)});
      for (const auto source : flag_sources(instruction.keyword, *word))
        if (!source.empty()) instruction.sources.push_back(located(source));
    }
    if (word != words.end()) instruction.arguments = located({word->begin(), words.back().end()});
    std::transform(word, words.end(), std::back_inserter(instruction.words), located);
    if (takes_heredocs(instruction.keyword)) find_heredocs(joined);
    file_.instructions.push_back(std::move(instruction));
  }

  void find_heredocs(const Joined& joined) {
    if (joined.text.find("<<") == std::string::npos) return;
    const auto words = split_quoted(joined.text).words;
    for (std::size_t i = 0; i < words.size(); ++i) {
      const auto terminator = heredoc_terminator(words[i], i + 1 < words.size() ? words[i + 1] : "");
      if (!terminator) continue;
      file_.ambiguities.push_back({Ambiguity::Kind::heredoc, range_of(joined, words[i])});
      skip_heredoc(*terminator);
    }
  }

  /// Skips the body of a here-document, so that its lines are not reported as unknown instructions.
  void skip_heredoc(std::string_view terminator) {
    for (auto at = at_; at < text_.size() && !unterminated_heredoc_;) {
      const auto line = line_at(text_, at);
      at = line.end + 1;
      const auto end = trimmed_end(text_, line), begin = skip_spaces(text_, line.begin, end);
      if (text_.substr(begin, end - begin) != terminator) continue;
      at_ = at;
      return;
    }
    unterminated_heredoc_ = true;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  bool unterminated_heredoc_ = false;  ///< Stops further searches, which would take quadratic time.
  File file_;
};

/// The stages seen so far, which can be referenced by index or by name.
class Stages {
 public:
  bool contains(std::string_view reference) const {
    const auto name = to_lower(reference);
    if (std::find(names_.begin(), names_.end(), name) != names_.end()) return true;
    const bool number = !name.empty() && name.size() < 6 && std::all_of(name.begin(), name.end(), is_digit);
    // The last stage contains the reference, so it is not an earlier stage.
    return number && !names_.empty() && std::stoul(name) < names_.size() - 1;
  }
  bool contains_name(std::string_view reference) const {
    const auto name = to_lower(reference);
    return !name.empty() && std::find(names_.begin(), names_.end(), name) != names_.end();
  }
  bool is_current(std::string_view reference) const {
    return !names_.empty() && !names_.back().empty() && names_.back() == to_lower(reference);
  }
  void add(const Instruction& from) {
    const bool named = from.words.size() == 3 && to_lower(from.words[1].text) == "as";
    names_.push_back(named ? to_lower(from.words[2].text) : "");
  }

 private:
  std::vector<std::string> names_;
};

bool is_digest(std::string_view text) {
  return text.size() == 64 &&
         std::all_of(text.begin(), text.end(), [](char c) { return is_digit(c) || (c >= 'a' && c <= 'f'); });
}

}  // namespace

File parse(std::string_view text) {
  return Parser(text).run();
}

std::vector<Instruction> last_stage(std::string_view text) {
  auto instructions = parse(text).instructions;
  const auto from = std::find_if(instructions.rbegin(), instructions.rend(),
                                 [](const auto& instruction) { return instruction.keyword == "FROM"; });
  return {std::make_move_iterator(from.base()), std::make_move_iterator(instructions.end())};
}

std::vector<Reference> references(const File& file) {
  std::vector<Reference> found;
  Stages stages;
  for (const auto& instruction : file.instructions) {
    if (instruction.keyword == "FROM" && !instruction.words.empty()) {
      const auto& word = instruction.words[0];
      found.push_back({word.text, word.range, true, stages.contains_name(word.text)});
      stages.add(instruction);
    }
    for (const auto& source : instruction.sources) {
      // Only COPY accepts the index of a stage. In a mount, a number is the name of an image.
      const bool stage =
          instruction.keyword == "COPY" ? stages.contains(source.text) : stages.contains_name(source.text);
      found.push_back({source.text, source.range, false, stage && !stages.is_current(source.text)});
    }
  }
  return found;
}

std::vector<Reference> references(std::string_view text) {
  return references(parse(text));
}

bool is_pinned(std::string_view reference) {
  constexpr std::string_view mark = "@sha256:";
  const auto at = reference.find(mark);
  if (at == std::string_view::npos || at == 0) return false;
  const auto name = reference.substr(0, at);
  const bool plain = std::all_of(name.begin(), name.end(), [](char c) {
    return is_digit(c) || is_letter(c) || c == '.' || c == '-' || c == '_' || c == '/' || c == ':';
  });
  return plain && (is_digit(name[0]) || is_letter(name[0])) && is_digest(reference.substr(at + mark.size()));
}

}  // namespace herdc::dockerfile
