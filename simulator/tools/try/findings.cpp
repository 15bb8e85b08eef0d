#include "simulator/tools/try/findings.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <array>

#include "core/model/kept_data.hpp"
#include "simulator/report/story.hpp"
#include "simulator/scenario/needs/job_traits.hpp"

namespace simulator::trial {
namespace {

namespace model = core::model;
using Level = Finding::Level;

std::string seconds_text(core::Duration duration) {
  const double seconds = std::chrono::duration<double>(duration).count();
  return seconds < 9.95 ? fmt::format("{:.1f} s", seconds) : fmt::format("{:.0f} s", seconds);
}

// Simulated tasks listen only on their node's address, and on declared ports.
Blame blame_for_unreachable_check(const model::TaskGroup& group) {
  const std::vector<model::Port> ports = ports_of(group);
  for (const model::Service& service : services_of(group))
    for (const model::ServiceCheck& check : service.checks) {
      const std::string& port = check.port_label.empty() ? service.port_label : check.port_label;
      const auto is_it = [&](const model::Port& one) {
        return one.label == port || std::to_string(one.to) == port || std::to_string(one.value) == port;
      };
      if (check.type == "script") continue;
      if (!port.empty() && std::ranges::none_of(ports, is_it))
        return {"undeclared_port",
                fmt::format("simulated tasks do not listen on port {}, which no network block has", port),
                "declare it there"};
      if (!service.address.empty())
        return {"outside_address", "simulated tasks do not listen on the service's address " + service.address, ""};
    }
  return {};
}

// Judges one group in one step.
class GroupJudge {
 public:
  GroupJudge(const Evidence& seen, std::vector<Finding>& out) : seen_(seen), kind_(seen.step.kind), out_(out) {}

  void judge() {
    if (kind_ == Step::Kind::deployment && !have_main_tasks_run())
      return say(Level::unproven, "never ran", blame_for_shortfall(seen_));
    if (is_batch(seen_.job)) return judge_batch();
    if (kind_ == Step::Kind::deployment) return judge_deployment();
    // A group without an instance on the node is mentioned only if it suffers all the same.
    const bool is_touched = kind_ == Step::Kind::update || seen_.on_the_node() > 0;
    if (!is_touched && seen_.measured().fewest_serving >= seen_.serving_before()) return;
    if (seen_.serving_before() == 0)
      return say(Level::failed, "had no serving instance to begin with", blame_for_shortfall(seen_));
    judge_service();
    add_warnings();
  }

 private:
  void say(Level level, std::string what, Blame blame = {}) {
    const GroupRecord& measured = seen_.measured();
    const bool can_be_out = !is_batch(seen_.job) && kind_ != Step::Kind::deployment;
    constexpr std::array of_one{"count_one", "no_overlap",         "not_replaced",
                                "pinned",    "single_node_volume", "sticky_volume"};
    const bool is_single = level == Level::failed && can_be_out && count_of(seen_.group) == 1 &&
                           (kind_ != Step::Kind::update || measured.fewest_serving < seen_.serving_after()) &&
                           std::ranges::count(of_one, blame.code) > 0;
    out_.push_back({kind_, seen_.step.node, seen_.group.name, level, std::move(what),
                    without_harm(std::move(blame), seen_.group), seen_.serving_before(), measured.fewest_serving,
                    seen_.serving_after(), can_be_out ? measured.unanswered : core::Duration{}, is_single});
    if (!can_be_out) return;
    out_.back().failed_requests = measured.failed_requests;
    out_.back().last_failed_request = measured.last_failed_request;
  }

  bool have_main_tasks_run() const {
    return std::ranges::all_of(seen_.group.tasks, [&](const model::Task& task) {
      return !is_main(task) || seen_.measured().tasks_run.contains(task.name);
    });
  }

  // A system job wants its instances on the nodes that are there.
  std::int64_t wanted() const {
    if (!runs_on_every_node(seen_.job)) return count_of(seen_.group);
    if (!seen_.step.node.empty())
      return seen_.record.before.count(seen_.group.name, &Instance::runs_main_tasks) - seen_.on_the_node();
    return seen_.record.after.count(seen_.group.name,
                                    [](const Instance& one) { return !one.alloc->server_terminal(); });
  }

