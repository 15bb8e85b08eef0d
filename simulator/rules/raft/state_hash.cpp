#include "simulator/rules/raft/state_hash.hpp"

#include <fmt/format.h>

namespace simulator::checkers {

std::optional<std::string> StateHash::saw(const Sight& sight) {
  const std::uint64_t index = sight.state.index();
  const std::uint64_t hash = sight.state.hash();
  const auto [entry, is_new] = by_index_.try_emplace(index, hash, sight.name);
  const At& at = entry->second;
  if (!is_new && judged(at.hash != hash))
    return fmt::format("{} and {} have both applied index {}, but their states differ ({:016x} and {:016x})",
                       sight.name, at.server, index, hash, at.hash);
  return std::nullopt;
}

}  // namespace simulator::checkers
