#include "compiler/backend/marathon/draft.h"
#include "compiler/base/text.h"
#include "compiler/image/data_owner.h"

namespace herdc::marathon {
namespace {

namespace field = schema::field;

/// Fields that only a container can have.
void check_without_image(const Draft& draft) {
  for (const auto id :
       {field::app::args, field::app::mounts, field::app::log, field::app::pids, field::app::stop_signal,
        field::app::ulimits, field::app::shm_size, field::app::capabilities, field::app::read_only,
        field::app::tmpfs, field::app::init, field::app::sysctls, field::app::swap})
    if (draft.has(id) && (id != field::app::args || !model::list(draft.app(), id).empty()))
      draft.sink()
          .report(catalog::needs_image, draft.place(id), schema::info(id).name, draft.app().name)
          .with_hint("say which `image`");
  if (draft.network == Network::bridge)
    draft.sink()
        .report(catalog::needs_image, draft.place(field::app::network), "network = \"bridge\"",
                draft.app().name)
        .with_hint("say which `image`, or leave `network` out: without one it is the machine's own")
        .with_fix(diagnostics::removal_fix(draft.place(field::app::network)));
}

/// Exactly one of: a command, arguments to the image's program, the image as it is.
void check_ways(const Draft& draft) {
  const auto& app = draft.app();
  if (draft.has(field::app::cmd) && !model::list(app, field::app::args).empty())
    draft.sink()
        .report(catalog::two_ways_to_run, draft.place(field::app::args), app.name)
        .with_note(draft.place(field::app::cmd), "the other one")
        .with_hint("`cmd` is run by a shell instead of the image's program; `args` are given to that program")
        .with_fix(diagnostics::removal_fix(draft.place(field::app::args)))
        .with_fix(diagnostics::removal_fix(draft.place(field::app::cmd), "leave `cmd` out"));
  else if (!draft.has(field::app::cmd) && !draft.has(field::app::image))
    draft.sink()
        .report(catalog::no_way_to_run, app.span, app.name)
        .with_hint("say which `image`, or which `cmd`");
  else if (!draft.has(field::app::image))
    check_without_image(draft);
}

void put_container(Draft& draft) {
  const auto place = draft.place(field::app::image);
  auto& container = draft.document.put("container", Json::object(place));
  auto type = Json::text("DOCKER", place);
  type.assumed = true;
  container.put("type", type);
  const auto& references = draft.surroundings().images.references;
  const auto found = references.find(model::reference(draft.app(), field::app::image));
  auto& docker = container.put("docker", Json::object(place));
  // Without a reference the image has an error of its own, and nothing is written: one message is enough.
  // What stands in for it is nothing that docker could pull.
  docker.put("image", Json::text(found == references.end() ? "(unresolved)" : found->second, place));
}

void put_args(Draft& draft) {
  auto& args = draft.document.put("args", Json::list(draft.place(field::app::args)));
  for (const auto& value : model::list(draft.app(), field::app::args))
    args.add(Json::text(model::word(draft.model(), value), value.span));
}

/// Emits Marathon's top-level `user`, which Mesos looks up by name on the agent (`os::getuid` in stout).
void put_agent_user(Draft& draft) {
  const auto& user = model::text(draft.app(), field::app::user);
  const auto place = draft.place(field::app::user);
  draft.document.put("user", Json::text(user, place));
  if (user.find(':') != std::string::npos || image::is_numeric_user(user))
    draft.sink()
        .report(catalog::agent_user_not_a_name, place, user)
        .with_hint("use the name of an account that exists on the agents, such as \"nobody\"");
}

}  // namespace

bool runs_in_docker(const Draft& draft) {
  const auto* type = model::raw_field(draft.app(), {"container", "type"});
  return draft.has(field::app::image) &&
         (type == nullptr || to_upper(model::scalar_text(*type).value_or("")) != "MESOS");
}

void decide_what_runs(Draft& draft) {
  check_ways(draft);
  const auto& app = draft.app();
  if (draft.has(field::app::image)) put_container(draft);
  if (const auto* command = model::find_text(app, field::app::cmd)) {
    draft.document.put("cmd", Json::text(*command, draft.place(field::app::cmd)));
    if (command->size() < 2)
      draft.sink().report(catalog::marathon_limit, draft.place(field::app::cmd), "cmd", "one character long",
                          "Marathon", "two at least");
  }
  if (draft.has(field::app::args)) put_args(draft);
  if (draft.has(field::app::user) && !runs_in_docker(draft)) put_agent_user(draft);
}

}  // namespace herdc::marathon
