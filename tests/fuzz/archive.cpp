#include "compiler/formats/oci/archive.h"

#include <fmt/format.h>

#include "compiler/formats/oci/history.h"
#include "compiler/support/base/assert.h"
#include "tests/fuzz/targets.h"

namespace herdc::fuzz {
namespace {

/// Recomputes the checksum of each tar header, because otherwise nearly every mutation of one is rejected.
std::string with_tar_checksums(std::string bytes) {
  constexpr std::size_t block = 512, checksum = 148, magic = 257;
  for (std::size_t at = 0; at + block <= bytes.size(); at += block) {
    if (bytes.compare(at + magic, 5, "ustar") != 0) continue;
    bytes.replace(at + checksum, 8, 8, ' ');
    unsigned sum = 0;
    for (const char byte : std::string_view(bytes).substr(at, block)) sum += static_cast<unsigned char>(byte);
    bytes.replace(at + checksum, 7, fmt::format("{:06o}", sum) + '\0');
  }
  return bytes;
}

void read(std::string_view bytes) {
  const auto images = oci::read_archive(stream_of(bytes), 1u << 20);
  if (!images) return;
  HERDC_ASSERT(!images->empty(), "an accepted archive must have an image");
  for (const auto& image : *images) {
    if (!image.inconsistency.empty()) continue;
    HERDC_ASSERT(image.layers.size() == image.config.diff_ids.size(),
                 "a consistent image must have all layers");
    oci::classify(image.config);
  }
}

}  // namespace

void archive(std::string_view input) {
  read(input);
  if (const auto repaired = with_tar_checksums(std::string(input)); repaired != input) read(repaired);
  // A mutated configuration in an archive has the wrong digest, so it would never reach its parser.
  if (const auto config = oci::parse_config(input)) oci::classify(*config);
}

}  // namespace herdc::fuzz
