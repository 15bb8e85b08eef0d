// The file `adoption` in the data directory tells how far an adoption has come. An agent starts only if it is finished.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace core::adoption {

inline constexpr const char* marker_file = "adoption";

/// Stands in for files that HashiCorp's Nomad needs, so that it fails to start on an adopted directory. It would
/// otherwise find servers without its allocations, and delete their data.
inline constexpr std::string_view guard_text =
    "This directory was adopted. To start HashiCorp's Nomad on it, first run: nomad operator migrate adopt -undo\n";

enum class Stage {
  recording,  // our records are being written; no process has been touched
  stopping,   // the records are final; Nomad's processes are being stopped
  done,
  undoing,
};

struct Marker {
  Stage stage = Stage::recording;
  std::uint64_t state_hash = 0;  // of `state.db`, which changes whenever Nomad runs
};

std::uint64_t hash_of_state(std::string_view state_db);
std::string format_marker(const Marker& marker);
std::optional<Marker> parse_marker(std::string_view text);

/// What a data directory holds.
struct Contents {
  std::optional<Marker> marker;
  std::optional<std::uint64_t> state_hash;  // unset if there is no `state.db`
  bool has_nomad_client = false;            // `state.db`, and no records of ours
  bool has_nomad_server = false;            // `server` has Nomad's Raft log
  bool is_state_aside = false;              // `state.db` was moved away, and nothing but the guard has replaced it

  bool has_nomad_run_since() const { return marker && state_hash && *state_hash != marker->state_hash; }
};

/// Returns why an agent must not start on this directory, with what to do about it, or "" if it may.
std::string refusal_to_start(const Contents& contents, const std::string& data_dir, const std::string& state_dir);

}  // namespace core::adoption
