#include "simulator/tools/rehearse/baseline.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "agent/cli/json.hpp"
#include "core/describe/json.hpp"

namespace simulator::rehearse {
namespace {

// The time that the servers take to notice a loss varies by tens of seconds, so only a much longer outage is worse.
constexpr std::int64_t outage_factor = 2;
constexpr Duration outage_margin = std::chrono::seconds(30);

enum class Weakness { no_leader, lost_data, gone, groups_gone, instances_missing, outage };

// The highest amount of one weakness over all losses of a scope.
struct Worst {
  std::int64_t amount = 0;  // for an outage, its nanoseconds
  std::string loss;
  std::string text;
};
using Weaknesses = std::map<std::tuple<LossScope, Weakness, std::string>, Worst>;  // the string names the subject

// Returns true if the group lacks room only because others were placed first.
bool competes_for_room(const GroupOutcome& group) { return group.preempted > 0 || group.lacks_resources; }

// The baseline also records harm that may be a matter of chance, which then does not count as new.
void add_weaknesses(Weaknesses& into, const SurveyedLoss& loss, bool is_baseline) {
  const auto note = [&](Weakness kind, const std::string& subject, std::int64_t amount, std::string text) {
    if (amount <= 0) return;
    Worst& worst = into[{*scope_of(loss.what), kind, subject}];
    if (amount > worst.amount) worst = {amount, loss.what, std::move(text)};
  };
  const Outcome& outcome = loss.outcome;
  const bool has_leader = outcome.runs_without_leader == 0;
  note(Weakness::no_leader, "", has_leader ? 0 : 1, "no leader remains");
  for (const DataLoss& data : outcome.data)
    note(Weakness::lost_data, data.group, data.is_lost ? 1 : 0, fmt::format("{} loses {}", data.group, data.what));
  Outcome short_of_room{.runs = outcome.runs};
  std::int64_t gone = 0;
  std::int64_t missing = 0;
  for (const GroupOutcome& group : outcome.groups) {
    // The length says nothing about the group if it is gone, or if the lost machine happened to be the leader.
    const bool is_timed = is_baseline || (!is_gone(group) && outcome.leaderless_for == Duration{});
    const Duration outage = is_timed ? group.below_count_for : Duration{};
    if (loses_all_instances(group) && (is_baseline || group.preempted == 0))
      note(Weakness::outage, group.name(), std::max<std::int64_t>(outage.count(), 1),
           fmt::format("{} has no instance{}", group.name(),
                       is_gone(group) ? "" : " for up to " + span_text(group.below_count_for)));
    if (!has_leader && !is_baseline) continue;
    if (is_gone(group) && (is_baseline || !competes_for_room(group)))
      note(Weakness::gone, group.name(), 1, group.name() + " does not come back");
    gone += is_gone(group) ? 1 : 0;
    missing += missing_instances(group);
    if (missing_instances(group) > 0) short_of_room.groups.push_back(group);
  }
  const std::string which = consequences_text(short_of_room);
  note(Weakness::groups_gone, "", gone, which);
  note(Weakness::instances_missing, "", missing, which);
}

Weaknesses weaknesses_of(const std::vector<SurveyedLoss>& losses, bool is_baseline) {
  Weaknesses out;
  for (const SurveyedLoss& loss : losses) add_weaknesses(out, loss, is_baseline);
  return out;
}

// Leaves only what an earlier release would have seen.
std::vector<SurveyedLoss> services_only(std::vector<SurveyedLoss> losses) {
  for (SurveyedLoss& loss : losses) {
    loss.outcome.data.clear();
    std::erase_if(loss.outcome.groups, [](const GroupOutcome& group) {
      return (group.type != "service" && group.no_room == 0) || (group.restarted > 0 && group.lost < group.before);
    });
  }
  return losses;
}

// Returns an empty string if `now` is no worse than `before`.
std::string worsening(Weakness kind, const Worst& now, std::int64_t before) {
  if (now.amount <= (kind == Weakness::outage && before > 0 ? outage_factor * before + outage_margin.count() : before))
    return "";
  const std::string start = "after the loss of " + now.loss;
  if (kind == Weakness::groups_gone)
    return fmt::format("{}, the groups that do not come back rise from {} to {}: {}", start, before, now.amount,
                       now.text);
  if (kind == Weakness::instances_missing)
    return fmt::format("{}, the missing instances rise from {} to {}: {}", start, before, now.amount, now.text);
  return fmt::format("{}, {} ({})", start, now.text, before == 0 ? "new" : "before: " + span_text(Duration{before}));
}

std::set<LossScope> scopes_in(const std::vector<SurveyedLoss>& losses) {
  std::set<LossScope> out;
  for (const SurveyedLoss& loss : losses) out.insert(*scope_of(loss.what));
  return out;
}

// Returns the words of a sentence, without punctuation and the words that join a list.
std::vector<std::string> words_of_doubt(const std::string& sentence) {
  std::vector<std::string> out;
  std::istringstream stream(sentence);
  for (std::string word; stream >> word;) {
    word.erase(word.find_last_not_of(".,:") + 1);
    if (word != "and" && word != "more" && word.find_first_not_of("0123456789") != std::string::npos)
      out.push_back(word);
  }
  return out;
}

void note_differences(const Baseline& baseline, Duration length, Notes& notes) {
  if (baseline.judges_only_services)
    notes.assumptions.emplace_back(
        "The baseline is from an earlier release, so lost data, restarts and system jobs are not compared.");
  if (baseline.length != length)
    notes.doubts.push_back(fmt::format("The baseline's rehearsals lasted {}, and these last {}. Use the same -for.",
                                       span_text(baseline.length), span_text(length)));
}

}  // namespace

std::expected<Baseline, std::string> read_baseline(const boost::json::value& json) {
  namespace cli = agent::cli;
  if (!cli::at(json, "Verdict").is_string() || !cli::at(json, "Region").is_string())
    return std::unexpected("it is not the output of a rehearsal, which has \"Verdict\" and \"Region\"");
  if (cli::items(json, "Survey").empty()) return std::unexpected("it is the output of a rehearsal without -survey");
  Baseline out{cli::text(json, "Region"), Duration{cli::number(json, "Length")}};
  for (const cli::Json& doubt : cli::items(cli::at(json, {"Outcome", "Doubts"})))
    out.doubts.push_back(cli::text(doubt));
  for (const cli::Json& entry : cli::items(json, "Survey")) {
    const std::string place = fmt::format("Survey[{}]", out.losses.size());
    auto loss = core::describe::from_json<SurveyedLoss>(entry);
    if (!loss) return std::unexpected(fmt::format("{}: {}", place, loss.error().text()));
    if (!scope_of(loss->what))
      return std::unexpected(
          fmt::format("{}.What: found \"{}\", expected a node, server, rack or datacenter", place, loss->what));
    if (!cli::has(cli::at(entry, "Outcome"), "Groups")) return std::unexpected(place + ".Outcome.Groups is missing");
    for (const GroupOutcome& group : loss->outcome.groups) {
      if (group.count < 0 || group.after < 0 || group.below_count_for > Duration::max() / (2 * outage_factor))
        return std::unexpected(fmt::format("{}: the figures of {} are out of range", place, group.name()));
    }
    out.judges_only_services = !cli::has(cli::at(entry, "Outcome"), "Data");
    out.losses.push_back(std::move(*loss));
  }
  return out;
}

bool touches_comparison(const Baseline& baseline, const std::string& doubt) {
  const std::vector<std::string> words = words_of_doubt(doubt);
  std::set<std::string> known;
  // Doubts of one kind end with the same word.
  for (const std::string& earlier : baseline.doubts)
    if (const auto theirs = words_of_doubt(earlier); !theirs.empty() && !words.empty() && theirs.back() == words.back())
      known.insert(theirs.begin(), theirs.end());
  return known.empty() || !std::ranges::all_of(words, [&](const std::string& word) { return known.contains(word); });
}

std::vector<std::string> weaker_than(const Baseline& baseline, const std::vector<SurveyedLoss>& losses, Duration length,
                                     Notes& notes) {
  note_differences(baseline, length, notes);
  std::vector<std::string> out;
  const std::set<LossScope> had = scopes_in(baseline.losses);
  const std::set<LossScope> has = scopes_in(losses);
  if (had.contains(LossScope::datacenter) && !has.contains(LossScope::datacenter))
    out.emplace_back("only one datacenter is left, and its loss would stop everything");
  if (had.contains(LossScope::rack) && !has.contains(LossScope::rack))
    notes.doubts.emplace_back("The baseline has racks, and this survey has none. Use the same -rack.");
  for (const auto& [scope, name] : {std::pair{LossScope::rack, "rack"}, {LossScope::datacenter, "datacenter"}})
    if (has.contains(scope) && !had.contains(scope))
      notes.assumptions.push_back(fmt::format("The baseline has no loss of a {}, so those are not compared.", name));
  const Weaknesses before = weaknesses_of(baseline.losses, true);
  for (const auto& [key, now] : weaknesses_of(baseline.judges_only_services ? services_only(losses) : losses, false)) {
    if (!had.contains(std::get<LossScope>(key))) continue;
    const auto known = before.find(key);
    std::string text = worsening(std::get<Weakness>(key), now, known == before.end() ? 0 : known->second.amount);
    if (!text.empty()) out.push_back(std::move(text));
  }
  return out;
}

}  // namespace simulator::rehearse
