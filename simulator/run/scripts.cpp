#include "simulator/run/scripts.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/glob.hpp"
#include "simulator/drive/generated/behaviour.hpp"
#include "simulator/drive/generated/broken_jobs.hpp"
#include "simulator/scenario/known_jobs.hpp"
#include "simulator/scenario/own_jobs.hpp"

namespace simulator {
namespace {

// Returns the plan whose glob pattern is the longest match for any of `names`, or null. Only keys that start with
// `prefix` are considered, and the prefix is removed before matching.
template <class Plan>
const Plan* best_match(const std::map<std::string, Plan>& plans, const std::vector<std::string>& names,
                       std::string_view prefix = "") {
  const std::pair<const std::string, Plan>* best = nullptr;
  for (const auto& plan : plans) {
    if (!plan.first.starts_with(prefix) || (best != nullptr && plan.first.size() <= best->first.size())) continue;
    const auto matches = [&](const std::string& name) {
      return core::base::matches_glob(std::string_view(plan.first).substr(prefix.size()), name);
    };
    if (std::ranges::any_of(names, matches)) best = &plan;
  }
  return best == nullptr ? nullptr : &best->second;
}

std::uint32_t bits_of(const std::vector<std::string>& signals) {
  std::uint32_t bits = 0;
  for (const std::string& name : signals)
    if (const auto number = io_sim::signal_number(name)) bits |= io_sim::signal_bit(*number);
  return bits;
}

// Sets the task's behaviour in `life` to random values from `plan`. `starts` is the number of earlier starts of the
// task on its host.
void draw_life(io_sim::TaskLife& life, const TaskPlan& plan, io_sim::Stream& chance, std::uint32_t starts) {
  if (plan.runs) life.runs = draw(chance, *plan.runs);
  life.exit_code =
      plan.exits.empty() ? plan.exit_code : plan.exits[std::min<std::size_t>(starts, plan.exits.size() - 1)];
  if (chance.chance(draw(chance, plan.fails))) life.exit_code = 1;
  life.starts_in = draw(chance, plan.starts_in);
  const double fails = draw(chance, plan.fails_to_start);
  life.fails_to_start = chance.chance(fails);
  life.stops_in = draw(chance, plan.stops_in);
  life.ignores_signals = plan.ignores_signals;
  if (plan.handles) life.survives = bits_of(*plan.handles);
  life.survives |= bits_of(plan.ignores);
  if (plan.turns_unhealthy.high > 0) {
    const double turns = draw(chance, plan.turns_unhealthy);
    const core::Duration after = draw(chance, plan.unhealthy_after);
    if (chance.chance(turns)) life.healthy_for = after;
  }
  life.healthy_after = draw(chance, plan.healthy_after);
  if (plan.never_healthy) life.healthy_for = core::Duration{};
  if (plan.memory_mb) life.memory_mb = draw(chance, *plan.memory_mb);
  if (plan.cpu_percent) life.cpu_percent = draw(chance, *plan.cpu_percent);
  life.prints = plan.prints;
  life.prints_every = plan.prints_every;
  life.writes = plan.writes;
}

void behave(io_sim::TaskLife& life, const generated::Behaviour& behaviour) {
  life.runs = behaviour.ends_after;
  life.exit_code = behaviour.exit_code;
  life.stops_in = std::max(life.stops_in, behaviour.stops_in);
  life.fails_to_start = life.fails_to_start || behaviour.fails_to_start;
  life.healthy_after = std::max(life.healthy_after, behaviour.healthy_after);
  if (behaviour.never_healthy) life.healthy_for = core::Duration{};
}

io_sim::Page page_of(const SitePlan& site, const core::world::CallHttp& call, io_sim::TrueTime now) {
  for (const SiteOutage& outage : site.outages) {
    const io_sim::TrueTime begin = io_sim::TrueTime{} + outage.from;
    if (now < begin || now >= begin + outage.length) continue;
    io_sim::Page page{static_cast<std::uint16_t>(outage.status), "cannot serve " + call.url};
    if (outage.status / 100 == 3) page.headers["location"] = "https://moved.example/";
    if (outage.retry_after > Duration{})
      page.headers["retry-after"] = std::to_string(outage.retry_after / std::chrono::seconds(1));
    return page;
  }
  if (site.max_bytes > 0 && call.body.size() > site.max_bytes) return {413, "the request is too large"};
  if (!site.refuses.empty() && call.body.contains(site.refuses)) return {400, "the request has a forbidden text"};
  return {static_cast<std::uint16_t>(site.status), site.text};
}

}  // namespace

Scripts::Scripts(Cluster& cluster, const Scenario& scenario, io_sim::Choices& choices)
    : cluster_(cluster), scenario_(scenario) {
  for (NodeId node = 0; node < cluster.size(); ++node) chances_.push_back(choices.stream("tasks", cluster.name(node)));
  io_sim::World& world = cluster.world();
  world.consul_keys = scenario.consul_keys;
  world.script_task = [this](NodeId node, const io_sim::Launch& launch) { return life_of(node, launch); };
  world.script_fetch = [this](NodeId node, const core::world::FetchArtifact& fetch) { return life_of(node, fetch); };
  world.script_image = [this](NodeId node, const std::string& name) { return image(node, name); };
  world.script_write = [this](NodeId node, const core::world::WriteTaskFile& write) {
    const TaskPlan* const plan = plan_of(whose(node, write.key));
    return plan == nullptr ? core::Duration{} : draw(chances_[node], plan->writes_in);
  };
  world.script_site = [this](const core::world::CallHttp& call) -> std::optional<io_sim::Page> {
    const SitePlan* const site = best_match(scenario_.sites, {call.url});
    if (site == nullptr) return std::nullopt;
    return page_of(*site, call, cluster_.world().now());
  };
}

Scripts::Whose Scripts::whose(NodeId node, const core::world::TaskKey& key) const {
  Whose out{.task = key.task};
  const core::agent::Agent* const agent = cluster_.agent(node);
  const auto* const alloc =
      agent == nullptr || agent->client() == nullptr ? nullptr : agent->client()->alloc(key.alloc_id);
  if (alloc == nullptr || !alloc->job) return out;
  out.job = alloc->job_id;
  out.parent = alloc->job->parent_id;
  out.version = alloc->job->version;
  const core::model::TaskGroup* const group = alloc->job->find_group(alloc->task_group);
  if (const core::model::Task* const task = group == nullptr ? nullptr : group->find_task(key.task))
    out.kill_signal = task->kill_signal;
  return out;
}

const TaskPlan* Scripts::plan_of(const Whose& task) const {
  const auto named = [&](const std::string& job) -> const TaskPlan* {
    for (const std::string& name : {job + "/" + task.task, job + "/*", job})
      if (const auto found = scenario_.tasks.find(name); found != scenario_.tasks.end()) return &found->second;
    return nullptr;
  };
  const TaskPlan* plan = task.version ? named(fmt::format("{}@{}", task.job, *task.version)) : nullptr;
  if (plan == nullptr && !task.image.empty())
    plan = best_match(scenario_.tasks, image_spellings(task.image), image_prefix);
  if (plan == nullptr) plan = named(task.job);
  if (plan == nullptr && !task.parent.empty()) plan = named(task.parent);
  if (plan != nullptr) return plan;
  // The longest matching name that ends in "*" wins, because it sorts last.
  for (const auto& [name, one] : scenario_.tasks)
    if (name.ends_with('*') && task.job.starts_with(std::string_view(name).substr(0, name.size() - 1))) plan = &one;
  return plan;
}

io_sim::TaskLife Scripts::life_of(NodeId node, const io_sim::Launch& launch) {
  Whose task = whose(node, launch.key);
  task.image = launch.image;
  // Prefer the job ID from the environment, because the engine may start a container after the agent that requested it
  // has exited.
  if (const auto job = launch.env.find("NOMAD_JOB_ID"); job != launch.env.end()) task.job = job->second;
  io_sim::TaskLife life;
  life.survives &= ~bits_of({task.kill_signal});
  if (const TaskPlan* const plan = plan_of(task)) draw_life(life, *plan, chances_[node], starts_[{node, launch.key}]++);
  if (is_generated(scenario_, task.job)) behave(life, generated::behaviour_of(launch.env));
  const auto index = launch.env.find("NOMAD_ALLOC_INDEX");
  life.is_standby = is_generated(scenario_, task.job) && index != launch.env.end() && index->second != "0";
  return life;
}

io_sim::FetchLife Scripts::life_of(NodeId node, const core::world::FetchArtifact& fetch) {
  io_sim::FetchLife out;
  if (const ArtifactPlan* const artifact = best_match(scenario_.artifacts, {fetch.source})) {
    out.files = artifact->files;
    out.error = artifact->error;
  }
  const TaskPlan* const plan = plan_of(whose(node, fetch.key));
  if (plan == nullptr) return out;
  io_sim::Stream& chance = chances_[node];
  out.takes = draw(chance, plan->fetches_in);
  const double fails = draw(chance, plan->fails_to_fetch);
  if (chance.chance(fails)) out.error = "simulated failure";
  return out;
}

io_sim::ImageLife Scripts::image(NodeId node, const std::string& name) {
  const ImagePlan* const plan = best_match(scenario_.images, image_spellings(name));
  if (plan == nullptr) return {.missing = scenario_.workload && name.contains(generated::missing_image)};
  io_sim::ImageLife out{.missing = plan->missing, .present = plan->present, .has_health_check = plan->health_check};
  if (plan->pulls_in) out.pulls_in = draw(chances_[node], *plan->pulls_in);
  return out;
}

}  // namespace simulator
