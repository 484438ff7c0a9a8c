#pragma once

#include <optional>
#include <string>
#include <vector>

#include "compiler/driver/environment.h"
#include "compiler/driver/phases.h"
#include "compiler/driver/selection.h"

namespace herdc::driver {

/// What is compiled when nobody names a file.
inline constexpr const char* usual_entry = "cluster.herd";

enum class Color { automatic, always, never };

/// What the command line asked for.
struct Options {
  std::vector<std::string> line;  ///< all of it, as it was typed
  std::string command;
  std::string file = usual_entry;
  std::string output;  ///< -o; "" means `generated` beside the file
  std::optional<Phase> print;
  std::string layers;         ///< --print=layers: NAME.FIELD
  sema::BuildConfig choices;  ///< --env, --param
  Limits limits;              ///< --limit
  Color color = Color::automatic;
  bool quiet = false;
  bool locked = false;
  bool timings = false;
  std::string format = "text";       ///< each command has others
  std::string from = "HEAD";         ///< plan: a directory of sources, or a revision of git
  bool exit_code = false;            ///< plan
  bool mutate = false;               ///< test
  int survive = 0;                   ///< check: how many machines or racks are lost at once; 0: not asked
  std::string today;                 ///< the day for `until` of allowances, as 2026-11-25; "" for none
  std::string of_output;             ///< blame: PATH[:LINE] of the output
  std::string impact;                ///< blame: FILE:LINE of the sources
  std::vector<std::string> codes;    ///< explain
  std::string shell;                 ///< completion
  std::vector<std::string> words;    ///< reference; fmt: its paths
  bool markdown = false;             ///< reference
  bool json = false;                 ///< reference
  std::string around;                ///< graph
  std::string picture_format;        ///< graph; "" follows the ending of `output`
  bool everything = false;           ///< graph
  bool dry_run = false;              ///< fmt: --check
  bool diff = false;                 ///< fmt
  std::string directory = ".";       ///< init
  std::vector<std::string> refresh;  ///< lock
  std::vector<std::string> directories = {"generated"};  ///< verify
  std::vector<std::string> files = {usual_entry};        ///< check: files and directories
  bool fix = false;                                      ///< check
  Selection selection;                                   ///< check
  bool compare = false;                                  ///< build --check
  bool built = false;                                    ///< lock
};

inline constexpr int exit_fine = 0;
inline constexpr int exit_findings = 1;
inline constexpr int exit_could_not_run = 2;

/// Parses the words behind the program's name. `exit_code` is set when there is nothing more to do: help and
/// version were printed, or the usage was wrong and said so.
struct Parsed {
  Options options;
  std::optional<int> exit_code;
};
Parsed parse_options(const std::vector<std::string>& words, Environment& environment);

}  // namespace herdc::driver
