#include "core/state/dump.hpp"

#include <algorithm>
#include <concepts>
#include <memory>

#include "core/describe/compare.hpp"
#include "core/state/staged_restore.hpp"

namespace core::state {

void State::dump(const std::function<bool(const Record&)>& visit) const {
  bool goes_on = true;
  Dump(*this).resume([&](const Record& record) { return goes_on = goes_on && visit(record); });
}

bool Dump::passed(const std::string& key) {
  if (is_paused_) from_ = key + '\0';
  return !is_paused_;
}

bool Dump::step(base::FunctionRef<bool()> run) {
  if (step_++ < steps_done_) return true;
  if (is_paused_ || !run()) return false;
  ++steps_done_;
  from_.clear();
  return true;
}

bool Dump::head() {
  constexpr std::size_t table_count_without_services = 9;
  SnapshotHead record{state_.index_, {}, state_.cluster_id(), state_.ahead_};
  for (std::size_t table = 0; table < table_count; ++table)
    record.table_indexes.push_back(state_.table_index(static_cast<Table>(table)));
  // Servers that do not know the table refuse more indexes than they have tables.
  while (record.table_indexes.size() > table_count_without_services && record.table_indexes.back() == 0)
    record.table_indexes.pop_back();
  if (state_.level_.level > 1) emit(state_.level_);
  emit(record);
  return true;
}

template <class Of>
bool Dump::rows() {
  const Tables& tables = state_.tables_;
  const auto dump_hot = [&](const auto& entry) {
    emit(typename Of::Record{entry.value.value});
    return passed(entry.key);
  };
  const auto dump_with = [&](const auto& cold_rows, const auto& dump_cold) {
    const auto visit_cold = [&](const auto& entry) {
      dump_cold(entry.value);
      return passed(entry.key);
    };
    return for_each_of_both(tables.rows<Of>(), cold_rows, "", dump_hot, visit_cold, from_);
  };
  if constexpr (std::same_as<Of, Jobs>) {
    return dump_with(tables.cold().jobs(), [&](const Ref<PackedJob>& cold) { emit(JobRecord{cold->job()}); });
  } else if constexpr (std::same_as<Of, JobVersions>) {
    return dump_with(tables.cold().jobs(), [&](const Ref<PackedJob>& cold) {
      for (auto [row, end] = cold->versions(); row < end; ++row) emit(JobVersionRecord{cold->job_at(row)});
    });
  } else if constexpr (std::same_as<Of, Evals>) {
    return dump_with(tables.cold().evals(),
                     [&](const PackedRow& cold) { emit(EvalRecord{cold.job->eval_at(cold.row)}); });
  } else {
    for (auto it = tables.rows<Of>().lower_bound(from_); !it.at_end(); ++it)
      if (!dump_hot(*it)) return false;
    return true;
  }
}

// Jobs are compared by content, not by address: a job that was decoded twice is still one.
std::uint64_t Dump::job_number(const Tables::AllocRow& row) {
  auto& same_hash = jobs_by_hash_[row.job_hash];
  for (const auto& [job, number] : same_hash)
    if (job == row.value->job || describe::equal(*job, *row.value->job)) return number;
  emit(EmbeddedJob{row.value->job});
  return same_hash.emplace_back(row.value->job, ++jobs_).second;
}

// A cold job has each of its versions once.
std::uint64_t Dump::job_number(const PackedJob& packed, std::size_t row) {
  const auto [known, is_new] = cold_jobs_.try_emplace({&packed, row}, jobs_ + 1);
  if (!is_new) return known->second;
  emit(EmbeddedJob{packed.job_at(row)});
  return ++jobs_;
}

std::vector<std::string> Dump::jobs_with_allocs() const {
  std::vector<std::string> keys;
  const model::Allocation* last = nullptr;
  for_each_prefixed(state_.tables_.allocs_by_job(), "", [&](const Ref<model::Allocation>& alloc) {
    if (last == nullptr || last->job_id != alloc->job_id || last->namespace_ != alloc->namespace_)
      keys.push_back(job_key(alloc->namespace_, alloc->job_id));
    last = alloc.get();
    return true;
  });
  const auto hot = std::ssize(keys);
  for (auto cold = state_.tables_.cold().jobs().begin(); !cold.at_end(); ++cold)
    if (cold->value->allocs().begin != cold->value->allocs().end) keys.push_back(cold->key);
  std::ranges::inplace_merge(keys, keys.begin() + hot);
  keys.erase(std::ranges::unique(keys).begin(), keys.end());
  return keys;
}

void Dump::cold_allocs(const PackedJob& packed) {
  for (auto [row, end] = packed.allocs(); row < end; ++row) {
    const auto job_row = packed.job_of_alloc(row);
    const std::uint64_t job = job_row ? job_number(packed, *job_row) : 0;
    emit(AllocRecord{packed.alloc_at(row), job});
  }
}

bool Dump::hot_allocs(const std::string& job_key) {
  std::size_t seen = 0;
  bool is_whole = true;
  const model::Job* numbered = nullptr;
  std::uint64_t number = 0;
  state_.tables_.allocs_by_job().for_each(job_key, [&](const AllocIndex::Entry& entry) {
    if (seen++ < allocs_done_) return true;
    is_whole = !is_paused_;
    if (is_paused_) return false;
    auto alloc = std::make_shared<model::Allocation>(*entry.alloc);
    if (const Ref<model::Job> job = std::exchange(alloc->job, nullptr); job.get() != numbered) {
      numbered = job.get();
      number = job == nullptr ? 0 : job_number(*state_.tables_.allocs().find(alloc->id));
    }
    emit(AllocRecord{std::move(alloc), number});
    ++allocs_done_;
    return true;
  });
  return is_whole;
}

// A job's allocations are alike. Side by side they compress well, and a restore finds their totals in the cache.
bool Dump::allocs() {
  if (alloc_jobs_.empty()) alloc_jobs_ = jobs_with_allocs();
  for (; alloc_jobs_done_ < alloc_jobs_.size(); ++alloc_jobs_done_, allocs_done_ = 0) {
    const std::string& key = alloc_jobs_[alloc_jobs_done_];
    if (is_paused_ || !hot_allocs(key)) return false;
    if (const auto* const cold = state_.tables_.cold().jobs().find(key)) cold_allocs(**cold);
  }
  return true;
}

bool Dump::tail() {
  if (state_.autopilot() != nullptr) emit(AutopilotRecord{state_.autopilot()});
  for (const Ref<RestorePart>& part : state_.tables_.restore_parts()) {
    emit(RestorePartRecord{part->restore_id, part->entries.size(), part->new_index});
    for (const SnapshotEntry& entry : part->entries) emit(as_written(*part, entry).record);
  }
  return true;
}

bool Dump::resume(Visit visit) {
  visit_ = &visit;
  is_paused_ = false;
  step_ = 0;
  const bool is_done = step([this] { return head(); }) &&
                       PlainTables::for_each([this]<class Of>(Of) { return step([this] { return rows<Of>(); }); }) &&
                       step([this] { return allocs(); }) && step([this] { return tail(); });
  visit_ = nullptr;
  return is_done;
}

}  // namespace core::state
