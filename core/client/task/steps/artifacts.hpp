// Downloads a task's artifacts, a few at a time. An installed artifact is not downloaded again after a later failure.
//
// Each artifact is downloaded to a staging area on the host. A failed attempt is resumed after a delay, within the
// retry and time limits. Only complete downloads are installed, so the destination never has a partial artifact.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

std::unique_ptr<Step> make_artifacts_step(const StoredStep& stored);

}  // namespace core::client
