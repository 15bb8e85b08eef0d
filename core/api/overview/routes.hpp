// Extensions to Nomad's API that give the web UI compact summaries (docs/operating/ui.md).
#pragma once

#include "core/api/call.hpp"

namespace core::api {

// overview.cpp
Outcome cluster_overview(Call& call);
Outcome jobs_health(Call& call);
Outcome state_index(Call& call);
// instances.cpp
Outcome job_instances(Call& call);
// topology.cpp
Outcome nodes_topology(Call& call);
// caller.cpp
Outcome caller_capabilities(Call& call);
Outcome agent_ui_settings(Call& call);

}  // namespace core::api
