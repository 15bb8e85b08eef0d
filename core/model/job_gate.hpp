// A job that may not start yet waits at its gate: for other jobs, for a slot of its parent, or in its pool's queue.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/model/job.hpp"
#include "core/model/job_source.hpp"

namespace core::model {

/// A gate passes the stages that apply to it in this order. Only `dependency` can lead to `failed`.
enum class GateStage {
  dependency,
  limit,
  queue,
  placing,  // released by the queue, whose next job waits until this one is placed
  open,     // never stored: an open gate is deleted
  failed
};
BOOST_DESCRIBE_ENUM(GateStage, dependency, limit, queue, placing, open, failed)

/// Level 5.
struct JobGate {
  std::string namespace_;
  std::string job_id;
  GateStage stage = GateStage::dependency;
  std::string eval_id;  // of the registration; it stays pending while the job waits
  WallTime since;       // the registration
  WallTime stage_since;
  std::int32_t max_concurrent = 0;  // the parent's at the registration; applies if the parent is deleted
  std::string description;          // why it failed
  /// If set, the job runs on unchanged, and this version becomes the current one when its dependencies are met. From
  /// level 6 on it is also a stored version (`Job::is_unapplied_update`). Scaling changes only the counts of this copy.
  std::shared_ptr<const Job> update;
  std::shared_ptr<const JobSource> source;  // of `update`
  std::uint64_t create_index = 0;           // orders the waiting jobs
  std::uint64_t modify_index = 0;
  bool skipped = false;  // with `failed`: the job was not needed, which is no failure; level 6

  bool waits() const { return stage < GateStage::placing; }
  /// Whether nothing of the job may be placed.
  bool blocks() const { return update == nullptr && stage != GateStage::placing; }
};
BOOST_DESCRIBE_STRUCT(JobGate, (),
                      (namespace_, job_id, stage, eval_id, since, stage_since, max_concurrent, description, update,
                       source, create_index, modify_index, skipped))

}  // namespace core::model
