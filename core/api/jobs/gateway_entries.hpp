// The configuration entries of ingress and terminating gateways, which servers write to Consul before they store a job.
// As in Nomad, nothing removes them. The folder's own.
#pragma once

#include <optional>

#include "core/api/call.hpp"

namespace core::api {

/// Nothing: Consul has them all, and the request goes on. Otherwise the next write, after which the request is routed
/// again, or why the job is refused.
std::optional<Outcome> write_gateway_entries(const Call& call, const model::Job& job);

}  // namespace core::api
