#include "compiler/formats/dockerfile/parse.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>

#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/expand.h"
#include "compiler/formats/dockerfile/validate.h"
#include "compiler/support/base/regex.h"
#include "compiler/support/base/text.h"

namespace herdc::dockerfile {
namespace {

constexpr std::string_view line_spaces = " \t\r\v\f";

bool is_line_space(char c) {
  return line_spaces.find(c) != std::string_view::npos;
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

/// A string that is assembled from parts of the file. `at[i]` is the file offset of byte i of `text`.
struct Joined {
  std::string text;
  std::vector<std::size_t> at;

  void add(char c, std::size_t offset) {
    text += c;
    at.push_back(offset);
  }
  /// Returns `part`, which is a non-empty view into `text`, with its range in the file.
  Word word(std::string_view part) const {
    const auto begin = static_cast<std::size_t>(part.data() - text.data());
    return {std::string(part), {at[begin], at[begin + part.size() - 1] + 1}};
  }
};

/// Removes the first word from `text` and returns it. Words are separated by ASCII whitespace.
std::string_view take_word(std::string_view& text) {
  const auto word = text.substr(0, text.find_first_of(line_spaces));
  text.remove_prefix(skip_spaces(text, word.size(), text.size()));
  return word;
}

/// Removes the first flag from `rest`, a view into `line`, and returns it without quotes and escapes.
/// Source: `extractBuilderFlags` in BuildKit's `split_command.go`.
Joined take_flag(const Joined& line, std::string_view& rest, char escape) {
  Joined flag;
  const auto offset = static_cast<std::size_t>(rest.data() - line.text.data());
  std::size_t at = 0;
  for (char quote = 0; at < rest.size() && (quote != 0 || !is_line_space(rest[at])); ++at) {
    if (quote == 0 ? rest[at] == '"' || rest[at] == '\'' : rest[at] == quote) {
      quote = quote == 0 ? rest[at] : '\0';
      continue;
    }
    if (rest[at] == escape && at + 1 < rest.size()) ++at;
    flag.add(rest[at], line.at[offset + at]);
  }
  rest.remove_prefix(skip_spaces(rest, at, rest.size()));
  return flag;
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

/// Splits `rest`, a non-empty and trimmed view into `line`, into keyword, flags and arguments.
Instruction split_instruction(const Joined& line, std::string_view rest, char escape) {
  Instruction instruction;
  instruction.escape = escape;
  instruction.range = line.word(rest).range;
  const auto keyword = line.word(take_word(rest));
  instruction.keyword = to_upper(keyword.text);
  instruction.keyword_range = keyword.range;
  while (rest.starts_with("--")) {
    const auto flag = take_flag(line, rest, escape);
    instruction.flags.push_back(flag.word(flag.text));
    for (const auto source : flag_sources(instruction.keyword, flag.text)) {
      if (!source.empty()) instruction.sources.push_back(flag.word(source));
    }
  }
  if (!rest.empty()) instruction.arguments = line.word(rest);
  while (!rest.empty()) instruction.words.push_back(line.word(take_word(rest)));
  return instruction;
}

bool takes_heredocs(const Instruction& instruction) {
  const auto& keyword = instruction.keyword;
  return (keyword == "RUN" || keyword == "COPY" || keyword == "ADD") && !json_arguments(instruction);
}

/// Returns whether `split_quoted` finds the same words in `line` as BuildKit's lexer, which also parses
/// `${…}` and finds no words at all in a line that it rejects.
bool has_plain_words(std::string_view line) {
  int depth = 0;
  for (std::size_t at = 0; at < line.size(); ++at) {
    if (line.substr(at).starts_with("${")) ++depth;
    if (depth > 0 && line[at] == '}') --depth;
    if (depth > 0 && std::string_view("\"'\\<").find(line[at]) != std::string_view::npos) return false;
  }
  return expand(line, [](const std::string&) { return std::optional<std::string>("x"); }, '\\').ok();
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
  // Docker stops looking for directives at the first line that is not one. After `#!`, it still honours
  // `syntax`, but not `escape`.
  void read_directives() {
    if (text_.starts_with("\xef\xbb\xbf")) at_ = 3;
    const bool has_shebang = text_.substr(at_).starts_with("#!");
    if (has_shebang) at_ = line_at(text_, at_).end + 1;
    while (at_ < text_.size()) {
      const auto line = line_at(text_, at_);
      auto directive = directive_in(line);
      if (!directive) return;
      if (std::ranges::count(file_.directives, directive->name, &Directive::name) > 0) {
        file_.errors.push_back(
            {fmt::format("duplicate directive `{}`", directive->name), line, "remove one of them"});
      } else {
        file_.directives.push_back(*directive);
      }
      if (directive->name == "escape" && !has_shebang) set_escape(directive->value);
      at_ = line.end + 1;
    }
  }

  std::optional<Directive> directive_in(Range line) const {
    if (!is_comment(text_, line)) return std::nullopt;
    auto begin = text_.find('#', line.begin) + 1;
    while (begin < line.end && space_size(text_, begin) > 0) begin += space_size(text_, begin);
    const auto end = trimmed_end(text_, line), equals = text_.substr(0, end).find('=', begin);
    if (equals == std::string_view::npos || equals + 1 == end) return std::nullopt;
    const auto name = to_lower(trim(text_.substr(begin, equals - begin), line_spaces));
    if (name != "syntax" && name != "escape" && name != "check") return std::nullopt;
    const auto value = skip_spaces(text_, equals + 1, end);
    return Directive{name, {std::string(text_.substr(value, end - value)), {value, end}}, {line.begin, end}};
  }

  void set_escape(const Word& value) {
    if (value.text == "`" || value.text == "\\") {
      escape_ = value.text[0];
    } else {
      file_.errors.push_back({"invalid escape character", value.range, "use a backslash or a backtick"});
    }
  }

  void read_instruction() {
    Joined joined;
    for (bool more = true; more && at_ < text_.size();) {
      const auto line = without_unicode_indent(line_at(text_, at_));
      at_ = line.end + 1;
      // Docker skips comments and empty lines inside an instruction.
      more = is_comment(text_, line) || is_empty(text_, line) ? !joined.text.empty() : add_line(joined, line);
    }
    finish(joined);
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
    Quoting quoting(escape_);
    for (std::size_t at = 0; at < joined.text.size(); ++at) {
      const auto size = space_size(joined.text, at);
      if (!quoting.is_literal(joined.text[at]) && size > 1) {
        const auto space = std::string_view(joined.text).substr(at, size);
        report_unicode_space(space, joined.word(space).range);
        joined.text.replace(at, size, size, ' ');
      }
    }
  }

  /// Appends `line` and returns whether the instruction continues on the next line.
  bool add_line(Joined& joined, Range line) {
    const auto end = trimmed_end(text_, line);
    const bool continues = text_[end - 1] == escape_;
    if (continues && end - line.begin >= 2 && text_[end - 2] == escape_) {
      file_.ambiguities.push_back({"a line that ends in two escape characters",
                                   {end - 2, end},
                                   "to continue the line, put a space before the last one"});
    }
    for (auto at = line.begin; at < (continues ? end - 1 : end); ++at) joined.add(text_[at], at);
    return continues;
  }

  void finish(Joined& joined) {
    replace_unicode_spaces(joined);
    const auto line = trim(joined.text, line_spaces);
    if (line.empty()) return;
    auto instruction = split_instruction(joined, line, escape_);
    if (instruction.keyword == "ONBUILD" && !instruction.words.empty()) {
      instruction.trigger = {
          split_instruction(joined, line.substr(line.size() - instruction.arguments.text.size()), escape_)};
    }
    auto& executed = instruction.trigger.empty() ? instruction : instruction.trigger.front();
    static const Regex has_marker(R"((?s).*\s\d*<<[^<].*)");
    if (line.find("<<") != std::string_view::npos && has_marker.matches(line) && takes_heredocs(executed)) {
      if (!has_plain_words(line)) {
        file_.ambiguities.push_back(
            {"`<<` in a line with unbalanced quotes or a complex `${…}`", instruction.range,
             "move the expression into the here-document, or into another instruction"});
      }
      read_heredocs(joined, executed);
    }
    file_.instructions.push_back(std::move(instruction));
  }

  /// Reads a body for each word of the form `[FD]<<[-]NAME`. Source: `reHeredoc` in BuildKit's `parser.go`.
  void read_heredocs(const Joined& joined, Instruction& instruction) {
    const auto words = split_quoted(joined.text, '\\').words;
    for (std::size_t i = 0; i < words.size(); ++i) {
      auto name = words[i].substr(std::min(words[i].find_first_not_of("0123456789"), words[i].size()));
      if (!name.starts_with("<<")) continue;
      Heredoc heredoc{{}, joined.word(words[i]).range, {}, {}};
      const bool is_spaced = name == "<<" && i + 1 < words.size(), strips_tabs = name.starts_with("<<-");
      name = is_spaced ? words[i + 1] : name.substr(strips_tabs ? 3 : 2);
      if (name.empty() || name.find('<') != std::string_view::npos) continue;
      const auto terminator = expand(name, [](const std::string& variable) { return "$" + variable; }, '\\');
      heredoc.name = terminator ? *terminator : without_quotes(name);
      if (is_spaced) {
        if (!has_line_ahead(heredoc.name)) continue;  // A shift, as in `$((1 << n))`.
        const auto next = joined.word(name).range;
        heredoc.gap = {heredoc.marker.end, next.begin};
        heredoc.marker.end = next.end;
      }
      if (name.find("${") != std::string_view::npos) {
        file_.ambiguities.push_back({"a variable in a terminator", heredoc.marker, "write `<<EOF`"});
      }
      read_body(heredoc, strips_tabs);
      instruction.heredocs.push_back(std::move(heredoc));
    }
  }

  std::string_view without_line_end(Range line) const {
    const auto text = text_.substr(line.begin, line.end - line.begin);
    return text.substr(0, text.find_last_not_of('\r') + 1);
  }

  bool has_line_ahead(std::string_view line) {
    if (last_offsets_.empty()) {  // Searching the file each time would take quadratic time.
      for (std::size_t at = 0; at < text_.size(); at = line_at(text_, at).end + 1) {
        last_offsets_[without_line_end(line_at(text_, at))] = at;
      }
    }
    const auto found = last_offsets_.find(line);
    return found != last_offsets_.end() && found->second >= at_;
  }

  void read_body(Heredoc& heredoc, bool strips_tabs) {
    for (const auto begin = at_; at_ < text_.size();) {
      const auto line = line_at(text_, at_);
      at_ = line.end + 1;
      auto text = without_line_end(line);
      while (strips_tabs && text.starts_with('\t')) text.remove_prefix(1);
      if (text != heredoc.name) continue;
      heredoc.body = {std::string(text_.substr(begin, line.begin - begin)), {begin, line.begin}};
      return;
    }
    file_.errors.push_back({"unterminated here-document", heredoc.marker,
                            fmt::format("end it with a line that contains only `{}`", heredoc.name)});
  }

  std::string_view text_;
  std::size_t at_ = 0;
  char escape_ = '\\';
  std::map<std::string_view, std::size_t> last_offsets_;  ///< Maps a line to its last occurrence.
  File file_;
};

}  // namespace

File parse(std::string_view text) {
  return Parser(text).run();
}

}  // namespace herdc::dockerfile
