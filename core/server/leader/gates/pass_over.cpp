#include "core/server/leader/gates/pass_over.hpp"

#include <algorithm>
#include <utility>

#include "core/scheduler/fit_outlook.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/holds.hpp"

namespace core::server {

class PassOver::Search final : public world::Work {
 public:
  Search(state::State snapshot, Line line, Versions cannot_start)
      : snapshot_(std::move(snapshot)), line_(std::move(line)), cannot_start_(std::move(cannot_start)) {}

  void run() override {
    for (const auto& job : line_.stalled)
      if (scheduler::find_misfit(snapshot_, *job, scheduler::Outlook::any_empty_node)) found_.unfit.push_back(job);
    if (!found_.unfit.empty()) find_fitting();
    snapshot_ = {};
  }
  Found take_found() { return std::move(found_); }
  Versions take_cannot_start() { return std::move(cannot_start_); }

 private:
  void find_fitting() {
    const Versions known = std::exchange(cannot_start_, {});
    for (const auto& [order, job] : waiting_jobs()) {
      if (known.contains(job->job_modify_index) ||
          scheduler::find_misfit(snapshot_, *job, scheduler::Outlook::ready_empty_node))
        cannot_start_.insert(job->job_modify_index);
      else
        found_.fitting.push_back(job);
      if (found_.fitting.size() == found_.unfit.size()) return;
    }
  }

  // The oldest comes first.
  std::vector<std::pair<std::uint64_t, state::Ref<model::Job>>> waiting_jobs() const {
    const model::Job& front = *line_.stalled.front();
    const bool is_queue = line_.stage == model::GateStage::queue;
    const std::string prefix = is_queue ? "" : state::job_key(front.namespace_, front.parent_id + "/");
    std::vector<std::pair<std::uint64_t, state::Ref<model::Job>>> out;
    snapshot_.rows<state::JobGates>(prefix, [&](const state::Ref<model::JobGate>& gate) {
      auto job = gate->stage == line_.stage ? snapshot_.job(gate->namespace_, gate->job_id) : nullptr;
      if (job != nullptr && (is_queue ? job->node_pool == front.node_pool : job->parent_id == front.parent_id) &&
          !state::is_held(snapshot_, *job))
        out.emplace_back(gate->create_index, std::move(job));
      return true;
    });
    std::ranges::stable_sort(out, {}, [](const auto& one) { return one.first; });
    return out;
  }

  state::State snapshot_;
  Line line_;
  Versions cannot_start_;
  Found found_;
};

PassOver::Found PassOver::find(const state::State& state, Line line, Decision& decision) {
  Versions stalled;
  for (const auto& job : line.stalled) stalled.insert(job->job_modify_index);
  const std::uint64_t nodes_index = state.table_index(state::Table::nodes);
  if (const auto search = std::exchange(search_, nullptr)) {
    Found found = search->take_found();
    cannot_start_ = search->take_cannot_start();
    has_unfit_ = !found.unfit.empty();
    // A job may have left only for an evaluation, and a command may be refused. Both need another search.
    if (has_unfit_ && !found.fitting.empty()) stalled_.clear();
    std::erase_if(found.unfit, [&](const auto& job) { return !stalled.contains(job->job_modify_index); });
    // The result is used even if the nodes have changed meanwhile, because in a large cluster they always have.
    if (const std::size_t pairs = std::min(found.unfit.size(), found.fitting.size()); pairs > 0) {
      found.unfit.resize(pairs);
      found.fitting.resize(pairs);
      return found;
    }
  }
  const bool has_same_nodes = nodes_index == nodes_index_;
  if (has_same_nodes && std::ranges::includes(stalled_, stalled) && (!has_unfit_ || line.last_arrival == last_arrival_))
    return {};
  if (!has_same_nodes) cannot_start_.clear();
  nodes_index_ = nodes_index;
  last_arrival_ = line.last_arrival;
  stalled_ = std::move(stalled);
  search_ = std::make_shared<Search>(state, std::move(line), std::exchange(cannot_start_, {}));
  decision.computation = {.label = "find a job that fits", .work = search_};
  return {};
}

state::Ref<model::Evaluation> blocked_evaluation(const state::State& state, const model::Job& job) {
  if (has_due_evaluation(state, job) || state::is_held(state, job)) return nullptr;
  state::Ref<model::Evaluation> blocked;
  state.evals_of_job(job.namespace_, job.id, [&](const state::Ref<model::Evaluation>& eval) {
    if (eval->status == model::EvalStatus::blocked) blocked = eval;
    return blocked == nullptr;
  });
  return blocked;
}

}  // namespace core::server
