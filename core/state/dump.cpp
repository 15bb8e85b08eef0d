#include "core/state/dump.hpp"

#include <concepts>
#include <memory>

#include "core/describe/compare.hpp"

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

bool Dump::allocs() {
  const auto dump_hot = [&](const auto& hot) {
    auto alloc = std::make_shared<model::Allocation>(*hot.value.value);
    const std::uint64_t job = std::exchange(alloc->job, nullptr) == nullptr ? 0 : job_number(hot.value);
    emit(AllocRecord{std::move(alloc), job});
    return passed(hot.key);
  };
  const auto dump_cold = [&](const auto& cold) {
    const PackedJob& packed = *cold.value.job;
    const auto job_row = packed.job_of_alloc(cold.value.row);
    const std::uint64_t job = job_row ? job_number(packed, *job_row) : 0;
    emit(AllocRecord{packed.alloc_at(cold.value.row), job});
    return passed(cold.key);
  };
  return for_each_of_both(state_.tables_.allocs(), state_.tables_.cold().allocs(), "", dump_hot, dump_cold, from_);
}

bool Dump::tail() {
  if (state_.autopilot() != nullptr) emit(AutopilotRecord{state_.autopilot()});
  for (const Ref<RestorePart>& part : state_.tables_.restore_parts()) {
    emit(RestorePartRecord{part->restore_id, part->entries.size()});
    for (const SnapshotEntry& entry : part->entries) emit(entry.record);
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
