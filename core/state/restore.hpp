// A State from the records of a snapshot, in the order State::dump gave them.
#pragma once

#include <deque>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/state/bulk_packing.hpp"
#include "core/state/state.hpp"

namespace core::state {

class Restore {
 public:
  /// To verify a snapshot takes no second state: each row is let go of once it is hashed.
  enum class Keeps { all, only_the_hash };
  explicit Restore(Keeps keeps = Keeps::all) : keeps_(keeps) {}

  /// An error says why the record cannot be; the snapshot is then to be thrown away.
  std::expected<void, std::string> add(const Record& record);
  /// The same for a record that a decoder has just created and nobody else reads. Its row is changed and kept, not
  /// copied. An allocation must not come twice.
  std::expected<void, std::string> add_decoded(const Record& record);
  /// Like add_decoded(), but the row is indexed at once, so that tables_so_far() has it.
  std::expected<void, std::string> add_owned(const Record& record);
  /// Dead jobs are not packed in these.
  std::expected<Tables, std::string> tables_so_far() const;
  /// Lets a caller spread the work of finish() over threads. After the last record, run all the returned steps, in any
  /// order or at the same time, and ask again until there are none. Do not move or copy the object in between.
  std::vector<std::function<void()>> next_steps();
  /// The first two of those steps.
  void index_by_id();
  void index_by_node();
  /// The index of the state that was saved; 0 before the head.
  std::uint64_t index() const { return state_.index(); }
  /// After the last record. An error when there was no head.
  std::expected<State, std::string> finish() &&;
  /// The same without the index that the snapshot is of.
  std::expected<Tables, std::string> finish_tables() &&;

 private:
  template <class RowRecord>
    requires PlainTables::has_record<RowRecord>
  std::string on(const RowRecord& record);
  std::string on(const SnapshotLevel& record);
  std::string on(const SnapshotHead& record);
  std::string on(const JobVersionRecord& record);
  std::string on(const EmbeddedJob& record);
  std::string on(const AllocRecord& record);
  std::string on(const AutopilotRecord& record);
  std::string on(const RestorePartRecord& record);
  void close_part();
  enum class IsNew { maybe, yes };
  std::expected<void, std::string> add_in_place(const Record& record, IsNew is_new);
  std::string put(std::shared_ptr<model::Allocation> alloc, std::uint64_t job_number, IsNew is_new);

  Keeps keeps_;
  State state_;
  bool headed_ = false;
  RestorePart part_;                           // being read
  std::uint64_t awaited_ = 0;                  // records of it
  std::vector<Tables::Row<model::Job>> jobs_;  // number 1 is at 0
  std::deque<Tables::Loaded> loaded_;
  std::optional<bool> has_unique_ids_;  // empty until index_by_id()
  bool is_indexed_by_node_ = false;
  enum class Stage { index, list_dead_jobs, pack, move_packed, done };
  Stage stage_ = Stage::index;
  std::optional<BulkPacking> packing_;
};

/// The record as an operator's restore puts it into the tables at `index`: clients look at each allocation anew, and
/// what they report is news, also from one that has registered in the meantime.
Record as_restored_at(std::uint64_t index, const Record& record);

}  // namespace core::state
