#include "simulator/tools/rehearse/survey.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "agent/cli/api.hpp"
#include "core/describe/json.hpp"
#include "simulator/search/child.hpp"
#include "simulator/tools/rehearse/rehearsal.hpp"

namespace simulator::rehearse {
namespace {

std::vector<SurveyedLoss> losses_of(const Replica& replica, const std::string& rack_key) {
  std::vector<SurveyedLoss> out;
  std::set<std::string> machines;
  std::set<std::string> racks;
  std::set<std::string> datacenters;
  for (const Member& member : replica.members) {
    if (!member.datacenter.empty() && member.alive) datacenters.insert(member.datacenter);
    if (member.node == nullptr) continue;
    out.push_back({"node " + member.name, member.node->id});
    machines.insert(member.machine);
    if (member.node->meta.contains(rack_key)) racks.insert(member.node->meta.at(rack_key));
  }
  for (const Member& member : replica.members)
    if (member.node == nullptr && member.alive && !machines.contains(member.machine))
      out.push_back({"server " + member.name, member.name});
  racks.erase("");
  for (const std::string& rack : racks) out.push_back({"rack " + rack, fmt::format("meta.{}={}", rack_key, rack)});
  // If there is only one datacenter, do not test its loss, because no agent would survive.
  if (datacenters.size() > 1)
    for (const std::string& name : datacenters) out.push_back({"datacenter " + name, "datacenter=" + name});
  for (SurveyedLoss& loss : out) loss.outcome.runs = 0;
  return out;
}

// Plays the loss in a forked child process, so that the parent's rehearsal stays in its starting state.
std::expected<Outcome, std::string> play_in_child(Rehearsal& rehearsal, const Entry& loss) {
  const auto child = search::Child::fork();
  if (!child) return std::unexpected(child.error());
  if (child->is_this_process()) {
    Outcome played = rehearsal.play({loss});
    played.story.clear();
    played.moves.clear();
    child->exit_with(boost::json::serialize(core::describe::to_json(played)));
  }
  const auto text = child->wait();
  if (!text) return std::unexpected(text.error());
  const auto json = agent::cli::parse_json(*text);
  if (!json) return std::unexpected("the child process exited without a result");
  auto outcome = core::describe::from_json<Outcome>(*json);
  if (!outcome) return std::unexpected(outcome.error().text());
  return std::move(*outcome);
}

// Returns a sort key, with the most serious kind of harm first.
std::array<std::int64_t, 6> harm_of(const Outcome& outcome) {
  std::array<std::int64_t, 6> out{outcome.runs_without_leader};
  for (const GroupOutcome& group : outcome.groups) {
    const bool is_service = group.type == "service";
    out[1] += group.ends_below_count && group.after == 0 ? 1 : 0;
    out[2] += std::max(group.no_room, group.ends_below_count ? group.count - group.after : 0);
    out[3] += is_service && group.runs_below_count > 0 && group.lowest == 0 ? 1 : 0;
    out[5] += is_service ? group.lost : 0;
  }
  out[4] = std::ssize(outcome.failed);
  return out;
}

}  // namespace

bool is_weak_spot(const Outcome& outcome) {
  const auto harm = harm_of(outcome);
  return std::any_of(harm.begin(), harm.end() - 1, [](std::int64_t amount) { return amount > 0; });
}

std::expected<std::vector<SurveyedLoss>, std::string> survey(const Replica& replica, const Plot& plot,
                                                             const std::string& rack_key, std::uint64_t first_seed,
                                                             std::uint64_t seeds, Notes& notes) {
  std::vector<SurveyedLoss> losses = losses_of(replica, rack_key);
  if (std::ranges::none_of(losses, [](const SurveyedLoss& loss) { return loss.what.starts_with("rack "); }))
    notes.assumptions.push_back(
        fmt::format("No node has meta.{}, so rack losses are not tested. Use -rack to choose another key.", rack_key));
  for (std::uint64_t run = 0; run < seeds; ++run) {
    Rehearsal rehearsal(replica, plot, first_seed + run);
    if (std::string error = rehearsal.warm_up(); !error.empty()) return std::unexpected(std::move(error));
    for (SurveyedLoss& loss : losses) {
      const auto who = select(replica.members, loss.kill, notes);
      if (!who) return std::unexpected(fmt::format("{}: {}", loss.what, who.error()));
      auto outcome = play_in_child(rehearsal, at_once(PowerLoss{selectors_of(replica.members, *who)}));
      if (!outcome)
        return std::unexpected(fmt::format("cannot rehearse the loss of {}: {}", loss.what, outcome.error()));
      if (!outcome->error.empty()) return std::unexpected(outcome->error);
      merge(loss.outcome, std::move(*outcome));
    }
  }
  std::ranges::stable_sort(losses, std::greater{}, [](const SurveyedLoss& loss) { return harm_of(loss.outcome); });
  return losses;
}

}  // namespace simulator::rehearse
