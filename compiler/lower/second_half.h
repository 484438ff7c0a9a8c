#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "compiler/base/beside.h"
#include "compiler/eval/evaluator.h"

namespace herdc::sema {

/// Lowers the apps among the second half of all declarations while somebody else lowers the first half. An
/// evaluator keeps what it has found out and cannot be shared, but two of the same outline make the same
/// declarations in the same order. This one opens no file and says nothing: where it would have to, nothing
/// that it made is used.
class SecondHalf {
 public:
  /// With fewer declarations it takes longer than it saves.
  static constexpr std::size_t many = 2'000;
  /// How many of so many declarations are the first half.
  static std::size_t first_of(std::size_t count) { return count / 2; }

  /// Begins at once, on a thread of its own. `first` has the first half; what it is made of does not change
  /// any more, but for its sources.
  SecondHalf(Evaluator& first, const Lock& lock);

  using Apps = std::vector<std::pair<DeclId, model::Declaration>>;
  /// Waits for them. `first` has lowered its half and knows afterwards what was found out here. None when
  /// `first` alone might have come to something else.
  Apps take(Evaluator& first);

 private:
  /// Those that `first` has read before. What else there is, nobody says.
  class KnownFiles : public FileSystem {
   public:
    explicit KnownFiles(const InputFiles& files);
    FileStatus status(const std::string& path) const override;
    Result<std::string> read(const std::string& path, std::uint64_t max_bytes) const override;
    Result<std::vector<std::string>> list(const std::string& path) const override;

   private:
    std::set<std::string> paths_;
  };

  void run();

  KnownFiles files_;
  SourceMap sources_;  ///< a copy, since `first` may add files to its own
  DiagnosticSink sink_;
  Evaluator evaluator_;
  DeclId begin_;
  Budget::Spent spent_;
  Apps apps_;
  bool complete_ = false;          ///< and nothing was missing or reported
  std::optional<Beside> running_;  ///< the last member: waited for before the others end
};

}  // namespace herdc::sema