  // Returns false if the step's deployment has succeeded, or if it has none.
  bool tell_of_bad_deployment() {
    const auto& deployment = seen_.record.after.deployment;
    if (!seen_.step.node.empty() || !deployment || deployment->status == model::DeploymentStatus::successful)
      return false;
    const auto state = deployment->task_groups.find(seen_.group.name);
    if (state == deployment->task_groups.end() || state->second.is_done()) return false;
    Blame blame = blame_for_shortfall(seen_);
    if (blame.code.empty() && seen_.group.update && seen_.group.update->health_check == "manual") {
      say(Level::warning, "waits for an operator", {"manual_health", R"(update.health_check = "manual")", ""});
      return true;
    }
    if (const Blame unreachable = blame_for_unreachable_check(seen_.group);
        blame.code.empty() && !unreachable.code.empty()) {
      say(Level::unproven, "could not pass its checks", unreachable);
      return true;
    }
    if (blame.code.empty() && !deployment->active()) blame = {"deployment_failed", deployment->status_description, ""};
    if (blame.code.empty())
      say(Level::unproven, "was still being deployed when the trial stopped waiting");
    else
      say(Level::failed, deployment->active() ? "did not finish its deployment" : "failed its deployment", blame);
    return true;
  }

  void judge_deployment() {
    const std::int64_t serving = seen_.serving_after();
    if (serving == 0 || serving < wanted())
      say(Level::failed, fmt::format("has {} of {} serving", serving, counted(wanted(), "instance")),
          blame_for_shortfall(seen_));
    else if (!tell_of_bad_deployment())
      say(Level::ok, fmt::format("has {} serving", counted(serving, "instance")));
    for (const std::string& sentence : core::jobspec::shared_writes(seen_.job, seen_.group))
      say(Level::warning, "has two writers", {"two_writers", sentence, ""});
  }

  void judge_service() {
    const GroupRecord& measured = seen_.measured();
    const std::int64_t after = seen_.serving_after();
    const char* const while_away = seen_.step.node.empty() ? "" : " while the node was away";
    if (after == 0)
      return say(Level::failed, fmt::format("had no instance{}", *while_away == 0 ? " at the end" : while_away),
                 blame_for_shortfall(seen_));
    if (measured.fewest_serving == 0)
      say(Level::failed, "had no instance for " + seconds_text(measured.unanswered), blame_for_outage(seen_));
    if (after < wanted())
      return say(Level::failed, fmt::format("stayed at {} of {}{}", after, counted(wanted(), "instance"), while_away),
                 blame_for_shortfall(seen_));
    if (!tell_of_bad_deployment() && measured.fewest_serving > 0)
      say(Level::ok, fmt::format("stayed up with at least {} of {}", measured.fewest_serving,
                                 counted(seen_.serving_before(), "instance")));
  }

  void add_warnings() {
    const GroupRecord& measured = seen_.measured();
    if (kind_ == Step::Kind::update && seen_.step.was_promoted && canaries_of(seen_.group) > 0)
      say(Level::warning, "waited for `nomad job promote`",
          {"manual_promotion", "not every group with canaries has update.auto_promote",
           "set it, or promote in your pipeline"});
    if (kind_ == Step::Kind::update && measured.warming_up > core::Duration{} &&
        core::jobspec::serves_unchecked(seen_.group) && !services_of(seen_.group).empty())
      say(Level::warning, fmt::format("was listed for {} before it could answer", seconds_text(measured.warming_up)),
          {"no_check", "its service has no check", "add one"});
    if (measured.fewest_serving > 0 && measured.unanswered > core::Duration{})
      say(Level::warning, "had no instance that could answer for " + seconds_text(measured.unanswered),
          {"no_check", "no check makes a replacement wait for its start", "add one"});
    warn_of_data();
    const auto down = std::ranges::count_if(seen_.record.groups, [&](const auto& group) {
      return group.second.fewest_serving == 0 && seen_.record.before.count(group.first, &Instance::serves) > 0;
    });
    if (down > 1 && measured.fewest_serving == 0)
      say(Level::warning, fmt::format("is one of {} groups that went down together", down),
          {"groups_together",
           kind_ == Step::Kind::update
               ? "max_parallel counts within a group, and all changed groups are updated at once"
               : "they shared a node",
           ""});
    if (kind_ == Step::Kind::drain && !seen_.record.drained_after && seen_.on_the_node() > 0 && is_still_on_the_node())
      say(Level::warning, "holds up the drain until its deadline", blame_for_shortfall(seen_));
  }

