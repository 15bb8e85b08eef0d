#include "core/server/requests/event_log.hpp"

#include <algorithm>
#include <concepts>
#include <memory>
#include <string>
#include <tuple>
#include <utility>

#include "core/describe/compare.hpp"
#include "core/state/rows.hpp"

namespace core::server {
namespace {

struct TypeOf {
  std::string_view operator()(const state::RegisterNode&) const { return "NodeRegistration"; }
  std::string_view operator()(const state::DeregisterNodes&) const { return "NodeDeregistration"; }
  std::string_view operator()(const state::UpdateNodeStatus&) const { return "NodeStreamEvent"; }
  std::string_view operator()(const state::UpdateNodeEligibility&) const { return "NodeEligibility"; }
  std::string_view operator()(const state::DrainNode&) const { return "NodeDrain"; }
  std::string_view operator()(const state::RegisterJob&) const { return "JobRegistered"; }
  std::string_view operator()(const state::LaunchJob&) const { return "JobRegistered"; }
  std::string_view operator()(const state::DeregisterJob&) const { return "JobDeregistered"; }
  std::string_view operator()(const state::DeleteEvals&) const { return "JobBatchDeregistered"; }
  std::string_view operator()(const state::UpdateEvals&) const { return "EvaluationUpdated"; }
  std::string_view operator()(const state::HoldJob&) const { return "EvaluationUpdated"; }
  std::string_view operator()(const state::ChangeGates&) const { return "EvaluationUpdated"; }
  std::string_view operator()(const state::ApplyPlanResult&) const { return "PlanResult"; }
  std::string_view operator()(const state::UpdateAllocsFromClient&) const { return "AllocationUpdated"; }
  std::string_view operator()(const state::DeleteServiceRegistration&) const { return "AllocationUpdated"; }
  std::string_view operator()(const state::UpdateDesiredTransition&) const { return "AllocationUpdateDesiredStatus"; }
  std::string_view operator()(const state::UpdateRebalance&) const { return "AllocationUpdateDesiredStatus"; }
  std::string_view operator()(const state::UpdateDeployment& update) const {
    return update.healthy.empty() && update.unhealthy.empty() ? "DeploymentStatusUpdate" : "DeploymentAllocHealth";
  }
  std::string_view operator()(const state::ChangeVariable& variable) const {
    return variable.change == model::VariableChange::reseal ? "" : "VariableUpdated";
  }
  std::string_view operator()(const state::PromoteDeployment&) const { return "DeploymentPromotion"; }
  std::string_view operator()(const state::PutNodePool&) const { return "NodePoolUpserted"; }
  std::string_view operator()(const state::DeleteNodePool&) const { return "NodePoolDeleted"; }
  std::string_view operator()(const state::PutHostVolume& put) const {
    return put.volume.changing ? "" : "HostVolumeRegistered";
  }
  std::string_view operator()(const state::DeleteHostVolume&) const { return "HostVolumeDeleted"; }
  std::string_view operator()(const state::PutCsiVolume&) const { return "CSIVolumeRegistered"; }
  std::string_view operator()(const state::DeleteCsiVolume&) const { return "CSIVolumeDeregistered"; }
  std::string_view operator()(const state::ChangeCsiClaim&) const { return "CSIVolumeClaim"; }
  // Each row of these commands has its own event type.
  std::string_view operator()(const state::PutRows&) const { return "RowsPut"; }
  std::string_view operator()(const state::DeleteRows&) const { return "RowsDeleted"; }
  std::string_view operator()(const state::BootstrapAcl&) const { return "ACLTokenUpserted"; }
  template <class Other>
  std::string_view operator()(const Other&) const {
    return {};  // no event
  }
};

void add_volume(std::vector<Change>& to, const state::State& state, const state::Touched& row, bool deleted) {
  if (row.table == state::Table::host_volumes)
    if (auto volume = state.row<state::HostVolumes>(row.key)) to.push_back({std::move(volume), deleted});
  if (row.table == state::Table::csi_volumes)
    if (const auto volume = state.row<state::CsiVolumes>(row.key))
      to.push_back(
          {std::make_shared<const VolumeOfPlugin>(VolumeOfPlugin{volume, state::csi_plugins(state)[volume->plugin_id]}),
           deleted});
}

// A command can change thousands of rows, and the log keeps each of them alive after the state has replaced it. Beyond
// this number, the oldest commands lose their rows. They stay in the log, empty, so that a reader can tell the gap.
constexpr std::size_t max_rows_kept = 32'768;

void keep(std::deque<Changes>& log, Changes changes) {
  if (changes.rows.empty()) return;
  std::size_t rows = changes.rows.size();
  for (auto older = log.rbegin(); older != log.rend() && !older->rows.empty(); ++older) {
    rows += older->rows.size();
    if (rows > max_rows_kept) older->rows = std::vector<Change>();
  }
  log.push_back(std::move(changes));
  if (log.size() > EventLog::max_kept) log.pop_front();
}

bool has_any_service(const state::State& state) {
  bool found = false;
  state.allocs_with_services("*", [&](const state::Ref<model::Allocation>&) {
    found = true;
    return false;
  });
  return found;
}

void add_garbage(std::vector<Change>& to, const state::DeleteEvals& garbage, const state::State& state) {
  for (const auto& [namespace_, id] : garbage.jobs)
    if (auto job = state.job(namespace_, id)) to.push_back({std::move(job), true});
  for (const std::string& id : garbage.node_ids)
    if (auto node = state.node(id)) to.push_back({std::move(node), true, "NodeDeregistration"});
}

/// Whether a row selected for collection was kept because it was in use again at apply time.
bool was_spared(const Change& garbage, const state::State& state) {
  if (const auto* job = base::get_if<state::Ref<model::Job>>(&garbage.row))
    return state.job((*job)->namespace_, (*job)->id) != nullptr;
  return state.node(base::get<state::Ref<model::Node>>(garbage.row)->id) != nullptr;
}

/// The event types of the ACL tables.
template <class Table>
struct AclEventTypes {
  std::string_view put;
  std::string_view deleted;
};
constexpr std::tuple acl_tables{AclEventTypes<state::AclPolicies>{"ACLPolicyUpserted", "ACLPolicyDeleted"},
                                AclEventTypes<state::AclTokens>{"ACLTokenUpserted", "ACLTokenDeleted"},
                                AclEventTypes<state::AclRoles>{"ACLRoleUpserted", "ACLRoleDeleted"},
                                AclEventTypes<state::AuthMethods>{"ACLAuthMethodUpserted", "ACLAuthMethodDeleted"},
                                AclEventTypes<state::BindingRules>{"ACLBindingRuleUpserted", "ACLBindingRuleDeleted"}};

/// Calls add(row, type) if `table` is an ACL table and has a row with `key`.
template <class Add>
void for_acl_row(const state::State& state, state::Table table, const std::string& key, bool deleted, Add&& add) {
  const auto try_table = [&]<class Table>(const AclEventTypes<Table>& told) {
    if (table != Table::id) return;
    if (auto row = state.row<Table>(key)) add(std::move(row), deleted ? told.deleted : told.put);
  };
  std::apply([&](const auto&... told) { (try_table(told), ...); }, acl_tables);
}

}  // namespace

void EventLog::before(const state::Command& command, const state::State& state) {
  deleted_.clear();
  offering_.clear();
  before_volumes(command, state);
  const auto remember = [&](const std::string& id) {
    if (auto alloc = state.alloc(id); alloc != nullptr && alloc->lists_services() && !alloc->services.empty())
      offering_.emplace(id, std::move(alloc));
  };
  if (const auto* reported = base::get_if<state::UpdateAllocsFromClient>(&command); reported && has_any_service(state))
    for (const model::Allocation& alloc : reported->allocs) remember(alloc.id);
  if (const auto* deletion = base::get_if<state::DeleteServiceRegistration>(&command)) remember(deletion->alloc_id);
  if (const auto* plan = base::get_if<state::ApplyPlanResult>(&command); plan && has_any_service(state)) {
    for (const model::AllocStop& stop : plan->stops) remember(stop.alloc_id);
    for (const model::Allocation& alloc : plan->placements) remember(alloc.id);
  }
  if (const auto* nodes = base::get_if<state::DeregisterNodes>(&command)) {
    for (const std::string& id : nodes->node_ids)
      if (auto node = state.node(id)) deleted_.push_back({std::move(node), true});
  } else if (const auto* job = base::get_if<state::DeregisterJob>(&command); job != nullptr && job->purge) {
    if (auto before = state.job(job->namespace_, job->job_id)) deleted_.push_back({std::move(before), true});
  } else if (const auto* garbage = base::get_if<state::DeleteEvals>(&command)) {
    add_garbage(deleted_, *garbage, state);
  } else if (const auto* pool = base::get_if<state::DeleteNodePool>(&command)) {
    if (auto before = state.node_pool(pool->name)) deleted_.push_back({std::move(before), true});
  } else if (const auto* change = base::get_if<state::ChangeVariable>(&command)) {
    const bool removes =
        change->change == model::VariableChange::remove || change->change == model::VariableChange::remove_cas;
    auto before = state.row<state::Variables>(state::pair_key(change->variable.namespace_, change->variable.path));
    if (removes && before != nullptr) deleted_.push_back({std::move(before), true});
  } else if (const auto* rows = base::get_if<state::DeleteRows>(&command)) {
    for (const state::SnapshotEntry& entry : rows->rows)
      if (const auto [table, key] = state::row_of(entry.record); !key.empty())
        for_acl_row(state, table, key, true,
                    [&](auto row, std::string_view type) { deleted_.push_back({std::move(row), true, type}); });
  }
}

void EventLog::before_volumes(const state::Command& command, const state::State& state) {
  if (const auto* gone = base::get_if<state::DeleteHostVolume>(&command))
    add_volume(deleted_, state, {state::Table::host_volumes, state::pair_key(gone->namespace_, gone->id)}, true);
  if (const auto* gone = base::get_if<state::DeleteCsiVolume>(&command))
    add_volume(deleted_, state, {state::Table::csi_volumes, state::pair_key(gone->namespace_, gone->id)}, true);

  plugins_.clear();
  const auto* const registered = base::get_if<state::RegisterNode>(&command);
  if (registered == nullptr) return;
  const auto known = state.node(registered->node.id);
  for (const auto plugins : {&model::Node::csi_controller_plugins, &model::Node::csi_node_plugins}) {
    if (known != nullptr && describe::equal((*known).*plugins, registered->node.*plugins)) continue;
    for (const auto& [id, info] : registered->node.*plugins) plugins_.insert(id);
    if (known != nullptr)
      for (const auto& [id, info] : (*known).*plugins) plugins_.insert(id);
  }
}

void EventLog::add_volumes(Changes& changes, const state::Applied& result, const state::State& state) const {
  for (const state::Touched& touched : result.touched) add_volume(changes.rows, state, touched, false);
  for (const std::string& id : plugins_)
    changes.rows.push_back(
        {std::make_shared<const state::CsiPlugin>(state::csi_plugin(state, id).value_or(state::CsiPlugin{.id = id}))});
}

void EventLog::add_services(Changes& changes, const std::string& alloc_id, const state::State& state) const {
  const auto before = offering_.find(alloc_id);
  const auto after = state.alloc(alloc_id);
  const bool serves = after != nullptr && after->lists_services();
  const auto add = [&](const state::Ref<model::Allocation>& alloc, const model::ServiceInstance& instance,
                       std::string_view type) {
    const auto node = state.node(alloc->node_id);
    changes.rows.push_back({std::make_shared<const OfferedService>(
                                OfferedService{alloc, instance, node == nullptr ? "" : node->datacenter}),
                            false, type});
  };
  if (before != offering_.end())
    for (const model::ServiceInstance& instance : before->second->services) {
      const auto stays = [&](const model::ServiceInstance& one) { return one.id == instance.id && !one.deleted; };
      if (!instance.deleted && (!serves || std::ranges::none_of(after->services, stays)))
        add(before->second, instance, "ServiceDeregistration");
    }
  if (!serves) return;
  for (const model::ServiceInstance& instance : after->services) {
    if (instance.deleted) continue;
    const auto is_same = [&](model::ServiceInstance old) {
      old.while_pending = instance.while_pending;
      return old == instance;
    };
    if (before == offering_.end() || std::ranges::none_of(before->second->services, is_same))
      add(after, instance, "ServiceRegistration");
  }
}

void EventLog::applied(std::uint64_t index, const state::Command& command, const state::Applied& result,
                       const state::State& state) {
  const std::string_view type = base::visit(TypeOf{}, command);
  if (type.empty() || !result.error.empty()) return;
  Changes changes{index, type, std::move(deleted_)};
  deleted_.clear();
  if (base::holds_alternative<state::DeleteEvals>(command)) {
    std::erase_if(changes.rows, [&](const Change& change) { return was_spared(change, state); });
    return keep(changes_, std::move(changes));
  }
  const auto add = [&changes](auto row) {
    if (row != nullptr) changes.rows.push_back({std::move(row), false});
  };
  for (const state::Touched& touched : result.touched) {
    const std::string& key = touched.key;  // view keys such as "job:..." have no row
    for_acl_row(state, touched.table, key, false,
                [&](auto row, std::string_view as) { changes.rows.push_back({std::move(row), false, as}); });
    if (touched.table == state::Table::nodes) {
      add(state.node(key));
    } else if (touched.table == state::Table::node_pools) {
      if (changes.rows.empty()) add(state.node_pool(key));  // skip a deleted pool, which is already in `changes`
    } else if (touched.table == state::Table::announced_problems) {
      if (const auto row = state.row<state::AnnouncedProblems>(key); row != nullptr && !row->delivered)
        changes.rows.push_back({row, false, row->resolved_at.is_set() ? "ProblemResolved" : "ProblemOpened"});
    } else if (touched.table == state::Table::variables) {
      add(state.row<state::Variables>(key));
    } else if (touched.table == state::Table::jobs) {
      if (const auto end = key.find('\0'); end != std::string::npos)
        add(state.job(std::string_view(key).substr(0, end), std::string_view(key).substr(end + 1)));
    } else if (key.find(':') != std::string::npos) {
      continue;
    } else if (touched.table == state::Table::evals) {
      add(state.eval(key));
    } else if (touched.table == state::Table::allocs) {
      auto alloc = state.alloc(key);
      const bool has_services = (alloc != nullptr && !alloc->services.empty()) || offering_.contains(key);
      add(std::move(alloc));
      if (has_services) add_services(changes, key, state);
    } else if (touched.table == state::Table::deployments) {
      add(state.deployment(key));
    }
  }
  add_volumes(changes, result, state);
  for (const state::ServingChange& change : result.serving)
    changes.rows.push_back({std::make_shared<const state::ServingChange>(change), false, "ServingChanged"});
  keep(changes_, std::move(changes));
}

}  // namespace core::server
