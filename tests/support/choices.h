#pragma once

#include <sstream>
#include <string>
#include <vector>

#include "compiler/frontend/resolve/symbol_table.h"

namespace herdc::testing {

/// Parses the options in the first line of a test case, such as `# herdc --env staging --param racks=3`.
inline sema::BuildConfig choices_of(const std::string& line) {
  sema::BuildConfig choices;
  std::istringstream words(line.substr(0, line.find('\n')));
  std::string word, value;
  words >> word >> value;
  if (word != "#" || value != "herdc") return choices;
  while (words >> word >> value) {
    if (word == "--env") choices.environment = value;
    const auto equals = value.find('=');
    if (word == "--param") choices.params.emplace_back(value.substr(0, equals), value.substr(equals + 1));
  }
  return choices;
}

/// Parses all leading `# herdc` lines. Returns one default configuration if there are none.
inline std::vector<sema::BuildConfig> all_choices_of(const std::string& text) {
  std::vector<sema::BuildConfig> choices;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line) && line.starts_with("# herdc ");) {
    choices.push_back(choices_of(line));
  }
  return choices.empty() ? std::vector<sema::BuildConfig>(1) : choices;
}

}  // namespace herdc::testing
