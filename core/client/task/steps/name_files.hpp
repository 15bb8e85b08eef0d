// Writes and mounts a task's /etc/hosts and /etc/resolv.conf (network/names.hpp). A task without its own root
// filesystem keeps the host's files, except for a resolv.conf that names the client's DNS server.
#pragma once

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_name_files(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_name_files_step(const StoredStep& stored);

}  // namespace core::client
