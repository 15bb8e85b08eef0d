#include "core/state/shortlists.hpp"

#include <algorithm>
#include <utility>

#include "core/describe/compare.hpp"
#include "core/model/host_ports.hpp"
#include "core/model/one_off.hpp"
#include "core/model/serving.hpp"
#include "core/model/task_findings.hpp"
#include "core/model/volume_use.hpp"
#include "core/state/cold_tables.hpp"
#include "core/state/holds.hpp"
#include "core/state/schema.hpp"

namespace core::state {
namespace {

NodeUse share_of(const Ref<model::Allocation>& alloc) {
  if (alloc == nullptr || alloc->client_terminal()) return {};
  const model::Capacity held = model::used_by(alloc->allocated_resources);
  const bool replaces = alloc->client_status == model::ClientStatus::pending && !alloc->previous_allocation.empty();
  return {.used = held,
          .stopping = alloc->server_terminal() ? held : model::Capacity{},
          .exclusive = holds_something_exclusive(alloc->allocated_resources) ? 1 : 0,
          .successors = alloc->handover || replaces ? 1 : 0};
}

bool hold_the_same(const model::AllocatedResources& a, const model::AllocatedResources& b) {
  const auto is_equal = [](const model::HostPort& one, const model::HostPort& other) {
    return one.number == other.number && one.shares == other.shares && one.address == other.address;
  };
  return (a.tasks.is_shared_with(b.tasks) || describe::equal(a.tasks, b.tasks)) &&
         std::ranges::equal(model::host_ports_of(a), model::host_ports_of(b), is_equal);
}

bool is_in_transition(const model::Allocation& alloc) {
  return !alloc.server_terminal() && (alloc.handover || alloc.desired_transition.restart_turn != nullptr ||
                                      std::ranges::any_of(alloc.task_states, [](const auto& task) {
                                        return task.second.restart_max_parallel > 0;
                                      }));
}

GroupTotals totals_of(const Ref<model::Allocation>& alloc) {
  if (alloc == nullptr) return {};
  if (alloc->client_status == model::ClientStatus::failed || alloc->client_status == model::ClientStatus::lost)
    return {.others = 1};
  if (alloc->server_terminal()) return {};
  if (alloc->client_status == model::ClientStatus::pending && alloc->task_states.empty() && alloc->job != nullptr &&
      alloc->previous_allocation.empty() && !alloc->health())
    return {.others = 1, .unreported = 1};
  const auto is_calm = [](const auto& task) {
    return task.second.restarts == 0 && !task.second.failed && task.second.state != model::TaskRunState::pending &&
           model::open_findings(task.second).empty();
  };
  const bool is_healthy =
      alloc->deployment_id.empty() || (alloc->deployment_status && alloc->deployment_status->healthy == true);
  const bool is_steady = is_healthy && alloc->job != nullptr && alloc->client_status == model::ClientStatus::running &&
                         std::ranges::all_of(alloc->task_states, is_calm) &&
                         model::serving_if_reachable(*alloc) == model::Serving::serving;
  return is_steady ? GroupTotals{.steady = 1} : GroupTotals{.others = 1};
}

std::uint64_t job_create_index(const model::Allocation& alloc) {
  return alloc.job != nullptr ? alloc.job->create_index : 0;
}

void add_count(Shortlists::Counts& counts, std::string_view key, std::int64_t more) {
  std::int64_t& count = counts.writable(key);
  count += more;
  if (count == 0) counts.erase(key);
}

template <class Row>
std::string creation_key(const Row& row) {
  std::string key;
  key.reserve(sizeof row.create_index + row.namespace_.size() + 1 + row.job_id.size());
  key.append(sortable(row.create_index)).append(row.namespace_).append(1, '\0').append(row.job_id);
  return key;
}

/// Whether both rows exist, and have the same creation_key().
template <class Row>
bool have_same_creation(const Ref<Row>& a, const Ref<Row>& b) {
  return a != nullptr && b != nullptr && a->create_index == b->create_index && a->job_id == b->job_id &&
         a->namespace_ == b->namespace_;
}

template <class Row>
void count_status(StatusCounts& counts, const Row& row, char status, std::int64_t more) {
  add_count(counts.by_namespace, status + row.namespace_, more);
  add_count(counts.by_creation, status + sortable(row.create_index), more);
}

template <class Row>
void change_status(StatusCounts& counts, const Ref<Row>& before, const Ref<Row>& after) {
  const char from = before != nullptr ? status_class(*before) : '\0';
  const char to = after != nullptr ? status_class(*after) : '\0';
  if (from == to && have_same_creation(before, after)) return;
  if (after != nullptr) count_status(counts, *after, to, 1);
  if (before != nullptr) count_status(counts, *before, from, -1);
}

/// Lists the row under `key` for as long as `belongs` holds.
template <class T, class Belongs>
void relist(Shortlists::List<T>& list, const std::string& key, const Ref<T>& before, const Ref<T>& after,
            const Belongs& belongs) {
  if (after != nullptr && belongs(*after))
    list.insert_or_assign(key, after);
  else if (before != nullptr && belongs(*before))
    list.erase(key);
}

}  // namespace

char status_class(const model::Allocation& alloc) {
  // Only an allocation that should run can serve, so two of the values share three bits.
  static_assert(boost::mp11::mp_size<boost::describe::describe_enumerators<model::Serving>>::value <= 6);
  const unsigned desired = alloc.server_terminal() ? 5 + static_cast<unsigned>(alloc.desired_status)
                                                   : static_cast<unsigned>(model::serving_if_reachable(alloc));
  return static_cast<char>(static_cast<unsigned>(alloc.client_status) << 4U | desired << 1U |
                           (alloc.next_allocation.empty() ? 0U : 1U));
}

std::string change_key(std::uint64_t modify_index) {
  std::string key(change_key_size, '\0');
  for (std::size_t i = 0; i < change_key_size; ++i)
    key[i] = static_cast<char>(~modify_index >> (8 * (change_key_size - 1 - i)));
  return key;
}

std::uint64_t index_of_change_key(std::string_view key) {
  std::uint64_t inverted = 0;
  for (const char byte : key.substr(0, change_key_size)) inverted = inverted << 8U | static_cast<unsigned char>(byte);
  return ~inverted;
}

NodeUse Shortlists::use_of(std::string_view node_id) const {
  const NodeUse* const use = node_uses_.find(node_id);
  return use != nullptr ? *use : NodeUse{};
}

void Shortlists::change(const Ref<model::Allocation>& before, const Ref<model::Allocation>& after) {
  const model::Allocation& latest = after != nullptr ? *after : *before;
  if (before != nullptr && before->node_id != latest.node_id) {
    change_use(before->node_id, before, nullptr);
    change_use(latest.node_id, nullptr, after);
  } else {
    change_use(latest.node_id, before, after);
  }
  relist(allocs_in_transition_, latest.id, before, after, is_in_transition);
  relist(ended_allocs_, latest.id, before, after, [](const model::Allocation& one) { return one.client_terminal(); });
  relist(unmoved_allocs_, latest.id, before, after,
         [](const model::Allocation& one) { return one.client_description == alloc_not_moved; });
  if (after != nullptr && after->client_terminal()) add_count(ended_by_eval_, after->eval_id, 1);
  if (before != nullptr && before->client_terminal()) add_count(ended_by_eval_, before->eval_id, -1);
  change_status(allocs_by_status_, before, after);
  for (const auto& [row, more] : {std::pair{after.get(), 1}, std::pair{before.get(), -1}})
    if (row != nullptr && row->desired_transition.cut_off) census_.count_reason(row->namespace_, row->job_id, more);

  // Most changes are a client's reports, which move the allocation in few totals or in none.
  const bool stays = have_same_creation(before, after);
  const bool stays_in_group =
      stays && before->task_group == after->task_group && job_create_index(*before) == job_create_index(*after);
  if (stays_in_group) add_totals(latest, totals_of(after), totals_of(before));
  for (const auto& [row, more] : {std::pair{after.get(), 1}, std::pair{before.get(), -1}}) {
    if (row == nullptr) continue;
    if (!stays) add_count(allocs_by_creation_, creation_key(*row), more);
    if (!row->client_terminal() && (!stays || before->client_terminal() != after->client_terminal()))
      add_count(live_allocs_by_index_, sortable(row->create_index), more);
  }
  if (!stays_in_group && after != nullptr) add_totals(*after, totals_of(after), {});
  if (!stays_in_group && before != nullptr) add_totals(*before, {}, totals_of(before));
}

void Shortlists::add_totals(const model::Allocation& alloc, const GroupTotals& more, const GroupTotals& less) {
  add_totals(alloc.namespace_, alloc.job_id, job_create_index(alloc), alloc.task_group, more, less);
}

void Shortlists::add_totals(const std::string& namespace_, const std::string& job_id, std::uint64_t job_create_index,
                            const std::string& group, const GroupTotals& more, const GroupTotals& less) {
  if (more == less) return;
  std::string key;
  key.reserve(namespace_.size() + job_id.size() + group.size() + 10);
  key.append(namespace_).append(1, '\0').append(job_id).append(1, '\0');
  key.append(sortable(job_create_index)).append(group);
  GroupTotals& totals = group_totals_.writable(key);
  const auto reasons = [&] { return totals.others != 0 || totals.steady != totals.wanted ? 1 : 0; };
  const int reasons_before = reasons();
  totals.steady += more.steady - less.steady;
  totals.others += more.others - less.others;
  totals.unreported += more.unreported - less.unreported;
  totals.wanted += more.wanted - less.wanted;
  census_.count_reason(namespace_, job_id, reasons() - reasons_before);
  if (totals == GroupTotals{}) group_totals_.erase(key);
}

std::optional<std::uint64_t> Shortlists::oldest_live_alloc() const {
  if (live_allocs_by_index_.empty()) return std::nullopt;
  return sorted_number(live_allocs_by_index_.begin()->key);
}

void Shortlists::change_use(const std::string& node_id, const Ref<model::Allocation>& before,
                            const Ref<model::Allocation>& after) {
  const NodeUse less = share_of(before);
  const NodeUse more = share_of(after);
  const bool keeps_held =
      less.exclusive == more.exclusive &&
      (more.exclusive == 0 || hold_the_same(before->allocated_resources, after->allocated_resources));
  if (keeps_held && more == less) return;
  NodeUse& use = node_uses_.writable(node_id);
  if (!keeps_held && less.exclusive != 0) use.held.remove(before->allocated_resources);
  if (!keeps_held && more.exclusive != 0) use.held.add(after->allocated_resources);
  (use.used += more.used) -= less.used;
  (use.stopping += more.stopping) -= less.stopping;
  use.exclusive += more.exclusive - less.exclusive;
  use.successors += more.successors - less.successors;
  if (use == NodeUse{}) node_uses_.erase(node_id);
}

void Shortlists::change(const Ref<model::Evaluation>& before, const Ref<model::Evaluation>& after) {
  relist(live_evals_, (after != nullptr ? after : before)->id, before, after,
         [](const model::Evaluation& eval) { return !eval.terminal(); });
  relist(retry_evals_, (after != nullptr ? after : before)->id, before, after, [](const model::Evaluation& eval) {
    return eval.status == model::EvalStatus::pending && eval.triggered_by == model::EvalTrigger::failed_follow_up;
  });
  change_status(evals_by_status_, before, after);
  if (have_same_creation(before, after)) return;
  if (after != nullptr) count(*after, 1);
  if (before != nullptr) count(*before, -1);
}

void Shortlists::count(const model::Evaluation& eval, std::int64_t more) {
  add_count(evals_by_creation_, creation_key(eval), more);
  add_count(evals_by_namespace_, eval.namespace_, more);
}

void Shortlists::count(const model::Deployment& deployment, std::int64_t more) {
  add_count(deployments_by_creation_, creation_key(deployment), more);
  if (deployment.active() || deployment.status == model::DeploymentStatus::failed)
    census_.count_reason(deployment.namespace_, deployment.job_id, more);
  if (more > 0 && deployment.active())
    active_deployments_.insert_or_assign(deployment.id, true);
  else
    active_deployments_.erase(deployment.id);
}

void Shortlists::count_cold(const JobRows& rows, std::int64_t more) {
  for (const auto& eval : rows.evals) {
    count(*eval, more);
    count_status(evals_by_status_, *eval, status_class(*eval), more);
  }
  for (const auto& alloc : rows.allocs) {
    add_count(allocs_by_creation_, creation_key(*alloc), more);
    count_status(allocs_by_status_, *alloc, status_class(*alloc), more);
    if (alloc->client_status == model::ClientStatus::failed || alloc->client_status == model::ClientStatus::lost ||
        alloc->desired_transition.cut_off)
      census_.count_reason(alloc->namespace_, alloc->job_id, more);
  }
}

void Shortlists::change(const Ref<model::Job>& before, const Ref<model::Job>& after) {
  const std::string key = Jobs::key(after != nullptr ? *after : *before);
  relist(per_node_jobs_, key, before, after, [](const model::Job& job) { return job.is_per_node(); });
  relist(periodic_jobs_, key, before, after, [](const model::Job& job) { return job.is_periodic(); });
  relist(one_off_jobs_, key, before, after, model::is_one_off);
  relist(csi_plugin_jobs_, key, before, after, model::runs_csi_plugin);
  if (before != nullptr) {
    scaled_jobs_.erase(key);
    jobs_by_change_.erase(change_key(before->modify_index) + key);
  }
  if (after != nullptr)
    index_job(*after);
  else
    job_names_.erase(*before);
  census_.change(before.get(), after.get());
  for (const auto& [job, more] : {std::pair{after.get(), 1}, std::pair{before.get(), -1}}) {
    if (job == nullptr || job->status == model::JobStatus::dead) continue;
    add_count(live_jobs_by_pool_, job->node_pool, more);
    if (routine_of(*job) != Routine::serving) continue;
    for (const model::TaskGroup& group : job->task_groups)
      add_totals(job->namespace_, job->id, job->create_index, group.name, {.wanted = more * group.count.value_or(0)},
                 {});
  }
}

void Shortlists::change(const Ref<model::JobSummary>& before, const Ref<model::JobSummary>& after) {
  const auto reasons = [](const Ref<model::JobSummary>& summary) {
    const auto has_queued = [](const auto& group) { return group.second.queued > 0; };
    return summary != nullptr && (summary->held || std::ranges::any_of(summary->summary, has_queued)) ? 1 : 0;
  };
  const model::JobSummary& latest = after != nullptr ? *after : *before;
  census_.count_reason(latest.namespace_, latest.job_id, reasons(after) - reasons(before));
}

void Shortlists::keep_cold(const model::Job& job) {
  index_job(job);
  census_.change(nullptr, &job);
}

void Shortlists::leave_cold(const model::Job& job) { census_.change(&job, nullptr); }

void Shortlists::index_job(const model::Job& job) {
  const std::string key = Jobs::key(job);
  if (std::ranges::any_of(job.task_groups, [](const model::TaskGroup& group) { return group.scaling.has_value(); }))
    scaled_jobs_.insert_or_assign(key, true);
  jobs_by_change_.insert_or_assign(change_key(job.modify_index) + key, true);
  job_names_.put(job);
}

void Shortlists::change(const Ref<model::Node>& before, const Ref<model::Node>& after) {
  relist(csi_plugin_nodes_, (after != nullptr ? after : before)->id, before, after, [](const model::Node& node) {
    return !node.csi_controller_plugins.empty() || !node.csi_node_plugins.empty();
  });
  if (after != nullptr && after->drain_strategy)
    draining_nodes_.insert_or_assign(after->id, true);
  else if (before != nullptr && before->drain_strategy)
    draining_nodes_.erase(before->id);
  if (before != nullptr && after != nullptr && before->create_index == after->create_index &&
      before->node_pool == after->node_pool)
    return;
  for (const auto& [node, more] : {std::pair{after.get(), 1}, std::pair{before.get(), -1}})
    if (node != nullptr) add_count(nodes_by_pool_, pair_key(node->node_pool, sortable(node->create_index)), more);
}

}  // namespace core::state
