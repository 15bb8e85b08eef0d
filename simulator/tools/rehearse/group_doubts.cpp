#include "simulator/tools/rehearse/group_doubts.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/scheduler/feasibility.hpp"
#include "simulator/report/story.hpp"
#include "simulator/tools/rehearse/chains.hpp"
#include "simulator/tools/rehearse/doubt_list.hpp"
#include "simulator/tools/rehearse/field_table.hpp"

namespace simulator::rehearse {
namespace {

// Longer than any rehearsal of one group, and short enough to multiply.
constexpr Duration unbounded_delay = std::chrono::hours(24 * 7);

class GroupDoubts {
 public:
  GroupDoubts(const Replica& replica, const Plot& plot, const RunFacts& facts, Outcome& outcome)
      : replica_(replica), plot_(plot), facts_(facts), outcome_(outcome), doubts_(plot, outcome) {
    for (const Departure& departure : facts.departures)
      departures_[group_key_of(*departure.alloc)].push_back(&departure);
    for (const GroupOutcome& group : outcome.groups)
      if ((has_changed(group) || replica.stand_ins.traits_of(group_key_of(group)).changes_listings) &&
          dependencies().offers_services(group_key_of(group)))
        providers_.push_back(&group);
  }

  void add_all() && {
    for (const GroupOutcome& group : outcome_.groups) {
      const GroupKey key = group_key_of(group);
      const GroupTraits& traits = replica_.stand_ins.traits_of(key);
      doubt_features(group, traits);
      if (replica_.stand_ins.is_checked(key)) doubt_failing_checks(group);
      if (const auto times = facts_.times.find(key); times != facts_.times.end() && group.stays_up())
        doubt_times(group, traits, times->second);
      if (const auto needs = dependencies().dependents().find(key);
          needs != dependencies().dependents().end() && group.stays_up() && group.before > 0)
        doubt_dependencies(group, traits, needs->second);
      if (const auto awaited = dependencies().awaited().find(key); awaited != dependencies().awaited().end() &&
                                                                   facts_.times.contains(key) &&
                                                                   (group.restarted == 0 || departures_.contains(key)))
        doubt_stored_values(group, awaited->second);
      if (facts_.times.contains(key)) doubt_needs(group, traits);
      if (departures_.contains(key) && replica_.data.contains(key)) doubt_data(group);
    }
    std::move(doubts_).finish();
    assume(with_failing_checks_, "Instances of ",
           " that fail their checks keep failing and are not counted. Their replacements pass.");
    if (reads_stored_values_)
      outcome_.assumptions.emplace_back("New instances can read the variables, keys and secrets that they need.");
  }

 private:
  const Dependencies& dependencies() const { return replica_.stand_ins.dependencies(); }

  void assume(const std::vector<std::string>& groups, const std::string& before, const std::string& after) {
    if (!groups.empty()) outcome_.assumptions.push_back(before + list_text(groups) + after);
  }

  std::int32_t departures_for(const GroupOutcome& group, Departure::Cause cause) const {
    const auto found = departures_.find(group_key_of(group));
    if (found == departures_.end()) return 0;
    return static_cast<std::int32_t>(std::ranges::count(found->second, cause, &Departure::cause));
  }

  void doubt_features(const GroupOutcome& group, const GroupTraits& traits) {
    for (const std::string& feature : traits.ignored_features) {
      const DoubtList::Sentence sentence{"", fmt::format(" uses {}, which a rehearsal ignores.", feature)};
      if (group.is_affected() || has_changed(group))
        doubts_.add(group, sentence, wholly_uncertain);
      else if (feature == schedule_feature)  // it pauses the tasks whatever is rehearsed
        doubts_.add_if_touching(group, sentence, {.lowest = true});
    }
  }

  void doubt_failing_checks(const GroupOutcome& group) {
    with_failing_checks_.push_back(group.name());
    if (group.before == 0 && group.after > 0)
      doubts_.add(group, {"No instance of ", " passes its checks, so new ones may fail them too."}, {.recovery = true});
    if (replica_.failing_without_port.contains(group_key_of(group)) && group.is_affected())
      doubts_.add(group, {"The simulated servers do not know of the failing checks of ", ", for lack of a port."},
                  wholly_uncertain);
  }

