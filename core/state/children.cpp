#include "core/state/children.hpp"

#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "core/base/rng.hpp"
#include "core/describe/hash.hpp"
#include "core/state/apply.hpp"
#include "core/state/cold_tables.hpp"

namespace core::state {
namespace {

// Every server must arrive at the same ID.
model::Evaluation evaluation_of_stop(const model::Job& job, std::uint64_t index) {
  model::Evaluation eval;
  eval.id = Rng(describe::hash_of(Jobs::key(job) + sortable(index))).uuid();
  eval.namespace_ = job.namespace_;
  eval.priority = job.priority;
  eval.type = job.type;
  eval.triggered_by = model::EvalTrigger::job_deregister;
  eval.job_id = job.id;
  eval.job_modify_index = index;
  eval.status = model::EvalStatus::pending;
  return eval;
}

}  // namespace

// The newest go first, because cancelling the oldest would free their slots for those that are left.
void Apply::cancel_waiting_children(const model::Job& parent) {
  std::vector<Ref<model::Job>> waiting;
  for_each_prefixed(tables_.rows<Jobs>(), Jobs::key(parent) + "/", [&](const auto& row) {
    if (is_waiting_child(*row.value, parent.id)) waiting.push_back(row.value);
    return true;
  });
  // The parent's runs show each child as cancelled. An entry for each would displace the rest of the history.
  const bool keeps_history = std::exchange(keeps_history_, false);
  for (const Ref<model::Job>& child : waiting | std::views::reverse | std::views::take(max_cancelled_children)) {
    drop_gate(Jobs::key(*child));
    model::Job stopped = *child;
    stopped.stop = true;
    stopped.submit_time = unix_ns();
    stopped.nomad_token_id = author_ != nullptr ? author_->accessor_id : "";
    put_job_version(std::move(stopped), child);
    // It ends a blocked evaluation, and stops what a plan that is under way still places.
    put_eval(evaluation_of_stop(*child, index_));
  }
  keeps_history_ = keeps_history;
}

}  // namespace core::state
