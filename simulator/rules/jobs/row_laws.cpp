// ROWS: every write keeps the laws of the rows that it changes. It stamps them with its index, raises their table's
// index, wakes their blocking queries, and leaves alone the fields that are fixed or belong to somebody else.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/state/watch.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/row_changes.hpp"

namespace simulator::promises {
namespace {

namespace tables = core::state;
using core::state::Table;

// The tables that Change does not list, and whose watch keys are the keys of their rows.
using KeyedTables =
    tables::TableList<tables::JobSummaries, tables::SchedulerConfigs, tables::ScalingEvents, tables::NodePools,
                      tables::Namespaces, tables::AclPolicies, tables::AclRoles, tables::AclTokens, tables::AuthMethods,
                      tables::BindingRules, tables::RootKeys, tables::JobSources, tables::HostVolumes,
                      tables::CsiVolumes, tables::JoinTokens, tables::RunHistories>;

template <class Row>
const char* wrong_stamp(const Change& change, Table table, const Edit<Row>& edit) {
  const std::uint64_t index = change.after.index();
  if (judged(!writes_to(change, table))) return "changes, but the index of its table does not";
  if (edit.after == nullptr) return nullptr;
  if constexpr (requires { edit.after->modify_index; })
    if (edit.after->modify_index != index) return "changes, but does not get the index of the write";
  if constexpr (requires { edit.after->create_index; })
    if (edit.after->create_index != (edit.before ? edit.before->create_index : index))
      return "gets a wrong create index";
  if constexpr (requires { edit.after->create_time; })
    if (edit.before && edit.after->create_time != edit.before->create_time) return "gets another create time";
  return nullptr;
}

Wrong field_changes(std::string_view field, std::string_view how = "") {
  return field.empty() ? Wrong() : fmt::format("changes its {}{}", field, how);
}

// The servers and the client each own a part of an allocation. A client fetches it when alloc_modify_index rises.
Wrong wrong_edit(const Change& change, const model::Allocation& before, const model::Allocation& after) {
  if (Wrong wrong = field_changes(difference_among(
          before, after,
          {"namespace_", "name", "node_id", "job_id", "task_group", "previous_allocation", "reschedule_tracker"})))
    return wrong;
  if (before.server_terminal() && !after.server_terminal()) return "is told to run again after it was stopped";
  if (after.alloc_states.size() < before.alloc_states.size()) return "loses one of its recorded states";
  if (before.deployment_id == after.deployment_id && health_of(before) && !health_of(after)) return "loses its health";
  if (after.alloc_modify_index != change.after.index()) {
    if (before.job->version != after.job->version ||
        (before.deployment_status && is_canary(before) != is_canary(after)))
      return "changes its job or its canary flag without telling its client";
    return field_changes(difference_among(before, after,
                                          {"alloc_modify_index", "desired_status", "desired_transition",
                                           "deployment_id", "followup_eval_id", "preempted_by_allocation", "handover"}),
                         " without telling its client");
  }
  if (before.client_status != after.client_status && after.client_status != model::ClientStatus::lost &&
      after.client_status != model::ClientStatus::unknown)
    return "changes its client status without a report";
  const model::DesiredTransition &was = before.desired_transition, &is = after.desired_transition;
  if (((was.migrate && !is.migrate) || (was.reschedule && !is.reschedule) || (was.cut_off && !is.cut_off) ||
       (was.force_reschedule && !is.force_reschedule) || (was.no_shutdown_delay && !is.no_shutdown_delay)) &&
      !excused("older servers", !change.after.keeps_full_history()))
    return "loses a part of its desired transition";
  if (before.services.size() != after.services.size()) return "changes its services without a report";
  return field_changes(
      difference_among(before, after, {"task_states", "client_description", "unhealthy_checks", "tasks_stopping"}),
      " without a report");
}

Wrong wrong_edit(const Change& change, const model::Job& before, const model::Job& after) {
  if (after.version < before.version) return "goes back to a lower version";
  if (after.version > before.version)
    return after.job_modify_index == change.after.index() ? Wrong() : "has a new version with an old job modify index";
  return field_changes(
      difference_besides(before, after,
                         {"status", "status_description", "stable", "version_tag", "admission", "modify_index"}),
      " without a new version");
}

Wrong wrong_edit(const Change& change, const model::Node& before, const model::Node& after) {
  const auto is_silent = [](const model::Node& node) {
    return node.status == model::NodeStatus::down || node.status == model::NodeStatus::disconnected;
  };
  const bool falls_silent = is_silent(after) && !is_silent(before);
  if (after.last_missed_heartbeat_index != (falls_silent ? change.after.index() : before.last_missed_heartbeat_index))
    return "has a wrong index of its last missed heartbeat";
  if (after.drain_strategy && after.scheduling_eligibility == model::Eligibility::eligible)
    return "is eligible while it drains";
  if (before.status == after.status && before.status_updated_at != after.status_updated_at)
    return "changes the time of its status, but not the status";
  return field_changes(difference_among(before, after, {"last_alloc_update_index", "report_number"}),
                       " without a report");
}

Wrong wrong_edit(const Change&, const model::Evaluation& before, const model::Evaluation& after) {
  return field_changes(difference_among(
      before, after, {"namespace_", "job_id", "type", "priority", "triggered_by", "node_id", "previous_eval"}));
}

Wrong wrong_edit(const Change&, const model::Deployment& before, const model::Deployment& after) {
  return field_changes(difference_besides(
      before, after, {"task_groups", "status", "status_description", "modify_index", "modify_time"}));
}

Wrong wrong_edit(const Change&, const model::Variable&, const model::Variable&) { return std::nullopt; }

Wrong wrong_reference(const Change& change, const model::Allocation& placed) {
  const Alloc previous = change.after.alloc(placed.previous_allocation);
  if (previous != nullptr && previous->next_allocation.empty()) return "is unknown to the allocation that it replaces";
  if (previous != nullptr && previous->task_group != placed.task_group) return "replaces one of another group";
  if (placed.client_status != model::ClientStatus::pending || !placed.task_states.empty() || health_of(placed))
    return "has a status before its client has seen it";
  for (const std::string& id : placed.preempted_allocations)
    if (const Alloc victim = change.after.alloc(id); victim != nullptr && !victim->terminal())
      return "names a preempted allocation that keeps running";
  return std::nullopt;
}

struct RowLaws final : Promise {
  using Promise::Promise;

