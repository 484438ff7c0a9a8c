#include "compiler/formats/dockerfile/arguments.h"
#include "compiler/formats/dockerfile/image_name.h"
#include "compiler/formats/dockerfile/parse.h"
#include "compiler/formats/dockerfile/steps.h"
#include "compiler/support/base/assert.h"
#include "tests/fuzz/targets.h"

namespace herdc::fuzz {
namespace {

using namespace herdc::dockerfile;

/// Checks the `range` of each item, which becomes the span of a diagnostic.
template <class Items>
void check_ranges(const Items& items, std::string_view input) {
  for (const auto& item : items) {
    HERDC_ASSERT(item.range.begin <= item.range.end && item.range.end <= input.size(),
                 "a range must be inside the file");
  }
}

void check_instruction(const Instruction& instruction, Stage& stage, std::string_view input) {
  check_ranges(instruction.flags, input);
  check_ranges(instruction.words, input);
  check_ranges(instruction.sources, input);
  const auto& keyword = instruction.keyword;
  if (keyword == "ENV" || keyword == "ARG" || keyword == "LABEL") {
    check_ranges(assignments(instruction), input);
  }
  if (keyword == "ADD" || keyword == "COPY") check_ranges(written_sources(instruction), input);
  if (keyword != "RUN") return;
  std::vector<std::string> words;
  for (const auto& word : run_words(instruction)) words.push_back(word.text);
  for (const auto& finding : stage.run(words)) {
    HERDC_ASSERT(finding.word < words.size(), "a finding must name a word");
  }
}

/// Checks that references can be replaced from left to right, and that normalizing a name is idempotent.
void check_references(const std::vector<Reference>& all, std::string_view input) {
  check_ranges(all, input);
  std::size_t end = 0;
  for (const auto& reference : all) {
    HERDC_ASSERT(end <= reference.range.begin, "references must not overlap");
    end = reference.range.end;
    if (const auto name = parse_image_name(reference.text)) {
      const auto again = parse_image_name(name->text());
      HERDC_ASSERT(again && again->text() == name->text(), "a normalized name must stay the same");
    }
  }
}

}  // namespace

void dockerfile(std::string_view input) {
  const auto file = parse(input);
  check_ranges(file.directives, input);
  check_ranges(file.instructions, input);
  check_ranges(file.ambiguities, input);
  check_ranges(file.errors, input);
  check_ranges(required_features(file), input);
  Stage stage;
  for (const auto& instruction : file.instructions) check_instruction(instruction, stage, input);
  for (const auto& options : {BuildOptions{}, BuildOptions{{{"V", "1"}}, "build", "linux/arm64"}}) {
    check_references(references(file, options), input);
    const auto chain = stage_chain(file, options);
    HERDC_ASSERT(chain.empty() || chain.front().keyword == "FROM", "a stage must start with FROM");
  }
}

}  // namespace herdc::fuzz
