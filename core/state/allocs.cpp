// Allocations as their clients and operators change them (client-internals; server-internals §10).
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/model/serving.hpp"
#include "core/model/unresponsive.hpp"
#include "core/state/apply.hpp"
#include "core/state/watch.hpp"

namespace core::state {
namespace {

/// A client says only whether its allocation is healthy, and since when; canary or not is the servers'.
void merge_health(model::Allocation& alloc, const model::Allocation& reported, std::uint64_t index) {
  if (!reported.deployment_status) return;
  if (!alloc.deployment_status) {
    alloc.deployment_status = reported.deployment_status;
    alloc.deployment_status->modify_index = index;
    return;
  }
  const auto& healthy = reported.deployment_status->healthy;
  if (!healthy || alloc.deployment_status->healthy == healthy) return;
  alloc.deployment_status->healthy = healthy;
  alloc.deployment_status->timestamp = reported.deployment_status->timestamp;
  alloc.deployment_status->modify_index = index;
}

// Every report repeats the allocation's services, which must not undo a deletion. A restart registers them again.
void keep_deleted_services(model::Allocation& alloc, const model::Allocation& before) {
  const auto restarts_of = [](const model::Allocation& one) {
    std::uint64_t sum = 0;
    for (const auto& [name, task] : one.task_states) sum += task.restarts;
    return sum;
  };
  for (const model::ServiceInstance& old : before.services) {
    if (!old.deleted || restarts_of(alloc) > restarts_of(before)) continue;
    const auto same = std::ranges::find(alloc.services, old.id, &model::ServiceInstance::id);
    if (same != alloc.services.end()) same->deleted = true;
  }
}

void merge(model::DesiredTransition& into, const model::DesiredTransition& wish) {
  if (wish.migrate) {
    into.migrate = wish.migrate;
    into.migrate_to = wish.migrate_to;
  }
  if (wish.restart_turn) into.restart_turn = *wish.restart_turn == model::RestartTurn{} ? nullptr : wish.restart_turn;
  if (wish.reschedule) into.reschedule = wish.reschedule;
  if (wish.force_reschedule) into.force_reschedule = wish.force_reschedule;
  if (wish.no_shutdown_delay) into.no_shutdown_delay = wish.no_shutdown_delay;
  into.cut_off = into.cut_off || wish.cut_off;
}

}  // namespace

Apply::Error Apply::on(const UpdateAllocsFromClient& command) {
  if (auto error = check_evals(command.evals); !error.empty()) return error;
  std::map<std::string, const ClientReport*> nodes;  // that are in touch, with what they report as
  std::set<std::string> late;
  for (const ClientReport& report : command.reports) {
    if (is_late(report))
      late.insert(report.node_id);
    else
      nodes.emplace(report.node_id, &report);
  }
  for (const auto& reported : command.allocs) {
    const auto* row = tables_.allocs().find(reported.id);
    if (row == nullptr || late.contains(row->value->node_id)) continue;
    nodes.try_emplace(row->value->node_id, nullptr);
    update_alloc_from_client(reported, Ref<model::Allocation>(row->value));
  }
  // Says that the client is in touch; no change of the node that a list of nodes should wake for.
  for (const auto& [id, report] : nodes)
    tables_.note_report(id, index_,
                        report != nullptr ? std::optional(std::pair(report->life, report->number)) : std::nullopt);
  put_evals(command.evals);
  return {};
}

// A call that its client had given up, and which the network delivered after those that came later.
bool Apply::is_late(const ClientReport& report) const {
  const auto* row = tables_.rows<Nodes>().find(report.node_id);
  if (row == nullptr) return false;
  return std::pair(report.life, report.number) <= std::pair(row->value->report_life, row->value->report_number);
}

void Apply::update_alloc_from_client(const model::Allocation& reported, const Ref<model::Allocation>& before) {
  auto updated = std::make_shared<model::Allocation>(*before);
  model::Allocation& alloc = *updated;
  alloc.client_status = reported.client_status;
  alloc.client_description = reported.client_description;
  alloc.task_states = reported.task_states;
  alloc.services = reported.services;
  keep_deleted_services(alloc, *before);
  alloc.network_status = reported.network_status;
  alloc.unhealthy_checks = reported.unhealthy_checks;
  alloc.tasks_stopping = reported.tasks_stopping;
  merge_health(alloc, reported, index_);
  alloc.modify_index = index_;
  alloc.modify_time = unix_ns();
  put_alloc(std::move(updated), before);
}

Apply::Error Apply::on(const UpdateDesiredTransition& command) {
  if (auto error = check_evals(command.evals); !error.empty()) return error;
  std::map<std::string, bool> changed;  // by job, before this command
  std::set<std::string> cut_off;        // jobs
  for (const auto& [id, what] : command.transitions) {
    const auto* row = tables_.allocs().find(id);
    if (row == nullptr) continue;
    const auto [job, is_new] = changed.try_emplace(job_key(row->value->namespace_, row->value->job_id));
    if (is_new) job->second = has_job_changed(job->first, command.chosen_at_index);
    if (job->second) continue;
    if (const model::Job* const own = row->value->job.get();
        what.cut_off && own != nullptr && cut_off.insert(job->first).second)
      record({model::HistoryKind::alloc_stopped, own->namespace_, own->id, own->version, id});
    wish(id, what);
  }
  for (const model::Evaluation& eval : command.evals) {
    const auto* const job =
        command.waits_for_slot ? tables_.rows<Jobs>().find(job_key(eval.namespace_, eval.job_id)) : nullptr;
    if (job != nullptr && job->value->status == model::JobStatus::dead) wait_for_slot(eval);
  }
  put_evals(command.evals);
  return {};
}

Apply::Error Apply::on(const DeleteServiceRegistration& command) {
  constexpr const char* missing = "service registration not found";
  const auto* const row = tables_.allocs().find(command.alloc_id);
  // It may be unlisted, and still be the last known instance for DNS.
  if (row == nullptr || (row->value->client_terminal() && !model::is_lost_or_unknown(*row->value))) return missing;
  model::Allocation alloc = *row->value;
  const auto instance = std::ranges::find(alloc.services, command.id, &model::ServiceInstance::id);
  if (instance == alloc.services.end() || instance->deleted) return missing;
  instance->deleted = true;
  alloc.modify_index = index_;
  alloc.modify_time = unix_ns();
  put_alloc(std::move(alloc));
  return {};
}

bool Apply::has_job_changed(const std::string& key, std::uint64_t index) const {
  if (index == 0) return false;
  const auto* const job = tables_.rows<Jobs>().find(key);
  // The rows of a dead job may be cold on some servers only, so the result must not depend on them.
  if (job == nullptr || job->value->status == model::JobStatus::dead) return false;
  bool changed = job->value->job_modify_index > index;
  for_each_prefixed(tables_.allocs_by_job(), pair_key(key, ""), [&](const Ref<model::Allocation>& alloc) {
    changed = changed || alloc->alloc_modify_index > index;
    return !changed;
  });
  return changed;
}

void Apply::wish(const std::string& alloc_id, const model::DesiredTransition& what) {
  const auto* row = tables_.allocs().find(alloc_id);
  if (row == nullptr) return;
  model::Allocation alloc = *row->value;
  merge(alloc.desired_transition, what);
  alloc.modify_index = index_;
  alloc.alloc_modify_index = index_;
  alloc.modify_time = unix_ns();
  put_alloc(std::move(alloc));
}

void Apply::put_alloc(model::Allocation alloc) {
  const auto* row = tables_.allocs().find(alloc.id);
  const Ref<model::Allocation> before = row != nullptr ? row->value : nullptr;
  put_alloc(std::make_shared<model::Allocation>(std::move(alloc)), before);
}

void Apply::put_alloc(std::shared_ptr<model::Allocation> alloc, const Ref<model::Allocation>& before) {
  touch_services(before.get(), alloc.get());
  if (before != nullptr) {
    // One that changes its node or job leaves the old one's lists too.
    if (!is_in_same_lists(*before, *alloc)) touch_alloc(*before);
    count_alloc(*before, -1);
  }
  touch_alloc(*alloc);
  count_alloc(*alloc, 1);
  count_in_deployment(before.get(), *alloc);
  tables_.compact(*alloc, before.get());
  if (before != nullptr && model::serving_if_reachable(*before) != model::serving_if_reachable(*alloc)) {
    const auto* const node_row = tables_.rows<Nodes>().find(alloc->node_id);
    const model::Node* const node = node_row != nullptr ? node_row->value.get() : nullptr;
    note_serving({alloc, model::serving_of(*before, node), model::serving_of(*alloc, node)});
  }
  for (const model::ServiceInstance& service : alloc->services)
    if (before != nullptr && model::listing_of(*before, service) != model::listing_of(*alloc, service))
      touch(watch::serving(alloc->namespace_, service.name));
  tables_.put(Ref<model::Allocation>(std::move(alloc)));
}

// No table's index changes here, because older servers must reach the same state. Readers use the rows' indexes.
void Apply::note_serving(ServingChange change) {
  if (change.from == change.to) return;
  applied_.serving.push_back(std::move(change));
}

void Apply::note_reachability(const std::string& node_id, const model::Node* after) {
  const auto* const row = tables_.rows<Nodes>().find(node_id);
  const model::Node* const before = row != nullptr ? row->value.get() : nullptr;
  const auto reach = [](const model::Node* node) {
    const model::Presence presence = node != nullptr ? model::presence_of(*node) : model::Presence::present;
    return std::tuple(model::is_reachable(node), presence == model::Presence::unresponsive,
                      presence == model::Presence::shut_down);
  };
  const bool comes_or_goes = before == nullptr || after == nullptr;  // with it, the datacenter of its instances
  if (!comes_or_goes && reach(before) == reach(after)) return;
  for_each_prefixed(tables_.allocs_by_node(), pair_key(node_id, ""), [&](const Ref<model::Allocation>& alloc) {
    for (const model::ServiceInstance& service : alloc->services) {
      touch(watch::serving(alloc->namespace_, service.name));
      if (model::is_only_serving(*alloc, service) || (comes_or_goes && alloc->lists_services()))
        touch(watch::service(alloc->namespace_, service.name));
    }
    note_serving({alloc, model::serving_of(*alloc, before), model::serving_of(*alloc, after)});
    return true;
  });
}

void Apply::erase_alloc(const Ref<model::Allocation>& alloc) {
  touch_alloc(*alloc);
  touch_services(alloc.get(), nullptr);
  // What has ended stays in the summary: it tells the job's history, not the table's content.
  if (!alloc->client_terminal()) count_alloc(*alloc, -1);
  tables_.erase_alloc(alloc->id);
}

// Most changes of an allocation are none of what it offers: who asks for services is not woken for those.
void Apply::touch_services(const model::Allocation* before, const model::Allocation* after) {
  static const std::vector<model::ServiceInstance> nothing;
  const auto offered = [](const model::Allocation* alloc) -> const std::vector<model::ServiceInstance>& {
    return alloc != nullptr && alloc->lists_services() ? alloc->services : nothing;
  };
  const auto is_same = [](model::ServiceInstance one, const model::ServiceInstance& other) {
    one.while_pending = other.while_pending;
    return one == other;
  };
  if (std::ranges::equal(offered(before), offered(after), is_same)) return;
  touch_table(Table::services);
  for (const model::Allocation* alloc : {before, after})
    for (const model::ServiceInstance& service : offered(alloc)) touch(watch::service(alloc->namespace_, service.name));
}

void Apply::touch_alloc(const model::Allocation& alloc) {
  touch_table(Table::allocs);
  touch(watch::alloc(alloc.id));
  touch(watch::node_allocs(alloc.node_id));
  std::string key = job_key(alloc.namespace_, alloc.job_id);
  std::string& touched = touched_lists_[alloc.eval_id];
  if (touched == key) return;
  touch(watch::job_allocs(alloc.namespace_, alloc.job_id));
  touch(watch::eval_allocs(alloc.eval_id));
  unsettled_jobs_[key];
  touched = std::move(key);
}

}  // namespace core::state
