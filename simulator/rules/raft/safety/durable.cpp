#include "simulator/rules/raft/safety/durable.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace simulator::raft_rules {

namespace raft = core::raft;

Wrong Durable::check(const View& view, const Disks& disks) {
  Seen& seen = seen_[view.server];
  Wrong wrong;
  if (seen.life != view.life) {
    wrong = wrong_at_start(view, disks);
    seen = {view.life, {}};
  }
  return wrong ? wrong : wrong_belief(view, disks);
}

Wrong Durable::check_disk(const std::string& name, const Disks::Summary& disk) {
  if (disk.base <= disk.snapshot) return std::nullopt;
  return fmt::format(
      "the log on the disk of {} starts after index {}, but its newest complete snapshot ends at index {}", name,
      disk.base.value, disk.snapshot.value);
}

// Messages that came while it read its disk are taken in before anybody can look: a later leader may have cut the log.
Wrong Durable::wrong_at_start(const View& view, const Disks& disks) const {
  const Disks::Summary disk = disks.summary(view.server);
  const raft::Log& log = view.raft.log();
  const raft::Index last = disk.last;
  const raft::Term term = disks.term_at(view.server, last);
  // A received snapshot replaces a log that conflicts with it.
  if (log.base_index() > disk.base && disks.term_at(view.server, log.base_index()) != log.base_term())
    return std::nullopt;
  const bool cut = log.last_term() > term || view.raft.term() > disk.hard_state.term;
  if (cut || last < log.first_index() || log.term_at(last) == term) return std::nullopt;
  return fmt::format("the disk of {} holds index {} of term {}, but after a restart its log ends at index {}",
                     view.name, last.value, term.value, log.last_index().value);
}

Wrong Durable::wrong_belief(const View& view, const Disks& disks) {
  const Disks::Summary disk = disks.summary(view.server);
  const raft::Raft& raft = view.raft;
  const raft::HardState& kept = disk.hard_state;
  if (raft.hard_state_durable() && (kept.term != raft.term() || kept.vote != raft.vote()))
    return fmt::format(
        "{} treats term {} and its vote for {} as durable, but after a power loss its disk has term {} and a vote for "
        "{}",
        view.name, raft.term().value, raft.vote().value_or("nobody"), kept.term.value, kept.vote.value_or("nobody"));
  if (Wrong wrong = check_disk(view.name, disk)) return wrong;
  raft::Index& checked = seen_[view.server].checked;
  const raft::Index durable = std::min(raft.durable_index(), raft.last_index());
  for (raft::Index at = durable; at > checked && at >= raft.log().first_index(); --at.value)
    if (const raft::Term term = raft.log().at(at).term; judged(!disks.holds(view.server, at, term)))
      return fmt::format("{} treats index {} of term {} as durable, but a power loss would lose that entry", view.name,
                         at.value, term.value);
  checked = durable;
  return std::nullopt;
}

}  // namespace simulator::raft_rules