  void warn_of_data() {
    if (const Blame blame = blame_for_lost_data(seen_); !blame.code.empty())
      say(Level::warning, "started on another node without its data", blame);
    if (kind_ != Step::Kind::update || is_batch(seen_.job)) return;
    const std::string sign = core::jobspec::sign_of_state(seen_.group);
    if (!sign.empty() &&
        (canaries_of(seen_.group) > 0 || (seen_.serving_before() == 1 && seen_.measured().fewest_serving > 0)))
      say(Level::warning, "ran a further copy, which may start empty or write to the same data",
          {"second_copy", "its update overlaps the instances, and " + sign,
           "unless the program is made for that, let the old instance stop first"});
    const std::string word = core::jobspec::stateful_name_of(seen_.group);
    if (!word.empty() && model::data_of(seen_.group).empty())
      say(Level::warning, "loses all that it has written whenever it is replaced",
          {"no_storage", fmt::format("it has no volume, although the name \"{}\" suggests data", word), ""});
  }

  bool is_still_on_the_node() const {
    return seen_.record.after.count(seen_.group.name, [&](const Instance& one) {
      return one.serves() && one.alloc->node_name == seen_.step.node;
    }) > 0;
  }

  void judge_batch() {
    const auto is_complete = [](const Instance& one) {
      const auto has_failed = [](const auto& task) { return task.second.failed; };
      return one.alloc->client_status == model::ClientStatus::complete &&
             std::ranges::none_of(one.alloc->task_states, has_failed);
    };
    const auto is_repeated = [&](const Instance& one) {
      return is_complete(one) && seen_.before(one.alloc->previous_allocation) != nullptr;
    };
    if (!seen_.step.node.empty() && seen_.on_the_node() == 0) return;
    warn_of_data();
    const std::int64_t complete = seen_.record.after.count(seen_.group.name, is_complete);
    const std::int64_t repeated = seen_.record.after.count(seen_.group.name, is_repeated);
    if (complete == 0 || complete < wanted())
      say(Level::failed,
          fmt::format("completed {} of {}", complete, counted(std::max<std::int64_t>(wanted(), 1), "instance")),
          blame_for_shortfall(seen_));
    else if (repeated > 0 && !seen_.step.node.empty())
      say(Level::ok, fmt::format("completed, and ran {} again from the start", counted(repeated, "instance")));
    else if (kind_ == Step::Kind::drain && seen_.record.drained_after)
      say(Level::ok, "completed, and the drain waited " + seconds_text(*seen_.record.drained_after));
    else
      say(Level::ok, "completed " + counted(complete, "instance"));
  }

  const Evidence& seen_;
  Step::Kind kind_;
  std::vector<Finding>& out_;
};

// Every group must have been through every step.
void add_unplayed(const model::Job& job, std::vector<Finding>& findings) {
  for (const Step::Kind kind : {Step::Kind::update, Step::Kind::drain, Step::Kind::lost_node})
    for (const model::TaskGroup& group : job.task_groups)
      if (count_of(group) > 0 && std::ranges::none_of(findings, [&](const Finding& one) {
            return one.step == kind && one.group == group.name;
          }))
        findings.push_back({.step = kind, .group = group.name, .level = Level::unproven, .what = "was not tried"});
}

}  // namespace

std::vector<Finding> findings_of(const model::Job& job, const Trial& trial) {
  std::vector<Finding> out;
  for (std::size_t number = 0; number < trial.records.size(); ++number)
    for (const std::string& group : trial.steps[number].groups) {
      const Evidence seen{job, *job.find_group(group), trial.steps[number], trial.records[number]};
      // What follows an unproven step would only repeat its cause.
      const auto is_unproven = [&](const Finding& one) { return one.group == group && one.level == Level::unproven; };
      if (std::ranges::none_of(out, is_unproven)) GroupJudge(seen, out).judge();
    }
  // If the first step or a rule has failed, that says enough.
  const bool has_bad_start = std::ranges::any_of(out, [](const Finding& one) { return one.level >= Level::unproven; });
  if ((trial.steps.size() > 1 || !has_bad_start) && trial.result.violations.empty()) add_unplayed(job, out);
  for (const model::TaskGroup& group : job.task_groups)
    if (count_of(group) == 0)
      out.push_back({.group = group.name,
                     .level = Level::warning,
                     .what = "was not tried",
                     .blame = {"count_zero", "count = 0", ""}});
  std::ranges::stable_sort(out, {}, &Finding::step);
  return out;
}

}  // namespace simulator::trial
