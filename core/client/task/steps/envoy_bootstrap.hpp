// Runs before each start of a sidecar or gateway, with any driver. Waits until the service is registered, gets the
// Envoy version from Consul if the image needs it, and runs the host's `consul` binary to generate
// `secrets/envoy_bootstrap.json`. Failures are retried for a minute; then the restart policy applies.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_envoy_bootstrap(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_envoy_bootstrap_step(const StoredStep& stored);

}  // namespace core::client
