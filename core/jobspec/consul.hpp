// The identities and constraints that servers add to jobs that use Consul.
#pragma once

#include <cstddef>
#include <optional>

#include <boost/describe/class.hpp>

#include "core/model/job.hpp"

namespace core::jobspec {

/// Default identities from the servers' `consul` block, for services and tasks that define none.
struct ConsulIdentities {
  std::optional<model::WorkloadIdentity> service;
  std::optional<model::WorkloadIdentity> task;  // for tasks with a task-level or group-level `consul` block
};
BOOST_DESCRIBE_STRUCT(ConsulIdentities, (), (service, task))

/// Adds the default identities and sets the names of existing service identities. Idempotent.
void add_consul_identities(model::Job& job, const ConsulIdentities& identities);

/// Adds the group's Consul constraints; called by add_implied_constraints(). The group's first `written` constraints
/// come from the job file. A group that uses Connect or a Consul identity requires Consul, so it gets the same
/// constraints as in Nomad instead of a soft preference for nodes with Consul (see core/model/consul_wish.hpp). Returns
/// the number of constraints that precede the Vault constraints.
std::size_t add_consul_constraints(model::TaskGroup& group, std::size_t written);

}  // namespace core::jobspec
