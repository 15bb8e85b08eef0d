#include "core/adoption/marker.hpp"

#include <array>
#include <charconv>

#include <fmt/format.h>

#include "core/describe/hash.hpp"

namespace core::adoption {
namespace {

constexpr std::array<std::string_view, 4> stage_names{"recording ", "stopping ", "done ", "undoing "};

}  // namespace

std::uint64_t hash_of_state(std::string_view state_db) {
  describe::Hasher hasher;
  hasher.add(state_db);
  return hasher.value();
}

std::string format_marker(const Marker& marker) {
  return fmt::format("{}{}\n", stage_names.at(static_cast<std::size_t>(marker.stage)), marker.state_hash);
}

std::optional<Marker> parse_marker(std::string_view text) {
  for (std::size_t stage = 0; stage < stage_names.size(); ++stage) {
    if (!text.starts_with(stage_names[stage])) continue;
    Marker out{static_cast<Stage>(stage)};
    std::from_chars(text.data() + stage_names[stage].size(), text.data() + text.size(), out.state_hash);
    if (format_marker(out) == text) return out;
  }
  return std::nullopt;
}

std::string refusal_to_start(const Contents& contents, const std::string& data_dir, const std::string& state_dir) {
  constexpr std::string_view command = "nomad operator migrate adopt";
  if (contents.marker && contents.marker->stage == Stage::undoing)
    return fmt::format("{} is being given back to HashiCorp's Nomad. Run \"{} -undo\" to finish", data_dir, command);
  if (contents.has_nomad_run_since())
    return fmt::format(
        "HashiCorp's Nomad has run on {} since it was adopted, so this agent's records of its tasks are outdated. Run "
        "\"{} -undo\", and adopt the machine again",
        data_dir, command);
  if (contents.marker && contents.marker->stage != Stage::done)
    return fmt::format("the adoption of {} is not finished. Run \"{}\" again", data_dir, command);
  if (contents.marker) return "";
  if (contents.has_nomad_client)
    return fmt::format(
        "{}/state.db was written by a HashiCorp Nomad client, whose tasks may still be running. Run \"{}\" to take "
        "them over, or drain the node and start this agent with an empty data_dir",
        state_dir, command);
  if (contents.has_nomad_server)
    return fmt::format(
        "{}/server/raft/raft.db is the state of a server of HashiCorp's Nomad. Run \"{}\" to take this machine over, "
        "or "
        "start this agent with an empty data_dir",
        data_dir, command);
  return "";
}

}  // namespace core::adoption
