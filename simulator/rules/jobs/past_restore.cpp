// Rebuilds the history (past.hpp) from a restored state.
#include <utility>

#include <fmt/format.h>

#include "core/model/stop_reason.hpp"
#include "core/state/arrivals.hpp"
#include "simulator/rules/jobs/promise.hpp"

namespace simulator::promises {
namespace {

// A child that gave its slot back has run in part.
bool has_returned_to_line(const State& state, const Group& group) {
  if (!group.is_gated || group.spec == nullptr) return false;
  const auto gate = gate_in(state, *group.job);
  return gate->stage == model::GateStage::limit && gate->create_index > group.job->job_modify_index;
}

}  // namespace

void Past::restart(WallTime now, const State& replaced, const State& restored) {
  restored_at_ = restored.index();
  ++disturbances_;
  endings_.clear();
  silent_since_.clear();
  // A collected deployment still counts if it belongs to a restored version, and its job has no other.
  std::erase_if(collected_, [&](const Collected& gone) {
    const model::Deployment& one = *gone.deployment;
    return restored.latest_deployment(one.namespace_, one.job_id) != nullptr ||
           restored.job_version(one.namespace_, one.job_id, one.job_version) == nullptr;
  });
  bool is_import = false;
  restored.nodes("", [&](const Ref<model::Node>& node) {
    is_import = is_import || core::state::is_awaited(*node);
    if (node->status != model::NodeStatus::ready)
      silent_since_[node->id] = WallTime{0} + std::chrono::seconds(node->status_updated_at);
    if (node->scheduling_eligibility == model::Eligibility::ineligible)
      asked(now, "/v1/node/" + node->id + "/eligibility");
    return true;
  });
  // An import catches up, because the old cluster is paused and runs nothing that it launches after the snapshot.
  for (const Group& group : is_import ? groups_in(replaced) : std::vector<Group>()) {
    if (group.job == nullptr) continue;
    const auto last = restored.periodic_launch(group.job->namespace_, group.job->parent_id);
    if (last == nullptr || last->modify_index < group.job->create_index)
      launched_.erase({group.job->namespace_, group.job->id});
  }
  for (const Group& group : groups_in(restored)) {
    if (group.job != nullptr && !group.job->parent_id.empty()) launched_.emplace(group.job->namespace_, group.job->id);
    if (group.is_wanted() || has_returned_to_line(restored, group)) infer_endings(restored, group);
    for (const Alloc& alloc : group.allocs) {
      const Alloc newer = replaced.alloc(alloc->id);
      const bool is_undone = newer == nullptr ? replaced.table_index(core::state::Table::allocs) > 0
                                              : newer->terminal() || !has_version(*newer, *alloc->job);
      if (is_undone && !alloc->terminal()) rewound_.insert(alloc->id);
    }
  }
}

void Past::infer_endings(const State& state, const Group& group) {
  const model::Job& job = *group.job;
  // A replacement that has given way to the reconnected original does not tell how the instance ended.
  const auto rank = [](const model::Allocation& one) {
    return std::pair(stop_reason(one) != model::StopReason::reconnect, one.create_index);
  };
  std::map<std::string, Alloc> newest;  // keyed by place_of()
  for (const Alloc& alloc : group.allocs)
    if (Alloc& known = newest[place_of(*alloc)]; known == nullptr || rank(*known) < rank(*alloc)) known = alloc;
  const std::deque<EarlierState> none;
  Change ends{{}, state, state, none};
  for (const auto& [place, alloc] : newest) {
    if (!alloc->terminal()) continue;
    model::Allocation running = *alloc;
    running.desired_status = model::DesiredStatus::run;
    running.client_status = model::ClientStatus::running;
    ends.allocs.push_back({std::make_shared<const model::Allocation>(std::move(running)), alloc});
  }
  take(ends);
  // An instance without an allocation may have ended and been collected before the snapshot.
  const auto note_if_empty = [&](const std::string& place) {
    if (!newest.contains(place))
      endings_[{job.create_index, group.spec->name}][place] = {Ending::How::interrupted, job.version, state.index()};
    return true;
  };
  if (is_per_node(job))
    state.nodes("", [&](const Ref<model::Node>& node) { return note_if_empty(node->id); });
  else
    for (std::int64_t index = 0; index < group.count(); ++index)
      note_if_empty(fmt::format("{}.{}[{}]", job.id, group.spec->name, index));
}

}  // namespace simulator::promises
