#include "agent/daemon/data_folders.hpp"

#include <cerrno>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>

#include "core/client/store.hpp"
#include "io-real/host/system/files.hpp"

namespace agent::daemon {
namespace {

constexpr std::size_t max_state_file_bytes = std::size_t{1} << 30;

bool is_there(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

// Nomad keeps its log in `raft.db`, or in a `wal` of its own format. Our earlier releases started beside a `raft.db`.
bool has_nomad_log(const std::string& server) {
  return is_there(server + "/raft/wal/wal-meta.db") ||
         (is_there(server + "/raft/raft.db") && io_real::host::paths_in(server + "/raft/wal").empty());
}

bool has_no_own_records(const std::string& records) {
  core::world::DirectoryRead read;
  read.files.push_back({"state.db", ""});
  for (const std::filesystem::path& path : io_real::host::paths_in(records))
    if (path.filename() != "state.db")
      read.files.push_back({path.filename(), io_real::host::read_small_file(path).value_or("")});
  return core::client::load_state(read).is_foreign;
}

std::expected<std::optional<std::string>, std::string> read_if_there(const std::string& path) {
  if (!is_there(path)) return std::nullopt;
  auto bytes = io_real::host::read_small_file(path, max_state_file_bytes);
  if (!bytes) return std::unexpected(io_real::host::errno_text("read " + path, errno));
  return bytes;
}

}  // namespace

core::adoption::Folders folders_of(const config::AgentConfig& config) {
  const auto folder = [&](const std::string& set, const char* usual) {
    return set.empty() ? (std::filesystem::path(config.data_dir) / usual).string() : set;
  };
  return {config.data_dir, folder(config.client.state_dir, "client"), folder(config.client.alloc_dir, "alloc")};
}

std::expected<core::adoption::Contents, std::string> read_contents(const core::adoption::Folders& folders) {
  core::adoption::Contents out;
  const std::string marker_path = folders.data + '/' + core::adoption::marker_file;
  const auto marker = read_if_there(marker_path);
  if (!marker) return std::unexpected(marker.error());
  if (*marker) out.marker = core::adoption::parse_marker(**marker);
  if (*marker && !out.marker) return std::unexpected(marker_path + " is damaged");
  auto state = read_if_there(folders.state_db());
  out.is_state_aside =
      state && (!*state || **state == core::adoption::guard_text) && is_there(folders.state_db_aside());
  if (out.is_state_aside) state = read_if_there(folders.state_db_aside());
  if (!state) return std::unexpected(state.error());
  if (*state) out.state_hash = core::adoption::hash_of_state(**state);
  out.has_nomad_client = *state && !out.marker && has_no_own_records(folders.records());
  out.has_nomad_server = has_nomad_log(folders.server());
  return out;
}

std::string refusal_of_folders(const config::AgentConfig& config) {
  if (config.data_dir.empty()) return "";
  const core::adoption::Folders folders = folders_of(config);
  auto contents = read_contents(folders);
  if (!contents) return std::move(contents.error());
  if (!config.client.enabled) contents->has_nomad_client = false;
  if (!config.server.enabled) contents->has_nomad_server = false;
  return core::adoption::refusal_to_start(*contents, folders.data, folders.state);
}

}  // namespace agent::daemon
