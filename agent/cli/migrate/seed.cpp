#include "agent/cli/migrate/seed.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <random>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "agent/cli/files.hpp"
#include "agent/cli/operator/nomad_archive.hpp"
#include "core/base/address.hpp"
#include "core/base/rng.hpp"
#include "core/server/founding/stored_state.hpp"
#include "core/server/start/peers_file.hpp"

namespace agent::cli::migrate {
namespace {

constexpr const char* seeded_marker = "imported";

// The server finds a snapshot, and peers.json if the seed has one, as after an outage.
std::expected<void, std::string> fill_seed_folder(const Seed& seed, const std::filesystem::path& folder) {
  const std::filesystem::path raft = folder / "raft", snapshots = raft / "snapshots";
  std::error_code error;
  std::filesystem::remove_all(folder, error);
  if (!error) std::filesystem::create_directories(snapshots, error);
  if (!error) std::filesystem::permissions(folder, std::filesystem::perms::owner_all, error);
  if (error) return std::unexpected(fmt::format("create {}: {}", folder.string(), error.message()));
  const std::pair<std::filesystem::path, std::string_view> files[] = {{folder / "node-id", seed.server_id},
                                                                      {folder / seeded_marker, ""},
                                                                      {raft / core::server::peers_file, seed.peers},
                                                                      {snapshots / seed.snapshot_name, seed.snapshot}};
  for (const auto& [path, bytes] : files) {
    if (bytes.empty() && path.filename() == core::server::peers_file) continue;
    if (const auto written = write_new_file({}, path, bytes); !written)
      return std::unexpected(fmt::format("write {}: {}", path.string(), written.error()));
  }
  for (const std::filesystem::path& one : {snapshots, raft, folder})
    if (auto synced = sync_folder(one); !synced) return synced;
  return {};
}

}  // namespace

std::expected<void, std::string> sync_folder(const std::filesystem::path& folder) {
  const int descriptor = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const bool is_synced = descriptor >= 0 && ::fsync(descriptor) == 0;
  const std::error_code error(errno, std::generic_category());
  if (descriptor >= 0) ::close(descriptor);
  if (!is_synced) return std::unexpected(fmt::format("sync {}: {}", folder.string(), error.message()));
  return {};
}

std::expected<Seed, std::string> make_seed(Call& call, const SeedOptions& options) {
  if (!core::Address::parse(options.rpc_address))
    return std::unexpected(
        fmt::format("the server's RPC address: found {}, expected IP:PORT", quoted(options.rpc_address)));
  const auto files = open_nomad_archive(call, options.archive_path);
  if (!files) return std::unexpected(files.error());
  auto imported = convert_nomad_archive(call, *files, options.leave_behind, options.keys);
  if (!imported) return std::unexpected(imported.error());
  if (std::string why = refusal_of_region(imported->state, options.region); !why.empty())
    return std::unexpected(std::move(why));

  Seed seed = seed_of(imported->state, options.rpc_address);
  seed.notes = std::move(imported->notes);
  return seed;
}

Seed seed_of(const core::state::State& state, const std::string& rpc_address) {
  std::random_device entropy;
  const std::uint64_t high = entropy();
  Seed seed;
  seed.server_id = core::Rng(high << 32U | entropy()).uuid();
  seed.peers = pretty(boost::json::array{Json(boost::json::object{{"id", seed.server_id}, {"address", rpc_address}})});
  auto [name, bytes] = core::server::first_snapshot(state, seed.server_id, rpc_address);
  seed.snapshot_name = std::move(name);
  seed.snapshot = std::move(bytes);
  return seed;
}

std::expected<void, std::string> write_seed(const Seed& seed, const std::string& server_dir) {
  const std::filesystem::path folder = server_dir, fresh = server_dir + ".seed";
  std::error_code error;
  if (!std::filesystem::exists(folder / seeded_marker, error)) {
    if (auto filled = fill_seed_folder(seed, fresh); !filled) return filled;
    std::filesystem::rename(fresh, folder, error);  // this replaces only an empty folder
  }
  if (!error) return sync_folder(folder / "..");
  const std::string why = fmt::format("cannot create {}: {}", server_dir, error.message());
  std::filesystem::remove_all(fresh, error);
  return std::unexpected(why);
}

}  // namespace agent::cli::migrate
