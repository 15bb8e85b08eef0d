#include "core/state/staged_restore.hpp"

#include <memory>
#include <utility>

namespace core::state {

void StagedRestore::add(const RestorePart& part) {
  for (const SnapshotEntry& entry : part.entries) {
    if (base::holds_alternative<RestorePartRecord>(entry.record)) error_ = "a restore cannot contain another";
    if (!error_.empty()) return;
    if (auto added = restore_.add_owned(entry.record); !added) error_ = std::move(added.error());
    if (restore_.index() >= part.new_index) error_ = "the snapshot index is too large";
  }
}

std::expected<Tables, std::string> StagedRestore::tables() const {
  return error_.empty() ? restore_.tables_so_far() : std::unexpected(error_);
}

Ref<RestorePart> as_restored(const RestorePart& part) {
  auto out = std::make_shared<RestorePart>(part);
  for (SnapshotEntry& entry : out->entries) entry.record = as_restored_at(part.new_index, entry.record);
  return out;
}

SnapshotEntry as_written(const RestorePart& part, const SnapshotEntry& entry) {
  const auto* const row = base::get_if<AllocRecord>(&entry.record);
  if (part.new_index == 0 || row == nullptr || row->alloc == nullptr || row->alloc->job == nullptr) return entry;
  auto alloc = std::make_shared<model::Allocation>(*row->alloc);
  alloc->job = nullptr;
  return {AllocRecord{std::move(alloc), row->job}};
}

}  // namespace core::state
