#include "simulator/tools/rehearse/survey.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "agent/cli/api.hpp"
#include "core/base/phrase.hpp"
#include "core/describe/json.hpp"
#include "simulator/search/child.hpp"
#include "simulator/tools/rehearse/likeness.hpp"
#include "simulator/tools/rehearse/rehearsal.hpp"

namespace simulator::rehearse {
namespace {

// SurveyedLoss::what is a stored format: it identifies a loss in the baselines of all releases.
constexpr core::base::Phrase lost_node{"node {}"};
constexpr core::base::Phrase lost_server{"server {}"};
constexpr core::base::Phrase lost_rack{"rack {}"};
constexpr core::base::Phrase lost_datacenter{"datacenter {}"};

std::vector<SurveyedLoss> losses_of(const Replica& replica, const std::string& rack_key) {
  std::vector<SurveyedLoss> out;
  std::set<std::string> machines;
  std::set<std::string> racks;
  std::set<std::string> datacenters;
  for (const Member& member : replica.members) {
    if (!member.datacenter.empty() && member.alive) datacenters.insert(member.datacenter);
    if (member.node == nullptr) continue;
    out.push_back({lost_node.with(member.name), member.node->id});
    machines.insert(member.machine);
    if (member.node->meta.contains(rack_key)) racks.insert(member.node->meta.at(rack_key));
  }
  for (const Member& member : replica.members)
    if (member.node == nullptr && member.alive && !machines.contains(member.machine))
      out.push_back({lost_server.with(member.name), member.name});
  racks.erase("");
  for (const std::string& rack : racks)
    out.push_back({lost_rack.with(rack), fmt::format("meta.{}={}", rack_key, rack)});
  // If there is only one datacenter, do not test its loss, because no agent would survive.
  if (datacenters.size() > 1)
    for (const std::string& name : datacenters) out.push_back({lost_datacenter.with(name), "datacenter=" + name});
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

// Simulates losses from one warmed-up rehearsal, and reuses the outcome of an earlier loss where it can.
class LossPlayer {
 public:
  LossPlayer(Rehearsal& rehearsal, const Replica& replica, const Likeness* likeness)
      : rehearsal_(rehearsal), replica_(replica), likeness_(likeness) {}

  // Adds one run to `loss`. Returns an error message, or an empty string on success.
  std::string add_run(SurveyedLoss& loss, const Selection& who) {
    Footprint footprint = likeness_ == nullptr ? Footprint{} : likeness_->footprint(*scope_of(loss.what), who);
    for (const Played& model : played_[footprint.signature]) {
      auto outcome = Likeness::transfer(model.outcome, model.footprint, footprint);
      if (!outcome) continue;
      if (loss.outcome.runs == 0) loss.same_as = model.what;
      merge(loss.outcome, std::move(*outcome));
      return "";
    }
    auto outcome = play_in_child(rehearsal_, at_once(PowerLoss{selectors_of(replica_.members, who)}));
    if (!outcome) return fmt::format("cannot rehearse the loss of {}: {}", loss.what, outcome.error());
    if (!outcome->error.empty()) return outcome->error;
    if (std::vector<Played>& models = played_[footprint.signature]; likeness_ != nullptr) {
      if (models.size() == max_models) models.pop_back();
      models.push_back({loss.what, std::move(footprint), *outcome});
    }
    loss.same_as.clear();
    merge(loss.outcome, std::move(*outcome));
    return "";
  }

 private:
  static constexpr std::size_t max_models = 8;  // for each signature
  struct Played {
    std::string what;
    Footprint footprint;
    Outcome outcome;
  };

  Rehearsal& rehearsal_;
  const Replica& replica_;
  const Likeness* likeness_;
  std::map<std::uint64_t, std::vector<Played>> played_;  // keyed by signature
};

}  // namespace

std::optional<LossScope> scope_of(const std::string& what) {
  if (lost_node.matches(what) || lost_server.matches(what)) return LossScope::machine;
  if (lost_rack.matches(what)) return LossScope::rack;
  if (lost_datacenter.matches(what)) return LossScope::datacenter;
  return std::nullopt;
}

std::string name_of_lost(const std::string& what) {
  for (const core::base::Phrase& kind : {lost_node, lost_server, lost_rack, lost_datacenter})
    if (const auto name = kind.subject_in(what)) return std::string(*name);
  return "";
}

std::expected<std::vector<SurveyedLoss>, std::string> survey(const Replica& replica, const Plot& plot,
                                                             const std::string& rack_key, std::uint64_t first_seed,
                                                             std::uint64_t seeds, Notes& notes) {
  return survey(replica, plot, rack_key, first_seed, seeds, notes, nullptr);
}

std::expected<std::vector<SurveyedLoss>, std::string> survey(const Replica& replica, const Plot& plot,
                                                             const std::string& rack_key, std::uint64_t first_seed,
                                                             std::uint64_t seeds, Notes& notes,
                                                             const Likeness* likeness) {
  std::vector<SurveyedLoss> losses = losses_of(replica, rack_key);
  if (std::ranges::none_of(losses, [](const SurveyedLoss& loss) { return scope_of(loss.what) == LossScope::rack; }))
    notes.assumptions.push_back(
        fmt::format("No node has meta.{}, so rack losses are not tested. Use -rack to choose another key.", rack_key));
  for (std::uint64_t run = 0; run < seeds; ++run) {
    Rehearsal rehearsal(replica, plot, first_seed + run);
    if (std::string error = rehearsal.warm_up(); !error.empty()) return std::unexpected(std::move(error));
    LossPlayer player(rehearsal, replica, likeness);
    for (SurveyedLoss& loss : losses) {
      const auto who = select(replica.members, loss.kill, notes);
      if (!who) return std::unexpected(fmt::format("{}: {}", loss.what, who.error()));
      if (std::string error = player.add_run(loss, *who); !error.empty()) return std::unexpected(std::move(error));
    }
  }
  std::ranges::stable_sort(losses, std::greater{}, [](const SurveyedLoss& loss) { return harm_of(loss.outcome); });
  return losses;
}

}  // namespace simulator::rehearse
