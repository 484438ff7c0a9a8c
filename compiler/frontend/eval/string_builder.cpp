#include "compiler/frontend/eval/string_builder.h"

#include <algorithm>

#include "compiler/frontend/eval/describe.h"
#include "compiler/frontend/eval/fields.h"
#include "compiler/model/secret_strings.h"

namespace herdc::sema {
namespace {

/// Removes the first line from `text` and returns it with its newline.
std::string_view take_line(std::string_view& text) {
  const auto line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
  text.remove_prefix(line.size());
  return line;
}

}  // namespace

void StringBuilder::add(std::string_view text, Span origin) {
  text_ += text;
  if (!ev_.provenance().enabled()) return;
  do {  // An empty string is an origin too: with another value, the line would differ.
    if (at_line_start_) lines_.emplace_back();
    lines_.back().push_back(origin);
    at_line_start_ = take_line(text).ends_with('\n');
  } while (!text.empty());
}

bool StringBuilder::add(const Value& value, Span span, const Frame& frame) {
  auto string = string_form(ev_, value);
  if (auto secret = string ? std::nullopt : template_of(ev_, value, span)) {
    string = std::move(secret->text);
    secrets_.insert(secrets_.end(), secret->secrets.begin(), secret->secrets.end());
  }
  if (!string) return report_no_string_form(ev_, value, span, frame), false;
  std::string_view text = *string;
  const bool ends_line = text.ends_with('\n') && ev_.provenance().enabled();
  if (value.lines == nullptr) {
    add(text, value.span);
  } else {
    for (const auto origin : *value.lines) {
      add(take_line(text), ev_.provenance().derive(origin, {value.span.without_provenance()}));
    }
  }
  ended_line_ = ends_line ? lines_.back().front() : Span{};
  return true;
}

void StringBuilder::add(const ast::StringPart& literal) {
  std::string_view text = literal.literal;
  if (!ev_.provenance().enabled()) return add(text, literal.span);
  const std::string_view file = ev_.sources()[literal.span.file].text;
  auto source = ev_.sources().text(literal.span);
  auto at = literal.span.begin;
  const auto take_source_line = [&] {
    const auto line = take_line(source);
    const Span span{literal.span.file, at,
                    at + static_cast<std::uint32_t>(line.size()) - line.ends_with('\n')};
    at += static_cast<std::uint32_t>(line.size());
    return span;
  };
  // The newline after the opening quotes is not part of the string.
  if (file.substr(0, at).ends_with("\"\"\"") && (source.starts_with('\n') || source.starts_with("\r\n"))) {
    take_source_line();
  }
  if (std::ranges::count(source, '\n') != std::ranges::count(text, '\n')) {  // it has `\n` escapes
    return add(text, literal.span);
  }
  // After a value that ends with a newline, the rest of the source line is a line of its own.
  while (!text.empty()) {
    add(take_line(text), ev_.provenance().derive(take_source_line(), {std::exchange(ended_line_, {})}));
  }
}

EvalResult StringBuilder::finish(Span span) && {
  if (!ev_.budget().spend_bytes(text_.size(), span)) return std::nullopt;
  auto value = string_value(ev_, {std::move(text_), std::move(secrets_)}, span);
  if (!value || lines_.size() < 2) return value;
  std::vector<Span> lines;
  for (const auto& origins : lines_) lines.push_back(ev_.provenance().derive(origins.front(), origins));
  value->lines = std::make_shared<const std::vector<Span>>(std::move(lines));
  return value;
}

std::optional<model::SecretString> template_of(Evaluator& ev, const Value& value, Span use) {
  if (const auto* text = value.get<model::SecretString>()) return *text;
  const auto* id = value.get<DeclId>();
  if (id == nullptr || ev.instance(*id).kind() != schema::BlockType::secret) return std::nullopt;
  ev.record_read(*id, use);
  return model::SecretString{model::placeholder(emitted_name(ev, *id)), {*id}};
}

EvalResult string_value(Evaluator& ev, model::SecretString text, Span span) {
  if (text.secrets.empty()) return Value{std::move(text.text), span};
  if (split(text.text, model::placeholder_start).size() == text.secrets.size() + 1) {
    return model::make_shared_value(std::move(text), span);
  }
  ev.sink()
      .report(catalog::misplaced_secret, span, "a string with the literal `${secret:`")
      .with_hint("the generated files mark secrets that way; move that part to another variable or file");
  return std::nullopt;
}

}  // namespace herdc::sema
