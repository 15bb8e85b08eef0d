#include "simulator/rules/raft/history.hpp"

#include "core/server/consensus/entries.hpp"

namespace simulator::checkers {

raft_rules::View raft_view(const Sight& sight) {
  return {sight.server,
          sight.name,
          sight.id,
          sight.raft,
          sight.life,
          sight.disk,
          sight.state.log_index(),
          sight.state.index(),
          sight.connection_closed};
}

std::optional<std::string> History::saw(const Sight& sight) {
  const std::uint64_t known = length();
  if (auto wrong = check(raft_view(sight))) return wrong;
  for (std::uint64_t index = known + 1; on_commit && index <= length(); ++index) {
    const core::raft::Entry& entry = sight.raft.log().at({index});
    if (core::server::is_command(entry)) {
      const auto decoded =
          pure_results != nullptr ? pure_results->decode(entry, 0) : core::server::decode_command(entry);
      on_commit({sight, entry, decoded ? decoded->command.get() : nullptr});
    } else {
      on_commit({sight, entry, nullptr});
    }
  }
  return std::nullopt;
}

}  // namespace simulator::checkers
