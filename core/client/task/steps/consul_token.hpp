// Waits for the Consul tokens of the group's services, the task's services and the task's identity
// (services/consul_logins.hpp). The task's token is provided as CONSUL_TOKEN and `secrets/consul_token`. A Connect task
// gets its service's token as `secrets/si_token`.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

/// Keys of the task's tokens, if any, in Prepared::credentials.
inline constexpr const char* consul_credential = "consul";
inline constexpr const char* consul_service_credential = "consul service";

bool wants_consul_token(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_consul_token_step(const StoredStep& stored);

}  // namespace core::client
