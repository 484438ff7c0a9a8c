#include "compiler/model/replication.h"

#include "compiler/model/images.h"
#include "compiler/model/views.h"

namespace herdc::model {

Replication replication_of(const Model& model, const Declaration& workload) {
  auto declared = Workload(workload).replication();
  auto parent = Workload(workload).image();
  for (const auto* image : with_bases(model, parent.raw())) {
    if (!declared) declared = ImageView(*image).replication();
    parent = ImageView(*image).base();
  }
  if (!declared) declared = as<BaseView>(model, parent).replication();
  if (!declared) return {};
  using enum Replication::Mode;
  return {declared == "stateless"    ? stateless
          : declared == "replicated" ? replicated
                                     : single,
          declared.span()};
}

}  // namespace herdc::model
