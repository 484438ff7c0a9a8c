#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace herdc::testing {

/// A fenced code block of a Markdown page: its info string and its contents.
struct Fence {
  std::string words;
  std::string text;
};
std::vector<Fence> fences(std::string_view page);

}  // namespace herdc::testing
