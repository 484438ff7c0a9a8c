#include "tests/unit/catch.h"
#include "tools/deploy/planner/trials.h"

namespace herdc::deploy {
namespace {

/// A plan that adds `one`, then `two` with `after_start = [one]`, and then `three` with `after = [one]`.
struct Joining {
  Joining() {
    for (const auto* service : {&one, &two, &three}) {
      plan.stages.push_back({{UpdateService{service}, "h1", "add"}});
    }
  }

  Step& step(std::size_t index) { return plan.stages[index].front(); }
  UpdateService& update(std::size_t index) { return *step(index).as<UpdateService>(); }
  HealthWait wait_of(std::size_t index) { return choose_health_wait(plan, step(index)); }

  Deployment::Service one{.name = "one", .hosts = {"h1"}};
  Deployment::Service two{.name = "two", .hosts = {"h1"}, .after = {"one"}, .after_start = {"one"}};
  Deployment::Service three{.name = "three", .hosts = {"h1"}, .after = {"one"}};
  Plan plan;
};

TEST_CASE_METHOD(Joining, "a service goes on trial only if one that joins it is about to start on its host") {
  CHECK(wait_of(0) == HealthWait::brief);
  CHECK(wait_of(1) == HealthWait::full);
  step(1).host = "h2";
  CHECK(wait_of(0) == HealthWait::full);
}

TEST_CASE_METHOD(Joining, "only `after` ends a trial, and a service that joins it goes on trial too") {
  step(0).is_done = true;
  update(0).wait = HealthWait::resumed;
  CHECK_FALSE(needs_health(plan.stages[1], step(0)));
  CHECK(needs_health(plan.stages[2], step(0)));
  CHECK(wait_of(1) == HealthWait::none);
}

TEST_CASE_METHOD(Joining, "a rolling update waits for the health of each container") {
  one.hosts = {"h1", "h2"};
  CHECK(wait_of(0) == HealthWait::brief);
  update(0).stops = true;
  CHECK(wait_of(0) == HealthWait::full);
}

TEST_CASE_METHOD(Joining, "an adoption needs no dependency to judge health at its end") {
  update(2).adopts = true;
  CHECK(wait_of(2) == HealthWait::none);
  three.is_gated = true;
  CHECK(wait_of(2) == HealthWait::full);
}

}  // namespace
}  // namespace herdc::deploy
