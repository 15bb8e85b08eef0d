#include "core/server/consensus/entries.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "core/server/consensus/compression.hpp"
#include "core/state/limits.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::server {
namespace {

using wire::protobuf::Newer;

constexpr std::size_t compressed_from = 16 << 10;
// A compressed entry prevents a downgrade. That is worth it only for a plan or report with hundreds of allocations.
constexpr std::size_t first_compressed_from = 512 << 10;

bool is_worth_compressing(const state::Command& command, std::size_t bytes, std::uint32_t level_in_use) {
  if (bytes > state::max_entry_bytes) return false;  // Raft refuses it
  if (level_in_use >= level_of_compression) return bytes >= compressed_from;
  return bytes >= first_compressed_from && (base::holds_alternative<state::ApplyPlanResult>(command) ||
                                            base::holds_alternative<state::UpdateAllocsFromClient>(command));
}

// Whether a user supplied the field. A job always counts as user data. Agent bookkeeping never does, even inside a
// user's command.
bool is_user_data(const Newer& newer, Wish wish) {
  // The scaling event and the job source are only informational.
  if (newer.path == "register_job.scaling" || newer.path == "register_job.source") return false;
  // These fields only repeat, at apply time, checks that the leader has already made.
  if (newer.path == "register_job.once_per_token" || newer.path == "delete_evals.chosen_at_index" ||
      newer.path == "update_deployment.only_if_current")
    return false;
  if (newer.path == "delete_evals.keeps_claims") return false;  // `system gc` must work during an upgrade
  for (auto message = newer.within.rbegin(); message != newer.within.rend(); ++message) {
    if (*message == "nomad.model.Job") return true;
    if (*message == "nomad.model.Evaluation" || *message == "nomad.model.Allocation" || *message == "nomad.model.Node")
      return false;
  }
  return wish == Wish::of_a_user;
}

// Strips the command name: "register_job.job.task_groups[0].count" becomes "job.task_groups[0].count".
std::string in_the_command(const std::string& path) {
  const auto dot = path.find('.');
  return dot == std::string::npos ? path : path.substr(dot + 1);
}

raft::Payload in_a_newer_entry(std::string bytes, std::uint8_t level, const std::string& version, bool is_compressed) {
  std::string payload = wire::protobuf::encode(state::NewerEntry{level, version, {std::move(bytes)}, is_compressed});
  payload.shrink_to_fit();  // the Raft log keeps these bytes in memory
  return std::make_shared<const std::string>(std::move(payload));
}

std::expected<DecodedCommand, Unreadable> decode_bytes(std::string_view bytes) {
  // Initialize the entry with a command that is cheap to construct, because decoding overwrites it.
  auto decoded = std::make_shared<state::LogEntry>(state::Command(state::DeleteEvals{}));
  const auto read = wire::protobuf::codec_of<state::LogEntry>().decode(bytes, decoded.get());
  if (!read) return std::unexpected(Unreadable{read.error().text()});
  if (auto* const plan = base::get_if<state::ApplyPlanResult>(&decoded->command))
    for (model::Allocation& placed : plan->placements) placed.allocated_resources.share();
  return DecodedCommand{{decoded, &decoded->command}, {}, bytes.size()};
}

}  // namespace

std::expected<EncodedCommand, std::string> encode_command(const state::LogEntry& entry, std::uint32_t known, Wish wish,
                                                          const std::string& version, std::uint32_t level_in_use) {
  const auto& codec = wire::protobuf::codec_of<state::LogEntry>();
  EncodedCommand out;
  std::string bytes;
  std::uint8_t level = codec.append(bytes, &entry);
  if (level > known) {
    for (const Newer& newer : wire::protobuf::newer_than(static_cast<std::uint8_t>(known), entry)) {
      if (!newer.can_be_left_out || is_user_data(newer, wish)) return std::unexpected(in_the_command(newer.path));
      out.left_out.push_back(in_the_command(newer.path));
    }
    bytes.clear();
    level = codec.append(bytes, &entry, 0, static_cast<std::uint8_t>(known));
  }
  out.plain_bytes = bytes.size();
  const bool compresses =
      known >= level_of_compression && is_worth_compressing(entry.command, bytes.size(), level_in_use);
  if (compresses) {
    bytes = compressed(bytes);
    level = std::max<std::uint8_t>(level, level_of_compression);
  }
  if (level == 1) {
    bytes.shrink_to_fit();
    out.payload = std::make_shared<const std::string>(std::move(bytes));
  } else {
    out.kind = raft::EntryKind::newer_command;
    out.payload = in_a_newer_entry(std::move(bytes), level, version, compresses);
  }
  return out;
}

std::expected<DecodedCommand, Unreadable> decode_command(const raft::Entry& entry, std::uint32_t known) {
  known = known_level(known);
  if (entry.kind == raft::EntryKind::command) return decode_bytes(entry.bytes());
  const auto newer = wire::protobuf::decode<state::NewerEntry>(entry.bytes());
  if (!newer) return std::unexpected(Unreadable{newer.error().text()});
  state::SnapshotLevel level{newer->level, newer->version};
  if (newer->level > known) return std::unexpected(Unreadable{level_needed(level, known), true});
  std::optional<std::string> plain;
  if (newer->compressed) plain = decompressed(newer->entry.data, state::max_entry_bytes);
  if (newer->compressed && !plain) return std::unexpected(Unreadable{"the entry cannot be decompressed"});
  auto out = decode_bytes(plain ? *plain : newer->entry.data);
  if (out) out->level = std::move(level);
  return out;
}

std::uint32_t level_of(const raft::Entry& entry) {
  if (entry.kind != raft::EntryKind::newer_command) return 1;
  const auto newer = wire::protobuf::decode<state::NewerEntry>(entry.bytes());
  return newer ? newer->level : 1;
}

std::uint32_t known_level(std::uint32_t pretended) {
  const std::uint32_t newest = wire::protobuf::newest_level();
  return pretended == 0 ? newest : std::min(pretended, newest);
}

std::string level_needed(const state::SnapshotLevel& needed, std::uint32_t known) {
  return fmt::format(
      "it requires feature level {} (version {}), but this server supports level {}: start that version or a newer one "
      "with the same data directory to continue",
      needed.level, needed.version, known);
}

}  // namespace core::server
