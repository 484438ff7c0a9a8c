#include "compiler/frontend/syntax/recovery/docker_ports.h"

#include <fmt/format.h>

namespace herdc::syntax {

std::string port_hint(std::string_view text) {
  if (text.empty() || text.find_first_not_of("0123456789:") != std::string_view::npos) return "";
  const auto colon = text.rfind(':');
  const auto listen = text.substr(colon == std::string_view::npos ? 0 : colon + 1);
  const auto machine = text.substr(0, colon);
  const auto port = machine == listen ? std::string(listen)
                                      : fmt::format("{{ listen = {}, host_port = {} }}", listen, machine);
  return fmt::format("ports are named: `ports {{ http = {} }}`", port);
}

}  // namespace herdc::syntax
