#include "compiler/syntax/scanner_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "compiler/syntax/other_language.h"

// Passages of several lines that belong to others: each is reported once, and none of its lines is read.

namespace herdc::syntax {

using K = TokenKind;

namespace {

/// `<<<<<<< HEAD`, `||||||| base`, `=======` or `>>>>>>> topic` at the margin.
bool is_conflict_marker(std::string_view line) {
  constexpr std::size_t size = 7;
  return line.size() >= size && std::string_view("<|=>").find(line[0]) != std::string_view::npos &&
         line.find_first_not_of(line[0]) >= size && (line.size() == size || line[size] == ' ');
}

std::string_view line_at(std::string_view text, std::size_t begin) {
  const auto line = text.substr(begin, text.find('\n', begin) - begin);
  return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

std::string_view without_indentation(std::string_view line) {
  return line.substr(std::min(line.find_first_not_of(" \t"), line.size()));
}

/// Where the line after the one at `at` begins; the end of the text after the last.
std::size_t next_line(std::string_view text, std::size_t at) {
  const auto end = text.find('\n', at);
  return end == std::string_view::npos ? text.size() : end + 1;
}

/// `backend web`, perhaps with the `{` that somebody put behind it to please us.
bool is_section_header(std::string_view line) {
  constexpr std::array<std::string_view, 8> sections = {"backend", "defaults",  "frontend", "global",
                                                        "listen",  "resolvers", "peers",    "userlist"};
  const auto name = line.substr(0, line.find(' '));
  return std::find(sections.begin(), sections.end(), name) != sections.end() &&
         line.find_first_of("=,\"") == std::string_view::npos;
}

/// `server a 10.0.0.1:80 check`: words, none of which sets anything.
bool is_directive(std::string_view line) {
  const auto words = without_indentation(line);
  return words.size() < line.size() && !words.empty() && is_letter(words.front()) &&
         words.find(' ') != std::string_view::npos && words.find(" = ") == std::string_view::npos &&
         !words.ends_with('{');
}

/// `services:` of docker-compose, and a line that stands below it.
bool is_yaml(std::string_view header, std::string_view next) {
  const auto words = without_indentation(next);
  return header.ends_with(':') && is_yaml_field(header) && words.size() < next.size() &&
         (words.starts_with("- ") || is_yaml_field(words));
}

/// Whose section begins here; "" when it is none of those.
std::string_view language_of_section(std::string_view text, std::size_t begin) {
  const auto header = line_at(text, begin), next = line_at(text, next_line(text, begin));
  if (is_section_header(header) && is_directive(next)) return "HAProxy's configuration";
  return is_yaml(header, next) ? "YAML" : "";
}

/// Where the sections end that begin at `begin`: before the next line at the margin that is none of theirs.
std::size_t end_of_sections(std::string_view text, std::size_t begin) {
  auto end = next_line(text, begin);
  for (auto at = end; at < text.size(); at = next_line(text, at)) {
    const auto line = line_at(text, at);
    if (line.empty() || line.front() == '#') continue;
    if (line.front() != ' ' && line.front() != '\t' && line != "}" && language_of_section(text, at).empty())
      break;
    end = next_line(text, at);
  }
  return end;
}

/// `RUN apt-get update`, and not `RUN = "…"`, which sets a variable.
bool is_instruction(std::string_view line) {
  constexpr std::array<std::string_view, 14> instructions = {
      "FROM", "RUN",     "CMD",   "COPY",   "ADD",  "ENV",    "ENTRYPOINT",
      "ARG",  "WORKDIR", "LABEL", "EXPOSE", "USER", "VOLUME", "HEALTHCHECK"};
  const auto words = without_indentation(line);
  const auto blank = std::min(words.find(' '), words.size());
  const auto rest = without_indentation(words.substr(blank));
  return !rest.empty() && std::string_view("=,").find(rest.front()) == std::string_view::npos &&
         std::find(instructions.begin(), instructions.end(), words.substr(0, blank)) != instructions.end();
}

/// Where the instructions end that begin at `begin`; one may go on in the next line.
std::size_t end_of_instructions(std::string_view text, std::size_t begin) {
  auto end = begin;
  bool goes_on = false;
  for (auto at = begin; at < text.size(); at = next_line(text, at)) {
    const auto line = line_at(text, at);
    if (!goes_on && !line.empty() && !is_instruction(line)) break;
    goes_on = line.ends_with('\\');
    if (!line.empty()) end = next_line(text, at);
  }
  return end;
}

/// `<<EOF`, `<<-EOF`, `<<~"EOF"` at the end of its line: EOF.
std::string_view heredoc_word(std::string_view line) {
  if (!line.starts_with("<<")) return "";
  line.remove_prefix(std::min(line.find_first_not_of("<-~'\""), line.size()));
  if (!line.empty() && (line.back() == '"' || line.back() == '\'')) line.remove_suffix(1);
  return std::all_of(line.begin(), line.end(), is_word_char) ? line : "";
}

/// Where the line is that has only `word` on it; npos when there is none.
std::size_t line_of(std::string_view text, std::size_t at, std::string_view word) {
  for (at = next_line(text, at); at < text.size(); at = next_line(text, at))
    if (without_indentation(line_at(text, at)) == word) return at;
  return std::string_view::npos;
}

}  // namespace

/// Said once for all of its lines. The first side is read as if it had been chosen, the other one is left
/// out.
bool Scanner::scan_conflict() {
  const bool at_margin = at_ == 0 || text_[at_ - 1] == '\n';
  if (!at_margin || !is_conflict_marker(text_.substr(at_, line_end() - at_))) return false;
  const char sign = peek();
  if (!in_conflict_)
    reporter_.report(catalog::unknown_character, offset(at_), offset(at_ + 7), text_.substr(at_, 7))
        .with_label("an unresolved merge conflict")
        .with_hint(
            "keep the lines that are meant, and take out those with `<<<<<<<`, `=======` and `>>>>>>>`");
  list_.incomplete = true;
  const auto end = sign == '=' || sign == '|' ? text_.find("\n>>>>>>>", at_) : std::string_view::npos;
  if (end != std::string_view::npos) at_ = end + 1;
  in_conflict_ = peek() != '>';
  at_ = line_end();
  return true;
}

/// Sections of haproxy.cfg or a docker-compose.yml that were put between our blocks.
bool Scanner::scan_sections() {
  const bool at_margin = at_ == 0 || text_[at_ - 1] == '\n';
  const auto language = at_margin ? language_of_section(text_, at_) : "";
  if (language.empty()) return false;
  const auto header = line_at(text_, at_);
  reporter_.report(catalog::other_language, offset(at_), offset(at_ + header.size()), language)
      .with_hint(
          language == "YAML"
              ? "`herdc explain HERD1064` shows the same service in both"
              : "a `proxy` says where requests go: `route \"shop.example.com\" { to = shop.ports.http }`");
  list_.incomplete = true;
  at_ = end_of_sections(text_, at_);
  return true;
}

/// Lines of a Dockerfile, most of the time in the block of an image.
bool Scanner::scan_instructions() {
  if (!is_upper(peek())) return false;
  const auto line = line_at(text_, at_);
  if (!is_instruction(line)) return false;
  reporter_.report(catalog::other_language, offset(at_), offset(at_ + line.size()), "a Dockerfile")
      .with_hint(
          "what such a line does is a step: `steps = [{ run = \"…\" }]`; or keep the file, and name it: "
          "`dockerfile = \"tools/Dockerfile\"`");
  list_.incomplete = true;
  at_ = end_of_instructions(text_, at_);
  return true;
}

/// Text of several lines as shells and Terraform write it.
bool Scanner::scan_heredoc() {
  const auto opening = line_at(text_, at_);
  const auto word = heredoc_word(opening);
  const auto last = word.empty() ? std::string_view::npos : line_of(text_, at_, word);
  if (last == std::string_view::npos) return false;
  const auto begin = at_, closing = text_.find(word, last);
  const auto inside = text_.substr(begin + opening.size(), last - begin - opening.size());
  auto& diagnostic = reporter_
                         .report(catalog::foreign_quotes, offset(begin), offset(begin + opening.size()),
                                 fmt::format("`{}` and `{}`", opening, word))
                         .with_hint("text of several lines stands between `\"\"\"`");
  // The closing quotes say how far the lines are indented: at the margin, nothing is taken from them.
  if (inside.find('\\') == std::string_view::npos && inside.find("\"\"\"") == std::string_view::npos)
    diagnostic.with_fix({"write `\"\"\"`",
                         false,
                         {{reporter_.span(offset(begin), offset(begin + opening.size())), "\"\"\""},
                          {reporter_.span(offset(last), offset(closing + word.size())), "\"\"\""}}});
  at_ = closing + word.size();
  push(K::bad, begin);
  return true;
}

}  // namespace herdc::syntax
