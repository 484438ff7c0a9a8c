#include "compiler/support/diagnostics/fix.h"

#include <fmt/format.h>

namespace herdc::diagnostics {

Fix removal_fix(Span place, std::string title) {
  return {std::move(title), false, {{place, "", "", Edit::Form::remove_item}}};
}

Fix insertion_fix(Span block, std::string item) {
  auto title = fmt::format("write `{}`", item);
  return {std::move(title), false, {{block, std::move(item), "", Edit::Form::insert_item}}};
}

Fix replacement_fix(Span place, std::string text) {
  auto title = fmt::format("write `{}`", text);
  return {std::move(title), false, {{place, std::move(text)}}};
}

std::string edited(std::string_view text, const std::vector<Edit>& edits) {
  std::string result;
  std::size_t done = 0;
  for (const auto& edit : edits) {
    result.append(text.substr(done, edit.span.begin - done)).append(edit.text);
    done = edit.span.end;
  }
  return result.append(text.substr(done));
}

}  // namespace herdc::diagnostics
