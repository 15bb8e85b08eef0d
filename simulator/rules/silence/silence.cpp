#include "simulator/rules/silence/silence.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "core/state/arrivals.hpp"
#include "simulator/rules/api/values.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/jobs/rows.hpp"
#include "simulator/rules/silence/shortfall.hpp"
#include "simulator/rules/sound.hpp"
#include "simulator/rules/visitors/deadline.hpp"
#include "simulator/rules/visitors/instances.hpp"

namespace simulator::checkers {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration silence_look_interval = 5s;
/// The overview is read this often while something makes no progress, so a problem may have been shown this much later
/// than the rule has seen it.
constexpr core::Duration overview_interval = 10s;
constexpr core::Duration max_silence = 1min;
constexpr core::Duration time_to_resolve = 2min;  // a client may hold a check's recovery back for one of them

// These tell of a past event, of a wait for an operator, or of a condition that the rule does not follow.
constexpr std::string_view job_kinds_that_stay =
    "restarts reverted deployment-failed deployment-paused needs-promotion held run-timed-out run-overdue run-cut-off "
    "run-failed line-stalled dependency-failed dependency-missing service-unregistered scheduling-failed "
    "host-invalid host-taken host-certificate ingress-disabled";
// Each of these says that an agent is away or cannot work.
constexpr std::string_view kinds_of_absence =
    "node-down node-disconnected node-silent node-impaired agent-stopped server-failed server-impaired server-not-peer "
    "member-without-node port-closed";

bool offers_service(const core::model::TaskGroup& group, const std::string& name) {
  const auto is_among = [&](const std::vector<core::model::Service>& services) {
    return std::ranges::any_of(services, [&](const auto& one) { return one.name == name && one.provider == "nomad"; });
  };
  return is_among(group.services) || std::ranges::any_of(group.tasks, is_among, &core::model::Task::services);
}

class SilenceRule final : public Rule {
 public:
  SilenceRule(const Cluster& cluster, std::size_t region, const KnownServing& known,
              const core::state::State& committed)
      : cluster_(cluster), world_(cluster.world()), state_(committed), known_(known), region_(region) {}

  Wrong at_intervals(const Round& round) override {
    if (failure_ || round.at < next_look_) return std::nullopt;
    next_look_ = round.at + silence_look_interval;
    shown_.reset();
    if (!look_at_leader()) return std::nullopt;
    const RegionSight region{cluster_, state_, leader_->first};
    std::vector<Shortfall> found = shortfalls_of_jobs(region);
    std::ranges::move(shortfalls_of_machines(region), std::back_inserter(found));
    std::erase_if(visits_, [&](const auto& one) { return one.second.continues_by < round.at; });
    for (const auto& [subject, visit] : visits_) found.push_back(shortfall_of(region, subject, visit));
    std::map<std::string, Spell> earlier = std::exchange(spells_, {});
    for (const Shortfall& one : found) {
      auto known = earlier.extract(one.subject);
      follow(one, spells_[one.subject] = known ? std::move(known.mapped()) : Spell{round.at});
    }
    if (round.at >= next_look_at_rest_) look_at_rest();
    return std::nullopt;
  }

  Wrong committed(const Commit& commit) override {
    if (commit.command != nullptr && core::base::holds_alternative<core::state::RestoreSnapshot>(*commit.command))
      servers_.extend({world_.now() + max_silence, "the state has just been restored"});
    return std::nullopt;
  }

  void visit_failed(const FailedVisit& visit) override {
    Failing& one = visits_[fmt::format("the visitor {} of {}", visit.visitor, visit.service.name)];
    one.service = &visit.service;
    one.callers.insert(visit.from);
    one.continues_by = world_.now() + 2 * visit.interval;
  }

  std::optional<Violation> after_all() override {
    if (!failure_) return std::nullopt;
    return Violation{"SILENCE", world_.now(), *failure_};
  }

 private:
  struct Spell {
    TrueTime silent_since;  // the last progress, or the last problem that named it
    std::set<std::string> milestones{};
    Deadline excused{};
  };
  struct Failing {
    const VisitedService* service = nullptr;
    std::set<NodeId> callers;
    TrueTime continues_by;
  };

  // Without a leader the overview is an error, and nobody reads "No problems".
  bool look_at_leader() {
    const auto node = cluster_.established_leader(region_);
    const auto before = std::exchange(leader_, std::nullopt);
    if (node && !world_.is_paused(*node) && is_reachable(cluster_, *node))
      leader_.emplace(*node, cluster_.server(*node)->raft()->term());
    if (leader_ != before || !leader_) servers_.extend({world_.now() + max_silence, "the leader is new"});
    if (!leader_) return false;
    for (NodeId server = 0; server < cluster_.servers(); ++server)
      if (cluster_.region_of(server) == region_ && is_slow(server))
        servers_.extend({world_.now() + max_silence, "the world is slow"});
    for (NodeId machine = 0; machine < cluster_.size(); ++machine)
      clock_error_ =
          std::max(clock_error_, std::chrono::abs(world_.clock_reading(machine).wall -
                                                  core::WallTime{io_sim::world_began_unix_ns + world_.now().ns}));
    return true;
  }

