#include "simulator/tools/rehearse/nomad_rules.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "core/describe/json.hpp"
#include "core/jobspec/nomad_form.hpp"
#include "core/jobspec/support.hpp"
#include "core/jobspec/traits.hpp"
#include "core/migration/releases.hpp"
#include "core/scheduler/disconnect.hpp"
#include "simulator/report/story.hpp"
#include "simulator/tools/rehearse/doubt_list.hpp"
#include "simulator/tools/rehearse/plot.hpp"

namespace simulator::rehearse {
namespace {

using core::migration::OldBehaviour;

// What happened to one group in a run.
struct GroupHistory {
  const GroupOutcome* seen = nullptr;
  const model::TaskGroup* spec = nullptr;  // at the end
  bool is_drained = false;                 // it had an allocation on a node that was drained
  bool lost_a_node = false;                // ... on a node that was marked down or disconnected
  bool got_a_node_back = false;            // ... on such a node that then returned
  bool has_failing_checks = false;
  bool needs_servers = false;
  bool is_updated = false;
  bool is_scaled_in = false;
  bool changes_disk_in_place = false;
  bool changes_preferences = false;    // its spread or affinity
  bool has_open_deployment = false;    // a deployment was under way at some time, or the current one had failed
  bool has_failed_deployment = false;  // one failed during the run
  // Facts about the whole run.
  bool nodes_arrived = false;  // a node joined, returned or became eligible while other jobs waited for room
  bool has_ineligible_nodes = false;
  bool ends_leaderless = false;

