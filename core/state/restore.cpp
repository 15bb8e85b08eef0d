#include "core/state/restore.hpp"

#include <concepts>
#include <map>
#include <utility>
#include <variant>

#include "core/describe/compare.hpp"

namespace core::state {
namespace {

/// Gives each job that allocations hold a number, writing it the first time.
class JobNumbers {
 public:
  using Visit = std::function<bool(const Record&)>;

  /// 0 when the visitor stopped.
  std::uint64_t number(const Tables::AllocRow& row, const Visit& visit) {
    // By content, not by address: a job that was decoded twice is still one.
    auto& same_hash = by_hash_[row.job_hash];
    for (const auto& [job, number] : same_hash)
      if (job == row.value->job || describe::equal(*job, *row.value->job)) return number;
    if (!visit(EmbeddedJob{row.value->job})) return 0;
    return same_hash.emplace_back(row.value->job, ++count_).second;
  }
  /// The same for a row of a cold job, which has each of its jobs once.
  std::uint64_t number(const PackedJob& packed, std::size_t row, const Visit& visit) {
    const auto [known, is_new] = of_cold_.try_emplace({&packed, row}, count_ + 1);
    if (!is_new) return known->second;
    return visit(EmbeddedJob{packed.job_at(row)}) ? ++count_ : 0;
  }