  void restored(const Moment& moment) override { sums = sums_in(moment.state); }

  Wrong changed(const Change& change) override {
    Wrong wrong;
    const auto judge_all = [&](Table table, const auto& edits, const auto& name_of) {
      for (const auto& edit : edits) {
        const auto& [before, after] = edit;
        sums[slot_of(table)] += (after ? after->modify_index : 0) - (before ? before->modify_index : 0);
        const char* const stamp = wrong_stamp(change, table, edit);
        const Wrong why = stamp ? Wrong(stamp) : before && after ? wrong_edit(change, *before, *after) : Wrong();
        if (why) wrong = fmt::format("{} {}", name_of(after ? *after : *before), *why);
      }
    };
    judge_all(Table::allocs, change.allocs, [](const auto& row) { return title_of(row); });
    judge_all(Table::jobs, change.jobs, [](const auto& row) { return "job " + row.id; });
    judge_all(Table::nodes, change.nodes, [](const auto& row) { return "node " + row.name; });
    judge_all(Table::evals, change.evals, [](const auto& row) { return "an evaluation of job " + row.job_id; });
    judge_all(Table::deployments, change.deployments, [](const auto& row) { return "a deployment of " + row.job_id; });
    judge_all(Table::variables, change.variables, [](const auto& row) { return "variable " + row.path; });
    for (const auto& [before, after] : change.allocs)
      if (const Wrong why = before == nullptr ? wrong_reference(change, *after) : Wrong())
        wrong = fmt::format("{} {}", title_of(*after), *why);
    return wrong;
  }

