// What an import (import_state.cpp) and an export (export_state.cpp) have in common: both copy a state record by
// record, and rebuild the jobs' summaries and evaluations at the end.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "core/base/rng.hpp"
#include "core/migration/hand_over.hpp"
#include "core/state/restore.hpp"

namespace core::migration {

HandedOver import_state(const state::State& running, WallTime now);
HandedOver export_state(const state::State& running, WallTime now);

class Conversion {
 public:
  Conversion(const state::State& running, WallTime now);
  virtual ~Conversion() = default;
  HandedOver run() &&;

 protected:
  struct Job {
    state::Ref<model::Job> job;
    bool waits = false;
    bool had_open_eval = false;
    model::JobChildrenSummary children{};  // non-terminal child jobs
  };

  /// Adds the record's counterpart. It gets neither summaries, job versions nor evaluations.
  virtual void convert(const state::Record& record) = 0;
  /// Adds the job's summary, and whatever else it needs.
  virtual void add_rows_of(const Job& moved) = 0;

  template <class Row>
  static std::shared_ptr<Row> copy_of(const state::Ref<Row>& row) {
    return std::make_shared<Row>(*row);
  }
  static bool runs_to_an_end(const model::Job& job) { return job.runs_to_completion(); }
  /// Whether the job writes to a volume that both clusters could use.
  static bool writes_to_a_volume(const model::Job& job);
  /// Disables a periodic job or stops another one, with a mark that an import recognizes; or undoes that.
  static void set_paused(model::Job& job, bool is_paused);
  static bool is_paused_by_export(const model::Job& job);
  static model::JobStatus status_without_allocs(const model::Job& job, bool waits);

  void add(const state::Record& record);
  /// `why_it_waits` is empty if the job may run at once.
  void add_job(state::Ref<model::Job> job, std::string_view why_it_waits);
  void add_evaluation_of(const model::Job& job);
  /// The stored summary, with the children that are left.
  model::JobSummary summary_of(const Job& moved) const;

  const state::State& running_;
  WallTime now_;
  Rng rng_;
  HandedOver out_;

 private:
  void take(const state::Record& record);
  void take_version(const state::JobVersionRecord& record);
  void take_eval(const state::EvalRecord& record);

  state::Restore restore_;
  std::map<std::string, Job> jobs_;  // by job key
};

}  // namespace core::migration
