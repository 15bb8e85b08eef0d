// Before each start of a sidecar or a gateway, whatever its driver: waits until Consul has its service, asks which
// version of Envoy to run where the image leaves that open, and has the host's `consul` program write
// `secrets/envoy_bootstrap.json`. What fails is tried again for a minute; then the restart policy applies.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

bool wants_envoy_bootstrap(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_envoy_bootstrap_step(const StoredStep& stored);

}  // namespace core::client
