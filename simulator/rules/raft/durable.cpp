#include "simulator/rules/raft/durable.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace simulator::checkers {

namespace raft = core::raft;

std::optional<std::string> Durable::saw(const Sight& sight) {
  Seen& seen = seen_[sight.server];
  std::optional<std::string> wrong;
  if (seen.life != sight.life) {
    wrong = wrong_at_start(sight);
    seen = {sight.life, {}};
  }
  return wrong ? wrong : wrong_belief(sight);
}

// Messages that came while it read its disk are taken in before anybody can look: a later leader may have cut the log.
std::optional<std::string> Durable::wrong_at_start(const Sight& sight) const {
  const DurableLog& disk = *disks_[sight.server];
  const raft::Log& log = sight.raft.log();
  const raft::Index last = disk.last_index();
  const raft::Term term = disk.term_at(last);
  const bool cut = log.last_term() > term || sight.raft.term() > disk.hard_state().term;
  if (cut || last < log.first_index() || log.term_at(last) == term) return std::nullopt;
  return fmt::format("the disk of {} holds index {} of term {}, but after a restart its log ends at index {}",
                     sight.name, last.value, term.value, log.last_index().value);
}

std::optional<std::string> Durable::wrong_belief(const Sight& sight) {
  const DurableLog& disk = *disks_[sight.server];
  const raft::Raft& raft = sight.raft;
  const raft::HardState& kept = disk.hard_state();
  if (raft.hard_state_durable() && (kept.term != raft.term() || kept.vote != raft.vote()))
    return fmt::format(
        "{} treats term {} and its vote for {} as durable, but after a power loss its disk has term {} and a vote for "
        "{}",
        sight.name, raft.term().value, raft.vote().value_or("nobody"), kept.term.value, kept.vote.value_or("nobody"));
  if (disk.base() > disk.snapshot())
    return fmt::format(
        "the log on the disk of {} starts after index {}, but its newest complete snapshot ends at index {}",
        sight.name, disk.base().value, disk.snapshot().value);
  raft::Index& checked = seen_[sight.server].checked;
  const raft::Index durable = std::min(raft.durable_index(), raft.last_index());
  for (raft::Index at = durable; at > checked && at >= raft.log().first_index(); --at.value)
    if (const raft::Term term = raft.log().at(at).term; !disk.holds(at, term))
      return fmt::format("{} treats index {} of term {} as durable, but a power loss would lose that entry", sight.name,
                         at.value, term.value);
  checked = durable;
  return std::nullopt;
}

}  // namespace simulator::checkers