  bool is(std::string_view type) const { return seen->type == type; }
  bool is_displaced() const { return is_drained || lost_a_node || seen->preempted > 0; }
  bool has_instances_down() const {
    return has_failing_checks || seen->restarted > 0 || seen->before < (is_updated ? 0 : seen->count);
  }
};

struct NomadDifference {
  enum class Weight { doubt, assumption };
  Weight weight;
  bool (*touches)(const GroupHistory& group);
  std::string_view sentence;  // {} stands for the groups that it touches
  std::optional<OldBehaviour> only_with{};
};

bool has_sticky_volume(const model::TaskGroup& group) {
  return std::ranges::any_of(group.volumes, [](const auto& volume) { return volume.second.sticky; });
}

bool may_be_unknown(const model::TaskGroup& group) {
  return group.disconnect && (group.disconnect->lost_after > Duration{} || group.disconnect->stop_on_client_after);
}

// docs/reference/compatibility.md has the rules on both sides.
constexpr NomadDifference nomad_differences[] = {
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) { return group.is("service") && group.is_drained && group.seen->no_room > 0; },
     "HashiCorp's Nomad stops drained instances of {} although they have no room elsewhere. They are counted as down, "
     "but the drain may end and affect other jobs sooner than shown."},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) {
       return group.is("service") && (group.is_drained || group.is_updated) && group.has_instances_down();
     },
     "HashiCorp's Nomad drains, updates and promotes {} without waiting for instances that have stopped serving, so "
     "fewer may serve."},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) {
       const bool has_canaries = group.spec->update && group.spec->update->canary > 0;
       return group.is_scaled_in && (has_canaries || group.has_failed_deployment || group.is_displaced());
     },
     "HashiCorp's Nomad lowers the count of {} at once, and stops the highest indexes even if only they serve."},
    {NomadDifference::Weight::doubt, [](const GroupHistory& group) { return group.seen->preempted > 0; },
     "HashiCorp's Nomad does not spare a service's last instances when it preempts, so it may evict others than those "
     "of {}, or more of them."},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) { return group.is("system") && group.nodes_arrived; },
     "HashiCorp's Nomad does not place system jobs first on a node that becomes available, so {} may find it full or "
     "preempt other jobs."},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) {
       return has_sticky_volume(*group.spec) && (group.is_displaced() || group.is_updated);
     },
     "HashiCorp's Nomad binds a sticky volume to the group, so an instance of {} may get another's volume or none."},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) { return group.has_open_deployment && group.is_displaced(); },
     "During an unfinished or failed deployment, HashiCorp's Nomad may replace lost instances of {} with the new "
     "version, later, or not at all."},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) { return group.is("service") && group.is_updated && group.seen->no_room > 0; },
     "A deployment of {} that finds no room may neither fail nor revert in HashiCorp's Nomad."},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) {
       return group.is("system") && group.is_updated &&
              (group.seen->no_room > 0 || group.has_failed_deployment || group.has_ineligible_nodes);
     },
     "HashiCorp's Nomad stops the old version of {} on nodes that are full or ineligible, and may install a failing "
     "version on more nodes."},
    {NomadDifference::Weight::doubt, [](const GroupHistory& group) { return group.changes_disk_in_place; },
     "HashiCorp's Nomad replaces the instances of {} when `sticky` changes, even if the disk migrates."},
    {NomadDifference::Weight::doubt, [](const GroupHistory& group) { return group.got_a_node_back; },
     "When a node returns, HashiCorp's Nomad may restart or replace instances of {} that keep running here."},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) {
       return may_be_unknown(*group.spec) && group.lost_a_node && (group.seen->no_room > 0 || group.is_updated);
     },
     "HashiCorp's Nomad may replace disconnected instances of {} later, or start a second copy in an update."},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) { return group.needs_servers && group.ends_leaderless; },
     "HashiCorp's Nomad fails the tasks of {} after some minutes if their templates cannot read from a server."},
    {NomadDifference::Weight::doubt, [](const GroupHistory& group) { return group.is("system") && group.is_updated; },
     "This release of HashiCorp's Nomad may update {} without waiting for health, so all instances may be down at "
     "once.",
     OldBehaviour::updates_system_jobs_blindly},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) { return group.lost_a_node && group.spec->prevent_reschedule_on_lost; },
     "This release of HashiCorp's Nomad follows prevent_reschedule_on_lost, and does not replace {}.",
     OldBehaviour::follows_old_disconnect_keys},
    {NomadDifference::Weight::doubt, [](const GroupHistory& group) { return group.changes_preferences; },
     "This release of HashiCorp's Nomad replaces the instances of {} when a spread or an affinity changes.",
     OldBehaviour::replaces_for_new_preferences},
    {NomadDifference::Weight::doubt, [](const GroupHistory& group) { return group.is("batch") && group.is_drained; },
     "This release of HashiCorp's Nomad has other rules for running {} again after a drain.",
     OldBehaviour::drains_batch_jobs_differently},
    {NomadDifference::Weight::doubt,
     [](const GroupHistory& group) { return group.lost_a_node && core::scheduler::client_stop_time(*group.spec); },
     "This release of HashiCorp's Nomad may not replace {} while another job keeps its node \"disconnected\".",
     OldBehaviour::overlooks_self_stopping_groups},
    {NomadDifference::Weight::assumption,
     [](const GroupHistory& group) { return group.is_updated && group.seen->lost > 0; },
     "HashiCorp's Nomad replaces the same instances of {}. It may choose other nodes, because it counts the old "
     "instances when it spreads the new ones."},
    {NomadDifference::Weight::assumption,
     [](const GroupHistory& group) { return group.is("sysbatch") && group.lost_a_node; },
     "The lost run of {} ends. In HashiCorp's Nomad it stays \"running\", which blocks prohibit_overlap."},

};

boost::json::array preferences_of(const model::Job& job, const model::TaskGroup& group) {
  using core::describe::to_json;
  boost::json::array out{to_json(job.spreads), to_json(job.affinities), to_json(group.spreads),
                         to_json(group.affinities)};
  for (const model::Task& task : group.tasks)
    if (!task.affinities.empty()) out.push_back(to_json(task.affinities));
  return out;
}

// Derives each group's history from the states before and after a run.
class HistoryReader {
 public:
  HistoryReader(const core::state::State& before, const core::state::State& after, const Outcome& outcome)
      : before_(before), after_(after) {
    after.nodes("", [&](const core::state::Ref<model::Node>& node) {
      read_node(*node);
      return true;
    });
    whole_run_.nodes_arrived =
        whole_run_.nodes_arrived && std::ranges::any_of(outcome.groups, [](const GroupOutcome& group) {
          return group.type != "system" && (group.no_room > 0 || group.before < group.count);
        });
    whole_run_.ends_leaderless = outcome.runs_without_leader > 0;
  }

