#include "core/scheduler/repair_versions.hpp"

#include "core/scheduler/job_diff.hpp"

namespace core::scheduler {

RepairVersions::RepairVersions(const state::State& snapshot, const model::Job& job, const model::TaskGroup& group,
                               const Rollout& rollout, const Rollout::Part& part, const Instances& instances,
                               const std::set<std::int32_t>& outdated, const std::vector<Claim>& vacated)
    : job_(job),
      group_(group),
      outdated_(outdated),
      held_(rollout.governs(group) && !rollout.goes_on(part)),
      canarying_(part.canarying()),
      failed_(rollout.has_failed()) {
  if (!held_) return;
  for (const Claim& claim : vacated) vacated_.insert(claim.index);
  for (const auto& [index, holder] : instances.holders()) consider(of_replacement(index, holder));
  if (previous_ != nullptr || (!canarying_ && !instances.holders().empty())) return;
  for (const Claim& claim : vacated) consider(claim.alloc->job);
  if (previous_ != nullptr && previous_->version == job.version) previous_ = nullptr;
  if (previous_ != nullptr || !canarying_) return;
  snapshot.job_versions(job.namespace_, job.id, [&](const state::Ref<model::Job>& version) {
    if (version->stable && version->version != job.version) consider(version);
    return previous_ == nullptr;
  });
}

void RepairVersions::consider(const Repair::Version& version) {
  if (version == nullptr || version->create_index != job_.create_index) return;
  if (version->find_group(group_.name) == nullptr) return;
  if (previous_ == nullptr || previous_->version < version->version) previous_ = version;
}

Repair::Version RepairVersions::of_replacement(std::int32_t index, const Claim& holder) const {
  const model::Allocation& alloc = *holder.alloc;
  const bool keeps_its_version = held_ && is_older(alloc, job_) && (canarying_ || outdated_.contains(index));
  if (!keeps_its_version || alloc.job == nullptr || alloc.job->find_group(group_.name) == nullptr) return nullptr;
  return alloc.job;
}

std::optional<Repair::Version> RepairVersions::of_empty(std::int32_t index) const {
  if (!held_) return Repair::Version();
  if (canarying_ && previous_ == nullptr) return std::nullopt;
  const bool existed = vacated_.contains(index) ||
                       (previous_ != nullptr && index < previous_->find_group(group_.name)->count.value_or(1));
  // A failed deployment never resumes, so there is nothing to wait for.
  if (!existed && !failed_) return std::nullopt;
  return previous_;
}

}  // namespace core::scheduler
