#include "compiler/backend/marathon/json_text.h"

#include "compiler/base/json.h"

namespace herdc::marathon {
namespace {

class Layout {
 public:
  explicit Layout(artifact::Lines& lines) : line_(lines.open_line()), lines_(lines) {}

  /// Goes on with the line that is begun. A comma follows, unless it is the `last` in its brackets.
  void value(const Json& json, bool last) {
    const auto before_it = origins_.size();
    for (const auto place : json.also) origins_.push_back(place);
    if (const auto* items = json.items(); items != nullptr && !items->empty())
      list(*items, json.span);
    else if (const auto* members = json.members(); members != nullptr && !members->empty())
      object(*members, json.span);
    else
      scalar(json);
    if (!last) line_ += ',';
    end_line(json.span);
    origins_.resize(before_it);
  }

 private:
  void indent() { line_.append(2 * depth_, ' '); }

  void end_line(Span span) {
    origins_.front() = span;
    lines_.end_line(origins_);
  }

  void open(char bracket, Span span) {
    line_ += bracket;
    end_line(span);
    ++depth_;
  }

  void close(char bracket) {
    --depth_;
    indent();
    line_ += bracket;
  }

  void scalar(const Json& json) {
    if (const auto* text = json.string())
      json::append_quoted(line_, *text);
    else if (const auto* number = json.numeric())
      line_ += number->digits;
    else if (const auto* truth = std::get_if<bool>(&json.data))
      line_ += *truth ? "true" : "false";
    else
      line_ += json.items() != nullptr ? "[]" : "{}";
  }

  void list(const Json::Items& items, Span span) {
    open('[', span);
    for (const auto& item : items) {
      indent();
      value(item, &item == &items.back());
    }
    close(']');
  }

  void object(const Json::Members& members, Span span) {
    open('{', span);
    std::size_t left = members.size();
    for (const auto& [name, member] : members) {
      indent();
      json::append_quoted(line_, name);
      line_ += ": ";
      value(member, --left == 0);
    }
    close('}');
  }

  std::string& line_;
  artifact::Lines& lines_;
  std::size_t depth_ = 0;
  std::vector<Span> origins_{Span{}};  ///< of a line; then `also` of the value and those that it is in
};

}  // namespace

void json_text(const Json& document, artifact::Lines& lines) {
  lines.start_over(document.span);
  Layout(lines).value(document, true);
}

artifact::Lines json_text(const Json& document) {
  artifact::Lines lines(document.span);
  json_text(document, lines);
  return lines;
}

}  // namespace herdc::marathon
