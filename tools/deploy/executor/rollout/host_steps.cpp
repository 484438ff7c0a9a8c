// The steps that prepare a host for its services, and that clean up after them.

#include "tools/deploy/executor/rollout/steps.h"

namespace herdc::deploy {

Outcome run(const TakeOver&, const Attempt& attempt) {
  return Outcome::of(attempt.host.take_over());
}

Outcome run(const DeliverFiles& files, const Attempt& attempt) {
  return Outcome::of(attempt.host.deliver(files.in_sync));
}

Outcome run(const SetUpHost&, const Attempt& attempt) {
  return Outcome::accepting_manual_steps(attempt.host.set_up());
}

Outcome run(const DeliverImages& images, const Attempt& attempt) {
  const auto& rollout = attempt.rollout;
  return Outcome::of(
      deliver_images(rollout.hosts, attempt.step.host, images, rollout.archives, rollout.emit));
}

Outcome run(const RemoveAdopted& removal, const Attempt& attempt) {
  return Outcome::of(attempt.host.prune_adopted(removal.containers));
}

Outcome run(const RemoveOldImages&, const Attempt& attempt) {
  auto answer = attempt.host.remove_old_images();
  if (answer.is_lost()) return Outcome::of(std::move(answer));
  if (!answer.ok()) answer.notes.push_back("cannot remove old images: " + answer.reason());
  return {Outcome::State::done, std::move(answer)};
}

Outcome run(const Retire&, const Attempt& attempt) {
  return Outcome::of(attempt.host.retire());
}

}  // namespace herdc::deploy
