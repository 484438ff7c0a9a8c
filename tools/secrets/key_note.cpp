#include "tools/secrets/key_note.h"

#include <algorithm>
#include <filesystem>

#include "compiler/model/model.h"
#include "compiler/support/base/text.h"
#include "compiler/support/platform/disk.h"
#include "compiler/support/platform/streams.h"

namespace herdc::remote {
namespace {

std::string noted_name(const std::string& environment) {
  return environment.empty() ? std::string(model::default_environment) : environment;
}

std::string note_path(std::filesystem::path key_file) {
  return key_file.replace_filename("." + key_file.filename().string() + ".environment");
}

}  // namespace

KeyNote::KeyNote(const std::string& key_file) : path_(note_path(key_file)) {
  const auto text = platform::read_file(path_);
  if (!text) return;
  for (const auto& line : split(*text, "\n")) {
    if (const auto name = trim(line, " \t\r"); !name.empty()) environments_.emplace_back(name);
  }
}

bool KeyNote::admits(const std::string& environment) const {
  return environments_.empty() || std::ranges::count(environments_, noted_name(environment)) > 0;
}

void KeyNote::record(const std::string& environment) const {
  if (!environments_.empty()) return;
  (void)platform::replace_file(platform::Destination::in_own_directory(path_),
                               noted_name(environment) + "\n");
}

}  // namespace herdc::remote
