#include "core/server/archive/archive.hpp"

#include <utility>

#include "core/base/check.hpp"
#include "core/server/archive/archive_files.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/server/requests/row_limits.hpp"
#include "core/state/limits.hpp"
#include "core/storage/snapshots.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::server {
namespace {

constexpr std::size_t chunk_bytes = 256 << 10;

}  // namespace

std::expected<std::string, std::string> pack_archive(const raft::Snapshot& snapshot, WallTime made, std::size_t most) {
  if (const std::uint64_t bytes = snapshot.bytes(); bytes > most)
    return std::unexpected(too_large_to_save(bytes, most));
  std::string state = storage::encode_header(snapshot);
  for (const raft::Payload& chunk : snapshot.chunks) state += *chunk;
  return pack_files(snapshot.meta.index.value, snapshot.meta.term.value, std::move(state),
                    {{"Format", "nomad-cpp"}, {"FormatVersion", storage::version_of(snapshot)}}, made, most);
}

std::expected<Archive, std::string> open_archive(std::string_view bytes) {
  const auto archive = VerifiedArchive::verify(bytes);
  return archive ? archive->open() : std::unexpected(archive.error());
}

void SaveArchive::run() {
  BuildSnapshot build(std::move(state_), std::move(meta_), chunk_bytes, {.compressed = true}, nullptr, unknown_origin);
  build.run();
  packed_ = build.error().empty() ? pack_archive(*build.take(), made_) : std::unexpected(build.error());
}

void OpenArchive::run() {
  auto archive = open_archive(*bytes_);
  if (!archive) {
    commands_ = std::unexpected(archive.error());
    return;
  }
  // Restored here first, for once its first part is in the log there is no way back.
  if (auto state = open_snapshot(archive->snapshot, known_level_); !state) {
    commands_ = std::unexpected("state.bin: " + state.error());
    return;
  }
  Commands commands;
  state::RestoreSnapshot part{.restore_id = restore_id_, .part = 0, .last = false, .entries = {}, .time = now_};
  std::size_t held = 0;
  const auto close = [&](bool last) {
    part.last = last;
    commands.push_back(std::make_shared<const state::Command>(part));
    part.entries.clear();
    ++part.part;
    held = 0;
  };
  const auto read =
      for_each_record(archive->snapshot, [&](state::SnapshotEntry entry, std::size_t bytes) -> std::string {
        // It would fit no entry of the log.
        if (auto* row = base::get_if<state::ScalingEventsRecord>(&entry.record); row && bytes > state::max_row_bytes) {
          row->events = std::make_shared<const model::JobScalingEvents>(shortened(*row->events));
          bytes = state::max_row_bytes;
        }
        // A compressed snapshot leaves out repeated resources, but the log holds them.
        if (base::holds_alternative<state::AllocRecord>(entry.record)) bytes = wire::protobuf::encode(entry).size();
        if (held > 0 && held + bytes > part_bytes_) close(false);
        part.entries.push_back(std::move(entry));
        held += bytes;
        return "";
      });
  check(read.has_value(), "a verified snapshot can be decoded again");
  close(true);
  commands_ = std::move(commands);
}

}  // namespace core::server
