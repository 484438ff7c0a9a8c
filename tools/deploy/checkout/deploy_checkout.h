#pragma once

#include "tools/deploy/checkout/ancestry.h"
#include "tools/deploy/checkout/checkout.h"
#include "tools/deploy/executor/session.h"

/// Connects a checkout to the executor, for the commands that deploy sources.
namespace herdc::deploy {

/// The members of `Request` that the command decides. The others come from the checkout.
struct CheckoutRequest {
  Identities identities;
  HistoryEntry entry;  ///< has `sources` only if it repeats a deployment
  Ancestry ancestry;
  std::function<bool()> confirm;                         ///< see `Request`
  std::function<bool(const std::string& question)> ask;  ///< see `Request`
  ImageSuppliers suppliers;
  ImageCheck admit;
  std::string builds;                                            ///< see `Request`
  std::function<void(const Names& images)> on_ended;             ///< see `Request`
  std::function<double()> elapsed_seconds = [] { return 0.0; };  ///< see `Request`
};

/// The activity of a `Wait` for `check_ancestry`.
inline constexpr const char* ancestry_activity =
    "waiting for git to compare the checkout with the deployed commits";

/// Deploys the last compilation of a checkout, and keeps its sources on this machine for a rollback. Returns
/// the result of `deploy`.
bool deploy_checkout(const Checkout& checkout, const Hosts& hosts, const CheckoutRequest& given,
                     const EventSink& emit, Environment& environment);

}  // namespace herdc::deploy