  // Change lists only the rows whose watch keys were touched. So a forgotten key shows in the sums.
  Wrong looked(const Moment& moment) override {
    const State& state = moment.state;
    if (state.index() < compared_at + 16 + 3 * state.node_count() + state.alloc_count() + state.eval_count())
      return std::nullopt;
    compared_at = state.index();
    const Sums real = sums_in(state);
    for (const Table table : listed)
      if (judged(real[slot_of(table)] != sums[slot_of(table)]))
        return fmt::format("a row of {} has changed without waking its queries", core::describe::text_of(table));
    Wrong wrong;
    KeyedTables::for_each([&]<class Of>(Of) {
      state.rows<Of>("", [&](const auto& row) {
        if constexpr (requires { row->modify_index; })
          if (row->modify_index > state.table_index(Of::id))
            wrong = fmt::format("a row of {} is newer than the table's index", core::describe::text_of(Of::id));
        return !wrong;
      });
      return !wrong;
    });
    return wrong;
  }

  static constexpr std::array listed{Table::allocs, Table::jobs,        Table::nodes,
                                     Table::evals,  Table::deployments, Table::variables};
  using Sums = std::array<std::uint64_t, listed.size()>;
  static std::size_t slot_of(Table table) {
    return static_cast<std::size_t>(std::ranges::find(listed, table) - listed.begin());
  }

  static Sums sums_in(const State& state) {
    Sums out{};
    const auto add_to = [&](Table table) {
      return [&sum = out[slot_of(table)]](const auto& row) { return sum += row->modify_index, true; };
    };
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the copy holds the cold rows that are read
    const State copy = state;
    copy.allocs("", add_to(Table::allocs));
    copy.jobs("*", "", add_to(Table::jobs));
    copy.nodes("", add_to(Table::nodes));
    copy.evals("", add_to(Table::evals));
    copy.deployments("", add_to(Table::deployments));
    copy.rows<tables::Variables>("", add_to(Table::variables));
    return out;
  }

  Sums sums{};  // of the modify indexes of each listed table
  std::uint64_t compared_at = 0;
};

}  // namespace

Wrong judge_watch_keys(const Change& change, std::span<const core::state::Touched> touched) {
  namespace watch = core::state::watch;
  Wrong wrong;
  const auto need = [&](const core::state::Touched& key, std::string_view what) {
    if (judged(!std::ranges::binary_search(touched, key)))
      wrong = fmt::format("a write changes {}, but does not wake the queries for them", what);
  };
  for (const auto& [before, after] : change.allocs) {
    const model::Allocation& alloc = after ? *after : *before;
    need(watch::node_allocs(alloc.node_id), "the allocations of a node");
    need(watch::job_allocs(alloc.namespace_, alloc.job_id), "the allocations of a job");
    need(watch::eval_allocs(alloc.eval_id), "the allocations of an evaluation");
  }
  for (const auto& [before, after] : change.evals)
    need(watch::job_evals((after ? after : before)->namespace_, (after ? after : before)->job_id),
         "a job's evaluations");
  for (const auto& [before, after] : change.jobs)
    if (!before || !after || before->version != after->version || before->stable != after->stable)
      need(watch::job_versions((after ? after : before)->namespace_, (after ? after : before)->id), "a job's versions");
  KeyedTables::for_each([&]<class Of>(Of) {
    for (const auto& edit : known_edits_of<Of>(change)) {
      const std::string table(core::describe::text_of(Of::id));
      need({Of::id, Of::key(edit.after ? *edit.after : *edit.before)}, table);
      if (const char* const stamp = wrong_stamp(change, Of::id, edit))
        wrong = fmt::format("a row of {} {}", table, stamp);
    }
    return !wrong;
  });
  return wrong;
}

std::unique_ptr<Promise> make_row_laws(const Terms& terms, const Past& past) {
  return std::make_unique<RowLaws>(terms, past);
}

}  // namespace simulator::promises
