#include "simulator/tools/rehearse/survey.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "agent/cli/api.hpp"
#include "core/describe/json.hpp"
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

[[noreturn]] void play_and_report(Rehearsal& rehearsal, const Entry& loss, int pipe) {
  Outcome outcome = rehearsal.play({loss});
  outcome.story.clear();
  outcome.moves.clear();
  const std::string text = boost::json::serialize(core::describe::to_json(outcome));
  for (std::string_view rest = text; !rest.empty();) {
    const ssize_t written = ::write(pipe, rest.data(), rest.size());
    if (written < 0 && errno != EINTR) ::_exit(1);
    if (written > 0) rest.remove_prefix(static_cast<std::size_t>(written));
  }
  ::_exit(0);
}

// Plays the loss in a forked child process, so that the parent's rehearsal stays in its starting state.
std::expected<Outcome, std::string> play_in_child(Rehearsal& rehearsal, const Entry& loss) {
  std::array<int, 2> ends{};
  if (::pipe(ends.data()) != 0) return std::unexpected(fmt::format("cannot create a pipe: {}", std::strerror(errno)));
  const pid_t child = ::fork();
  if (child == 0) {
    ::close(ends[0]);
    play_and_report(rehearsal, loss, ends[1]);
  }
  const int fork_error = errno;
  ::close(ends[1]);
  std::string text;
  std::array<char, 1 << 16> buffer{};
  for (ssize_t got = 0; (got = ::read(ends[0], buffer.data(), buffer.size())) != 0;) {
    if (got < 0 && errno != EINTR) break;
    if (got > 0) text.append(buffer.data(), static_cast<std::size_t>(got));
  }
  ::close(ends[0]);
  if (child < 0) return std::unexpected(fmt::format("cannot start a process: {}", std::strerror(fork_error)));
  ::waitpid(child, nullptr, 0);
  const auto json = agent::cli::parse_json(text);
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