 private:
  std::map<std::pair<const PackedJob*, std::size_t>, std::uint64_t> of_cold_;  // looked up, never walked
  std::map<std::uint64_t, std::vector<std::pair<Ref<model::Job>, std::uint64_t>>> by_hash_;
  std::uint64_t count_ = 0;
};

template <class Of>
bool dump_rows(const Tables& tables, const JobNumbers::Visit& visit) {
  const auto dump_hot = [&](const auto& entry) { return visit(typename Of::Record{entry.value.value}); };
  if constexpr (std::same_as<Of, Jobs>) {
    return for_each_of_both(tables.rows<Of>(), tables.cold().jobs(), "", dump_hot,
                            [&](const auto& cold) { return visit(JobRecord{cold.value->job()}); });
  } else if constexpr (std::same_as<Of, JobVersions>) {
    return for_each_of_both(tables.rows<Of>(), tables.cold().jobs(), "", dump_hot, [&](const auto& cold) {
      for (auto [row, end] = cold.value->versions(); row < end; ++row)
        if (!visit(JobVersionRecord{cold.value->job_at(row)})) return false;
      return true;
    });
  } else if constexpr (std::same_as<Of, Evals>) {
    return for_each_of_both(tables.rows<Of>(), tables.cold().evals(), "", dump_hot, [&](const auto& cold) {
      return visit(EvalRecord{cold.value.job->eval_at(cold.value.row)});
    });
  } else {
    for (auto it = tables.rows<Of>().begin(); !it.at_end(); ++it)
      if (!dump_hot(*it)) return false;
    return true;
  }
}

bool dump_allocs(const Tables& tables, const JobNumbers::Visit& visit) {
  JobNumbers numbers;
  const auto dump_hot = [&](const auto& hot) {
    auto alloc = std::make_shared<model::Allocation>(*hot.value.value);
    if (std::exchange(alloc->job, nullptr) == nullptr) return visit(AllocRecord{alloc, 0});
    const std::uint64_t job = numbers.number(hot.value, visit);
    return job != 0 && visit(AllocRecord{alloc, job});
  };
  const auto dump_cold = [&](const auto& cold) {
    const PackedJob& packed = *cold.value.job;
    const auto job_row = packed.job_of_alloc(cold.value.row);
    const std::uint64_t job = job_row ? numbers.number(packed, *job_row, visit) : 0;
    return (job != 0 || !job_row) && visit(AllocRecord{packed.alloc_at(cold.value.row), job});
  };
  return for_each_of_both(tables.allocs(), tables.cold().allocs(), "", dump_hot, dump_cold);
}

constexpr std::size_t oldest_table_count = 8;  // before autopilot
constexpr std::size_t table_count_without_services = 9;

constexpr const char* absent = "the snapshot contains an empty record";

}  // namespace

void State::dump(const std::function<bool(const Record&)>& visit) const {
  SnapshotHead head{index_, {}, cluster_id(), ahead_};
  for (std::size_t table = 0; table < table_count; ++table)
    head.table_indexes.push_back(tables_.index_of(static_cast<Table>(table)));
  // Servers that do not know the table refuse more indexes than they have tables.
  while (head.table_indexes.size() > table_count_without_services && head.table_indexes.back() == 0)
    head.table_indexes.pop_back();
  if (level_.level > 1 && !visit(level_)) return;
  if (!visit(head) || !PlainTables::for_each([&]<class Of>(Of) { return dump_rows<Of>(tables_, visit); })) return;
  if (!dump_allocs(tables_, visit)) return;
  if (tables_.autopilot() != nullptr && !visit(AutopilotRecord{tables_.autopilot()})) return;
  for (const Ref<RestorePart>& part : tables_.restore_parts()) {
    if (!visit(RestorePartRecord{part->restore_id, part->entries.size()})) return;
    for (const SnapshotEntry& entry : part->entries)
      if (!visit(entry.record)) return;
  }
}

template <class RowRecord>
  requires PlainTables::has_record<RowRecord>
std::string Restore::on(const RowRecord& record) {
  const auto& [row] = record;
  if (row == nullptr) return absent;
  state_.tables_.put<PlainTables::TableOf<RowRecord>>(row);
  return {};
}

std::expected<void, std::string> Restore::add(const Record& record) {
  if (awaited_ > 0) {
    part_.entries.push_back({record});
    if (--awaited_ == 0) state_.tables_.add_restore_part(std::make_shared<const RestorePart>(std::move(part_)));
    return {};
  }
  const bool begins = base::holds_alternative<SnapshotHead>(record) || base::holds_alternative<SnapshotLevel>(record);
  if (begins == headed_) return std::unexpected("a snapshot must start with exactly one header");
  if (auto error = base::visit([this](const auto& one) { return on(one); }, record); !error.empty())
    return std::unexpected(std::move(error));
  if (keeps_ == Keeps::only_the_hash) state_.tables_.keep_only_the_hash();
  return {};
}

std::expected<State, std::string> Restore::finish() && {
  if (!headed_) return std::unexpected("the snapshot is empty");
  if (awaited_ > 0) return std::unexpected("the snapshot is truncated inside a staged restore part");
  jobs_.clear();
  state_.tables_.pack_dead_jobs();
  return std::move(state_);
}

std::expected<Tables, std::string> Restore::finish_tables() && {
  auto state = std::move(*this).finish();
  if (!state) return std::unexpected(std::move(state.error()));
  return std::move(state->tables_);
}

std::string Restore::on(const SnapshotLevel& record) {
  state_.level_ = record;
  return {};
}

std::string Restore::on(const SnapshotHead& record) {
  // One from a newer server may have more tables than we know: refusing beats forgetting. An older one has fewer.
  const std::size_t tables = record.table_indexes.size();
  if (tables < oldest_table_count || tables > table_count) return "the snapshot has an unsupported number of tables";
  if (record.ahead > record.index) return "the snapshot's index is before the beginning of its log";
  headed_ = true;
  state_.index_ = record.index;
  state_.ahead_ = record.ahead;
  for (std::size_t table = 0; table < tables; ++table)
    state_.tables_.set_index(static_cast<Table>(table), record.table_indexes[table]);
  state_.tables_.put_cluster_id(record.cluster_id);
  return {};
}

std::string Restore::on(const JobVersionRecord& record) {
  if (record.job == nullptr) return absent;
  const auto current = state_.job(record.job->namespace_, record.job->id);
  state_.tables_.put<JobVersions>(current != nullptr && describe::equal(*current, *record.job) ? current : record.job);
  return {};
}

std::string Restore::on(const EmbeddedJob& record) {
  if (record.job == nullptr) return absent;
  jobs_.push_back(record.job);
  const model::Job& job = *record.job;
  for (const auto& stored :
       {state_.job(job.namespace_, job.id), state_.job_version(job.namespace_, job.id, job.version)})
    if (stored != nullptr && describe::equal(*stored, job)) jobs_.back() = stored;
  return {};
}

std::string Restore::on(const AllocRecord& record) {
  if (record.alloc == nullptr) return absent;
  if (record.job > jobs_.size()) return "an allocation references a job that is not in the snapshot";
  model::Allocation alloc = *record.alloc;
  alloc.job = record.job == 0 ? nullptr : jobs_[record.job - 1];
  state_.tables_.put(state_.tables_.compacted(std::move(alloc)));
  return {};
}

std::string Restore::on(const AutopilotRecord& record) {
  if (record.config == nullptr) return absent;
  state_.tables_.put(record.config);
  return {};
}

std::string Restore::on(const RestorePartRecord& record) {
  part_ = {record.restore_id, {}};
  awaited_ = record.entries;
  if (awaited_ == 0) state_.tables_.add_restore_part(std::make_shared<const RestorePart>(std::move(part_)));
  return {};
}

Record as_restored_at(std::uint64_t index, const Record& record) {
  if (const auto* of_node = base::get_if<NodeRecord>(&record); of_node != nullptr && of_node->node != nullptr) {
    auto node = std::make_shared<model::Node>(*of_node->node);
    node->report_life = node->report_number = 0;
    return NodeRecord{std::move(node)};
  }
  if (const auto* of_alloc = base::get_if<AllocRecord>(&record); of_alloc != nullptr && of_alloc->alloc != nullptr) {
    auto alloc = std::make_shared<model::Allocation>(*of_alloc->alloc);
    alloc->alloc_modify_index = alloc->modify_index = index;
    return AllocRecord{std::move(alloc), of_alloc->job};
  }
  return record;
}

}  // namespace core::state
