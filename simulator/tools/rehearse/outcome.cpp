#include "simulator/tools/rehearse/outcome.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include <fmt/format.h>

namespace simulator::rehearse {
namespace {

void merge_group(GroupOutcome& into, const GroupOutcome& other) {
  if (std::tie(other.lowest, into.below_count_for) < std::tie(into.lowest, other.below_count_for))
    into.serving = other.serving;
  into.lowest = std::min(into.lowest, other.lowest);
  into.after = std::min(into.after, other.after);
  into.lost = std::max(into.lost, other.lost);
  into.below_count_for = std::max(into.below_count_for, other.below_count_for);
  into.failed_requests_for = std::max(into.failed_requests_for, other.failed_requests_for);
  into.last_failed_request = std::max(into.last_failed_request, other.last_failed_request);
  into.ends_below_count = into.ends_below_count || other.ends_below_count;
  if (other.no_room > into.no_room) {
    into.why = other.why;
    into.lacks_resources = other.lacks_resources;
  }
  into.no_room = std::max(into.no_room, other.no_room);
  into.unplaced = std::max(into.unplaced, other.unplaced);
  into.runs_below_count += other.runs_below_count;
  into.runs_without_room += other.runs_without_room;
  into.restarted = std::max(into.restarted, other.restarted);
  if (other.preempted > into.preempted) into.preempted_by = other.preempted_by;
  into.preempted = std::max(into.preempted, other.preempted);
}

template <class T>
void add_with_new_text(std::vector<T>& into, std::vector<T> more) {
  for (T& one : more)
    if (std::ranges::find(into, one.text(), &T::text) == into.end()) into.push_back(std::move(one));
}

void merge_scopes(std::vector<DoubtScope>& into, std::vector<DoubtScope> more) {
  for (DoubtScope& scope : more) {
    const auto known = std::ranges::find(into, scope.doubt, &DoubtScope::doubt);
    if (known != into.end())
      add_new(known->expectations, scope.expectations);
    else
      into.push_back(std::move(scope));
  }
}

}  // namespace

std::string Chain::text() const { return fmt::format("{}", fmt::join(links, ", ")); }

std::string DataLoss::text() const {
  return is_lost ? fmt::format("{} loses {} with node {}", group, what, node)
                 : fmt::format("{} leaves {} behind on node {}", group, what, node);
}

bool Outcome::is_unproven(const std::string& expectation) const {
  return std::ranges::any_of(doubts, [&](const std::string& doubt) {
    const auto scope = std::ranges::find(doubt_scopes, doubt, &DoubtScope::doubt);
    return scope == doubt_scopes.end() || std::ranges::count(scope->expectations, expectation) > 0;
  });
}

void merge(Outcome& into, Outcome other) {
  // Report the story of the first run in which an expectation fails, or of the first run if none fails.
  if (into.runs == 0 || (into.failed.empty() && !other.failed.empty())) {
    into.seed = other.seed;
    into.story = std::move(other.story);
    into.moves = std::move(other.moves);
    into.rollouts = std::move(other.rollouts);
    into.chains = std::move(other.chains);
  }
  into.runs += other.runs;
  std::map<std::string, std::size_t> places;
  for (const GroupOutcome& group : into.groups) places.emplace(group.name(), places.size());
  for (GroupOutcome& group : other.groups) {
    if (const auto known = places.find(group.name()); known != places.end())
      merge_group(into.groups[known->second], group);
    else
      into.groups.push_back(std::move(group));
  }
  into.leaderless_for = std::max(into.leaderless_for, other.leaderless_for);
  into.runs_without_leader += other.runs_without_leader;
  for (FailedExpectation& failed : other.failed) {
    const auto known = std::ranges::find(into.failed, failed.expectation, &FailedExpectation::expectation);
    if (known != into.failed.end())
      known->runs += failed.runs;
    else
      into.failed.push_back(std::move(failed));
  }
  add_new(into.assumptions, other.assumptions);
  add_new(into.doubts, other.doubts);
  merge_scopes(into.doubt_scopes, std::move(other.doubt_scopes));
  add_with_new_text(into.data, std::move(other.data));
  add_new(into.risks, other.risks);
  if (into.error.empty()) into.error = std::move(other.error);
}

void add_new(std::vector<std::string>& into, const std::vector<std::string>& more) {
  for (const std::string& sentence : more)
    if (std::ranges::find(into, sentence) == into.end()) into.push_back(sentence);
}

std::string span_text(core::Duration span) {
  const std::int64_t tenths = (span.count() + 50'000'000) / 100'000'000;
  if (tenths < 100 && tenths % 10 != 0) return fmt::format("{}.{}s", tenths / 10, tenths % 10);
  const std::int64_t seconds = (tenths + 5) / 10;
  return seconds < 60 ? fmt::format("{}s", seconds) : fmt::format("{}m{:02}s", seconds / 60, seconds % 60);
}

}  // namespace simulator::rehearse
