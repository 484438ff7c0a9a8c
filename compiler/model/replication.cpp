#include "compiler/model/replication.h"

#include "compiler/model/images.h"

namespace herdc::model {

Replication replication_of(const Model& model, const Declaration& workload) {
  namespace fields = schema::field;
  const bool is_app = workload.kind == schema::BlockType::app;
  const auto* declared = workload.find(is_app ? fields::app::replication : fields::service::replication);
  const auto* below = workload.find(is_app ? fields::app::image : fields::service::image);
  for (const auto* image : with_bases(model, below)) {
    if (declared == nullptr) declared = image->find(fields::image::replication);
    below = image->find(fields::image::base);
  }
  if (declared == nullptr && below != nullptr)
    declared = model[*below->get<DeclId>()].find(fields::base::replication);
  if (declared == nullptr) return {};
  using enum Replication::Mode;
  const auto& word = *declared->get<std::string>();
  return {word == "stateless" ? stateless : word == "replicated" ? replicated : single, declared->span};
}

}  // namespace herdc::model
