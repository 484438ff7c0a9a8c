#pragma once

#include <string>
#include <string_view>

/// The generated file from which scripts and the planner learn the facts about a proxy's routes.
/// backend/haproxy/route_table.cpp writes it, and describes its rows.
namespace herdc::backend {

inline constexpr std::string_view route_table_extension = ".routes";

/// Returns the path of a proxy's table in the generated directory.
inline std::string route_table_path(const std::string& proxy) {
  return "haproxy/" + proxy + std::string(route_table_extension);
}

}  // namespace herdc::backend
