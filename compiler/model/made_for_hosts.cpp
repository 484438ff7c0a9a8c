#include "compiler/model/made_for_hosts.h"

#include "compiler/model/views.h"

namespace herdc::model {

std::vector<Span> made_for_hosts(const Declaration& declaration) {
  std::vector<Span> spans;
  for (const auto& [field, key, number] : declaration.host_readings) {
    const AnyView value(declaration.find(field));
    // There is no entry if the keys differ between hosts.
    const auto span = value.as_map()[key].span();
    spans.push_back(span.known() ? span : declaration.span);
  }
  return spans;
}

}  // namespace herdc::model
