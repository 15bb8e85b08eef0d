// The files by which a task finds names: /etc/resolv.conf where the group's network has a `dns` block, and /etc/hosts
// with the allocation's own address. Only for tasks whose root is their own: others see the host's files.
#pragma once

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_name_files(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_name_files_step(const StoredStep& stored);

}  // namespace core::client
