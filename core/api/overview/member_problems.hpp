// The problems that only a managed cluster has, and the advice that differs there.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/call.hpp"
#include "core/api/overview/problem.hpp"

namespace core::api {

/// Compares the members with the nodes and with Raft's peers. It reads each node once.
class MemberStatuses {
 public:
  explicit MemberStatuses(const Call& call);

  /// A server need not run a client, so this is false for all servers.
  bool lacks_node(const model::ClusterMember& member) const { return !member.server && !nodes_.contains(member.name); }
  bool is_outside_raft(const model::ClusterMember& member) const { return outside_raft_.contains(member.name); }
  /// "leaving", "not a peer", the status of its node, "no node", or for a server without a node "server only" or
  /// "down".
  std::string text_of(const model::ClusterMember& member) const;

 private:
  std::map<std::string_view, model::NodeStatus> nodes_;  // by name
  std::set<std::string> outside_raft_;
  std::set<std::string> failed_servers_;
};

/// Adds to the problems of the machines, unless one of them names the cause already. Does nothing in other clusters.
void add_member_problems(const Call& call, std::vector<Problem>& problems);

/// Returns the advice for a machine that has stopped answering, or "" if the cluster is not managed.
std::string advice_for_lost_member(const state::State& state, std::string_view name);

}  // namespace core::api
