// What a job was dispatched with, as a file of the task that wants it.
#pragma once

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_payload(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_payload_step(const StoredStep& stored);

}  // namespace core::client
