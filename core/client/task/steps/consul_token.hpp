// A task waits for the Consul tokens of its group's services, of its own services, and of its own identity
// (services/consul_logins.hpp). It gets its own as CONSUL_TOKEN and `secrets/consul_token`; a task of Connect gets that
// of its service as `secrets/si_token`.
#pragma once

#include <memory>

#include "core/client/task/steps/step.hpp"

namespace core::client {

/// In Prepared::credentials, where the task has such a token.
inline constexpr const char* consul_credential = "consul";
inline constexpr const char* consul_service_credential = "consul service";

bool wants_consul_token(const model::TaskGroup& group, const model::Task& task);
std::unique_ptr<Step> make_consul_token_step(const StoredStep& stored);

}  // namespace core::client
