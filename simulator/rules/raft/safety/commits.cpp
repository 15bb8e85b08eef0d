#include "simulator/rules/raft/safety/commits.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/describe/text.hpp"

namespace simulator::raft_rules {

core::raft::Index Commits::decided_before(core::raft::Term term) const {
  std::uint64_t length = 0;
  for (auto at = last_decided_.begin(); at != last_decided_.lower_bound(term); ++at)
    length = std::max(length, at->second);
  return {length};
}

Wrong Commits::check(const View& view) {
  Checked& checked = checked_[view.server];
  if (checked.life != view.life) checked = {view.life, 0};
  const std::uint64_t commit = view.raft.commit_index().value;
  if (const std::uint64_t base = view.raft.log().base_index().value; base > checked.up_to) {
    // A snapshot has taken the place of what was to be looked at. Its last entry tells which history it is of.
    if (Wrong wrong = check_snapshot(view.name, {{base}, view.raft.log().base_term(), {}, {}})) return wrong;
    checked.up_to = base;
  }
  if (view.raft.is_leader() || checked.led == view.raft.term())
    decided_ = std::max(decided_, view.raft.known_committed());
  for (std::uint64_t index = checked.up_to + 1; index <= commit; ++index) {
    const core::raft::Entry& entry = view.raft.log().at({index});
    if (index <= length()) {
      const Kept& kept = kept_at(index);
      const bool has_same_bytes = kept.entry.payload == entry.payload || kept.entry.bytes() == entry.bytes();
      if (judged(!has_same_bytes || kept.entry.term != entry.term || kept.entry.index != entry.index ||
                 kept.entry.kind != entry.kind))
        return fmt::format(
            "at index {}, {} committed a {} entry of term {}, but {} had committed a {} entry of term {}", index,
            view.name, core::describe::text_of(entry.kind), entry.term.value, kept.server,
            core::describe::text_of(kept.entry.kind), kept.entry.term.value);
      continue;
    }
    if (in_order_ && core::raft::Index{index} > decided_)
      return fmt::format("{} has committed index {}, which no leader has committed", view.name, index);
    if (index > length() + 1)
      return fmt::format("{} has committed index {}, but no server has committed index {}", view.name, index,
                         length() + 1);
    entries_.push_back({entry, view.name});
  }
  if (commit > checked.up_to) {
    std::uint64_t& last = last_decided_[view.raft.term()];
    last = std::max(last, commit);
  }
  checked.up_to = std::max(checked.up_to, commit);
  checked.led = view.raft.is_leader() ? std::optional(view.raft.term()) : std::nullopt;
  return std::nullopt;
}

std::uint64_t Commits::memory() const {
  std::uint64_t sum = 0;
  std::uint64_t highest = 0;
  for (const auto& [term, last] : last_decided_) {
    if (last > highest) sum += hash_of_fact(rule, term.value, last, term_at({last}).value);
    highest = std::max(highest, last);
  }
  return sum;
}

Wrong Commits::check_snapshot(const std::string& name, const core::raft::SnapshotMeta& meta) const {
  const bool is_known = meta.index.value != 0 && meta.index >= first_.index && meta.index.value <= length();
  if (is_known && term_at(meta.index) == meta.term) return std::nullopt;
  return fmt::format("{} has a snapshot at index {} of term {}, which was never committed", name, meta.index.value,
                     meta.term.value);
}

Wrong Complete::check(const View& view, const Commits& commits) {
  if (!view.raft.is_leader()) return std::nullopt;
  // An older leader may decide something after a newer one was elected; that had to be in the newer one's log, too.
  const core::raft::Index index = commits.decided_before(view.raft.term());
  if (index < view.raft.log().first_index()) return std::nullopt;
  // The same term at the last index: then LOGMATCH vouches for all before it.
  const auto term = view.raft.log().term_at(index);
  if (judged(term == commits.term_at(index))) return std::nullopt;
  return fmt::format("{} leads term {}, but at index {}, where an entry of term {} was committed, its log has {}",
                     view.name, view.raft.term().value, index.value, commits.term_at(index).value,
                     term ? fmt::format("an entry of term {}", term->value) : "none");
}

Wrong Immutable::check(const View& view, const Commits& commits) {
  Kept& kept = kept_[view.server];
  if (kept.disk != view.disk) kept = {view.disk, {}};
  const core::raft::Log& log = view.raft.log();
  const auto committed_here = [&](core::raft::Index index) {
    return index < log.first_index() || log.term_at(index) == commits.term_at(index);
  };
  // The same term at the last index: then LOGMATCH vouches for all before it.
  if (kept.index != core::raft::Index{} && !judged(committed_here(kept.index))) {
    const auto term = log.term_at(kept.index);
    return fmt::format("{} had committed index {} of term {} on its disk, but now has {} at that index", view.name,
                       kept.index.value, commits.term_at(kept.index).value,
                       term ? fmt::format("an entry of term {}", term->value) : "none");
  }
  core::raft::Index now = std::min(view.raft.durable_index(), core::raft::Index{commits.length()});
  while (now > kept.index && !committed_here(now)) now = {now.value - 1};
  kept.index = std::max(kept.index, now);
  return std::nullopt;
}

Wrong Prefix::check(const View& view) {
  const core::raft::Raft& raft = view.raft;
  const std::uint64_t base = raft.log().first_index().value - 1;
  const std::uint64_t applied = view.applied;
  const std::uint64_t commit = raft.commit_index().value;
  const std::uint64_t last = raft.last_index().value;
  if (judged(base <= commit && applied <= commit && commit <= last)) return std::nullopt;
  return fmt::format("the indexes of {} are inconsistent: snapshot {}, applied {}, committed {}, last log entry {}",
                     view.name, base, applied, commit, last);
}

}  // namespace simulator::raft_rules
