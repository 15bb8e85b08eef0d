#include "simulator/tools/rehearse/remedies.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "simulator/report/story.hpp"
#include "simulator/tools/rehearse/proposal.hpp"
#include "simulator/tools/rehearse/rehearsal.hpp"

namespace simulator::rehearse {
namespace {

constexpr std::uint32_t max_trials = 6;  // for each weak spot

// The survey has already resolved each loss, so this cannot fail.
Selection members_lost(const RemedySearch& search, const SurveyedLoss& loss) {
  Notes known;
  return select(search.replica.members, loss.kill, known).value_or(Selection{});
}

Site site_of(const RemedySearch& search, const SurveyedLoss& loss) {
  Site out{*scope_of(loss.what), search.rack_key, name_of_lost(loss.what)};
  for (const std::size_t number : members_lost(search, loss)) {
    if (const auto& node = search.replica.members[number].node)
      out.nodes.insert(node->id);
    else
      out.servers.insert(number);
  }
  return out;
}

// Removes the groups that lose data. More nodes or instances would only let them start again without it.
Outcome without_lost_data(Outcome outcome) {
  std::set<std::string> groups;
  for (const DataLoss& data : std::exchange(outcome.data, {}))
    if (data.is_lost) groups.insert(data.group);
  std::erase_if(outcome.groups, [&](const GroupOutcome& group) { return groups.contains(group.name()); });
  if (!groups.empty()) outcome.failed.clear();
  return outcome;
}

std::string lost_data_text(const Outcome& outcome) {
  std::vector<std::string> places;
  for (const DataLoss& data : outcome.data)
    if (data.is_lost) places.push_back(fmt::format("{} keeps {} on node {}", data.group, data.what, data.node));
  if (places.empty()) return "";
  return list_text(places) + ", which only replication or a backup can protect";
}

// Returns the groups that have fewer instances than their count before the loss, and did not without the change.
std::vector<std::string> groups_short_of_room(const Outcome& trial, const Outcome& original, const Change& change) {
  std::vector<std::string> out;
  for (const GroupOutcome& group : trial.groups) {
    if (group.type != "service" || group.before >= group.count) continue;
    const auto was = std::ranges::find(original.groups, group.name(), &GroupOutcome::name);
    if (was == original.groups.end() || group.before < was->before ||
        change.groups.contains({group.namespace_, group.job, group.group}))
      out.push_back(group.name());
  }
  return out;
}

std::expected<Outcome, std::string> rehearse_change(const RemedySearch& search, const SurveyedLoss& loss,
                                                    const Site& site, const Change& change) {
  Capture capture = changed_capture(change, site, search.capture);
  Replica replica(capture, search.rack_key, !search.plot.scenario.file.empty());
  const auto plot = search.make_plot(capture, replica);
  if (!plot) return std::unexpected(plot.error());
  const auto who = select(replica.members, loss.kill, capture.notes);
  if (!who) return std::unexpected(who.error());
  Outcome out{.runs = 0};
  for (std::uint64_t run = 0; run < search.seeds && !is_weak_spot(without_lost_data(out)); ++run) {
    Rehearsal rehearsal(replica, *plot, search.first_seed + run);
    if (std::string error = rehearsal.warm_up(); !error.empty()) return std::unexpected(std::move(error));
    merge(out, rehearsal.play({at_once(PowerLoss{selectors_of(replica.members, *who)})}));
    if (!out.error.empty()) return std::unexpected(out.error);
  }
  return out;
}

struct Trial {
  std::string harm;                // empty if the change removes all harm but the original loss of data
  std::optional<Outcome> outcome;  // without the groups that lose data; empty if the rehearsal failed
};

// Rehearses the change, and records it in `remedy` if it succeeds.
Trial try_change(const RemedySearch& search, const SurveyedLoss& loss, const Site& site, const Change& change,
                 Remedy& remedy) {
  ++remedy.trials;
  const auto outcome = rehearse_change(search, loss, site, change);
  if (!outcome) return {"the rehearsal of the change failed: " + outcome.error(), std::nullopt};
  Trial out{"", without_lost_data(*outcome)};
  out.harm = consequences_text(*out.outcome);
  if (const auto groups = groups_short_of_room(*out.outcome, loss.outcome, change); out.harm.empty() && !groups.empty())
    out.harm = "no room for " + list_text(groups) + " even before the loss";
  if (out.harm.empty() && lost_data_text(loss.outcome).empty()) out.harm = lost_data_text(*outcome);
  if (!out.harm.empty()) return out;
  remedy.changes = instructions_of(change, site, search.capture);
  remedy.adds_instances =
      std::ranges::any_of(change.groups, [](const auto& one) { return one.second.count.has_value(); });
  remedy.doubts = outcome->doubts;
  // The change itself starts instances, and is meant to have settled.
  for (const DoubtScope& scope : outcome->doubt_scopes)
    if (scope.topic == DoubtTopic::unsettled) std::erase(remedy.doubts, scope.doubt);
  return out;
}

// Each kind of spare node was chosen for some groups, and may have room for others too.
void try_fewer_nodes(const RemedySearch& search, const SurveyedLoss& loss, const Site& site, Change change,
                     Remedy& remedy) {
  for (std::size_t kind = change.nodes.size(); kind-- > 0 && change.nodes.size() > 1 && remedy.trials < max_trials;) {
    Change smaller = change;
    if (--smaller.nodes[kind].count == 0)
      smaller.nodes.erase(smaller.nodes.begin() + static_cast<std::ptrdiff_t>(kind));
    if (try_change(search, loss, site, smaller, remedy).harm.empty()) change = std::move(smaller);
  }
}

// Rehearses growing changes until one succeeds. Returns the harm that is left if none does.
std::string try_changes(const RemedySearch& search, const SurveyedLoss& loss, Remedy& remedy) {
  const Site site = site_of(search, loss);
  Proposal proposal(search.capture, site, search.plot.expectations);
  Trial last{"", without_lost_data(loss.outcome)};
  last.harm = consequences_text(*last.outcome);
  while (!last.harm.empty() && last.outcome && remedy.trials < max_trials && proposal.grow(*last.outcome))
    last = try_change(search, loss, site, proposal.change(), remedy);
  if (last.harm.empty())
    try_fewer_nodes(search, loss, site, proposal.change(), remedy);
  else
    remedy.tried = instructions_of(proposal.change(), site, search.capture);
  return last.harm;
}

Remedy remedy_for(const RemedySearch& search, const SurveyedLoss& loss) {
  Remedy out;
  const std::string left = try_changes(search, loss, out);
  out.remains = lost_data_text(loss.outcome);
  if (!left.empty()) out.remains += (out.remains.empty() ? "" : "; ") + left;
  return out;
}

// Returns false if the remedy for another loss moves a server of its own, or puts machines where this loss happens.
bool can_be_shared(const Remedy& remedy, const SurveyedLoss& loss) {
  return std::ranges::none_of(remedy.changes, [&](const std::string& change) {
    return change.starts_with("move ") || change.ends_with(" " + loss.what);
  });
}

Remedy shared_remedy(const RemedySearch& search, const SurveyedLoss& model, const SurveyedLoss& loss) {
  const Footprint from = search.likeness->footprint(*scope_of(model.what), members_lost(search, model));
  const Footprint to = search.likeness->footprint(*scope_of(loss.what), members_lost(search, loss));
  Remedy out = *model.remedy;
  for (auto* const sentences : {&out.changes, &out.tried, &out.doubts})
    for (std::string& sentence : *sentences) sentence = with_groups_of(sentence, from, to);
  out.remains = with_groups_of(out.remains, from, to);
  out.trials = 0;
  return out;
}

}  // namespace

void find_remedies(const RemedySearch& search, std::vector<SurveyedLoss>& losses) {
  std::map<std::string, const SurveyedLoss*> searched;
  std::uint64_t searches = 0;
  for (SurveyedLoss& loss : losses) {
    if (!is_weak_spot(loss.outcome)) continue;
    if (const auto model = searched.find(loss.same_as);
        model != searched.end() && can_be_shared(*model->second->remedy, loss)) {
      loss.remedy = shared_remedy(search, *model->second, loss);
    } else if (searches < search.max_searches) {
      loss.remedy = remedy_for(search, loss);
      searched.emplace(loss.what, &loss);
      if (loss.remedy->trials > 0) ++searches;
    }
  }
}

}  // namespace simulator::rehearse
