#include "simulator/search/shards/ledger.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace simulator::shards {

Ledger::Ledger(const std::vector<std::string>& scenario_names, const search::HuntOptions& options,
               std::function<void(const search::Failure&)> found)
    : scenarios_(scenario_names.size()),
      seeds_(options.seeds.value_or(0)),
      block_(options.block),
      keep_going_(options.keep_going),
      found_(std::move(found)) {
  core::check(scenarios_ > 0 && seeds_ > 0 && block_ > 0,
              "a sharded campaign requires scenarios, seeds and a block size");
  for (const std::string& name : scenario_names) merged_.tallies.push_back({.scenario = name});
  so_far_ = merged_;
}

// Returns the shard that starts at `place`. It has zero rounds if the campaign ends before `place`.
Shard Ledger::shard_at(Place place) const {
  const auto [first_round, scenario] = place;
  std::uint64_t end = std::min(first_round + block_, seeds_);
  if (stop_) end = std::min(end, stop_->first + (scenario <= stop_->second ? 1 : 0));
  return {first_round, scenario, end > first_round ? end - first_round : 0};
}

std::optional<Shard> Ledger::next() {
  while (!again_.empty()) {
    const Shard shard = shard_at(again_.extract(again_.begin()).value());
    if (shard.rounds > 0) return shard;
  }
  const Shard shard = shard_at(fresh_);
  if (shard.rounds == 0 || (fresh_.first - merged_rounds_) / block_ * scenarios_ >= max_ahead) return std::nullopt;
  if (++fresh_.second == scenarios_) fresh_ = {fresh_.first + block_, 0};
  return shard;
}

void Ledger::give_back(const Shard& shard) { again_.emplace(shard.first_round, shard.scenario); }

bool Ledger::is_wanted(const Shard& shard) const { return shard == shard_at({shard.first_round, shard.scenario}); }

bool Ledger::is_plausible(const Shard& shard, const search::Hunted& result) const {
  if (result.tallies.size() != 1) return false;
  const std::uint64_t runs = result.tallies[0].runs();
  const auto was_run = [&](const search::Group& group) { return group.first.round < runs; };
  const bool stopped_early = !keep_going_ && !result.groups.empty() && runs < shard.rounds;
  return (runs == shard.rounds || stopped_early) && std::ranges::all_of(result.groups, was_run);
}

void Ledger::take(const Shard& shard, search::Hunted result) {
  core::check(is_plausible(shard, result), "a shard's result must be validated before it is merged");
  const Place place{shard.first_round, shard.scenario};
  for (search::Group& group : result.groups) {
    group.first.scenario = shard.scenario;
    group.first.round += shard.first_round;
    if (!keep_going_) stop_at({group.first.round, shard.scenario});
  }
  // Rerun the shard unless the result has exactly the required rounds. A multi-threaded worker may have run a few
  // rounds past a failure.
  if (result.tallies[0].runs() == shard_at(place).rounds) {
    so_far_.tallies[shard.scenario].add(result.tallies[0], shard.first_round);
    delivered_.emplace(place, std::move(result));
  } else {
    again_.insert(place);
  }
  while (!is_complete() && has_whole_block()) merge_block();
}

void Ledger::stop_at(Place failure) {
  if (stop_ && *stop_ <= failure) return;
  stop_ = failure;
  so_far_.tallies = merged_.tallies;
  for (auto at = delivered_.begin(); at != delivered_.end();) {
    const auto& [place, result] = *at;
    if (result.tallies[0].runs() == shard_at(place).rounds) {
      so_far_.tallies[place.second].add(result.tallies[0], place.first);
      ++at;
    } else {
      again_.insert(place);
      at = delivered_.erase(at);
    }
  }
}

bool Ledger::is_complete() const { return shard_at({merged_rounds_, 0}).rounds == 0; }

bool Ledger::has_whole_block() const {
  for (Place place{merged_rounds_, 0}; place.second < scenarios_; ++place.second)
    if (!delivered_.contains(place) && shard_at(place).rounds > 0) return false;
  return true;
}

void Ledger::merge_block() {
  std::map<Place, search::Group> groups;
  while (!delivered_.empty() && delivered_.begin()->first.first == merged_rounds_) {
    auto entry = delivered_.extract(delivered_.begin());
    merged_.tallies[entry.key().second].add(entry.mapped().tallies[0], merged_rounds_);
    for (search::Group& group : entry.mapped().groups) {
      const Place place{group.first.round, group.first.scenario};
      groups.emplace(place, std::move(group));
    }
  }
  merged_rounds_ += block_;
  for (auto& [place, group] : groups) {
    const auto [known, is_new] =
        group_places_.try_emplace({place.second, search::cause_of(group.first)}, merged_.groups.size());
    if (!is_new) {
      merged_.groups[known->second].count += group.count;
      continue;
    }
    if (found_) found_(group.first);
    merged_.groups.push_back(std::move(group));
  }
}

search::Hunted Ledger::finish() {
  while (!delivered_.empty()) merge_block();
  return std::move(merged_);
}

}  // namespace simulator::shards