  /// `spec` is null if the job no longer has the group.
  GroupHistory history_of(const GroupOutcome& seen) const {
    const GroupKey key{seen.namespace_, seen.job, seen.group};
    GroupHistory out = whole_run_;
    out.seen = &seen;
    out.is_drained = drained_.contains(key);
    out.lost_a_node = on_lost_nodes_.contains(key);
    out.got_a_node_back = on_returned_nodes_.contains(key);
    const JobRef job = after_.job(seen.namespace_, seen.job);
    out.spec = job == nullptr ? nullptr : job->find_group(seen.group);
    if (out.spec == nullptr) return out;
    const JobRef old = before_.job(seen.namespace_, seen.job);
    const model::TaskGroup* const old_spec = old == nullptr ? nullptr : old->find_group(seen.group);
    out.is_updated = old_spec != nullptr && old->version != job->version;
    if (out.is_updated && old_spec->ephemeral_disk && out.spec->ephemeral_disk)
      out.changes_disk_in_place =
          seen.lost == 0 && old_spec->ephemeral_disk->sticky != out.spec->ephemeral_disk->sticky;
    out.changes_preferences = out.is_updated && preferences_of(*old, *old_spec) != preferences_of(*job, *out.spec);
    if (out.is_updated && out.is("service"))
      after_.job_versions(seen.namespace_, seen.job, [&](const JobRef& version) {
        const model::TaskGroup* const spec =
            version->version > old->version ? version->find_group(seen.group) : nullptr;
        out.is_scaled_in = out.is_scaled_in || (spec != nullptr && spec->count < old_spec->count);
        return true;
      });
    read_deployments(*job, out);
    return out;
  }

 private:
  void read_node(const model::Node& node) {
    const auto old = before_.node(node.id);
    if (old == nullptr) return;
    const bool is_drained =
        node.drain_strategy || old->drain_strategy ||
        (node.last_drain && (!old->last_drain || old->last_drain->updated_at != node.last_drain->updated_at));
    const bool is_lost = node.last_missed_heartbeat_index > before_.index();
    whole_run_.nodes_arrived = whole_run_.nodes_arrived || (node.ready() && (!old->ready() || is_lost || is_drained));
    whole_run_.has_ineligible_nodes =
        whole_run_.has_ineligible_nodes || is_drained || (node.status == model::NodeStatus::ready && !node.ready());
    if (!is_drained && !is_lost) return;
    const auto add = [&](const core::state::Ref<model::Allocation>& alloc) {
      const GroupKey key{alloc->namespace_, alloc->job_id, alloc->task_group};
      if (is_drained) drained_.insert(key);
      if (is_lost) on_lost_nodes_.insert(key);
      if (is_lost && node.status == model::NodeStatus::ready) on_returned_nodes_.insert(key);
      return true;
    };
    before_.live_allocs_of_node(node.id, add);
    after_.allocs_of_node(node.id, [&](const core::state::Ref<model::Allocation>& alloc) {
      return alloc->create_index <= before_.index() || add(alloc);
    });
  }

  void read_deployments(const model::Job& job, GroupHistory& out) const {
    after_.deployments_of_job(job.namespace_, job.id, [&](const core::state::Ref<model::Deployment>& one) {
      const bool has_failed = one->status == model::DeploymentStatus::failed;
      const bool has_changed = one->modify_index > before_.index();
      out.has_open_deployment =
          out.has_open_deployment || one->active() || has_changed || (has_failed && one->job_version == job.version);
      out.has_failed_deployment = out.has_failed_deployment || (has_failed && has_changed);
      return true;
    });
  }

  const core::state::State& before_;
  const core::state::State& after_;
  GroupHistory whole_run_;
  std::set<GroupKey> drained_;
  std::set<GroupKey> on_lost_nodes_;
  std::set<GroupKey> on_returned_nodes_;
};

// A template from a file may read anything.
bool template_needs_servers(const model::Template& written) {
  return !written.once && (written.embedded_tmpl.empty() ||
                           core::jobspec::reads_of(written).calls_any(
                               "nomadService nomadServices nomadVar nomadVarExists nomadVarList nomadVarListSafe"));
}

}  // namespace

NomadRules::NomadRules(const Capture& capture) : version_(capture.hashicorp_version) {
  if (version_.empty()) return;
  for (const JobRef& job : capture.jobs)
    for (const model::TaskGroup& group : job->task_groups) {
      for (const model::Task& task : group.tasks)
        if (std::ranges::any_of(task.templates, template_needs_servers))
          needing_servers_.emplace(job->namespace_, job->id, group.name);
      for (const model::Service& service : core::jobspec::all_services(group))
        if (!service.checks.empty() && (capture.lacks_check_results || service.provider != "nomad"))
          with_unread_checks_.emplace(job->namespace_, job->id, group.name);
    }
}

