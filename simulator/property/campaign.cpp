#include "simulator/property/campaign.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "simulator/property/gossip_pool.hpp"
#include "simulator/property/raft_cluster.hpp"

namespace simulator::property {
namespace {

constexpr std::pair<RaftSituation, std::string_view> raft_situations[] = {
    {RaftSituation::leader_elected, "a leader was elected"},
    {RaftSituation::leader_replaced, "a second leader was elected"},
    {RaftSituation::leadership_transferred, "a leader handed over"},
    {RaftSituation::command_committed, "a command was committed"},
    {RaftSituation::log_truncated, "conflicting entries were removed from a log"},
    {RaftSituation::power_lost, "a server lost power"},
    {RaftSituation::write_lost, "a power loss lost a write"},
    {RaftSituation::disk_stalled, "a write waited for a stalled disk"},
    {RaftSituation::message_lost, "a message was lost"},
    {RaftSituation::message_duplicated, "a message was duplicated"},
    {RaftSituation::message_cut_off, "a partition stopped a message"},
    {RaftSituation::message_held, "a message was held back and delivered later"},
    {RaftSituation::membership_changed, "a membership change was committed"},
    {RaftSituation::snapshot_taken, "a snapshot was taken"},
    {RaftSituation::snapshot_installed, "a snapshot was installed"},
    {RaftSituation::read_answered, "a read was answered"},
    {RaftSituation::read_refused, "a read was refused"},
};

constexpr std::pair<GossipSituation, std::string_view> gossip_situations[] = {
    {GossipSituation::datagram_lost, "a datagram was lost"},
    {GossipSituation::datagram_cut_off, "a partition stopped a datagram"},
    {GossipSituation::message_stalled, "a message waited for a stalled member"},
    {GossipSituation::member_failed, "a member was marked as failed"},
    {GossipSituation::running_member_failed, "a running member was marked as failed"},
    {GossipSituation::member_left, "a member left gracefully"},
    {GossipSituation::member_restarted, "a member restarted"},
    {GossipSituation::snapshot_used, "a member restarted from its snapshot"},
    {GossipSituation::member_forced_out, "a failed member was forced to leave"},
};

}  // namespace

void Campaign::count(std::string_view text, bool was_reached) {
  const auto found = std::ranges::find(rows_, text, &Row::text);
  Row& row = found != rows_.end() ? *found : rows_.emplace_back(Row{text});
  row.runs += was_reached ? 1 : 0;
}

void Campaign::add(const RaftCluster& cluster) {
  ++runs_;
  for (const auto& [situation, text] : raft_situations) count(text, cluster.situations().count(situation) > 0);
}

void Campaign::add(const GossipPool& pool) {
  ++runs_;
  for (const auto& [situation, text] : gossip_situations) count(text, pool.situations().count(situation) > 0);
}

std::vector<std::string> Campaign::never() const {
  if (runs_ == 0) return {"a run was added"};
  std::vector<std::string> out;
  for (const Row& row : rows_)
    if (row.runs == 0) out.emplace_back(row.text);
  return out;
}

std::string Campaign::report() const {
  std::string out = fmt::format("in {} {}:\n", runs_, runs_ == 1 ? "run" : "runs");
  for (const Row& row : rows_)
    out += fmt::format("{:>7}  {}\n", row.runs == 0 ? "never" : std::to_string(row.runs), row.text);
  return out;
}

}  // namespace simulator::property
