// Gives tasks what they wait for before they start: variables, secrets, Consul keys, files and other services.
#pragma once

#include <vector>

#include "core/model/job.hpp"
#include "simulator/scenario/needs/draft.hpp"
#include "simulator/scenario/needs/node_properties.hpp"
#include "simulator/scenario/needs/template_inputs.hpp"

namespace simulator::trial {

/// Adds the contents of variables, Vault, Consul, artifacts and host files to the draft. Returns the services that
/// templates read and that the job does not register itself, each with its tags.
TemplateInputs::Services add_task_inputs(const core::model::Job& job, const std::vector<NodeProperties>& nodes,
                                         Draft& draft);

}  // namespace simulator::trial
