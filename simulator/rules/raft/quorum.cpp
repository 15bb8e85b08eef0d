#include "simulator/rules/raft/quorum.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace simulator::checkers {

bool Quorum::holds(const core::raft::Configuration& configuration, core::raft::Index index, core::raft::Term term,
                   std::size_t& copies) const {
  copies = 0;
  for (std::size_t server = 0; server < ids_.size(); ++server)
    if (configuration.is_voter(ids_[server]) && disks_[server]->holds(index, term)) ++copies;
  return 2 * copies > configuration.voters();
}

// What it knew before it led: others have decided that.
core::raft::Index Quorum::commit_when_elected(const Sight& sight) const {
  const Leading& leading = leading_[sight.server];
  return leading.life == sight.life ? leading.commit : core::raft::Index{};
}

namespace {

// The first entry of the leader's own term, with which all before it are committed. They are handed out in steps, so
// that the commit index may stand before it.
std::optional<core::raft::Index> first_of_own_term(const core::raft::Raft& raft) {
  for (core::raft::Index at = raft.commit_index(); at <= raft.last_index(); ++at.value)
    if (raft.log().term_at(at) == raft.term()) return at;
  return std::nullopt;
}

}  // namespace

std::optional<std::string> Quorum::saw(const Sight& sight) {
  if (ids_[sight.server] != sight.id) ids_[sight.server] = sight.id;
  Leading& leading = leading_[sight.server];
  if (!sight.raft.is_leader()) {
    leading = {sight.life, sight.raft.term(), sight.raft.commit_index()};
    return std::nullopt;
  }
  // The configuration may have been changed by the very event that committed.
  const core::raft::Configuration& now = sight.raft.configuration();
  std::optional<core::raft::Configuration> replaced;
  if (!(before_ == now)) replaced = std::exchange(before_, now);
  const core::raft::Configuration& before = replaced ? *replaced : now;
  const core::raft::Index commit = sight.raft.commit_index();
  if (commit <= checked_) return std::nullopt;
  const core::raft::Index first = std::max(std::exchange(checked_, commit).next(), sight.raft.log().first_index());
  const core::raft::Term term = sight.raft.log().term_at(commit).value_or(core::raft::Term{});
  std::size_t copies = 0;
  const auto is_on_a_majority = [&](core::raft::Index index, core::raft::Term of) {
    return holds(before, index, of, copies) || holds(now, index, of, copies);
  };
  const bool by_counting =
      term != core::raft::Term{} && term != sight.raft.term() && commit > commit_when_elected(sight);
  const auto own = by_counting ? first_of_own_term(sight.raft) : std::nullopt;
  if (by_counting && (!own || !is_on_a_majority(*own, sight.raft.term())))
    return fmt::format(
        "{} leads term {} and committed index {} of term {} by counting replicas; another leader may still overwrite "
        "it (Raft figure 8)",
        sight.name, sight.raft.term().value, commit.value, term.value);
  for (core::raft::Index at = first; at <= commit; ++at.value) {
    const core::raft::Term of = sight.raft.log().at(at).term;
    if (!is_on_a_majority(at, of))
      return fmt::format("{} committed index {} of term {}, which only {} of the {} voters have on disk", sight.name,
                         at.value, of.value, copies, now.voters());
  }
  return std::nullopt;
}

}  // namespace simulator::checkers
