#include "tools/lock/pin_addresses.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ostream>

#include "compiler/support/base/text.h"

namespace herdc::pin {
namespace {

// The static executable cannot load the modules of the system's resolver, so getent asks it.
Result<std::string> resolve_name(const std::string& name, Environment& environment) {
  std::set<std::string> addresses;
  for (const auto* database : {"ahostsv4", "hosts"}) {
    if (addresses.empty()) {
      for (const auto& line : split(environment.run({"getent", database, "--", name}).output, "\n")) {
        if (!line.empty()) addresses.insert(line.substr(0, line.find_first_of(" \t")));
      }
    }
  }
  if (addresses.empty()) return Failure{fmt::format("cannot resolve `{}`", name)};
  const auto& first = *addresses.begin();
  if (addresses.size() == 1 && !first.starts_with("127.") && first != "::1") return first;
  return Failure{
      fmt::format("`{}` resolves to {}, which does not identify one host; write its address instead", name,
                  fmt::join(addresses, ", "))};
}

}  // namespace

Status pin_addresses(const std::set<std::string>& names, const Settings& settings, sema::Lock& lock,
                     Environment& environment) {
  for (const auto& name : names) {
    if (lock.addresses.contains(name) && !settings.refreshes(name)) continue;
    const auto address = resolve_name(name, environment);
    if (!address) return address.failure();
    if (std::exchange(lock.addresses[name], *address) != *address && !settings.quiet) {
      environment.out << fmt::format("{} {}\n", name, *address);
    }
  }
  return success();
}

}  // namespace herdc::pin
