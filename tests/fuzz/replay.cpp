// fuzz_replay TARGET DIRECTORY: runs a fuzz target on each file in DIRECTORY, without libFuzzer.
#include <iostream>
#include <map>

#include "tests/fuzz/targets.h"
#include "tests/support/files.h"

int main(int argc, char** argv) {
  using namespace herdc;
  const std::map<std::string_view, void (*)(std::string_view)> targets = {
      {"archive", fuzz::archive},         {"compilation", fuzz::compilation},
      {"dockerfile", fuzz::dockerfile},   {"formatter", fuzz::formatter},
      {"host_report", fuzz::host_report}, {"ignore_file", fuzz::ignore_file},
      {"import", fuzz::import},           {"language_server", fuzz::language_server}};
  if (argc != 3 || !targets.contains(argv[1])) testing::stop("usage: fuzz_replay TARGET DIRECTORY");
  const auto inputs = testing::read_tree(argv[2]);
  if (inputs.empty()) testing::stop("the corpus is empty");
  for (const auto& [name, file] : inputs) {
    std::cerr << name << "\n";  // After a failure, the last name is that of the failing input.
    targets.at(argv[1])(file.bytes);
  }
}
