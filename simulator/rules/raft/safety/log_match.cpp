#include "simulator/rules/raft/safety/log_match.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/describe/hash.hpp"

namespace simulator::raft_rules {

void LogMatch::begin_after(const core::raft::SnapshotMeta& first) {
  if (first.index.value == 0) return;
  first_known_ = first.index.value;
  known_ = {{Known{first.term}}};
}

const LogMatch::Known* LogMatch::find(std::uint64_t index, core::raft::Term term) const {
  if (index < first_known_ || index - first_known_ >= known_.size()) return nullptr;
  const auto& here = known_[index - first_known_];
  const auto found = std::find_if(here.begin(), here.end(), [&](const Known& known) { return known.term == term; });
  return found == here.end() ? nullptr : &*found;
}

bool LogMatch::move_base(Server& mine, const core::raft::Log& log) const {
  const std::uint64_t base = log.first_index().value - 1;
  if (base == mine.base) return true;
  const std::uint64_t gone = base > mine.base ? base - mine.base : 0;
  // A log that was replaced as a whole is read anew.
  const bool kept = gone > 0 && gone < mine.entries.size();
  mine.entries.erase(mine.entries.begin(),
                     kept ? mine.entries.begin() + static_cast<std::ptrdiff_t>(gone) : mine.entries.end());
  mine.base = base;
  const Known* const known = find(base, log.term_at({base}).value_or(core::raft::Term{}));
  mine.base_chain = known == nullptr ? 0 : known->chain;
  return base == 0 || known != nullptr;
}

Wrong LogMatch::check(const View& view) {
  Server& mine = logs_[view.server];
  const core::raft::Log& log = view.raft.log();
  if (mine.life != view.life) mine = {view.life, 0, 0, {}, view.name};
  if (!move_base(mine, log))
    return fmt::format("the log of {} begins after an entry of term {} at index {}, which no log ever had", view.name,
                       log.term_at({mine.base}).value_or(core::raft::Term{}).value, mine.base);
  const std::uint64_t length = log.last_index().value - mine.base;
  // Most often nothing has changed, or entries were added.
  std::uint64_t same = std::min<std::uint64_t>(mine.entries.size(), length);
  const auto differs = [&](std::uint64_t place) {
    const core::raft::Entry& entry = log.at({mine.base + place});
    const Mine& was = mine.entries[place - 1];
    return entry.term != was.term || entry.payload != was.payload;
  };
  while (same > 0 && differs(same)) --same;
  mine.entries.resize(same);
  for (std::uint64_t place = same + 1; place <= length; ++place) {
    const std::uint64_t index = mine.base + place;
    const core::raft::Entry& entry = log.at({index});
    core::describe::Hasher hasher;
    hasher.add(mine.entries.empty() ? mine.base_chain : mine.entries.back().chain);
    hasher.add(entry.term.value);
    hasher.add(static_cast<std::uint64_t>(entry.kind));
    hasher.add(entry.bytes());
    mine.entries.push_back({entry.term, entry.payload, hasher.value()});
    if (index < first_known_)
      return fmt::format("the log of {} has index {}, which precedes its history", view.name, index);
    if (known_.size() <= index - first_known_) known_.resize(index - first_known_ + 1);
    const Known* const found = find(index, entry.term);
    if (found == nullptr) memory_ += hasher.value();
    if (found == nullptr)
      known_[index - first_known_].push_back({entry.term, hasher.value(), view.server});
    else if (judged(found->chain != hasher.value()))
      return fmt::format("the logs of {} and {} both have an entry of term {} at index {}, but differ at or before it",
                         view.name, logs_[found->server].name, entry.term.value, index);
  }
  return std::nullopt;
}

}  // namespace simulator::raft_rules
