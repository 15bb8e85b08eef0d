// Writes and mounts a task's /etc/hosts and /etc/resolv.conf (network/names.hpp). Applies only to tasks with their own
// root filesystem; other tasks use the host's files.
#pragma once

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_name_files(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_name_files_step(const StoredStep& stored);

}  // namespace core::client
