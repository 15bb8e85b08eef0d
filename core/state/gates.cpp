#include <utility>

#include "core/state/apply.hpp"

namespace core::state {

Ref<model::JobGate> Apply::gate_of(const std::string& key) const {
  const auto* const row = tables_.rows<JobGates>().find(key);
  return row != nullptr ? row->value : nullptr;
}

Apply::Error Apply::on(const ChangeGates& command) {
  for (const GateChange& change : command.changes)
    if (change.eval)
      if (auto error = check_evals({*change.eval}); !error.empty()) return error;
  for (const GateChange& change : command.changes) {
    const std::string key = job_key(change.namespace_, change.job_id);
    const auto before = gate_of(key);
    if (before == nullptr || before->modify_index != change.gate_index) continue;
    std::vector<model::Evaluation> evals;
    if (change.eval) evals.push_back(*change.eval);
    if (change.stage == model::GateStage::open) {
      erase_row<JobGates>(key);
      if (before->update != nullptr) {
        register_job(*before->update, evals);
        keep_source(*before->update, before->source);
      }
    } else {
      model::JobGate gate = *before;
      gate.stage = change.stage;
      gate.stage_since = time_;
      gate.description = change.description;
      put_row<JobGates>(std::move(gate));
    }
    put_evals(evals);
    unsettled_jobs_[key];
  }
  return {};
}

}  // namespace core::state
