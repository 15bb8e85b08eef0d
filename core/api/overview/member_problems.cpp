#include "core/api/overview/member_problems.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/describe/enum_to_string.hpp>

#include "core/describe/text.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/trust/authority.hpp"

namespace core::api {
namespace {

constexpr Duration time_to_start_after_join = 1min;

Problem absence_problem(const model::ClusterMember& member) {
  const auto kind = member.leaving  ? model::ProblemKind("removal-unfinished")
                    : member.server ? model::ProblemKind("server-not-peer")
                                    : model::ProblemKind("member-without-node");
  Problem out = machine_problem(kind, member.name, "", fmt::format("{}\n{}", kind->name(), member.name));
  (member.server ? out.server : out.node_name) = member.name;
  return out;
}

// A new generation makes all certificates due at once, which is no failure for those that are still young.
bool is_renewal_overdue(const model::ClusterMember& member, Duration ttl, WallTime now) {
  const WallTime due = std::max(member.renew_time, member.expiration_time + -(ttl / 3 * 2));
  return now > due + std::min<Duration>(ttl / 10, 10min);
}

Problem overdue_renewal_problem(const model::ClusterMember& first, std::int64_t count, Duration ttl, WallTime now) {
  Problem out = machine_problem("renewal-failed/leader", first.name,
                                fmt::format("{}. That of \"{}\" is valid until {}", counted(count, "certificate"),
                                            first.name, describe::wall_time_text(first.expiration_time)),
                                "renewals");
  out.is_critical = first.expiration_time - now < ttl / 10;
  return out;
}

}  // namespace

MemberStatuses::MemberStatuses(const Call& call) {
  call.state().nodes("", [&](const state::Ref<model::Node>& node) {
    const auto entry = nodes_.try_emplace(node->name, node->status).first;
    if (node->status == model::NodeStatus::ready) entry->second = node->status;  // a reinstalled machine has two
    return spend_on_row(call.budget);
  });
  for (const TroubledServer& server : call.view.troubled_servers()) {
    const std::string_view name = trust::machine_name(server.name, call.view.region());
    if (!server.is_peer) outside_raft_.emplace(name);
    if (!server.is_working && server.impairment.empty()) failed_servers_.emplace(name);
  }
}

std::string MemberStatuses::text_of(const model::ClusterMember& member) const {
  if (member.leaving) return "leaving";
  if (is_outside_raft(member)) return "not a peer";
  if (const auto node = nodes_.find(member.name); node != nodes_.end())
    return std::string(boost::describe::enum_to_string(node->second, ""));
  if (!member.server) return "no node";
  return failed_servers_.contains(member.name) ? "down" : "server only";
}

void add_member_problems(const Call& call, std::vector<Problem>& problems) {
  const auto trusted = trust::trust_of(call.state());
  if (trusted == nullptr) return;
  const MemberStatuses statuses(call);
  const auto is_explained = [&](const model::ClusterMember& server) {
    return std::ranges::any_of(problems, [&](const Problem& one) {
      return one.root_key == fmt::format("server\n{}.{}", server.name, trusted->region) ||
             one.root_key == fmt::format("{}\n{}", model::machine_warning::superseded, server.name);
    });
  };
  const model::ClusterMember* first_overdue = nullptr;
  std::int64_t overdue = 0;
  call.state().rows<state::ClusterMembers>("", [&](const state::Ref<model::ClusterMember>& member) {
    const bool is_new = member->join_time.is_set() && call.now.wall < member->join_time + time_to_start_after_join;
    if (!is_new && (statuses.lacks_node(*member) || (statuses.is_outside_raft(*member) && !is_explained(*member))))
      problems.push_back(absence_problem(*member));
    if (is_renewal_overdue(*member, trusted->certificate_ttl, call.now.wall) &&
        (++overdue == 1 || member->expiration_time < first_overdue->expiration_time))
      first_overdue = member.get();
    return spend_on_row(call.budget);
  });
  if (first_overdue != nullptr)
    problems.push_back(overdue_renewal_problem(*first_overdue, overdue, trusted->certificate_ttl, call.now.wall));
  if (call.view.has_two_voters()) problems.push_back(machine_problem("two-voters", "", "", "voters"));
}

std::string advice_for_lost_member(const state::State& state, std::string_view name) {
  const auto trusted = trust::trust_of(state);
  if (trusted == nullptr) return "";
  // A peer that gossip does not know is named by its address.
  for (const std::string& key_id : trusted->servers)
    if (const auto server = state.row<state::ClusterMembers>(key_id); server != nullptr && server->rpc_address == name)
      name = server->name;
  if (Address::parse(name) && trust::server_named(state, name) == nullptr) return "";
  return fmt::format(
      "Check its agent, and that it reaches the servers' RPC port (TCP 4647 by default). If it is gone for good, run "
      "`nomad cluster leave {}`.",
      name);
}

}  // namespace core::api
