#include "simulator/drive/generated/steps.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "core/model/running.hpp"
#include "core/state/holds.hpp"
#include "simulator/drive/generated/broken_jobs.hpp"
#include "simulator/drive/generated/chores.hpp"
#include "simulator/drive/generated/crowding.hpp"
#include "simulator/drive/generated/devices.hpp"
#include "simulator/drive/generated/gates.hpp"
#include "simulator/drive/generated/job_files.hpp"
#include "simulator/drive/generated/job_text.hpp"
#include "simulator/drive/generated/moves.hpp"
#include "simulator/drive/generated/placement_blocks.hpp"
#include "simulator/drive/generated/storage.hpp"
#include "simulator/drive/generated/task_life.hpp"
#include "simulator/drive/generated/tight_fits.hpp"
#include "simulator/drive/generated/waiting.hpp"

namespace simulator::generated {
namespace {

namespace json = boost::json;
namespace model = core::model;
using core::state::Ref;

// --- jobs ---

bool is_same_kind(const json::object& file, const model::Job& job) {
  return file.at("Type").as_string() == job.type && file.contains("Periodic") == job.is_periodic() &&
         file.contains("ParameterizedJob") == job.is_parameterized();
}

Drawn change(Scene& scene) {
  const auto file = scene.desk.files.find(scene.id);
  // Two generated jobs can have the same ID but different types. If the cluster registered the other job, it would
  // reject this file, so generate a new file.
  const bool is_new = file == scene.desk.files.end() ||
                      (scene.job == nullptr ? !scene.dice.chance(40) : !is_same_kind(file->second, *scene.job));
  Mix mix = scene.mix;
  if (scene.job != nullptr)
    mix.types = {scene.job->is_periodic()        ? "periodic"
                 : scene.job->is_parameterized() ? "parameterized"
                                                 : scene.job->type};
  json::object& job = scene.desk.files[scene.id];
  if (is_new) job = draw_job(scene.dice, mix, scene.nodes, scene.id);
  const std::string what = is_new ? text_of(job) : change_job(scene.dice, scene.mix, scene.nodes, job);
  return submit(scene, fmt::format("{} {}: {}", is_new ? "run" : "change", scene.id, what), job);
}

Ref<model::Deployment> active_deployment(const Scene& scene) {
  const auto deployment = scene.state.latest_deployment(scene.mix.name_space, scene.id);
  return deployment != nullptr && deployment->active() ? deployment : nullptr;
}

Drawn scale(Scene& scene) {
  if (scene.job == nullptr || scene.job->type == "sysbatch" || active_deployment(scene) != nullptr) return std::nullopt;
  const std::string& group = scene.dice.pick(scene.job->task_groups).name;
  const std::size_t count = scene.dice.below(scene.job->type == "system" ? 2 : 6);
  return put(fmt::format("scale {}.{} to {}", scene.id, group, count), "/v1/job/" + scene.id + "/scale",
             {{"Count", count}, {"Target", json::object{{"Group", group}}}});
}

Drawn revert(Scene& scene) {
  if (scene.job == nullptr || scene.job->version == 0) return std::nullopt;
  const std::uint64_t version = scene.job->version - 1 - scene.dice.below(std::min<std::size_t>(scene.job->version, 3));
  return put(fmt::format("revert {} to version {}", scene.id, version), "/v1/job/" + scene.id + "/revert",
             {{"JobID", scene.id}, {"JobVersion", version}});
}

Drawn stop(Scene& scene) {
  if (scene.job == nullptr || scene.job->stop) return std::nullopt;
  return Step{"stop " + scene.id, Requests{{"DELETE", "/v1/job/" + scene.id}}};
}

Drawn start(Scene& scene) {
  const auto file = scene.desk.files.find(scene.id);
  if (scene.job == nullptr || !scene.job->stop || file == scene.desk.files.end()) return std::nullopt;
  return submit(scene, "start " + scene.id, file->second);
}

Drawn purge(Scene& scene) {
  if (scene.job == nullptr) return std::nullopt;
  return Step{"purge " + scene.id, Requests{{"DELETE", "/v1/job/" + scene.id + "?purge=true"}}};
}

Drawn dispatch(Scene& scene) {
  if (scene.job == nullptr || scene.job->stop) return std::nullopt;
  if (scene.job->is_periodic() && scene.dice.chance(30))
    return put("force a launch of " + scene.id, "/v1/job/" + scene.id + "/periodic/force");
  if (scene.job->is_periodic() && !scene.job->is_parameterized() && scene.dice.chance(25)) {
    const std::string verb = core::state::is_held(scene.state, *scene.job) ? "release" : "hold";
    return put(fmt::format("{} {}", verb, scene.id), fmt::format("/v1/job/{}/{}", scene.id, verb));
  }
  if (!scene.job->is_parameterized()) return std::nullopt;
  const std::size_t token = scene.dice.below(4);
  const std::size_t times = 1 + scene.dice.below(3);
  const std::string query = token == 0 ? "" : fmt::format("?idempotency_token=t{}", token);
  const Request request{"PUT", "/v1/job/" + scene.id + "/dispatch" + query, dispatch_body(*scene.job)};
  return Step{fmt::format("dispatch {}{}{}", scene.id, token == 0 ? "" : fmt::format(" with token t{}", token),
                          times == 1 ? "" : fmt::format(", {} times concurrently", times)),
              Requests(times, request)};
}

Drawn evaluate(Scene& scene) {
  if (scene.job == nullptr || scene.job->is_periodic() || scene.job->is_parameterized()) return std::nullopt;
  const bool force = scene.dice.chance(40);
  return put(fmt::format("evaluate {}{}", scene.id, force ? ", and force rescheduling" : ""),
             "/v1/job/" + scene.id + "/evaluate",
             {{"JobID", scene.id}, {"EvalOptions", json::object{{"ForceReschedule", force}}}});
}

// --- deployments ---

Drawn promote(Scene& scene) {
  const auto deployment = active_deployment(scene);
  if (deployment == nullptr || !deployment->requires_promotion()) return std::nullopt;
  json::object body{{"DeploymentID", deployment->id}};
  const bool only_first = deployment->task_groups.size() > 1 && scene.dice.chance(30);
  if (only_first)
    body["Groups"] = json::array{json::value(deployment->task_groups.begin()->first)};
  else
    body["All"] = true;
  return put(fmt::format("promote {}{}", only_first ? "the first group of " : "", scene.id),
             "/v1/deployment/promote/" + deployment->id, body);
}

Drawn pause(Scene& scene) {
  const auto deployment = active_deployment(scene);
  if (deployment == nullptr) return std::nullopt;
  const bool pauses = deployment->status != model::DeploymentStatus::paused;
  return put(fmt::format("{} the deployment of {}", pauses ? "pause" : "resume", scene.id),
             "/v1/deployment/pause/" + deployment->id, {{"DeploymentID", deployment->id}, {"Pause", pauses}});
}

Drawn fail(Scene& scene) {
  const auto deployment = active_deployment(scene);
  if (deployment == nullptr) return std::nullopt;
  return put("fail the deployment of " + scene.id, "/v1/deployment/fail/" + deployment->id);
}

// --- allocations ---

// Picks a running allocation of the job or its child jobs.
Ref<model::Allocation> running_alloc(Scene& scene) {
  std::vector<Ref<model::Allocation>> running;
  scene.state.allocs("", [&](const Ref<model::Allocation>& alloc) {
    if (model::is_running(*alloc) && (alloc->job_id == scene.id || alloc->job->parent_id == scene.id))
      running.push_back(alloc);
    return true;
  });
  if (running.empty()) return nullptr;
  std::ranges::sort(running, {},
                    [](const auto& one) { return std::tie(one->create_index, one->name, one->node_name); });
  return scene.dice.pick(running);
}

Drawn stop_alloc(Scene& scene) {
  const auto alloc = running_alloc(scene);
  if (alloc == nullptr) return std::nullopt;
  return put(fmt::format("stop allocation {} on {}", alloc->name, alloc->node_name),
             "/v1/allocation/" + alloc->id + "/stop");
}

Drawn end_task(Scene& scene) {
  const auto alloc = running_alloc(scene);
  if (alloc == nullptr) return std::nullopt;
  return Step{fmt::format("the main task of {} on {} crashes", alloc->name, alloc->node_name),
              EndTask{alloc->id, alloc->node_name}};
}

Drawn fail_checks(Scene& scene) {
  const auto alloc = running_alloc(scene);
  if (alloc == nullptr || alloc->job->find_group(alloc->task_group)->services.empty()) return std::nullopt;
  const std::chrono::seconds lasts(scene.dice.one_of({150, 150, 40, 12, 4}));
  const std::chrono::seconds period(scene.dice.one_of({0, 0, 0, 4, 10}));
  const std::string how = period.count() == 0 ? "fail" : fmt::format("flap every {}s", period.count());
  return Step{fmt::format("the checks of {} on {} {} for {}s", alloc->name, alloc->node_name, how, lasts.count()),
              CheckOutage{alloc->id, alloc->node_name, lasts, period}};
}

// --- nodes ---

template <class Is>
Ref<model::Node> some_node(Scene& scene, const Is& is) {
  Nodes nodes;
  std::ranges::copy_if(scene.nodes, std::back_inserter(nodes), [&](const auto& node) { return is(*node); });
  return nodes.empty() ? nullptr : scene.dice.pick(nodes);
}

Drawn drain(Scene& scene) {
  const model::Node& node = *scene.dice.pick(scene.nodes);
  const std::int64_t deadline = scene.dice.one_of({3600, 3600, 30, 8, -1, 0});
  const bool spares_system = scene.dice.chance(20);
  const std::string limit = deadline > 0   ? fmt::format("within {}s", deadline)
                            : deadline < 0 ? "immediately"
                                           : "without a deadline";
  const json::object spec{{"Deadline", deadline * 1'000'000'000}, {"IgnoreSystemJobs", spares_system}};
  return put(fmt::format("drain {} {}{}", node.name, limit, spares_system ? ", ignoring system jobs" : ""),
             "/v1/node/" + node.id + "/drain", {{"DrainSpec", spec}});
}

Drawn undrain(Scene& scene) {
  const auto node = some_node(
      scene, [](const model::Node& one) { return one.scheduling_eligibility != model::Eligibility::eligible; });
  if (node == nullptr) return std::nullopt;
  if (!node->drain_strategy)
    return put("make " + node->name + " eligible", "/v1/node/" + node->id + "/eligibility",
               {{"Eligibility", "eligible"}});
  return put("end the drain of " + node->name, "/v1/node/" + node->id + "/drain",
             {{"DrainSpec", nullptr}, {"MarkEligible", true}});
}

Drawn exclude(Scene& scene) {
  const model::Node& node = *scene.dice.pick(scene.nodes);
  return put("make " + node.name + " ineligible", "/v1/node/" + node.id + "/eligibility",
             {{"Eligibility", "ineligible"}});
}

Drawn send_away(Scene& scene, NodeEvent::Kind kind, const char* what) {
  const auto node = some_node(scene, [&](const model::Node& one) { return !scene.desk.away.contains(one.name); });
  if (node == nullptr) return std::nullopt;
  scene.desk.away.insert(node->name);
  return Step{fmt::format("{} {}", node->name, what), NodeEvent{kind, node->name}};
}
// Alternates between a power loss and a clean shutdown. A random choice would consume an extra random number and change
// all later steps of the recorded seeds.
Drawn power_loss(Scene& scene) {
  if (scene.desk.power_offs++ % 2 == 1) return send_away(scene, NodeEvent::Kind::shut_down, "shuts down");
  return send_away(scene, NodeEvent::Kind::power_loss, "loses power");
}
Drawn cut(Scene& scene) { return send_away(scene, NodeEvent::Kind::cut, "is cut off"); }
Drawn leave(Scene& scene) { return send_away(scene, NodeEvent::Kind::leave, "is asked to leave"); }

Drawn come_back(Scene& scene) {
  if (scene.desk.away.empty()) return std::nullopt;
  const auto chosen = std::next(scene.desk.away.begin(), static_cast<long>(scene.dice.below(scene.desk.away.size())));
  std::string name = std::move(scene.desk.away.extract(chosen).value());
  if (scene.dice.chance(20)) return Step{name + " joins as a new node", NodeEvent{NodeEvent::Kind::replace, name}};
  return Step{name + " is back", NodeEvent{NodeEvent::Kind::back, name}};
}

Drawn purge_node(Scene& scene) {
  const auto node = some_node(scene, [](const model::Node& one) { return one.status == model::NodeStatus::down; });
  if (node == nullptr) return std::nullopt;
  return put("purge " + node->name, "/v1/node/" + node->id + "/purge");
}

Drawn relabel(Scene& scene) {
  const model::Node& node = *scene.dice.pick(scene.nodes);
  const Label& label = scene.dice.pick(node_labels());
  Relabel out{node.id, node.name, std::string(label.key), std::nullopt};
  if (!scene.dice.chance(20)) out.value = scene.dice.pick(label.values);
  return Step{fmt::format("set meta.{} of {} to {}", label.key, node.name, out.value.value_or("nothing")), out};
}

// --- the cluster ---

Drawn collect(Scene&) { return put("collect garbage", "/v1/system/gc"); }
Drawn new_leader(Scene&) { return Step{"the leader changes", NewLeader{}}; }

Drawn preemption(Scene& scene) {
  const bool all = !scene.dice.chance(25);
  const json::object config{{"SystemSchedulerEnabled", all},
                            {"SysBatchSchedulerEnabled", all},
                            {"ServiceSchedulerEnabled", all},
                            {"BatchSchedulerEnabled", all}};
  const char* const algorithm = scene.dice.one_of({"binpack", "spread"});
  const bool oversubscribes = scene.dice.chance(40);
  return put(fmt::format("turn preemption {} and use the {} algorithm{}", all ? "on" : "off", algorithm,
                         oversubscribes ? " with memory oversubscription" : ""),
             "/v1/operator/scheduler/configuration",
             {{"PreemptionConfig", config},
              {"SchedulerAlgorithm", algorithm},
              {"MemoryOversubscriptionEnabled", oversubscribes}});
}

Drawn lock(Scene& scene) {
  const auto variable =
      scene.state.row<core::state::Variables>(core::state::pair_key(scene.mix.name_space, "generated/lock"));
  const std::string holder = variable == nullptr ? "" : variable->lock.id;
  const std::size_t kind = holder.empty() ? 0 : scene.dice.below(4);
  if (kind == 0) {
    const json::object wanted{
        {"ID", fmt::format("holder-{}", ++scene.desk.locks_taken)}, {"TTL", "20s"}, {"LockDelay", "10s"}};
    return put("try to take the lock", "/v1/var/generated/lock?lock-acquire", {{"Lock", wanted}});
  }
  return put(kind == 1 ? "release the lock" : "renew the lock",
             kind == 1 ? "/v1/var/generated/lock?lock-release" : "/v1/var/generated/lock?lock-renew",
             {{"Lock", json::object{{"ID", holder}}}});
}

Drawn set_variable(Scene& scene) {
  const std::size_t value = scene.dice.below(8);
  if (value == 7) return Step{"delete the variable that templates read", Requests{{"DELETE", "/v1/var/nomad/jobs"}}};
  return put(fmt::format("set the variable that templates read to {}", value), "/v1/var/nomad/jobs",
             {{"Items", json::object{{"setting", std::to_string(value)}}}});
}

Drawn rebalance(Scene& scene) {
  if (scene.job == nullptr) return std::nullopt;
  const std::string path = "/v1/operator/rebalance";
  const auto latest = scene.state.row<core::state::Rebalances>(core::state::Rebalances::latest);
  if (latest != nullptr && latest->is_running())
    return scene.dice.chance(30) ? Drawn(Step{"cancel the rebalance", Requests{{"DELETE", path}}}) : std::nullopt;
  if (!scene.dice.chance(25)) return put("rebalance all jobs", path);
  return put("rebalance " + scene.id, path, {{"Jobs", json::array(1, json::value(scene.id))}});
}

// A new affinity is an in-place update, so it leaves work for a rebalance.
Drawn favour(Scene& scene) {
  const auto file = scene.desk.files.find(scene.id);
  if (file == scene.desk.files.end() || file->second.at("Type") != "service") return std::nullopt;
  const std::string& node = scene.dice.pick(scene.nodes)->name;
  const char* const operand = scene.dice.one_of({"=", "!="});
  file->second["Affinities"].emplace_array().emplace_back(
      json::object{{"LTarget", "${node.unique.name}"}, {"Operand", operand}, {"RTarget", node}, {"Weight", 100}});
  return submit(scene, fmt::format("change {}: prefer nodes with a name {} {}", scene.id, operand, node), file->second);
}

// A run in which nothing is placed proves nothing. After two steps without a placement, the operator removes one
// obstacle with each step.
Drawn correct(Scene& scene) {
  scene.state.allocs("", [&](const Ref<model::Allocation>& alloc) {
    scene.desk.has_placed = scene.desk.has_placed || scene.desk.files.contains(alloc->job_id) ||
                            scene.desk.files.contains(alloc->job->parent_id);
    return !scene.desk.has_placed;
  });
  if (scene.desk.has_placed || ++scene.desk.fruitless_steps <= 2 || scene.desk.files.empty()) return std::nullopt;
  if (std::ranges::none_of(scene.nodes, &model::Node::ready))
    return scene.desk.away.empty() ? undrain(scene) : come_back(scene);
  auto& [id, file] = *scene.desk.files.begin();
  const auto job = scene.state.job(scene.mix.name_space, id);
  const bool is_registered = !relax_job(file) && job != nullptr && !job->stop;
  if (is_registered && job->is_parameterized()) return put("dispatch " + id, "/v1/job/" + id + "/dispatch");
  if (is_registered && job->is_periodic()) return put("force a launch of " + id, "/v1/job/" + id + "/periodic/force");
  return submit(scene, fmt::format("correct {}: {}", id, text_of(file)), file);
}

struct StepKind {
  std::string_view name;
  std::size_t weight;
  Drawn (*draw)(Scene&);
  std::string_view feature{};  // the feature that the step needs, if any
};
// Steps whose preconditions are rarely met have a higher weight, so that they still occur often enough.
constexpr std::array kinds_of_steps{
    StepKind{"change", 26, change},
    StepKind{"scale", 6, scale},
    StepKind{"promote", 30, promote},
    StepKind{"pause", 8, pause},
    StepKind{"fail", 5, fail},
    StepKind{"revert", 3, revert},
    StepKind{"stop", 3, stop},
    StepKind{"start", 20, start},
    StepKind{"purge", 2, purge},
    StepKind{"dispatch", 40, dispatch},
    StepKind{"drain", 8, drain},
    StepKind{"undrain", 8, undrain},
    StepKind{"exclude", 1, exclude},
    StepKind{"stop_alloc", 4, stop_alloc},
    StepKind{"evaluate", 2, evaluate},
    StepKind{"collect", 5, collect},
    StepKind{"lock", 4, lock},
    StepKind{"end_task", 10, end_task},
    StepKind{"power_loss", 4, power_loss},
    StepKind{"cut", 4, cut},
    StepKind{"leave", 2, leave},
    StepKind{"return", 16, come_back},
    StepKind{"purge_node", 2, purge_node},
    StepKind{"preemption", 5, preemption},
    StepKind{"new_leader", 3, new_leader},
    StepKind{"relabel", 4, relabel},
    StepKind{"set_variable", 30, set_variable, "templates"},
    StepKind{"csi_plugin", 4, run_csi_plugin, "csi"},
    StepKind{"csi_volume", 7, change_csi_volume, "csi"},
    StepKind{"host_volume", 7, change_host_volume, "sticky_volumes"},
    StepKind{"fail_checks", 36, fail_checks, "health"},
    StepKind{"rebalance", 40, rebalance, "rebalance"},
    StepKind{"favour", 20, favour, "rebalance"},
    StepKind{"break_device", 30, break_device, "devices"},
    StepKind{"break_plugin", 50, break_plugin, "plugin_faults"},
    StepKind{"restart_agent", 10, restart_agent, "plugin_faults"},
};
static_assert(std::ranges::equal(kinds_of_steps, step_kinds, {}, &StepKind::name));

}  // namespace

Step draw_step(Dice& dice, const Mix& mix, const core::state::State& state, Desk& desk) {
  Nodes nodes;
  state.nodes("", [&](const Ref<model::Node>& node) {
    nodes.push_back(node);
    return true;
  });
  if (nodes.empty()) return {};
  std::ranges::sort(nodes, {}, [](const auto& node) { return std::tie(node->name, node->create_index); });
  const std::string id = fmt::format("{}{}", job_prefix, 1 + dice.below(mix.jobs));
  Scene scene{dice, mix, state, desk, nodes, id, state.job(mix.name_space, id)};
  if (Drawn step = set_up_storage(scene)) return std::move(*step);
  if (Drawn step = mix.has("broken_jobs") ? break_job(scene) : std::nullopt) return std::move(*step);
  if (Drawn step = mix.has("crowding") ? crowd(scene) : std::nullopt) return std::move(*step);
  if (Drawn step = mix.has("tight_fits") ? disturb_tight_fit(scene) : std::nullopt) return std::move(*step);
  if (Drawn step = mix.has("gates") ? line_up(scene) : std::nullopt) return std::move(*step);
  if (Drawn step = mix.has("waiting") ? keep_waiting(scene) : std::nullopt) return std::move(*step);
  if (Drawn step = mix.has("moves") ? move_cluster(scene) : std::nullopt) return std::move(*step);
  if (Drawn step = mix.has("corrections") ? correct(scene) : std::nullopt) return std::move(*step);
  if (Drawn step = mix.has("chores") ? do_chore(scene) : std::nullopt) return std::move(*step);
  if (const auto alloc = mix.has("task_life") && dice.chance(15) ? running_alloc(scene) : nullptr)
    if (Drawn step = disturb_tasks(scene, *alloc)) return std::move(*step);
  const auto is_allowed = [&](const StepKind& kind) {
    return kind.name == "change" || (mix.has(kind.feature) && std::ranges::count(mix.without, kind.name) == 0);
  };
  constexpr int max_tries = 6;
  for (int tries = 0; tries < max_tries && (scene.job != nullptr || dice.chance(25)); ++tries)
    if (Drawn step = dice.by_weight(kinds_of_steps, is_allowed).draw(scene)) return std::move(*step);
  return *change(scene);
}

}  // namespace simulator::generated