  void doubt_times(const GroupOutcome& group, const GroupTraits& traits, const UsedTimes& times) {
    using enum Departure::Cause;
    // An instance of a system job has no successor, so one that is updated counts as stopped.
    const std::int32_t updates = departures_for(group, group.type == "system" ? stopped : updated);
    const std::int32_t drains = departures_for(group, drained);
    // Drains, updates and restarts may take one instance after the other, so their delays add up.
    const std::int32_t rounds = std::max({updates + drains, group.restarted, 1});
    // A slower start lowers the count only if a later step of the story does not wait for it.
    const bool has_steps = !plot_.scenario.file.empty();
    const Uncertainty unknown{.lowest = has_steps, .delay = rounds * traits.start_limit.value_or(unbounded_delay)};
    if (times.has_unknown_start)
      doubts_.add(group, {"The start time of ", " is unknown.", DoubtTopic::start_time}, unknown);
    if (times.has_unknown_pull)
      doubts_.add_if_touching(
          group, {"The start time of ", " includes no download of an image.", DoubtTopic::start_time}, unknown);
    if (traits.has_checks &&
        ((updates > 0 && !traits.updates_wait_for_checks) || (drains > 0 && !traits.drains_wait_for_checks)))
      doubts_.add(group, {"An instance of ", " may be stopped before the checks of the previous replacement pass."},
                  {.lowest = true});
    if (traits.serves_unchecked && !times.is_stated)
      doubts_.add_if_touching(
          group,
          {"No check tells when a new instance of ", " can answer. Add one, or state starts_in in a scenario file."},
          {.lowest = updates + drains > group.before - group.lowest, .outages = true});
    const bool lost_a_node = departures_for(group, node_died) + departures_for(group, node_cut_off) > 0;
    if (times.has_unknown_poststop)
      doubts_.add_if_touching(group, {"A poststop task of ", " has never run, and a replacement may wait for it."},
                              {.outages = true});
    const bool was_stopped = !lost_a_node || updates + drains + group.restarted > 0;
    const Duration chance = rounds * (times.longer_prestart + times.longer_start +
                                      (was_stopped ? times.longer_stop + times.longer_cleanup : Duration{})) +
                            (lost_a_node ? facts_.later_detection : Duration{}) + further_restarts(group, traits);
    doubts_.add_if_touching(group,
                            {"Heartbeats, start times and stop times (up to kill_timeout) vary, so ",
                             fmt::format(" may recover up to {} later.", span_text(chance)), DoubtTopic::start_time},
                            {.delay = chance});
  }

  // Returns how much longer the group could be below its count if each change of a service restarted it separately.
  Duration further_restarts(const GroupOutcome& group, const GroupTraits& traits) const {
    if (group.restarted == 0) return {};
    std::int64_t changes = 0;
    for (const GroupOutcome* const provider : providers_)
      if (dependencies().between(group_key_of(group), group_key_of(*provider)) == Dependencies::Kind::restarts)
        changes += std::ssize(provider->serving) - 1;
    changes = std::max<std::int64_t>(changes, 1);
    return changes * traits.restart_splay + (changes - 1) * group.below_count_for;
  }

  void doubt_dependencies(const GroupOutcome& group, const GroupTraits& traits, const Dependencies::Dependent& needs) {
    const Uncertainty restarts{.lowest = true, .outages = true};
    if (group.restarted > 0 && needs.restarts_at_once)
      doubts_.add_if_touching(group, {"The instances of ", " restart at random times, so all may be down at once."},
                              {.lowest = true});
    if ((needs.restarts_for_unknown_services && !providers_.empty()) ||
        (needs.restarts_for_unknown_variables && facts_.variables_changed))
      doubts_.add(group, {"A template may restart ", ": the rehearsal cannot tell what it reads or does."}, restarts);
    for (const GroupOutcome* const provider : providers_) {
      const auto kind = dependencies().between(group_key_of(group), group_key_of(*provider));
      if (!kind) continue;
      // Consul reports changes sooner than the copy does, also without a leader and across namespaces. Other restarts
      // are played, but a short change may be over before the template's `wait`.
      const DoubtList::Sentence may_restart{"A template may restart ", " when " + provider->name() + " changes."};
      if (kind == Dependencies::Kind::restarts && group.restarted == 0 && needs.has_unplayed_restarts)
        doubts_.add(group, may_restart, restarts);
      else if (kind == Dependencies::Kind::restarts && group.restarted == 0)
        doubts_.add_if_touching(group, may_restart, restarts);
      if (provider == &group || !has_outage(*provider)) continue;
      const std::string may_fail = fmt::format(" may fail while {} has no instance.", provider->name());
      const Uncertainty fails{.recovery = provider->after == 0, .lowest = true, .outages = true};
      if (needs.may_fail_without_service)
        doubts_.add(group, {"A template of ", may_fail}, fails);
      else if (traits.has_checks)
        doubts_.add(group, {"The checks of ", may_fail}, fails);
      else
        doubts_.add_if_touching(group, {"The tasks of ", may_fail}, fails);
    }
  }

