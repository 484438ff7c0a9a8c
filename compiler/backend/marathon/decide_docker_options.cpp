#include <algorithm>
#include <array>

#include "compiler/backend/marathon/draft.h"
#include "compiler/image/limits.h"
#include "compiler/image/run_options.h"

/// Fields that Marathon has no word for and docker has: Mesos hands `parameters` on to `docker run`.
namespace herdc::marathon {
namespace {

namespace field = schema::field;
using image::RunOption;

/// Those that services have flags of their own for.
std::vector<RunOption> own_options(const Draft& draft) {
  const auto& app = draft.app();
  std::vector<RunOption> options;
  if (draft.has(field::app::swap))
    options.push_back({"memory-swap",
                       image::memory_with_swap(app),
                       draft.place(field::app::swap),
                       {draft.place(field::app::memory)}});
  if (draft.has(field::app::pids))
    options.push_back(
        {"pids-limit", std::to_string(model::integer(app, field::app::pids)), draft.place(field::app::pids)});
  if (draft.has(field::app::stop_signal))
    options.push_back(
        {"stop-signal", model::text(app, field::app::stop_signal), draft.place(field::app::stop_signal)});
  if (draft.has(field::app::user) && runs_in_docker(draft))
    options.push_back({"user", model::text(app, field::app::user), draft.place(field::app::user)});
  return options;
}

Json parameter(const RunOption& option) {
  auto result = Json::object(option.span);
  result.put("key", Json::text(option.name, option.span));
  result.put("value", Json::text(option.value, option.span)).also = option.also;
  return result;
}

void put_stop_timeout(Draft& draft) {
  const auto* timeout = draft.app().find(field::app::stop_timeout);
  if (timeout == nullptr) return;
  const auto seconds = timeout->get<model::Duration>()->milliseconds / 1000;
  draft.document.put("taskKillGracePeriodSeconds",
                     Json::integer(seconds, draft.place(field::app::stop_timeout)));
}

}  // namespace

void decide_docker_options(Draft& draft) {
  image::check_limits(draft.app(), draft.sink());
  put_stop_timeout(draft);
  if (!draft.has(field::app::image)) return;
  auto options = own_options(draft);
  const auto add = [&](const std::vector<RunOption>& more) {
    options.insert(options.end(), more.begin(), more.end());
  };
  add(image::run_options(draft.model(), draft.app(), draft.sink()));
  if (const auto* log = model::record(draft.app(), field::app::log))
    add(image::log_options(log, draft.place(field::app::log)));
  if (options.empty()) return;
  auto list = Json::list(options.front().span);
  for (const auto& option : options) list.add(parameter(option));
  draft.document.object_at("container", list.span)
      .object_at("docker", list.span)
      .put("parameters", std::move(list));
}

}  // namespace herdc::marathon
