// A task with a `csi_plugin` block: gives it a place for its socket and its mounts, asks it what it can do once it
// runs, and probes its health from then on.
#pragma once

#include <memory>
#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_csi_plugin_step(const StoredStep& stored);

}  // namespace core::client
