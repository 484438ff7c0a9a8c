// The fields of an app that Marathon supports.

#include "compiler/backend/marathon/backend.h"
#include "compiler/backend/marathon/discovery.h"

namespace herdc::marathon {
namespace {

namespace field = schema::field;
using backend::Fidelity;

constexpr backend::FieldSupport supported_fields[] = {
    {field::app::name},
    {field::app::group},
    {field::app::image},
    {field::app::instances},
    {field::app::cpus},
    {field::app::memory},
    {field::app::disk},
    {field::app::cmd},
    {field::app::args},
    {field::app::network},
    {field::app::ports},
    {field::app::mounts},
    {field::app::env},
    {field::app::labels},
    {field::app::user},
    {field::app::health},
    {field::app::upgrade},
    {field::app::constraints},
    {field::app::after},
    {field::app::log},
    {field::app::pids},
    {field::app::stop_timeout},
    {field::app::stop_signal},
    {field::app::ulimits},
    {field::app::shm_size},
    {field::app::capabilities},
    {field::app::read_only},
    {field::app::tmpfs},
    {field::app::init},
    {field::app::sysctls},
    {field::app::swap},
    {field::app::marathon},
    {field::app::secrets},
    {field::app::config, Fidelity::approximate,
     "the files are installed on the agents, and each is mounted by itself, so `to` hides nothing"},
    {field::app::containerizer},
    {field::app::force_pull},
    {field::app::gpus},
    {field::app::accepted_roles},
    {field::app::fetch},
    {field::app::health_checks},
    {field::app::readiness},
    {field::app::placement},
    {field::placement::spread, Fidelity::approximate,
     "becomes `GROUP_BY` with the number of values that the agents have, so no value gets a second task "
     "until each has one"},
    {field::app::ingress, Fidelity::unsupported, "remove the field, and add a `route` to a `proxy`"},
};

}  // namespace

const backend::Engine engine = {.support = supported_fields,
                                .discover = &discover,
                                .discovery_columns = "MARATHON APP-ID PORT-NAME SLOTS [CHECK-PORT-NAME]"};

}  // namespace herdc::marathon
