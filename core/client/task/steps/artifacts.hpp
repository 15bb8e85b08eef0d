// The artifacts of a task, fetched a few at a time. One that is there is not fetched again, whatever fails after it.
//
// Each is downloaded into a staging area of the host, one attempt at a time. An attempt that broke is resumed after a
// pause, while retries and time are left. What is staged whole is installed; anything else is discarded, so the
// destination has all of an artifact or nothing of it.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_artifacts_step(const StoredStep& stored);

}  // namespace core::client
