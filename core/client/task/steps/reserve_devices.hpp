// Asks the device plugins what a task needs to use its devices, and adds that to its start.
//
// The answer is stored and serves all runs of the task until the machine reboots, so a restart needs no plugin. After a
// reboot the plugin is asked again, because device nodes may have other names by then.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_devices_step(const StoredStep& stored);

inline bool wants_devices(const model::TaskGroup&, const model::Task& task) {
  return task.resources && !task.resources->devices.empty();
}

}  // namespace core::client
