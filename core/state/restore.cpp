#include "core/state/restore.hpp"

#include <memory>
#include <utility>
#include <variant>

#include "core/describe/compare.hpp"
#include "core/describe/hash.hpp"

namespace core::state {
namespace {

constexpr std::size_t oldest_table_count = 8;  // before autopilot

constexpr const char* absent = "the snapshot contains an empty record";

}  // namespace

template <class RowRecord>
  requires PlainTables::has_record<RowRecord>
std::string Restore::on(const RowRecord& record) {
  const auto& [row] = record;
  if (row == nullptr) return absent;
  using Of = PlainTables::TableOf<RowRecord>;
  if (keeps_ == Keeps::all)
    state_.tables_.put<Of>(row);
  else
    state_.tables_.add_to_hash(hash_row(Of::id, Of::key(*row), *row));
  return {};
}

std::expected<void, std::string> Restore::add(const Record& record) {
  if (awaited_ > 0) {
    part_.entries.push_back({record});
    if (--awaited_ == 0) close_part();
    return {};
  }
  const bool begins = base::holds_alternative<SnapshotHead>(record) || base::holds_alternative<SnapshotLevel>(record);
  if (begins == headed_) return std::unexpected("a snapshot must start with exactly one header");
  if (auto error = base::visit([this](const auto& one) { return on(one); }, record); !error.empty())
    return std::unexpected(std::move(error));
  return {};
}

void Restore::close_part() {
  if (keeps_ == Keeps::only_the_hash) return state_.tables_.add_to_hash(part_);
  state_.tables_.add_restore_part(std::make_shared<const RestorePart>(std::move(part_)));
}

std::expected<void, std::string> Restore::add_decoded(const Record& record) { return add_in_place(record, IsNew::yes); }
std::expected<void, std::string> Restore::add_owned(const Record& record) { return add_in_place(record, IsNew::maybe); }

std::expected<void, std::string> Restore::add_in_place(const Record& record, IsNew is_new) {
  const auto* const row = base::get_if<AllocRecord>(&record);
  if (row == nullptr || row->alloc == nullptr || !headed_ || awaited_ > 0) return add(record);
  if (auto error = put(std::const_pointer_cast<model::Allocation>(row->alloc), row->job, is_new); !error.empty())
    return std::unexpected(std::move(error));
  return {};
}

std::expected<Tables, std::string> Restore::tables_so_far() const {
  if (!headed_) return std::unexpected("the snapshot is empty");
  return state_.tables_;
}

void Restore::index_by_id() {
  if (!has_unique_ids_) has_unique_ids_ = state_.tables_.load_by_id(loaded_);
}

void Restore::index_by_node() {
  if (!std::exchange(is_indexed_by_node_, true)) state_.tables_.load_by_node(loaded_);
}

std::vector<std::function<void()>> Restore::next_steps() {
  Tables& tables = state_.tables_;
  switch (stage_) {
    case Stage::index:
      stage_ = Stage::list_dead_jobs;
      return {[this] { index_by_id(); }, [this] { index_by_node(); }};
    case Stage::list_dead_jobs:
      if (has_unique_ids_ != true) break;
      stage_ = Stage::pack;
      return {[this] { loaded_.clear(), jobs_.clear(); }, [this, &tables] { packing_.emplace(tables); }};
    case Stage::pack: {
      stage_ = Stage::move_packed;
      constexpr std::size_t parts = 4;
      std::vector<std::function<void()>> steps;
      for (std::size_t part = 0; part < parts; ++part)
        steps.emplace_back([this, &tables, part] { packing_->pack(tables, part, parts); });
      return steps;
    }
    case Stage::move_packed:
      stage_ = Stage::done;
      return {[this, &tables] { packing_->add_cold(tables); }, [this, &tables] { packing_->erase_hot(tables); }};
    case Stage::done:
      break;
  }
  return {};
}

std::expected<State, std::string> Restore::finish() && {
  if (!headed_) return std::unexpected("the snapshot is empty");
  if (awaited_ > 0) return std::unexpected("the snapshot is truncated inside a staged restore part");
  for (auto steps = next_steps(); !steps.empty(); steps = next_steps())
    for (const auto& step : steps) step();
  if (has_unique_ids_ != true) return std::unexpected("the snapshot contains an allocation twice");
  packing_.reset();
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
  if (record.job == nullptr || keeps_ == Keeps::only_the_hash) return on<JobVersionRecord>(record);
  const auto current = state_.job(record.job->namespace_, record.job->id);
  const bool is_same =
      current != nullptr && current->modify_index == record.job->modify_index && describe::equal(*current, *record.job);
  state_.tables_.put<JobVersions>(is_same ? current : record.job);
  return {};
}

std::string Restore::on(const EmbeddedJob& record) {
  if (record.job == nullptr) return absent;
  jobs_.push_back({keeps_ == Keeps::all ? record.job : nullptr, describe::hash_of(*record.job)});
  const model::Job& job = *record.job;
  for (const auto& stored :
       {state_.job(job.namespace_, job.id), state_.job_version(job.namespace_, job.id, job.version)})
    if (stored != nullptr && describe::equal(*stored, job)) jobs_.back().value = stored;
  return {};
}

std::string Restore::on(const AllocRecord& record) {
  if (record.alloc == nullptr) return absent;
  return put(std::make_shared<model::Allocation>(*record.alloc), record.job, IsNew::maybe);
}

std::string Restore::put(std::shared_ptr<model::Allocation> alloc, std::uint64_t job_number, IsNew is_new) {
  if (job_number > jobs_.size()) return "an allocation references a job that is not in the snapshot";
  const std::uint64_t job_hash = job_number == 0 ? 0 : jobs_[job_number - 1].hash;
  if (keeps_ == Keeps::only_the_hash) {
    state_.tables_.add_to_hash(*alloc, job_hash);
    return {};
  }
  alloc->job = job_number == 0 ? nullptr : jobs_[job_number - 1].value;
  state_.tables_.compact(*alloc, loaded_.empty() ? nullptr : loaded_.back().row.value.get());
  if (is_new == IsNew::yes)
    loaded_.push_back(state_.tables_.load(std::move(alloc), job_hash));
  else
    state_.tables_.put(std::move(alloc), job_hash);
  return {};
}

std::string Restore::on(const AutopilotRecord& record) {
  if (record.config == nullptr) return absent;
  state_.tables_.put(record.config);
  return {};
}

std::string Restore::on(const RestorePartRecord& record) {
  part_ = {record.restore_id, {}, record.new_index};
  awaited_ = record.entries;
  if (awaited_ == 0) close_part();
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
