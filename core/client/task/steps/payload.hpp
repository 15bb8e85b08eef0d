// Writes the job's dispatch payload to a file for a task with `dispatch_payload`.
#pragma once

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_payload(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_payload_step(const StoredStep& stored);

}  // namespace core::client
