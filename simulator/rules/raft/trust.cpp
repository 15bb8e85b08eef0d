#include "simulator/rules/raft/trust.hpp"

#include <fmt/format.h>

namespace simulator::checkers {

std::optional<std::string> Trust::saw(const Sight& sight) {
  if (sight.raft.term().value < intruders_term) return std::nullopt;
  return fmt::format("{} accepted an intruder as leader: its term is {}", sight.name, sight.raft.term().value);
}

std::optional<std::string> Trust::committed(const Commit& commit) {
  if (judged(!commit.entry.bytes().contains(intruders_name))) return std::nullopt;
  return fmt::format("entry {} came from an intruder", commit.entry.index.value);
}

}  // namespace simulator::checkers
