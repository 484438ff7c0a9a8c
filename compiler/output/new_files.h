#pragma once

#include <span>
#include <string>

#include "compiler/output/content.h"
#include "compiler/output/directory.h"

namespace herdc::output {

struct NamedFile {
  std::string name;  ///< in its directory
  const NewFile* file;
};

/// Creates them. A directory takes one name at a time, which is half of the work: of many files, one thread
/// gives names to a few while another one fills those before. After a failure some are missing, and some
/// empty.
Status create_files(const Directory& directory, std::span<const NamedFile> files);

}  // namespace herdc::output
