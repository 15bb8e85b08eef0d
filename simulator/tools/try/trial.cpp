#include "simulator/tools/try/trial.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "simulator/scenario/files.hpp"
#include "simulator/scenario/needs/job_traits.hpp"
#include "simulator/scenario/needs/template_inputs.hpp"
#include "simulator/tools/try/preparation.hpp"
#include "simulator/tools/try/step_recorder.hpp"
#include "simulator/tools/try/waiting.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::trial {
namespace {

namespace json = boost::json;
namespace model = core::model;
using core::state::State;
using namespace std::chrono_literals;

constexpr core::Duration setup_limit = 3min;
constexpr std::size_t max_nodes_per_fault = 8;

class Planner {
 public:
  explicit Planner(const Request& request) : request_(request), job_(request.job) {}

  std::expected<Trial, Refusal> play(std::FILE* story) {
    set_up();
    if (goes_on() && deploy()) {
      roll_out(Step::Kind::update, "Update");
      take_nodes_away(Step::Kind::drain);
      take_nodes_away(Step::Kind::lost_node);
      if (job_.is_periodic()) stop_launches();
    }
    if (refusal_) return std::unexpected(*refusal_);
    Trial out{draft_.text(now_ + 1s), draft_.assumptions, steps_};
    StepRecorder recorder(job_, steps_);
    out.result = run(out.scenario, {.story = story, .visitor = &recorder});
    out.records = recorder.records();
    if (refusal_) return std::unexpected(*refusal_);
    return out;
  }

 private:
  bool goes_on() const { return !refusal_ && !has_rule_failed_; }

  RunResult run(const std::string& text, RunOptions options) {
    Files files;
    files.set(request_.scenario_file, text);
    const auto scenario = load_scenario(request_.scenario_file, files);
    options.seed = request_.seed;
    RunResult out = scenario ? run_once(*scenario, options) : RunResult{.error = scenario.error()};
    if (out.error.empty()) return out;
    // The place in a scenario that the user has not seen is of no use.
    const std::string why = out.error.substr(out.error.find(": ") == std::string::npos ? 0 : out.error.find(": ") + 2);
    refusal_ = out.has_rejected_job ? Refusal{Refusal::Kind::invalid, why}
                                    : Refusal{Refusal::Kind::unsupported, "no scenario could be derived: " + why};
    return out;
  }

  // Runs what is written until the condition holds, and moves `now_` just past that moment.
  void wait_until(core::Duration limit, Waiter::Condition condition, core::Duration grid = 1s) {
    if (!goes_on()) return;
    Waiter waiter(now_ + 100ms, std::move(condition));
    Draft so_far = draft_;
    // A scenario may not describe the tasks of a job that it never runs. This entry is never reached.
    if (versions_ == 0 && draft_.keys.contains("tasks")) so_far.timeline.push_back({now_ + limit + 1s, request_.run});
    const RunResult result = run(so_far.text(now_ + limit + 1s), {.stop_at = now_ + limit, .visitor = &waiter});
    has_rule_failed_ = !result.violations.empty();
    now_ = std::max(now_, (result.virtual_time / grid + 1) * grid);
  }

  void settle(Settling::Goal goal, const std::string& away = "") {
    Settling settling(job_, request_.start_time, goal, away);
    const auto has_settled = [&](const Cluster& cluster, const State& state) {
      view_ = view_of(cluster, job_, launched_);
      return settling.has_settled(cluster, state, view_);
    };
    // The run of a batch job may be shorter than a second.
    wait_until(settling.time_limit(), has_settled, goal == Settling::Goal::running ? 100ms : 1000ms);
  }

  void add(json::object action, std::string comment = "") {
    draft_.timeline.push_back({now_, std::move(action), std::move(comment)});
  }

