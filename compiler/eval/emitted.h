#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

/// Files that expressions read.
namespace herdc::sema {

/// One file of the tree, for `artifact`.
struct EmittedFile {
  std::string_view text;
  bool executable = false;
};
using Emitted = std::map<std::string, EmittedFile, std::less<>>;

enum class DataFormat : std::uint8_t { yaml, json };

}  // namespace herdc::sema
