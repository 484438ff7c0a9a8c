#pragma once

#include <map>
#include <string>
#include <string_view>

#include "compiler/model/model.h"

/// `service zk { name = "zookeeper" }` is what `service zookeeper { }` was: the source calls it by another
/// path, and no machine can tell.
namespace herdc::plan {

using Declarations = std::map<std::string, model::DeclId, std::less<>>;
/// Those in use, by their paths.
Declarations by_path(const model::Model& model);

/// By a path of one side, that of the other one.
using OtherPaths = std::map<std::string, std::string, std::less<>>;
/// Of declarations with the same kind and emitted name, whose paths only their own side has.
OtherPaths other_paths(const model::Model& model, const Declarations& own, const model::Model& other_model,
                       const Declarations& other);

/// The words in which those differ: "zk" → "zookeeper" of `east.zk["a"]`.
using OtherWords = std::map<std::string, std::string, std::less<>>;
OtherWords other_words(const OtherPaths& paths);

/// A line of herd without its blanks, or the beginning of one, as the other side would have it: "zk.connect"
/// → "zookeeper.connect". Texts stay, but for what they interpolate, and so do keys.
std::string with_other_words(std::string_view line, const OtherWords& words);

}  // namespace herdc::plan
