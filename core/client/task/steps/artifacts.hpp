// Downloads a task's artifacts, a few at a time. An installed artifact is not downloaded again after a later failure.
//
// Each artifact is downloaded to a staging area on the host. A failed attempt is resumed after a delay, within the
// retry and time limits. Only complete downloads are installed, so the destination never has a partial artifact.
#pragma once

#include <memory>
#include <string>

#include "core/client/task/steps/step.hpp"

namespace core::client {

/// Identifies an installed artifact in the stored state, by a hash of its whole block.
std::string artifact_name(const model::Artifact& artifact);

std::unique_ptr<Step> make_artifacts_step(const StoredStep& stored);

}  // namespace core::client
