#include "simulator/tools/rehearse/outcome.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

namespace simulator::rehearse {
namespace {

void merge_group(GroupOutcome& into, const GroupOutcome& other) {
  into.lowest = std::min(into.lowest, other.lowest);
  into.after = std::min(into.after, other.after);
  into.lost = std::max(into.lost, other.lost);
  into.below_count_for = std::max(into.below_count_for, other.below_count_for);
  into.ends_below_count = into.ends_below_count || other.ends_below_count;
  if (other.no_room > into.no_room) into.why = other.why;
  into.no_room = std::max(into.no_room, other.no_room);
  into.unplaced = std::max(into.unplaced, other.unplaced);
  into.runs_below_count += other.runs_below_count;
  into.runs_without_room += other.runs_without_room;
}

}  // namespace

void merge(Outcome& into, Outcome other) {
  // Report the story of the first run in which an expectation fails, or of the first run if none fails.
  if (into.runs == 0 || (into.failed.empty() && !other.failed.empty())) {
    into.seed = other.seed;
    into.story = std::move(other.story);
    into.moves = std::move(other.moves);
    into.rollouts = std::move(other.rollouts);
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