  // `words` are the command's name and its flags.
  void add_command(std::vector<std::string> words, const std::vector<std::string>& arguments) {
    words.emplace_back("-detach");
    if (job_.namespace_ != "default") words.push_back("-namespace=" + job_.namespace_);
    if (arguments.front().starts_with('-')) words.emplace_back("--");
    words.insert(words.end(), arguments.begin(), arguments.end());
    add({{"operator", command_line(words)}});
  }

  model::Node ordinary_client() {
    model::Node out;
    draft_ = one_ordinary_client(request_);
    wait_until(setup_limit, [&](const Cluster& cluster, const State& state) {
      if (const auto node = node_named(state, "client-1")) out = *node;
      return are_clients_as_planned(cluster, state);
    });
    now_ = {};
    return out;
  }

  bool do_added_jobs_run(const Preparation& prepared, const Cluster& cluster, const State& state) const {
    bool are_plugins_healthy = true;
    state.nodes("", [&](const core::state::Ref<model::Node>& node) {
      const auto is_healthy = [](const auto& plugin) { return plugin.second.healthy; };
      are_plugins_healthy = std::ranges::any_of(node->csi_node_plugins, is_healthy) &&
                            std::ranges::any_of(node->csi_controller_plugins, is_healthy);
      return are_plugins_healthy;
    });
    return (!prepared.has_csi_plugin || are_plugins_healthy) &&
           (!prepared.has_stand_ins || count_instances(cluster, state, job_.namespace_, stand_in_job).serving > 0);
  }

  void set_up() {
    const model::Node ordinary = ordinary_client();
    if (!goes_on()) return;
    auto prepared = prepare(request_, ordinary);
    if (!prepared) {
      refusal_ = prepared.error();
      return;
    }
    draft_ = prepared->draft;
    wait_for_clients();
    for (const json::object& action : prepared->jobs) add(action);
    if (!prepared->jobs.empty()) {
      wait_until(setup_limit, [&](const Cluster& cluster, const State& state) {
        return do_added_jobs_run(*prepared, cluster, state);
      });
      now_ += 2s;  // for their services to be listed
    }
    for (const json::object& action : prepared->volumes) {
      add(action);
      now_ += 1s;
    }
  }

  // A new value in the environment of every task makes the update replace all allocations.
  void register_version(std::string comment) {
    json::object action = request_.run;
    if (++versions_ > 1) action["env"] = json::object{{"TRY_VERSION", std::to_string(versions_)}};
    add(std::move(action), std::move(comment));
    launched_ = now_;
    if (!has_children(job_)) return;
    now_ += 1s;
    launch_child();
  }

  void launch_child() {
    launched_ = now_;
    if (!job_.parameterized_job) return add_command({"job", "periodic", "force"}, {job_.id});
    std::vector<std::string> words{"job", "dispatch"};
    for (const std::string& name : job_.parameterized_job->meta_required)
      words.push_back(fmt::format("-meta={}={}", name, any_value));
    std::vector<std::string> arguments{job_.id};
    if (job_.parameterized_job->payload != "forbidden") {
      draft_.files["try-payload"] = any_value;
      arguments.emplace_back("try-payload");
    }
    add_command(std::move(words), arguments);
    if (!job_.periodic) return;
    wait_until(setup_limit, [&](const Cluster& cluster, const State&) {
      view_ = view_of(cluster, job_, launched_);
      return !view_.periodic_child.empty();
    });
    add_command({"job", "periodic", "force"}, {view_.periodic_child});
  }

  // Otherwise new children would keep the cluster from coming to rest at the end.
  void stop_launches() { add_command({"job", "stop"}, {job_.id}); }

  std::vector<std::string> played_groups() const {
    std::vector<std::string> out;
    for (const model::TaskGroup& group : job_.task_groups)
      if (count_of(group) > 0) out.push_back(group.name);
    return out;
  }

