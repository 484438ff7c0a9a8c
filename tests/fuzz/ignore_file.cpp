#include "compiler/formats/dockerfile/ignore_file.h"

#include <algorithm>

#include "compiler/support/base/assert.h"
#include "compiler/support/base/text.h"
#include "tests/fuzz/targets.h"

namespace herdc::fuzz {
namespace {

using herdc::dockerfile::IgnoreFile;

/// Matches each prefix of `path`, as the walk of a build context does.
void walk(const IgnoreFile& patterns, std::string_view path, bool has_exceptions) {
  IgnoreFile::Match parent;
  std::string current;
  for (const auto& name : split(path, "/")) {
    if (name.empty()) continue;
    current += current.empty() ? name : "/" + name;
    const auto match = patterns.match(current, parent);
    HERDC_ASSERT(has_exceptions || match.ignored || !parent.ignored,
                 "only `!` may include a path below an ignored directory");
    HERDC_ASSERT(!patterns.has_exception_below(current, match) || has_exceptions,
                 "an exception must start with `!`");
    parent = match;
  }
}

}  // namespace

void ignore_file(std::string_view input) {
  const auto patterns = IgnoreFile::parse(input);
  if (!patterns) return;
  // A pattern is a path that nearly matches it, so mutations reach both outcomes.
  for (const auto& line : split(input, "\n")) {
    walk(*patterns, trim(line, "!"), input.find('!') != std::string_view::npos);
  }
}

}  // namespace herdc::fuzz
