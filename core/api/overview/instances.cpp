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
#include "core/model/serving.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_ended_children = 50;
/// 12 hex digits and a hyphen: enough to be unique among millions of allocations.
constexpr std::size_t short_instance_id_length = 13;

bool runs_on_each_node(const model::Job& job) { return job.type == "system" || job.type == "sysbatch"; }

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
    for (state::Ref<model::Allocation>& alloc : current_instances(job)) {
      const std::string_view shown = instance_state(*alloc, call_.state().node(alloc->node_id).get());
      if (shown == "failed" || shown == "lost" || (shown == "unreachable" && alloc->next_allocation.empty()))
        ++awaiting_replacement[alloc->task_group];
      const bool is_canary = alloc->deployment_status && alloc->deployment_status->canary && !alloc->terminal();
      Set& set = sets_[{alloc->task_group, alloc->job->version, shown, is_canary}];
      ++set.count;
      set.allocs.push_back(std::move(alloc));
    }
    const auto summary = call_.state().job_summary(job.namespace_, job.id);
    if (summary == nullptr || job.stop) return;
    if (runs_on_each_node(job)) awaiting_replacement.clear();  // no other node takes over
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
  using Allocs = std::vector<state::Ref<model::Allocation>>;
  struct Set {
    std::int64_t count = 0;
    Allocs allocs;  // empty if the state is "unplaced"
  };

  /// Returns the allocations that have not ended, and those that have ended and still lack a replacement.
  Allocs current_instances(const model::Job& job) const {
    const bool is_per_node = runs_on_each_node(job);
    Allocs out;
    // For each name (and node, in a system job): an allocation that should run, or else the newest one.
    // The current version is also looked at alone, because a failed canary has the name of an older instance that runs.
    std::map<std::pair<std::string, std::string>, state::Ref<model::Allocation>> holders;
    decltype(holders) of_current_version;
    const auto precedence = [](const model::Allocation& one) { return std::pair(!one.terminal(), one.create_index); };
    call_.state().allocs_of_job(job.namespace_, job.id, [&](const state::Ref<model::Allocation>& alloc) {
      if (alloc->job == nullptr || alloc->job->create_index != job.create_index) return spend_on_row(call_.budget);
      // An unreachable node may never confirm that it has stopped an allocation.
      if (!alloc->terminal() ||
          (!alloc->client_terminal() && model::is_reachable(call_.state().node(alloc->node_id).get())))
        out.push_back(alloc);
      for (auto* const places : {&holders, &of_current_version}) {
        if (places == &of_current_version && alloc->job->version != job.version) continue;
        auto& holder = (*places)[{alloc->name, is_per_node ? alloc->node_id : ""}];
        if (holder == nullptr || precedence(*holder) < precedence(*alloc)) holder = alloc;
      }
      return call_.budget.spend(300, 512);
    });
    for (const auto& [place, alloc] : of_current_version)
      if (alloc->client_status == model::ClientStatus::failed && alloc->next_allocation.empty() &&
          !holders[place]->terminal())
        holders[place] = alloc;
    for (auto& [place, alloc] : holders)
      if (alloc->client_terminal() && is_last_result(job, *alloc, is_per_node)) out.push_back(std::move(alloc));
    return out;
  }

  /// Whether an allocation that has ended still stands for an instance that the job asks for.
  bool is_last_result(const model::Job& job, const model::Allocation& alloc, bool is_per_node) const {
    const model::TaskGroup* const group = job.find_group(alloc.task_group);
    if (job.stop || group == nullptr || alloc.index() >= group->count.value_or(0)) return false;
    if (alloc.client_status != model::ClientStatus::lost) return !alloc.server_terminal();
    if (!is_per_node) return true;
    const auto node = call_.state().node(alloc.node_id);
    return node != nullptr && !model::is_reachable(node.get());
  }

  /// Each row is [ID, index, position in "Nodes"], followed by the job's ID if that is a child of the requested job.
  boost::json::array rows_json(Allocs& allocs) {
    std::ranges::sort(allocs, {}, [](const state::Ref<model::Allocation>& one) {
      return std::tuple(one->job->create_index, one->index(), std::string_view(one->node_name),
                        std::string_view(one->id));
    });
    const std::size_t id_length = call_.query.flag("short_ids") ? short_instance_id_length : std::string_view::npos;
    boost::json::array out;
    for (const state::Ref<model::Allocation>& alloc : allocs) {
      const auto [node, is_new] = node_positions_.try_emplace(alloc->node_name, node_names_.size());
      if (is_new) node_names_.emplace_back(alloc->node_name);
      boost::json::array row{std::string_view(alloc->id).substr(0, id_length), alloc->index(), node->second};
      if (alloc->job_id != call_.id) row.emplace_back(alloc->job_id);
      out.push_back(std::move(row));
    }
    return out;
  }

  const Call& call_;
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
