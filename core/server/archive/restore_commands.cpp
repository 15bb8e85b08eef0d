#include "core/server/archive/restore_commands.hpp"

#include <algorithm>
#include "core/base/check.hpp"
#include "core/server/archive/archive_files.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/server/requests/row_limits.hpp"
#include "core/state/limits.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::server {
namespace {

// The time since the snapshot was saved is no time without progress, because the restore discards that progress.
state::Ref<model::Deployment> with_new_progress_deadlines(const model::Deployment& saved, WallTime now) {
  auto out = std::make_shared<model::Deployment>(saved);
  for (auto& [name, group] : out->task_groups)
    if (group.progress_deadline > Duration{}) group.require_progress_by = now + group.progress_deadline;
  return out;
}

}  // namespace

std::expected<void, std::string> RestoreCommands::open(const PackedBytes& packed) {
  // A small restore needs no new feature level, so it does not prevent a downgrade.
  constexpr std::size_t max_parts_at_once = 16;
  // Restored allocations must look newer to their clients than any that is written while the parts are applied.
  constexpr std::uint64_t room_for_other_writes = 10'000'000;
  const auto verified = VerifiedArchive::verify(packed);
  const auto archive = verified ? verified->open() : std::unexpected(verified.error());
  if (!archive) return std::unexpected(archive.error());
  const auto saved = verify_snapshot(archive->snapshot, options_.known_level);
  if (!saved) return std::unexpected("state.bin: " + saved.error());

  is_import_ = archive->snapshot.meta.configuration.contains(imported_server_id);
  part_.restore_id = options_.restore_id;
  part_.time = options_.now;
  if (options_.current_index && saved->plain_bytes > max_parts_at_once * options_.part_bytes)
    part_.new_index = std::max(*options_.current_index + room_for_other_writes, saved->index + 1);
  chunks_.assign(archive->snapshot.chunks.begin(), archive->snapshot.chunks.end());
  reader_ = std::make_unique<RecordReader>(archive->snapshot.meta.index,
                                           [this](state::SnapshotEntry entry, std::size_t bytes) {
                                             add(std::move(entry), bytes);
                                             return std::string();
                                           });
  return {};
}

void RestoreCommands::run() {
  if (const auto archive = std::exchange(archive_, std::nullopt)) {
    if (auto opened = open(*archive); !opened) {
      ready_ = std::unexpected(std::move(opened.error()));
      return;
    }
  }
  for (; ready_->empty() && !chunks_.empty(); chunks_.pop_front())
    check(reader_->add(*chunks_.front(), UINT64_MAX).has_value(), "a verified snapshot can be decoded again");
  if (!chunks_.empty()) return;
  for (const state::SnapshotEntry& entry : jobs_.skip_launches(options_.now))
    append(entry, wire::protobuf::encode(entry).size());
  part_.last = true;
  close_part();
}

void RestoreCommands::add(state::SnapshotEntry entry, std::size_t bytes) {
  if (const auto* const other = base::get_if<state::RestorePartRecord>(&entry.record);
      other != nullptr && to_skip_ == 0)
    to_skip_ = other->entries + 1;
  if (to_skip_ > 0) return static_cast<void>(--to_skip_);
  // It would fit no entry of the log.
  if (auto* row = base::get_if<state::ScalingEventsRecord>(&entry.record);
      row != nullptr && bytes > state::max_row_bytes) {
    row->events = std::make_shared<const model::JobScalingEvents>(shortened(*row->events));
    bytes = state::max_row_bytes;
  }
  if (auto* row = base::get_if<state::DeploymentRecord>(&entry.record); row != nullptr && row->deployment->active())
    row->deployment = with_new_progress_deadlines(*row->deployment, options_.now);
  // A compressed snapshot leaves out repeated resources, but the log holds them.
  if (base::holds_alternative<state::AllocRecord>(entry.record)) bytes = wire::protobuf::encode(entry).size();
  if (!is_import_) jobs_.add(entry.record);
  append(std::move(entry), bytes);
}

void RestoreCommands::append(state::SnapshotEntry entry, std::size_t bytes) {
  if (held_bytes_ > 0 && held_bytes_ + bytes > options_.part_bytes) close_part();
  part_.entries.push_back(std::move(entry));
  held_bytes_ += bytes;
}

void RestoreCommands::close_part() {
  ready_->push_back(std::make_shared<const state::Command>(part_));
  part_.entries.clear();
  ++part_.part;
  held_bytes_ = 0;
}

}  // namespace core::server