  void roll_out(Step::Kind kind, std::string comment) {
    Step step{.kind = kind, .begins = now_, .groups = played_groups()};
    register_version(std::move(comment));
    settle(Settling::Goal::at_rest);
    step.was_promoted = goes_on() && awaits_promotion(view_);
    if (step.was_promoted) {
      add_command({"job", "promote"}, {job_.id});
      settle(Settling::Goal::at_rest);
    }
    step.launched = launched_;
    step.ends = now_;
    steps_.push_back(std::move(step));
  }

  // Returns false if a group has nothing that the other steps could disturb.
  bool deploy() {
    roll_out(Step::Kind::deployment, "Deployment");
    const auto does_each_group_have = [&](const auto& matches) {
      return std::ranges::all_of(played_groups(),
                                 [&](const std::string& group) { return view_.count(group, matches) > 0; });
    };
    const bool has_worked = does_each_group_have([&](const Instance& one) {
      return is_batch(job_) ? one.alloc->client_status == model::ClientStatus::complete : one.serves();
    });
    if (!has_worked && goes_on()) draft_.keys["converges"] = false;
    const bool has_run = has_worked || (!is_batch(job_) && does_each_group_have(&Instance::runs_main_tasks));
    return has_run && goes_on();
  }

  // Chooses the node that has the largest share of these groups' running instances.
  std::string busiest_node(const std::vector<std::string>& groups) const {
    std::map<std::string, double> shares;
    for (const std::string& group : groups) {
      const auto running = static_cast<double>(view_.count(group, &Instance::runs_main_tasks));
      for (const Instance& one : view_.instances)
        if (one.alloc->task_group == group && one.runs_main_tasks()) shares[one.alloc->node_name] += 1 / running;
    }
    const auto best = std::ranges::max_element(shares, {}, [](const auto& share) { return share.second; });
    return best == shares.end() ? "" : best->first;
  }

  void bring_job_up() {
    const bool is_node_away = !steps_.back().node.empty();
    if (!is_batch(job_)) {
      if (is_node_away) settle(Settling::Goal::at_rest);
      return;
    }
    if (is_node_away) wait_for_clients();
    if (has_children(job_))
      launch_child();
    else
      register_version("");
    settle(Settling::Goal::running);
    now_ += 1s;  // so that the step does not race with the start of the tasks
  }

  // Takes one node after the other away, until every group has lost an instance.
  void take_nodes_away(Step::Kind kind) {
    const bool drains = kind == Step::Kind::drain;
    std::vector<std::string> untouched = played_groups();
    for (std::size_t round = 0; round < max_nodes_per_fault && !untouched.empty() && goes_on(); ++round) {
      bring_job_up();
      Step step{.kind = kind, .launched = launched_, .begins = now_, .node = busiest_node(untouched)};
      if (step.node.empty() || !goes_on()) return;
      const auto is_there = [&](const Instance& one) {
        return one.runs_main_tasks() && one.alloc->node_name == step.node;
      };
      std::erase_if(untouched, [&](const std::string& group) { return view_.count(group, is_there) > 0; });
      step.groups = played_groups();
      add({{drains ? "drain" : "power_loss", step.node}}, drains ? "Drain" : "Lost node");
      settle(Settling::Goal::at_rest, step.node);
      step.ends = now_;
      draft_.timeline.back().action["for"] = scenario_duration(step.ends - step.begins);
      steps_.push_back(std::move(step));
    }
  }

  void wait_for_clients() {
    wait_until(setup_limit,
               [](const Cluster& cluster, const State& state) { return are_clients_as_planned(cluster, state); });
  }

  const Request& request_;
  const model::Job& job_;
  Draft draft_;
  std::vector<Step> steps_;
  core::Duration now_{};       // when the next entry is due
  core::Duration launched_{};  // see Step::launched
  JobView view_;               // where the last run ended
  int versions_ = 0;
  bool has_rule_failed_ = false;
  std::optional<Refusal> refusal_;
};

}  // namespace

std::expected<Trial, Refusal> play_trial(const Request& request, std::FILE* story) {
  return Planner(request).play(story);
}

}  // namespace simulator::trial
