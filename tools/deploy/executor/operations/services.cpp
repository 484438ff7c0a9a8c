// The operations of `HostClient` for services.

#include <fmt/format.h>

#include "compiler/support/base/text.h"
#include "tools/deploy/executor/host_client.h"
#include "tools/deploy/executor/operations/arguments.h"
#include "tools/deploy/executor/waits/operation_wait.h"

namespace herdc::deploy {
namespace {

ServiceAnswer service_answer(const ReportAnswer& answer) {
  const auto* line = answer.report.find<ServiceReport>();
  return {answer, line == nullptr ? std::nullopt : std::optional(*line)};
}

}  // namespace

Words HostClient::update_options(const Service& service) const {
  // The gate's wait is short, because the next round repeats a step that it refuses.
  return concat({{fmt::format("--wait={}", hosts_.settings.wait_seconds), "--gate-wait=2"},
                 hosts_.service_options(service.name, name()),
                 script_options_,
                 word_if(service.is_ensemble, "--require-peers")});
}

remote::Files HostClient::secrets_for(const Script& script) const {
  return script.is_deployed ? remote::Files{} : hosts_.secret_files(name(), script.service.secrets);
}

ServiceAnswer HostClient::run_script(const Script& script, const Words& options,
                                     remote::Files secrets) const {
  const auto operation = script.is_deployed ? "run_deployed" : "run";
  const auto target = script.is_deployed ? script.service.name : script_path(script.service);
  return service_answer(in_release(operation, concat({{target}, options}), std::move(secrets)));
}

ServiceAnswer HostClient::update(const Script& script, Surge surge, HealthWait wait) const {
  const auto& service = script.service;
  const auto options = concat({update_options(service), word_if(surge.is_kept, "--keep-surge"),
                               word_if(wait == HealthWait::brief, "--trial=brief"),
                               word_if(wait == HealthWait::none, "--trial=start"),
                               word_if(wait == HealthWait::resumed, "--trial=judge")});
  if (script.is_deployed) return run_script(script, options);
  return service_answer(
      call(service.job ? Duration::job : Duration::change,
           {concat({{"update", hosts_.release(name()), service.name}, options}), secrets_for(script)}));
}

Answer HostClient::revert(const Service& service) const {
  return in_release("revert", concat({{service.name}, update_options(service)}), secrets_for({service}));
}

ServiceAnswer HostClient::start_surge(const Script& script) const {
  return run_script(script, concat({update_options(script.service), {"--surge"}}), secrets_for(script));
}

Answer HostClient::end_surge(const Script& script) const {
  return run_script(script, {"--end-surge"});
}

ServiceAnswer HostClient::service_status(const Script& script) const {
  return run_script(script, {"--status"});
}

ServiceAnswer HostClient::member_status(const Service& service) const {
  return service_answer(call(Duration::query, {{"member", hosts_.release(name()), service.name}}));
}

Answer HostClient::change_members(const Service& service) const {
  return in_release("run", {members_path(service)});
}

Answer HostClient::keep_stopped(const Service& service) const {
  return run_script({.service = service, .is_deployed = true}, {"--stop"});
}

Answer HostClient::stop_service(const std::string& service) const {
  return in_release("stop", concat({{host_.group, service}, hosts_.gate_option(service)}));
}

Answer HostClient::start_stopped(const std::string& service) const {
  const auto wait = fmt::format("--wait={}", hosts_.settings.wait_seconds);
  return in_release("run_deployed", concat({{service, wait}, hosts_.service_options(service, name())}));
}

Answer HostClient::withdraw(const Service& service) const {
  return call(Duration::change, {{"withdraw", service.name}});
}

Answer HostClient::remove_service(const std::string& service) const {
  return in_release("remove", concat({{host_.group, service}, hosts_.gate_option(service)}));
}

Answer HostClient::end_adoptions(AdoptionEnd end) const {
  constexpr std::array arguments = {"commit", "completed", "restore"};  // in the order of `AdoptionEnd`
  return call(Duration::change, {{"end_adoptions", arguments.at(static_cast<std::size_t>(end))}});
}

Answer HostClient::prune_adopted(const Words& containers) const {
  return call(Duration::change, {concat({{"prune_adopted"}, containers})});
}

}  // namespace herdc::deploy
