// What servers add to jobs that use Consul: identities to log in with, and constraints.
#pragma once

#include <cstddef>
#include <optional>

#include <boost/describe/class.hpp>

#include "core/model/job.hpp"

namespace core::jobspec {

/// Of the servers' `consul` block: for services and tasks that have none of their own.
struct ConsulIdentities {
  std::optional<model::WorkloadIdentity> service;
  std::optional<model::WorkloadIdentity> task;  // for those with a `consul` block, of their own or of their group
};
BOOST_DESCRIBE_STRUCT(ConsulIdentities, (), (service, task))

/// Also names the identities that services have already. It does nothing the second time.
void add_consul_identities(model::Job& job, const ConsulIdentities& identities);

/// A step of add_implied_constraints(); the first `written` constraints of the group are its author's. A group
/// that uses Connect or logs in at Consul cannot run without one, and gets exactly Nomad's constraints in place of the
/// wish for a Consul (core/model/consul_wish.hpp). Returns how many constraints now come before those for Vault.
std::size_t add_consul_constraints(model::TaskGroup& group, std::size_t written);

}  // namespace core::jobspec
