// The artifacts of a task, fetched a few at a time. One that is there is not fetched again, whatever fails after it.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_artifacts_step(const StoredStep& stored);

}  // namespace core::client
