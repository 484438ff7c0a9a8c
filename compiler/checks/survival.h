#pragma once

#include <string>
#include <vector>

#include "compiler/base/result.h"
#include "compiler/model/model.h"

/// What stops when machines and racks are lost.
namespace herdc::checks {

/// One loss and all that it takes. Names are sorted.
struct Loss {
  std::vector<std::string> machines;
  std::vector<std::string> racks;
  std::vector<std::string> lost;         ///< services and apps with no machine left to run on
  std::vector<std::string> no_majority;  ///< members are left, and too few to decide
  std::vector<std::string> cut_off;      ///< run, and read where one of those is found
  bool more_than_its_parts = true;       ///< takes something that no smaller loss inside it takes
};

/// All losses of up to `most` machines and racks to which each of them adds something: any other loss takes
/// what the largest listed one inside it takes. Fails when they are too many to be listed.
Result<std::vector<Loss>> losses(const model::Model& model, std::size_t most);

}  // namespace herdc::checks
