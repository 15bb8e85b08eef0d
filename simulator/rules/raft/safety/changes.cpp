#include "simulator/rules/raft/safety/changes.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace simulator::raft_rules {

Wrong Changes::check(const View& view) {
  const core::raft::Raft& raft = view.raft;
  const Seen was = seen_[view.server];
  seen_[view.server] = {view.life, raft.configuration_index()};
  if (!raft.is_leader() || was.life != view.life || raft.configuration_index() <= was.index) return std::nullopt;
  // A leader takes up only configurations that it has proposed itself.
  const core::raft::Log& log = raft.log();
  if (log.term_at(raft.configuration_index()) != raft.term()) return std::nullopt;
  // The very event may have committed it, where one server decides.
  const core::raft::Index commit = raft.commit_index();
  if (commit < raft.configuration_index() && log.term_at(commit) != raft.term())
    return fmt::format(
        "{} leads term {} and changed the configuration at index {} before committing an entry of that term", view.name,
        raft.term().value, raft.configuration_index().value);
  std::size_t open = 0;
  for (core::raft::Index at = std::max(commit.next(), log.first_index()); at <= log.last_index(); ++at)
    open += log.at(at).kind == core::raft::EntryKind::configuration ? 1 : 0;
  if (open <= 1) return std::nullopt;
  return fmt::format("{} has {} Raft configuration changes in progress at the same time", view.name, open);
}

Wrong Changes::check_snapshot(const std::string& name, const core::raft::SnapshotMeta& meta, const Commits& commits) {
  for (core::raft::Index at = meta.index; at.value > 0; --at.value) {
    const core::raft::Entry& entry = commits.at(at);
    if (entry.kind != core::raft::EntryKind::configuration) continue;
    if (meta.configuration_index == at && meta.configuration == *core::raft::decode_configuration(entry.bytes())) break;
    return fmt::format("the snapshot of {} at index {} has the configuration from index {}, expected index {}", name,
                       meta.index.value, meta.configuration_index.value, at.value);
  }
  return std::nullopt;
}

}  // namespace simulator::raft_rules
