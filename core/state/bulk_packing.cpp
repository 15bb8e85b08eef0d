#include "core/state/bulk_packing.hpp"

#include <memory>
#include <utility>

namespace core::state {

BulkPacking::BulkPacking(const Tables& tables) {
  for (const auto& [key, row] : tables.rows<Jobs>())
    if (row.value->status == model::JobStatus::dead) jobs_.push_back({key});
}

void BulkPacking::pack(const Tables& tables, std::size_t part, std::size_t parts) {
  for (std::size_t at = jobs_.size() * part / parts; at < jobs_.size() * (part + 1) / parts; ++at) {
    Job& job = jobs_[at];
    JobRows rows = tables.rows_to_pack(job.key);
    if (rows.job == nullptr || !ColdTables::can_hold(rows)) continue;
    job.packed = std::make_shared<const PackedJob>(rows);
    job.to_add = {rows.job, {}, rows.evals, rows.allocs};
    job.to_erase = std::move(rows);
  }
}

void BulkPacking::add_cold(Tables& tables) {
  for (Job& job : jobs_)
    if (job.packed != nullptr) tables.add_cold(std::exchange(job.to_add, {}), job.packed);
}

void BulkPacking::erase_hot(Tables& tables) {
  for (Job& job : jobs_)
    if (job.packed != nullptr) tables.erase_packed(std::move(job.to_erase));
}

}  // namespace core::state
