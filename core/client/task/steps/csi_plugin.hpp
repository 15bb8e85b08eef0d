// Sets up the socket and mount directories for a task with a `csi_plugin` block. Once the plugin runs, queries its
// capabilities and probes its health.
#pragma once

#include <memory>
#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_csi_plugin_step(const StoredStep& stored);

}  // namespace core::client