bool NomadRules::has_stopped(const model::Allocation& alloc) const {
  return !version_.empty() && alloc.desired_transition.migrate.value_or(false);
}

void NomadRules::add_differences(const Replica& replica, const Plot& plot, const core::state::State& before,
                                 const core::state::State& after, Outcome& outcome) const {
  if (version_.empty()) return;
  outcome.assumptions.push_back(fmt::format(
      "The cluster runs HashiCorp's Nomad {}. It acts like this program, except where a line says otherwise.",
      version_));
  std::set<GroupKey> failing;
  for (const std::string& id : replica.failing)
    if (const auto alloc = before.alloc(id)) failing.emplace(alloc->namespace_, alloc->job_id, alloc->task_group);
  DoubtList doubts(plot, outcome);
  const HistoryReader reader(before, after, outcome);
  std::map<std::size_t, std::vector<std::string>> touched;  // the groups' names, by row
  for (const GroupOutcome& seen : outcome.groups) {
    GroupHistory group = reader.history_of(seen);
    if (group.spec == nullptr) continue;
    group.has_failing_checks = failing.contains({seen.namespace_, seen.job, seen.group});
    group.needs_servers = needing_servers_.contains({seen.namespace_, seen.job, seen.group});
    for (std::size_t row = 0; row < std::size(nomad_differences); ++row)
      if (const auto& only = nomad_differences[row].only_with;
          (!only || core::migration::has_behaviour(version_, *only)) && nomad_differences[row].touches(group))
        touched[row].push_back(seen.name());
    if (seen.is_affected() && with_unread_checks_.contains(group_key_of(seen)))
      doubts.add_if_touching(
          seen, {"HashiCorp's Nomad does not tell whether the checks of ", " pass now, so fewer instances may serve."},
          {.lowest = true});
    if (outcome.leaderless_for > Duration{} && seen.runs_below_count > 0)
      doubts.add_if_touching(
          seen, {"HashiCorp's Nomad may need some seconds more to replace a leader, and so to recover ", "."},
          {.delay = std::chrono::seconds(10)});
  }
  std::move(doubts).finish();
  // No difference decides whether a leader remains.
  DoubtScope scope{.expectations = {plot.scenario.file}};
  for (const Expected& expected : plot.expectations)
    if (expected.kind != Expected::Kind::leader) scope.expectations.push_back(expected.text);
  for (const auto& [row, names] : touched) {
    scope.doubt = fmt::format(fmt::runtime(nomad_differences[row].sentence), list_text(names));
    const bool is_doubt = nomad_differences[row].weight == NomadDifference::Weight::doubt;
    (is_doubt ? outcome.doubts : outcome.assumptions).push_back(scope.doubt);
    if (is_doubt) outcome.doubt_scopes.push_back(scope);
  }
}

JobRef as_submitted_to_nomad(const JobRef& submitted, Capture& capture) {
  if (capture.hashicorp_version.empty()) return submitted;
  model::Job job = *submitted;
  for (const std::string& key : core::jobspec::extensions_used(job))
    add_new(capture.notes.doubts, {fmt::format("HashiCorp's Nomad does not know a key of job {}: {}.", job.id, key)});
  const model::Job stored = core::jobspec::in_nomad_form(job);
  for (std::size_t i = 0; i < job.task_groups.size(); ++i) {
    model::TaskGroup& group = job.task_groups[i];
    if (group.max_client_disconnect &&
        !core::migration::has_behaviour(capture.hashicorp_version, OldBehaviour::follows_old_disconnect_keys))
      add_new(capture.notes.doubts,
              {fmt::format("HashiCorp's Nomad ignores max_client_disconnect in job {}.", job.id)});
    group.constraints = stored.task_groups[i].constraints;
    for (std::size_t k = 0; k < group.tasks.size(); ++k)
      group.tasks[k].constraints = stored.task_groups[i].tasks[k].constraints;
  }
  return std::make_shared<const model::Job>(std::move(job));
}

}  // namespace simulator::rehearse
