#include "simulator/drive/generated/gates.hpp"

#include <fmt/format.h>

#include "simulator/drive/generated/job_text.hpp"

namespace simulator::generated {
namespace {

namespace json = boost::json;

json::value drawn_seconds(Dice& dice, std::initializer_list<std::int64_t> seconds) {
  return dice.one_of(seconds) * 1'000'000'000;
}

// Returns an empty string if all nodes are in the default pool, which cannot have a queue.
std::string pool_for_queue(const Scene& scene) {
  for (const auto& node : scene.nodes)
    if (node->node_pool != "default") return node->node_pool;
  return {};
}

Step change_queue(Scene& scene, const std::string& name) {
  Dice& dice = scene.dice;
  json::object pool{{"Name", name}};
  if (!dice.chance(20)) {
    json::object& queue = pool["BatchQueueConfig"].emplace_object();
    queue["ConstraintTimeout"] = drawn_seconds(dice, {0, 0, 10});
    if (dice.chance(40)) {
      json::object& dynamic = queue["DynamicPriority"].emplace_object();
      dynamic["CalcInterval"] = drawn_seconds(dice, {1, 30});
      dynamic["TenantFairshare"] = {
          {"TenantType", dice.one_of({"namespace", "metadata"})}, {"MetadataKey", "team"}, {"MemoryWeight", 20}};
      dynamic["Age"] = {{"Weight", 10}, {"Max", drawn_seconds(dice, {20, 300})}};
      dynamic["JobSize"] = {{"MemoryWeight", 10}, {"MemoryMax", 1000}};
    } else {
      queue["Fifo"].emplace_object();
    }
  }
  return put("apply the pool " + json::serialize(pool), "/v1/node/pools", pool);
}

// Most dependencies name the first job, which is a batch job. The others may form cycles or name no job.
void draw_dependencies(Scene& scene, json::object& job) {
  Dice& dice = scene.dice;
  job.erase("Dependencies");
  const std::string name = fmt::format("{}{}", job_prefix, dice.chance(35) ? 1 + dice.below(scene.mix.jobs + 1) : 1);
  const auto other = scene.state.job(scene.mix.name_space, name);
  if (name == scene.id || dice.chance(job.contains("ParameterizedJob") ? 60 : 20)) return;
  if (other != nullptr && (other->is_periodic() || other->is_parameterized())) return;
  const char* const status =
      other != nullptr && !other->runs_to_completion()
          ? "jobRunning"
          : dice.one_of({"jobComplete", "jobComplete", "jobComplete", "jobFailed", "jobRunning"});
  json::object& block = job["Dependencies"].emplace_object();
  block["Timeout"] = drawn_seconds(dice, {0, 3600, 20});
  block["Jobs"].emplace_array().emplace_back(json::object{{"Name", name}, {"Status", status}});
}

Step run_waiting_job(Scene& scene, std::size_t number) {
  Dice& dice = scene.dice;
  scene.id = fmt::format("{}{}", job_prefix, number);
  json::object& job = scene.desk.files[scene.id];
  if (job.empty()) {
    Mix mix = scene.mix;
    mix.types = {number == 1   ? "batch"
                 : number == 2 ? dice.one_of({"parameterized", "parameterized", "periodic"})
                               : dice.one_of({"service", "service", "batch", "system"})};
    job = draw_job(dice, mix, scene.nodes, scene.id);
    if (!dice.chance(20)) relax_job(job);
  }
  draw_dependencies(scene, job);
  for (const char* const key : {"ParameterizedJob", "Periodic"})
    if (job.contains(key)) job.at(key).as_object()["MaxConcurrent"] = dice.one_of({1, 2, 3, 0});
  if (const std::string pool = pool_for_queue(scene); !pool.empty() && job.at("Type") == "batch" && dice.chance(60))
    job["NodePool"] = pool;
  if (dice.chance(60)) job["Meta"].emplace_object()["team"] = dice.one_of({"a", "b"});
  return submit(scene, fmt::format("run {}: {}", scene.id, text_of(job)), job);
}

}  // namespace

Drawn line_up(Scene& scene) {
  Dice& dice = scene.dice;
  if (const std::string pool = pool_for_queue(scene);
      !pool.empty() && (scene.state.row<core::state::NodePools>(pool) == nullptr || dice.chance(4)))
    return change_queue(scene, pool);
  for (std::size_t number = 1; number <= scene.mix.jobs; ++number)
    if (!scene.desk.files.contains(fmt::format("{}{}", job_prefix, number))) return run_waiting_job(scene, number);
  if (dice.chance(15)) return run_waiting_job(scene, 1 + dice.below(scene.mix.jobs));
  if (scene.job == nullptr || scene.job->stop) return std::nullopt;
  const std::string path = "/v1/job/" + scene.id;
  if (scene.job->is_parameterized() && dice.chance(50)) {
    const std::size_t times = 2 + dice.below(4);
    return Step{fmt::format("dispatch {}, {} times concurrently", scene.id, times),
                Requests(times, {"PUT", path + "/dispatch", "{}"})};
  }
  if (!scene.job->runs_to_completion() && dice.chance(15)) return put("redeploy " + scene.id, path + "/redeploy");
  return std::nullopt;
}

}  // namespace simulator::generated
