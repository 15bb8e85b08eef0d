#include "core/state/packed_job.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/describe/compare.hpp"
#include "core/model/packing.hpp"

namespace core::state {
namespace {

template <class T>
std::shared_ptr<T> unpack_row(std::string_view bytes) {
  auto row = std::make_shared<T>();
  model::unpack(bytes, describe::type_of<T>(), row.get());
  return row;
}

// Whether the only version of a job that never ran is the job's row as it was before it died.
bool has_implied_version(const JobRows& rows) {
  if (!rows.allocs.empty() || rows.versions.size() != 1) return false;
  const model::Job& version = *rows.versions.front();
  const auto is_same = [&](const describe::Field& field) {
    const void* const own = field.in(&version);
    return own == &version.status || own == &version.modify_index ||
           describe::compare(field.type(), own, field.in(rows.job.get())) == 0;
  };
  return version.status == model::JobStatus::pending && version.modify_index == version.job_modify_index &&
         std::ranges::all_of(describe::type_of<model::Job>().fields, is_same);
}

}  // namespace

bool has_ended(const model::Job& dead_job) { return dead_job.stop || dead_job.runs_to_completion(); }

PackedJob::PackedJob(const JobRows& rows) : job_modify_index_(rows.job->modify_index) {
  check(rows.job->status == model::JobStatus::dead, "only dead jobs are packed");
  if (has_implied_version(rows))
    ends_.push_back(0);  // an empty row
  else
    for (const auto& version : rows.versions) add_job(*version);
  versions_ = static_cast<std::uint32_t>(ends_.size());
  if (has_ended(*rows.job) && !rows.allocs.empty()) {
    model::Job as_registered = *rows.job;
    if (!rows.versions.empty()) {
      as_registered.status = rows.versions.front()->status;
      as_registered.modify_index = rows.versions.front()->modify_index;
    }
    job_row_ = static_cast<std::uint32_t>(add_job(as_registered));
  } else {
    kept_job_ = rows.job;
  }
  std::vector<std::size_t> job_numbers;  // each allocation's job row plus 1, or 0 if it has no job
  for (std::size_t i = 0; i < rows.allocs.size(); ++i) {
    const auto& job = rows.allocs[i]->job;
    if (i > 0 && job == rows.allocs[i - 1]->job)
      job_numbers.push_back(job_numbers.back());
    else
      job_numbers.push_back(job != nullptr ? add_job(*job) + 1 : 0);
  }
  first_eval_ = static_cast<std::uint32_t>(ends_.size());
  for (const auto& eval : rows.evals) {
    model::pack(bytes_, describe::type_of<model::Evaluation>(), eval.get());
    ends_.push_back(bytes_.size());
  }
  first_alloc_ = static_cast<std::uint32_t>(ends_.size());
  for (std::size_t i = 0; i < rows.allocs.size(); ++i) {
    model::pack_number(bytes_, job_numbers[i]);
    model::pack(bytes_, describe::type_of<model::Allocation>(), rows.allocs[i].get(), &rows.allocs[i]->job);
    ends_.push_back(bytes_.size());
  }
  bytes_.shrink_to_fit();
  ends_.shrink_to_fit();
}

// Returns the job's row, reusing an equal row if there is one.
std::size_t PackedJob::add_job(const model::Job& job) {
  const std::size_t begin = bytes_.size();
  model::pack(bytes_, describe::type_of<model::Job>(), &job);
  for (std::size_t row = 0; row < ends_.size(); ++row) {
    if (bytes_of(row) != std::string_view(bytes_).substr(begin)) continue;
    bytes_.resize(begin);
    return row;
  }
  ends_.push_back(bytes_.size());
  return ends_.size() - 1;
}

std::string_view PackedJob::bytes_of(std::size_t row) const {
  const std::size_t begin = row == 0 ? 0 : ends_[row - 1];
  return std::string_view(bytes_).substr(begin, ends_[row] - begin);
}

void PackedJob::prefetch_end() const {
  constexpr std::size_t line_bytes = 64;
  __builtin_prefetch(ends_.data());
  for (std::size_t back = 0; back <= std::min(bytes_.size(), 3 * line_bytes); back += line_bytes)
    __builtin_prefetch(bytes_.data() + bytes_.size() - back);
}

Ref<model::Job> PackedJob::job() const {
  if (kept_job_ != nullptr) return kept_job_;
  const auto job = unpack_row<model::Job>(bytes_of(job_row_));
  job->status = model::JobStatus::dead;
  job->modify_index = job_modify_index_;
  return job;
}

Ref<model::Job> PackedJob::job_at(std::size_t row) const {
  if (!bytes_of(row).empty()) return unpack_row<model::Job>(bytes_of(row));
  const auto implied = std::make_shared<model::Job>(*kept_job_);
  implied->status = model::JobStatus::pending;
  implied->modify_index = implied->job_modify_index;
  return implied;
}

Ref<model::Evaluation> PackedJob::eval_at(std::size_t row) const {
  return unpack_row<model::Evaluation>(bytes_of(row));
}

std::shared_ptr<model::Allocation> PackedJob::alloc_at(std::size_t row) const {
  std::string_view bytes = bytes_of(row);
  model::unpack_number(bytes);
  return unpack_row<model::Allocation>(bytes);
}

std::optional<std::size_t> PackedJob::job_of_alloc(std::size_t row) const {
  std::string_view bytes = bytes_of(row);
  const std::uint64_t number = model::unpack_number(bytes);
  return number == 0 ? std::nullopt : std::optional<std::size_t>(number - 1);
}

JobRows PackedJob::unpack_all() const {
  JobRows rows{job(), {}, {}, {}};
  std::vector<Ref<model::Job>> jobs;
  for (std::size_t row = 0; row < first_eval_; ++row) jobs.push_back(job_at(row));
  rows.versions.assign(jobs.begin(), jobs.begin() + versions_);
  for (std::size_t row = first_eval_; row < first_alloc_; ++row) rows.evals.push_back(eval_at(row));
  for (std::size_t row = first_alloc_; row < ends_.size(); ++row) {
    auto alloc = alloc_at(row);
    if (const auto job_row = job_of_alloc(row)) alloc->job = jobs[*job_row];
    rows.allocs.push_back(std::move(alloc));
  }
  return rows;
}

}  // namespace core::state
