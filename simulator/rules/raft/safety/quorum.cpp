#include "simulator/rules/raft/safety/quorum.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace simulator::raft_rules {

Wrong Quorum::check(const View& view, const Disks& disks) {
  const core::raft::Raft& raft = view.raft;
  Seen& seen = seen_[view.server];
  if (seen.life != view.life) seen = {view.id, view.life, {}, {}, {}};
  const bool decides = raft.is_leader() || seen.led == raft.term();
  Wrong wrong = decides && raft.known_committed() > seen.committed ? check_commit(view, disks) : std::nullopt;
  seen.committed = raft.known_committed();
  seen.led = raft.is_leader() ? std::optional(raft.term()) : std::nullopt;
  if (!raft.is_leader())
    seen.configuration.servers.clear();
  else if (seen.configuration != raft.configuration())
    seen.configuration = raft.configuration();
  return wrong;
}

Wrong Quorum::check_commit(const View& view, const Disks& disks) {
  const core::raft::Raft& raft = view.raft;
  const core::raft::Index commit = raft.known_committed();
  // It has installed an earlier leader's snapshot, and decided nothing.
  if (commit <= disks.summary(view.server).snapshot) return std::nullopt;
  if (const auto term = raft.log().term_at(commit); term && term != raft.term())
    return fmt::format(
        "{} leads term {} and committed index {} of term {} by counting replicas; another leader may still overwrite "
        "it (Raft figure 8)",
        view.name, raft.term().value, commit.value, term->value);
  for (auto at = std::max(std::min(checked_.next(), commit), raft.log().first_index()); at <= commit; ++at) {
    const core::raft::Term term = raft.log().at(at).term;
    std::size_t copies = 0;
    const auto has_quorum = [&](const core::raft::Configuration& configuration) {
      copies = 0;
      for (std::size_t server = 0; server < seen_.size(); ++server)
        if (configuration.is_voter(seen_[server].id) && disks.holds(server, at, term)) ++copies;
      return 2 * copies > configuration.voters();
    };
    if (!has_quorum(seen_[view.server].configuration) && judged(!has_quorum(raft.configuration())))
      return fmt::format("{} committed index {} of term {}, which only {} of the {} voters have on disk", view.name,
                         at.value, term.value, copies, raft.configuration().voters());
  }
  checked_ = std::max(checked_, commit);
  return std::nullopt;
}

}  // namespace simulator::raft_rules
