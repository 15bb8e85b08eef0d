// Marks job versions as stable, tags them and prunes old ones.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/state/apply.hpp"
#include "core/state/watch.hpp"

namespace core::state {
namespace {

constexpr std::size_t tracked_versions = 6;

bool is_kept(const model::Job& version) { return version.version_tag && version.version_tag->kept; }

}  // namespace

// Drops the job's oldest version if it has too many. If that is the latest stable version, it is kept for reverts and
// the next oldest is dropped. Tagged versions are kept and do not count toward the limit. Updates that never started
// count apart, so that they displace no version that ran.
void Apply::drop_oldest_version(const std::string& key) {
  std::vector<Ref<model::Job>> newest_first;
  std::vector<Ref<model::Job>> unapplied;
  for_each_prefixed(tables_.rows<JobVersions>(), pair_key(key, ""), [&](const auto& row) {
    if (!is_kept(*row.value)) (row.value->is_unapplied_update() ? unapplied : newest_first).push_back(row.value);
    return true;
  });
  const auto drop = [&](const model::Job& job) {
    const std::string version = version_key(key, job.version);
    tables_.erase<JobVersions>(version);
    drop_source(version);
  };
  if (unapplied.size() > tracked_versions) drop(*unapplied.back());
  if (newest_first.size() <= tracked_versions) return;
  std::size_t newest_stable = 0;
  while (newest_stable < newest_first.size() && !newest_first[newest_stable]->stable) ++newest_stable;
  const std::size_t gone = newest_stable == tracked_versions ? tracked_versions - 1 : tracked_versions;
  drop(*newest_first[gone]);
}

std::uint64_t Apply::next_version(const std::string& key) const {
  const auto* const current = tables_.rows<Jobs>().find(key);
  if (current == nullptr) return 0;
  std::uint64_t newest = current->value->version;
  for_each_prefixed(tables_.rows<JobVersions>(), pair_key(key, ""), [&](const auto& row) {
    if (row.value->is_unapplied_update()) newest = std::max(newest, row.value->version);
    return false;
  });
  return newest + 1;
}

void Apply::store_version(const Ref<model::Job>& version) {
  tables_.put<JobVersions>(version);
  touch_table(Table::job_versions);
  touch(watch::job_versions(version->namespace_, version->id));
  drop_oldest_version(Jobs::key(*version));
}

void Apply::keep_source(const model::Job& job, const Ref<model::JobSource>& given) {
  if (given != nullptr) keep_source_of(*tables_.rows<Jobs>().find(job_key(job.namespace_, job.id))->value, given);
}

// A version keeps the first source that it was registered with.
void Apply::keep_source_of(const model::Job& stored, const Ref<model::JobSource>& given) {
  if (given == nullptr) return;
  model::JobSource source = *given;
  source.namespace_ = stored.namespace_;
  source.job_id = stored.id;
  source.version = stored.version;
  source.job_modify_index = index_;
  const std::string key = JobSources::key(source);
  if (tables_.rows<JobSources>().contains(key)) return;
  tables_.put<JobSources>(std::make_shared<const model::JobSource>(std::move(source)));
  touch_table(Table::job_sources);
  touch(watch::row<JobSources>(key));
}

void Apply::drop_source(const std::string& version) {
  if (!tables_.rows<JobSources>().contains(version)) return;
  tables_.erase<JobSources>(version);
  touch_table(Table::job_sources);
  touch(watch::row<JobSources>(version));
}

// Applies `change` to a job version, which must exist. If it is the current version, the job's own row changes too.
void Apply::change_version(const std::string& key, std::uint64_t version,
                           const std::function<void(model::Job&)>& change) {
  model::Job job = *tables_.rows<JobVersions>().find(version_key(key, version))->value;
  change(job);
  job.modify_index = index_;
  const auto* current = tables_.rows<Jobs>().find(key);
  const bool is_current = current != nullptr && current->value->version == version;
  if (is_current) job.status = current->value->status;
  const auto stored = std::make_shared<const model::Job>(std::move(job));
  tables_.put<JobVersions>(stored);
  touch_table(Table::job_versions);
  touch(watch::job_versions(stored->namespace_, stored->id));
  if (is_current) put_job(stored);
}

void Apply::set_stability(const std::string& namespace_, const std::string& job_id, std::uint64_t version,
                          bool stable) {
  const std::string key = job_key(namespace_, job_id);
  const auto* row = tables_.rows<JobVersions>().find(version_key(key, version));
  if (row != nullptr && row->value->stable != stable)
    change_version(key, version, [stable](model::Job& job) { job.stable = stable; });
}

Apply::Error Apply::on(const SetJobStability& command) {
  const std::string key = job_key(command.namespace_, command.job_id);
  if (!tables_.rows<JobVersions>().contains(version_key(key, command.version)))
    return fmt::format("job \"{}\" at version {} not found", command.job_id, command.version);
  set_stability(command.namespace_, command.job_id, command.version, command.stable);
  return {};
}

Apply::Error Apply::on(const TagJobVersion& command) {
  const std::string key = job_key(command.namespace_, command.job_id);
  if (!tables_.rows<JobVersions>().contains(version_key(key, command.version)))
    return fmt::format("job \"{}\" version {} not found", command.job_id, command.version);
  Error error;
  for_each_prefixed(tables_.rows<JobVersions>(), pair_key(key, ""), [&](const auto& row) {
    const model::Job& other = *row.value;
    if (command.tag && other.version_tag && other.version_tag->name == command.tag->name &&
        other.version != command.version)
      error = fmt::format("tag \"{}\" already exists on a different version of job \"{}\"", command.tag->name,
                          command.job_id);
    return error.empty();
  });
  if (!error.empty()) return error;
  change_version(key, command.version, [&command](model::Job& job) {
    job.version_tag = command.tag;
    if (job.version_tag) job.version_tag->kept = true;
  });
  if (!command.tag) drop_oldest_version(key);
  return {};
}

}  // namespace core::state
