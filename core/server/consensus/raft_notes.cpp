#include "core/server/consensus/raft_notes.hpp"

#include <ranges>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/server/world_effects.hpp"

namespace core::server {

void RaftNotes::log(Instant now, raft::Note note, world::Effects& effects) {
  constexpr Duration longest_gap = 20s;  // two election timeouts at the highest raft_multiplier
  std::string whole = note.text;
  world::Logged line{log_level(note.level), "nomad.raft", std::move(note.text), {}};
  std::vector<std::string> servers;  // in the order of their addresses in the line
  for (raft::NoteField& field : note.fields) {
    whole += "\n" + field.value;
    for (const auto& item : std::views::split(field.value, ','))
      if (const auto found = names_.find({item.begin(), item.end()}); found != names_.end())
        if (servers.empty() || servers.back() != found->second) servers.push_back(found->second);
    line.fields.push_back({std::move(field.key), std::move(field.value)});
  }
  if (note.level == raft::NoteLevel::warn) {
    const bool is_soon = now <= std::exchange(repeats_until_, now + longest_gap);
    if (std::exchange(last_warning_, whole) == whole && is_soon) return;
  }
  if (!servers.empty()) line.fields.push_back({"server", fmt::format("{}", fmt::join(servers, ","))});
  effects.emplace_back(std::move(line));
}

}  // namespace core::server
