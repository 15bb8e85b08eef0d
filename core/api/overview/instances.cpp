// Implements /v1/job/:id/instances, which lists a job's current allocations in a few bytes each, grouped by task group,
// version and state. The response also has the number of unplaced allocations.
#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>

#include "core/api/overview/routes.hpp"
#include "core/api/overview/waits.hpp"
#include "core/model/serving.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_ended_children = 50;
/// 12 hex digits and a hyphen: enough to be unique among millions of allocations.
constexpr std::size_t short_instance_id_length = 13;

std::string_view state_without_main_tasks(const model::Allocation& alloc) {
  bool any_waits = alloc.task_states.empty() || alloc.client_status == model::ClientStatus::pending;
  for (const auto& [name, task] : alloc.task_states) {
    if (task.state != model::TaskRunState::pending) continue;
    if (task.restarts > 0) return "restarting";
    any_waits = true;
  }
  if (alloc.tasks_stopping) return "restarting";
  return any_waits ? "starting" : "stopping";
}

std::string_view instance_state(const model::Allocation& alloc, const model::Node* node) {
  if (alloc.client_status == model::ClientStatus::complete) return "complete";
  if (alloc.client_status == model::ClientStatus::failed) return "failed";
  if (alloc.client_status == model::ClientStatus::lost) return "lost";
  switch (model::serving_of(alloc, node)) {
    case model::Serving::serving:
      return "serving";
    case model::Serving::stopped:
      return "stopping";
    case model::Serving::node_unreachable:
      return "unreachable";
    case model::Serving::checks_pending:
      return "checks-pending";
    case model::Serving::checks_failing:
      return "checks-failing";
    case model::Serving::tasks_not_running:
      break;
  }
  return state_without_main_tasks(alloc);
}

/// Collects the instances of one job, or of a parent's children.
class InstanceSets {
 public:
  explicit InstanceSets(const Call& call) : call_(call) {}

  void add_job(const model::Job& job) {
    std::map<std::string_view, std::int64_t> awaiting_replacement;
    for (const model::Allocation* const alloc : read_current_allocs(call_, job, &rows_)) {
      if (!is_shown(job, *alloc)) continue;
      const std::string_view shown = instance_state(*alloc, call_.state().node(alloc->node_id).get());
      if (shown == "failed" || shown == "lost" || (shown == "unreachable" && alloc->next_allocation.empty()))
        ++awaiting_replacement[alloc->task_group];
      const bool is_canary = alloc->deployment_status && alloc->deployment_status->canary && !alloc->terminal();
      Set& set = sets_[{alloc->task_group, alloc->job->version, shown, is_canary}];
      ++set.count;
      set.allocs.push_back(alloc);
    }
    const auto summary = call_.state().job_summary(job.namespace_, job.id);
    if (summary == nullptr || job.stop) return;
    if (job.is_per_node()) awaiting_replacement.clear();  // no other node takes over
    // A failed, lost or unreachable allocation stands for its queued replacement, so that no instance appears twice.
    for (const auto& [group, counts] : summary->summary)
      if (const std::int64_t unplaced = counts.queued - awaiting_replacement[group];
          unplaced > 0 && job.find_group(group) != nullptr)
        sets_[{group, job.version, "unplaced", false}].count += unplaced;
  }

  /// Adds the children that have not ended, and the newest of those that have.
  void add_children(const model::Job& parent) {
    std::vector<state::Ref<model::Job>> ended;
    call_.state().jobs(parent.namespace_, parent.id + "/", [&](const state::Ref<model::Job>& child) {
      if (child->parent_id != parent.id) return spend_on_row(call_.budget);
      if (child->status != model::JobStatus::dead) {
        add_job(*child);
      } else {
        ended.insert(std::ranges::upper_bound(ended, child->create_index, std::greater{}, &model::Job::create_index),
                     child);
        if (ended.size() > max_ended_children) ended.pop_back();
      }
      return spend_on_row(call_.budget);
    });
    for (const state::Ref<model::Job>& child : ended) add_job(*child);
  }

  boost::json::object json() {
    boost::json::array sets;
    for (auto& [key, set] : sets_) {
      const auto& [group, version, shown, is_canary] = key;
      sets.push_back(boost::json::object{{"Group", group},
                                         {"Version", version},
                                         {"State", shown},
                                         {"Canary", is_canary},
                                         {"Count", set.count},
                                         {"Allocations", rows_json(set.allocs)}});
    }
    return {{"Sets", std::move(sets)}, {"Nodes", node_names_}};
  }

 private:
  using Allocs = scheduler::AllocList;
  struct Set {
    std::int64_t count = 0;
    Allocs allocs;  // empty if the state is "unplaced"
  };

  /// Leaves out the stopped allocations that have ended, or whose node may never confirm that.
  bool is_shown(const model::Job& job, const model::Allocation& alloc) const {
    if (!alloc.server_terminal()) return true;
    const auto node = call_.state().node(alloc.node_id);
    if (alloc.client_status != model::ClientStatus::lost)
      return !alloc.client_terminal() && model::is_reachable(node.get());
    return !job.is_per_node() || (node != nullptr && !model::is_reachable(node.get()));
  }

  /// Each row is [ID, index, position in "Nodes"], followed by the job's ID if that is a child of the requested job.
  boost::json::array rows_json(Allocs& allocs) {
    std::ranges::sort(allocs, {}, [](const model::Allocation* one) {
      return std::tuple(one->job->create_index, one->index(), std::string_view(one->node_name),
                        std::string_view(one->id));
    });
    const std::size_t id_length = call_.query.flag("short_ids") ? short_instance_id_length : std::string_view::npos;
    boost::json::array out;
    for (const model::Allocation* alloc : allocs) {
      const auto [node, is_new] = node_positions_.try_emplace(alloc->node_name, node_names_.size());
      if (is_new) node_names_.emplace_back(alloc->node_name);
      boost::json::array row{std::string_view(alloc->id).substr(0, id_length), alloc->index(), node->second};
      if (alloc->job_id != call_.id) row.emplace_back(alloc->job_id);
      out.push_back(std::move(row));
    }
    return out;
  }

  const Call& call_;
  std::vector<state::Ref<model::Allocation>> rows_;
  /// By group, version, state and whether they are canaries.
  std::map<std::tuple<std::string, std::uint64_t, std::string_view, bool>, Set> sets_;
  std::map<std::string_view, std::size_t> node_positions_;
  boost::json::array node_names_;
};

}  // namespace

Outcome job_instances(Call& call) {
  std::uint64_t index = 0;
  std::vector<state::Touched> watched;
  for (const auto table :
       {state::Table::jobs, state::Table::job_summaries, state::Table::allocs, state::Table::nodes}) {
    index = std::max(index, index_of(call, table));
    watched.push_back(everything(table));
  }
  return read(call, index, std::move(watched), [&] {
    const auto job = call.state().job(call.namespace_(), call.id);
    if (job == nullptr) return failure(404, "job not found");
    InstanceSets instances(call);
    if (job->is_periodic() || job->is_parameterized())
      instances.add_children(*job);
    else
      instances.add_job(*job);
    if (call.budget.is_used_up()) return over_budget(call.budget);
    return json_answer(call, instances.json());
  });
}

}  // namespace core::api