  // A running task keeps the last value of a deleted variable, but its replacement waits for it.
  void doubt_stored_values(const GroupOutcome& group, const std::set<std::pair<std::string, std::string>>& variables) {
    reads_stored_values_ = true;
    if (!replica_.variable_paths) return;
    for (const auto& variable : variables)
      if (!replica_.variable_paths->contains(variable))
        doubts_.add(group,
                    {"A new instance of ",
                     fmt::format(" may wait for the variable {}, which does not exist.", variable.second)},
                    {.recovery = true, .lowest = true, .outages = true});
  }

  void doubt_needs(const GroupOutcome& group, const GroupTraits& traits) {
    const Uncertainty fails{.recovery = true, .lowest = true, .outages = true};
    for (const std::string& need : traits.new_needs)
      if (!need.starts_with("nomadVar ") || !replica_.variable_paths)
        doubts_.add_if_touching(
            group, {"The new version of ", " needs " + need + ", which a rehearsal cannot confirm."}, fails);
    const JobRef job = facts_.state == nullptr ? nullptr : facts_.state->job(group.namespace_, group.job);
    if (traits.attributes.empty() || job == nullptr || job->find_group(group.group) == nullptr) return;
    const core::scheduler::JobRules job_rules(*job);
    const core::scheduler::GroupRules group_rules(*job->find_group(group.group), false);
    for (const std::string& attribute : traits.attributes) {
      std::vector<std::string> refusing;
      facts_.state->nodes("", [&](const core::state::Ref<model::Node>& node) {
        if (node->ready() && (job->node_pool == "all" || job->node_pool == node->node_pool) &&
            !node->attributes.contains(attribute) && job_rules.refuses(*node).empty() &&
            group_rules.refuses(*node).empty())
          refusing.push_back(node->name);
        return true;
      });
      std::ranges::sort(refusing);
      if (!refusing.empty())
        doubts_.add(
            group,
            {"New instances of ", fmt::format(" may fail on {}, for lack of {}.", list_text(refusing), attribute)},
            fails);
    }
  }

  void doubt_data(const GroupOutcome& group) {
    for (const Departure* const departure : departures_.at(group_key_of(group))) {
      for (const LocalData& data : replica_.data.at(group_key_of(group))) {
        if (group.count == 0)
          doubts_.add_if_touching(group,
                                  {"", " is removed, and no other group is known to take over " + data.what + '.'},
                                  {.placement = true});
        if (departure->successor == nullptr || !is_separated(*departure, data)) continue;
        const DoubtList::Sentence sentence{"A new instance of ",
                                           fmt::format(" starts on another node, without the data of {}.", data.what)};
        if (data.kind == LocalData::Kind::host_volume)
          doubts_.add(group, sentence, {.recovery = true});
        else
          doubts_.add_if_touching(group, sentence, {.recovery = true});
      }
    }
  }

  const Replica& replica_;
  const Plot& plot_;
  const RunFacts& facts_;
  Outcome& outcome_;
  DoubtList doubts_;
  std::map<GroupKey, std::vector<const Departure*>> departures_;
  std::vector<const GroupOutcome*> providers_;  // the groups with services whose instances changed
  std::vector<std::string> with_failing_checks_;
  bool reads_stored_values_ = false;
};

}  // namespace

void add_group_doubts(const Replica& replica, const Plot& plot, const RunFacts& facts, Outcome& outcome) {
  GroupDoubts(replica, plot, facts, outcome).add_all();
}

}  // namespace simulator::rehearse
