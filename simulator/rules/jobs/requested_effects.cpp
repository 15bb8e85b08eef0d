// ASKED: a request has the effect that it asked for, and no other. A stored job is its file with the documented
// defaults. Stopping and scaling change nothing else, and a child is a copy of its parent.
//
// Rules do not see bodies, so generated requests repeat them in fields that the servers store as they are
// (drive/generated/chores.cpp).
#include <algorithm>

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/describe/json.hpp"
#include "core/describe/loose_json.hpp"
#include "core/model/one_off.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/row_changes.hpp"

namespace simulator::promises {
namespace {

namespace json = boost::json;

json::object overlaid(json::object defaults, const json::object& holder, std::string_view key) {
  if (const json::value* const own = holder.if_contains(key))
    for (const auto& [name, value] : own->as_object()) defaults[name] = value;
  return defaults;
}

// Adds the defaults of docs/jobs, and passes blocks down from the job to its groups and tasks.
json::object with_defaults(json::object job) {
  const auto ns = [](Duration time) { return time.count(); };
  const std::string type(job.at("Type").as_string());
  const bool is_service = type == "service", ends = type.ends_with("batch");
  const json::object migrate{{"MaxParallel", 1},
                             {"HealthCheck", "checks"},
                             {"MinHealthyTime", ns(10s)},
                             {"HealthyDeadline", ns(5min)},
                             {"StartBeforeStop", false}};
  json::object update = migrate;
  update.insert({{"ProgressDeadline", ns(10min)}, {"AutoRevert", false}, {"AutoPromote", false}, {"Canary", 0}});
  const json::object restart{
      {"Attempts", ends ? 3 : 2}, {"Interval", ns(ends ? 24h : 30min)}, {"Delay", ns(15s)}, {"Mode", "fail"}};
  const json::object reschedule{
      {"Attempts", is_service ? 0 : 1},       {"Interval", ns(is_service ? 0h : 24h)},
      {"Delay", ns(is_service ? 30s : 5s)},   {"DelayFunction", is_service ? "exponential" : "constant"},
      {"MaxDelay", ns(is_service ? 1h : 0h)}, {"Unlimited", is_service}};
  job.insert({{"Priority", 50}, {"NodePool", "default"}, {"AllAtOnce", false}, {"Stop", false}});
  for (json::value& each : job.at("TaskGroups").as_array()) {
    json::object& group = each.as_object();
    const auto set = [&](std::string_view key, json::object block) {
      group[key] = overlaid(std::move(block), group, key);
    };
    if (!group.contains("Scaling")) group.emplace("Count", 1);
    if (!ends) set("Update", overlaid(update, job, "Update"));
    if (is_service) set("Migrate", overlaid(migrate, job, "Migrate"));
    if (is_service || type == "batch") set("ReschedulePolicy", overlaid(reschedule, job, "Reschedule"));
    set("RestartPolicy", restart);
    set("EphemeralDisk", {{"SizeMB", 300}, {"Migrate", false}});
    if (group.contains("Disconnect")) set("Disconnect", {{"Reconcile", "best_score"}});
    // A disk that migrates is sticky, whatever the file says.
    if (group.at("EphemeralDisk").at("Migrate") == true) group.at("EphemeralDisk").as_object().erase("Sticky");
    for (json::value& one : group.at("Tasks").as_array()) {
      json::object& task = one.as_object();
      task["RestartPolicy"] = overlaid(group.at("RestartPolicy").as_object(), task, "RestartPolicy");
      task["LogConfig"] = overlaid({{"MaxFiles", 10}, {"MaxFileSizeMB", 10}}, task, "LogConfig");
      task.insert({{"KillTimeout", ns(5s)}, {"Leader", false}});
    }
  }
  for (const char* const key : {"Migrate", "Reschedule"}) job.erase(key);
  return job;
}

// Returns the path of the first value that `stored` does not have. The servers may add members and append to lists.
Wrong first_missing(const json::value& wanted, core::describe::LooseJson stored) {
  if (const json::object* const members = wanted.if_object()) {
    for (const auto& [key, value] : *members)
      if (Wrong path = first_missing(value, stored[key])) return fmt::format(".{}{}", std::string_view(key), *path);
    return std::nullopt;
  }
  if (const json::array* const items = wanted.if_array()) {
    for (std::size_t i = 0; i < items->size(); ++i)
      if (Wrong path = first_missing((*items)[i], stored.at(fmt::format("/{}", i))))
        return fmt::format("[{}]{}", i, *path);
    return std::nullopt;
  }
  const bool is_absent = stored.value().is_null();
  if (is_absent ? wanted.is_null() || wanted == false || wanted == 0 || wanted == "" : wanted == stored.value())
    return std::nullopt;
  return fmt::format(" = {}, not {}", is_absent ? "null" : json::serialize(stored.value()), json::serialize(wanted));
}

class AsAsked final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override { restored_at_ = moment.state.index(); }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.jobs) {
      if (after == nullptr) continue;
      Wrong wrong = judge_tag(*after);
      const bool is_new_version = before == nullptr || before->version != after->version;
      if (!wrong && is_new_version) wrong = judge_file(change, *after);
      if (!wrong && is_new_version)
        wrong = before ? judge_version(change, *before, *after) : judge_child(change, *after);
      if (wrong) return fmt::format("job {} {}", after->id, *wrong);
    }
    for (const auto& [before, after] : change.nodes)
      if (before && after && !has_asked_drain(*before, *after))
        return fmt::format("node {} has another drain than was asked for", after->name);
    for (const auto& [before, after] : change.evals)
      if (before == nullptr && !skips_delays_as_asked(change, *after))
        return fmt::format("job {} is stopped with no_shutdown_delay, but an allocation keeps its delay",
                           after->job_id);
    return std::nullopt;
  }

 private:
  Wrong judge_file(const Change& change, const model::Job& job) const {
    const auto source = change.after.row<core::state::JobSources>(core::state::JobVersions::key(job));
    if (source == nullptr || source->variables != "generated") return std::nullopt;
    json::object wanted = with_defaults(json::parse(source->source).as_object());
    if (job.stop) wanted.erase("Stop");
    if (excused("a scaled version keeps its file", change.after.scaling_events(job.namespace_, job.id) != nullptr))
      for (json::value& group : wanted.at("TaskGroups").as_array()) group.as_object().erase("Count");
    // The groups have their own copies of the block, which are still compared.
    if (excused("Nomad's snapshots drop most of a job's update block", job.create_index <= restored_at_))
      wanted.erase("Update");
    const json::value stored = core::describe::to_json(job);
    const Wrong path = first_missing(wanted, core::describe::LooseJson(stored));
    return judged(path.has_value()) ? Wrong("is stored with Job" + *path) : Wrong();
  }

  static Wrong judge_tag(const model::Job& job) {
    const std::string_view told = job.version_tag ? std::string_view(job.version_tag->description) : "";
    return told.starts_with("sim_version ") && judged(told != fmt::format("sim_version {}", job.version))
               ? Wrong("has the tag of another version")
               : Wrong();
  }

  Wrong judge_version(const Change& change, const model::Job& before, const model::Job& after) const {
    model::Job wanted = before;
    if (const model::ScalingEvent* const event = new_scaling_event(change, after)) {
      model::TaskGroup& group = *std::ranges::find(wanted.task_groups, event->task_group, &model::TaskGroup::name);
      group.count = after.find_group(group.name)->count;
      // Not our words: the generated operator's
      if (event->message.starts_with("sim_count ") && event->message != fmt::format("sim_count {}", *group.count))
        return "is scaled to another count than was asked for";
      if (group.scaling && (*group.count < group.scaling->min || *group.count > group.scaling->max))
        return "is scaled beyond the bounds of its policy";
      if (before.stop != after.stop) return "is stopped or started by scaling";
    } else if (!after.stop || std::ranges::none_of(change.evals, [&](const Edit<model::Evaluation>& one) {
                 return one.before == nullptr && one.after->triggered_by == model::EvalTrigger::job_deregister;
               })) {
      return std::nullopt;
    }
    const std::string_view field = difference_in_file(wanted, after);
    return judged(!field.empty()) ? fmt::format("changes its {} when it is stopped or scaled", field) : Wrong();
  }

  static Wrong judge_child(const Change& change, const model::Job& child) {
    if (child.parent_id.empty() || model::is_one_off(child)) return std::nullopt;
    const auto asked = child.meta.find("sim_priority");
    if (asked != child.meta.end() && asked->second != std::to_string(child.priority))
      return "has another priority than its dispatch asked for";
    if (child.id.contains("/dispatch-urgent-") && asked == child.meta.end())
      return "lacks the metadata of its dispatch";
    const auto is_copy = [&](const State& state) {
      const auto parent = state.job(child.namespace_, child.parent_id);
      const auto is_passed_on = [&](const auto& pair) { return child.meta.contains(pair.first); };
      return parent != nullptr && std::ranges::all_of(parent->meta, is_passed_on) &&
             difference_among(*parent, child,
                              {"type", "task_groups", "constraints", "affinities", "spreads", "datacenters",
                               "node_pool", "all_at_once"})
                 .empty() &&
             (child.dispatched || parent->priority == child.priority);
    };
    return judged(change.was_right(is_copy)) ? Wrong() : "is no copy of its parent";
  }

  static bool has_asked_drain(const model::Node& before, const model::Node& after) {
    const auto& drain = after.drain_strategy;
    if (!drain || !after.last_drain ||
        (before.last_drain && before.last_drain->updated_at == after.last_drain->updated_at))
      return true;
    const WallTime asked_at = after.last_drain->updated_at;
    if (judged(drain->deadline > Duration{} ? drain->force_deadline != asked_at + drain->deadline
                                            : drain->force_deadline.is_set()))
      return false;
    // A request without metadata keeps that of the request before.
    const auto& meta = after.last_drain->meta;
    if (!meta.contains("sim_drain") || (before.drain_strategy && before.last_drain && before.last_drain->meta == meta))
      return true;
    return meta.at("sim_drain") == fmt::format("{} {}", drain->deadline / 1s, drain->ignore_system_jobs);
  }

  // A generated stop with no_shutdown_delay asks for an evaluation of priority 77.
  static bool skips_delays_as_asked(const Change& change, const model::Evaluation& eval) {
    if (eval.triggered_by != model::EvalTrigger::job_deregister || eval.priority != 77 ||
        !eval.job_id.starts_with("gen-"))
      return true;
    bool skips = true;
    change.after.allocs_of_job(eval.namespace_, eval.job_id, [&](const Alloc& alloc) {
      return skips = judged(alloc->client_terminal() || alloc->desired_transition.no_shutdown_delay == true);
    });
    return skips;
  }

  std::uint64_t restored_at_ = 0;  // index of the last restored state
};

}  // namespace

std::unique_ptr<Promise> make_as_asked(const Terms& terms, const Past& past) {
  return std::make_unique<AsAsked>(terms, past);
}

}  // namespace simulator::promises
