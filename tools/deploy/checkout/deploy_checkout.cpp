#include "tools/deploy/checkout/deploy_checkout.h"

#include "tools/deploy/checkout/deployed_version.h"
#include "tools/deploy/executor/local_history.h"
#include "tools/deploy/executor/waits/wait.h"

namespace herdc::deploy {

bool deploy_checkout(const Checkout& checkout, const Hosts& hosts, const CheckoutRequest& given,
                     const EventSink& emit, Environment& environment) {
  const auto& settings = checkout.settings();
  const auto snapshot = checkout.snapshot();
  const Target target{.compilation = checkout.compiled().compilation,
                      .cluster = checkout.cluster(),
                      .style = {.root = checkout.compiled().root}};

  const LocalHistory local(hosts.scope.cluster, environment);
  auto entry = given.entry;
  if (entry.sources.empty() && !settings.is_dry_run) entry.sources = local.digest_of(snapshot);
  const auto store_locally = [&](const HistoryEntry& ended) {
    if (const auto stored = local.add(ended, snapshot); !stored) {
      emit(Event::warning("a rollback to this version will need its commit", stored.failure().message));
    }
  };

  const auto keep_record = [&](const std::string& record) {
    if (const auto stored = local.keep_record(record); !stored) {
      emit(Event::warning("this machine keeps no copy of the deployment record", stored.failure().message));
    }
  };

  const auto compare = [&](const DeployedVersion& deployed) {
    const Wait wait(emit, "", "comparing the project with the deployed version");
    const NewVersion next{.checkout = checkout, .sources = snapshot, .target = target, .scope = hosts.scope};
    return check_change(next, deployed, local, environment);
  };

  const auto check = [&](const Words& deployed) {
    if (!given.ancestry.is_checked) return success();
    const Wait wait(emit, "", ancestry_activity);
    auto ancestry = given.ancestry;
    ancestry.needs_only_verdict = true;
    const auto verdict = check_ancestry(ancestry, deployed, environment);
    return verdict ? success() : verdict.failure();
  };

  const auto describe = [&](const Words& deployed) {
    const Wait wait(emit, "", ancestry_activity);
    auto ancestry = given.ancestry;
    ancestry.is_checked = false;  // `check` has passed
    return check_ancestry(ancestry, deployed, environment);
  };

  const Request request{.identities = given.identities,
                        .target = &target,
                        .directory = checkout.build_directory(),
                        .suppliers = given.suppliers,
                        .admit = given.admit,
                        .is_dry_run = settings.is_dry_run,
                        .confirm = given.confirm,
                        .ask = given.ask,
                        .entry = entry,
                        .builds = given.builds,
                        .on_recorded = store_locally,
                        .own_record = find_own_record(checkout, local),
                        .keep_record = keep_record,
                        .on_ended = given.on_ended,
                        .check_ancestry = check,
                        .describe_checkout = describe,
                        .check_change = compare,
                        .elapsed_seconds = given.elapsed_seconds};
  return deploy(hosts, request, emit);
}

}  // namespace herdc::deploy