  bool is_slow(NodeId machine) const {
    return world_.lag(machine) > 0s ||
           (machine != leader_->first && !is_sound(world_.network().link(machine, leader_->first), 1s));
  }

  // How long the settings let the leader wait for a heartbeat.
  core::Duration time_to_miss() const {
    const auto& server = cluster_.plan(leader_->first).config->server;
    const auto by_rate = std::chrono::duration_cast<core::Duration>(
        1s * (static_cast<double>(state_.node_count()) / server.max_heartbeats_per_second));
    return 2 * std::max<core::Duration>(server.min_heartbeat_ttl, by_rate) +
           std::max<core::Duration>(server.heartbeat_grace, 25s);
  }

  const ShownProblems& shown() { return shown_ ? *shown_ : shown_.emplace(cluster_, leader_->first); }

  Shortfall shortfall_of(const RegionSight& region, const std::string& subject, const Failing& visit) const {
    Shortfall out{subject, "has failing requests"};
    for (const NodeId caller : visit.callers) add_machine(region, caller, out);
    bool is_wanted = false;
    for (const VisitedInstance& instance : visit.service->instances) {
      const auto job = state_.job(instance.alloc->namespace_, instance.alloc->job_id);
      const auto* const group = job != nullptr && !job->stop ? job->find_group(instance.alloc->task_group) : nullptr;
      if (group == nullptr || group->count == 0 || job->runs_to_completion() ||
          !offers_service(*group, visit.service->name))
        continue;
      is_wanted = true;
      std::ranges::copy(names_of_job(state_, *job), std::back_inserter(out.jobs));
      out.milestones.push_back(fmt::format("{} {}", instance.alloc->id, instance.has_worked));
      if (instance.alloc->client_terminal()) continue;
      add_machine(region, instance.node, out);
      for (const NodeId caller : visit.callers)
        if (!world_.network().reaches(caller, instance.node) || !world_.network().reaches(instance.node, caller))
          out.waived = "no agent probes the link between a caller and an instance";
    }
    if (std::ranges::all_of(visit.callers, [&](NodeId caller) { return is_down_and_ineligible(caller); }))
      out.waived = "the node is ineligible";
    if (!is_wanted) out.waived = "no job is meant to offer the service";
    return out;
  }

  // Its tasks have been given up, but a hanging agent does not stop them.
  bool is_down_and_ineligible(NodeId machine) const {
    bool found = false;
    state_.nodes("", [&](const auto& node) {
      found = node->name == cluster_.name(machine) && node->status == core::model::NodeStatus::down &&
              node->scheduling_eligibility != core::model::Eligibility::eligible;
      return !found;
    });
    return found;
  }

  void follow(const Shortfall& shortfall, Spell& spell) {
    const TrueTime now = world_.now();
    for (const JobName& job : shortfall.jobs) job_short_at_[job] = now;
    for (const NodeId machine : shortfall.machines) {
      machine_short_at_[machine] = now;
      if (is_slow(machine)) spell.excused.extend({now + max_silence, "the world is slow"});
    }
    for (const std::string& milestone : shortfall.milestones)
      if (spell.milestones.insert(milestone).second) spell.silent_since = now;
    if (shortfall.waived != nullptr) spell.excused.extend({now + max_silence, shortfall.waived});
    if (now < spell.silent_since + overview_interval) return;
    if (judged(is_named(shortfall))) spell.silent_since = now;
    if (now < spell.silent_since + max_silence + overview_interval || is_excused(shortfall, spell)) return;
    fail(fmt::format("{} {}, and has made no progress for {} s, but the overview shows {}", shortfall.subject,
                     shortfall.text, (now - spell.silent_since) / 1s, shown().text()));
  }

  bool is_named(const Shortfall& shortfall) {
    const ShownProblems& problems = shown();
    return std::ranges::any_of(shortfall.jobs, [&](const JobName& job) { return problems.names_job(job); }) ||
           std::ranges::any_of(shortfall.machines,
                               [&](NodeId machine) { return problems.names_machine(cluster_.name(machine)); });
  }

