#include "simulator/rules/raft/safety/elect.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace simulator::raft_rules {

// A disk that has a later term may well have had the vote.
std::size_t Elect::votes_on_disks(const View& view) const {
  return static_cast<std::size_t>(std::count_if(disks_.begin(), disks_.end(), [&](const Disk& disk) {
    if (!view.raft.configuration().is_voter(disk.id)) return false;
    return disk.hard_state.term > view.raft.term() ||
           (disk.hard_state.term == view.raft.term() && disk.hard_state.vote == view.id);
  }));
}

Wrong Elect::check(const View& view) {
  const core::raft::Raft& raft = view.raft;
  if (!disks_.empty()) {
    Disk& disk = disks_[view.server];
    disk.id = view.id;
    if (raft.hard_state_durable() && (disk.hard_state.term != raft.term() || disk.hard_state.vote != raft.vote()))
      disk.hard_state = {raft.term(), raft.vote()};
  }
  if (!raft.is_leader()) return std::nullopt;
  const auto [place, is_new] = leaders_.try_emplace(raft.term(), view.name);
  if (!is_new) {
    if (judged(place->second == view.name)) return std::nullopt;
    return fmt::format("{} and {} both lead term {}", place->second, view.name, raft.term().value);
  }
  memory_ += hash_of_fact(rule, raft.term().value, view.name);
  // It stood for election as a voter of its own configuration, or before it knew that one committed (thesis §4.2.2),
  // and its log has not changed since.
  if (!raft.configuration().is_voter(view.id) && raft.configuration_index() <= raft.commit_index())
    return fmt::format("{} was elected for term {} but is not a voter in its committed configuration", view.name,
                       raft.term().value);
  if (disks_.empty()) return std::nullopt;
  const std::size_t votes = votes_on_disks(view);
  if (2 * votes > raft.configuration().voters()) return std::nullopt;
  return fmt::format("{} was elected for term {}, but only {} of the {} voters have a vote for it on disk", view.name,
                     raft.term().value, votes, raft.configuration().voters());
}

}  // namespace simulator::raft_rules
