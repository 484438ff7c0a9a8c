#include "compiler/lower/second_half.h"

#include "compiler/lower/lower_declaration.h"
#include "compiler/syntax/own_stack.h"

namespace herdc::sema {

SecondHalf::KnownFiles::KnownFiles(const InputFiles& files) {
  for (const auto& file : files.all()) paths_.insert(file.path);
}

FileStatus SecondHalf::KnownFiles::status(const std::string& path) const {
  return {.kind = paths_.contains(path) ? FileKind::regular : FileKind::missing};
}

Result<std::string> SecondHalf::KnownFiles::read(const std::string&, std::uint64_t) const {
  return Failure{"it has not been read"};
}

Result<std::vector<std::string>> SecondHalf::KnownFiles::list(const std::string&) const {
  return Failure{"it has not been read"};
}

SecondHalf::SecondHalf(Evaluator& first, const Lock& lock)
    : files_(first.files()),
      sources_(first.sources()),
      evaluator_(first.outline(), lock, files_, files_, sources_, first.budget().limits(), sink_) {
  evaluator_.files().know(first.files());
  running_.emplace([this] { run(); }, syntax::evaluation_stack);
}

void SecondHalf::run() {
  const auto count = evaluator_.prepare();
  const auto before = evaluator_.budget().spent();
  DeclarationLowering lowering(evaluator_, evaluator_.outline(), sink_);
  const auto is_silent = [&] {
    return sink_.mark() == 0 && !sink_.unexplained() && lowering.lacking().empty();
  };
  begin_ = DeclId{static_cast<std::uint32_t>(first_of(count))};
  apps_.reserve(count - begin_.index);
  for (auto id = begin_; id.index < count && is_silent(); ++id.index)
    if (evaluator_.entity(id).blueprint->kind ==
        schema::BlockType::app)  // others define hosts and read files
      apps_.emplace_back(id, lowering.lower(id));
  complete_ = is_silent();
  const auto& after = evaluator_.budget().spent();
  spent_ = {after.steps - before.steps, after.bytes - before.bytes, after.edges - before.edges};
}

SecondHalf::Apps SecondHalf::take(Evaluator& first) {
  if (!running_->wait() || !complete_ || !first.take_over(evaluator_, begin_, spent_)) return {};
  return std::move(apps_);
}

}  // namespace herdc::sema