  bool is_excused(const Shortfall& shortfall, Spell& spell) {
    const TrueTime now = world_.now();
    const TrueTime due = spell.silent_since + max_silence + overview_interval;
    // These two stop all work, whatever it is.
    if (shown().has_kind("scheduling-paused") || shown().has_kind("server-impaired"))
      spell.excused.extend({now + max_silence, "a problem of the servers explains it"});
    if (!shown().is_complete()) spell.excused.extend({now + max_silence, "the list of problems is cut off"});
    Deadline end = servers_;
    end.extend(spell.excused);
    if (!shortfall.machines.empty())
      end.extend({std::max(spell.silent_since, servers_.at - max_silence) + time_to_miss() + overview_interval,
                  "the settings allow a longer silence of a client"});
    core::Duration allowed{};
    for (const Shortfall::Allowance& one : shortfall.allowances) {
      allowed = std::max(allowed, one.time);
      end.extend({due + one.time, one.excuse});
    }
    end.extend({due + allowed + 2 * clock_error_ - 1s, "the clocks differ"});
    return excused(end.excuse, now < end.at);
  }

  void look_at_rest() {
    const TrueTime now = world_.now();
    // Long runs are mostly at rest.
    next_look_at_rest_ = now + std::max<core::Duration>(30s, (now - TrueTime{}) / 20);
    if (now < TrueTime{} + time_to_resolve || now < servers_.at + max_silence) return;
    for (const ShownProblems::Entry& problem : shown().entries()) {
      const bool is_of_job = !problem.job.second.empty();
      if (!(is_of_job ? is_well(problem.job) : is_well(problem.machine))) continue;
      if (excused("the problem tells of something that the rule does not follow",
                  is_of_job ? api_model::has_word(job_kinds_that_stay, problem.kind)
                            : !api_model::has_word(kinds_of_absence, problem.kind)))
        continue;
      return fail(fmt::format("{}{} has been well for two minutes, but the overview shows {}: {}", problem.job.second,
                              problem.machine, problem.kind, problem.cause));
    }
    judged(false);
  }

  bool is_well(const JobName& name) {
    const TrueTime since = world_.now() - time_to_resolve - 2 * clock_error_;
    const auto job = state_.job(name.first, name.second);
    if (job == nullptr || job->runs_to_completion() || job_short_at_[name] > since) return false;
    // What has made its version fail may still be true.
    if (const auto deployment = state_.latest_deployment(name.first, name.second);
        deployment != nullptr && deployment->status == core::model::DeploymentStatus::failed &&
        deployment->job_version == job->version)
      return false;
    // The nodes on which a system job cannot be placed are no shortfall, because only the scheduler knows them.
    bool is_steady = !job->is_per_node() && core::state::awaited_alloc_of(state_, *job) == nullptr;
    state_.allocs_of_job(name.first, name.second, [&](const auto& alloc) {
      if (!alloc->terminal())
        is_steady = is_steady && promises::has_version(*alloc, *job) && known_.serves(*alloc) == true &&
                    serving_truth(cluster_, *alloc).since <= since;
      return is_steady;
    });
    return is_steady;
  }

  bool is_well(const std::string& name) {
    const auto machine = cluster_.find(name);
    bool is_awaited = false;
    state_.nodes("", [&](const auto& node) {
      is_awaited = node->name == name && core::state::is_awaited(*node);
      return !is_awaited;
    });
    return machine && !is_awaited && machine_short_at_[*machine] + time_to_resolve <= world_.now() &&
           is_sound(world_.disk(*machine).faults()) && known_.is_undisturbed(*machine, max_silence);
  }

  void fail(const std::string& what) {
    if (!failure_) failure_ = fmt::format("at {} s, {}", (world_.now() - TrueTime{}) / 1s, what);
  }

  const Cluster& cluster_;
  const io_sim::World& world_;
  const core::state::State& state_;
  const KnownServing& known_;
  const std::size_t region_;
  TrueTime next_look_;
  TrueTime next_look_at_rest_;
  std::optional<std::pair<NodeId, core::raft::Term>> leader_;
  Deadline servers_;                       // they need not know anything before this
  core::Duration clock_error_{};           // the largest so far, because it stays in the times of rows
  std::optional<ShownProblems> shown_;     // at this look
  std::map<std::string, Spell> spells_;    // by subject
  std::map<std::string, Failing> visits_;  // by subject
  std::map<JobName, TrueTime> job_short_at_;
  std::map<NodeId, TrueTime> machine_short_at_;
  std::optional<std::string> failure_;
};

}  // namespace

std::unique_ptr<Rule> make_silence(const Cluster& cluster, std::size_t region, const KnownServing& known,
                                   const core::state::State& committed) {
  return std::make_unique<SilenceRule>(cluster, region, known, committed);
}

}  // namespace simulator::checkers
