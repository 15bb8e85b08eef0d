#include "simulator/drive/generated/crowding.hpp"

#include <fmt/format.h>

#include "core/model/running.hpp"
#include "simulator/drive/generated/job_text.hpp"
#include "simulator/drive/generated/storage.hpp"

namespace simulator::generated {
namespace {

namespace json = boost::json;

json::array list_of_one(json::object item) {
  json::array out;
  out.emplace_back(std::move(item));
  return out;
}

json::object crowding_group(const Scene& scene, const char* type, bool is_urgent) {
  constexpr std::int64_t second = 1'000'000'000;
  Dice& dice = scene.dice;
  const std::int64_t percent = is_urgent ? dice.one_of({45, 60, 70}) : dice.one_of({24, 22, 30});
  const std::int64_t memory_mb = scene.nodes.front()->node_resources.memory.memory_mb * percent / 100;
  json::object group{{"Name", "a"}};
  group["Tasks"] = list_of_one({{"Name", "main"},
                                {"Driver", "raw_exec"},
                                {"Config", json::object{{"command", "/bin/sleep"}}},
                                {"Resources", json::object{{"CPU", 20}, {"MemoryMB", memory_mb}}},
                                {"Env", json::object{{"BUILD", "0"}}}});
  if (type == std::string_view("system")) return group;
  group["Count"] = is_urgent ? 1 : dice.one_of({2, 1, 3, 4, 6});
  group["RestartPolicy"] = json::object{{"Attempts", 0}, {"Mode", "fail"}};
  json::object update{{"MaxParallel", 1},
                      {"MinHealthyTime", second},
                      {"HealthyDeadline", 12 * second},
                      {"ProgressDeadline", 45 * second}};
  if (dice.chance(40)) update["Canary"] = 1;
  group["Update"] = std::move(update);
  if (dice.chance(30)) group["Spreads"] = list_of_one({{"Attribute", "${node.unique.name}"}, {"Weight", 50}});
  if (scene.mix.has("sticky_volumes")) group["Volumes"] = draw_sticky_request({dice, scene.mix, scene.nodes, type});
  return group;
}

// Every third job may evict the others.
Step run_crowding_job(Scene& scene, std::size_t number) {
  scene.id = fmt::format("{}{}", job_prefix, number);
  const bool is_urgent = number % 3 == 0;
  const char* const type = is_urgent && scene.dice.chance(70) ? "system" : "service";
  const int priority = is_urgent ? scene.dice.one_of({90, 90, 20}) : 20;
  json::object& job = scene.desk.files[scene.id];
  job = {{"ID", scene.id}, {"Type", type}, {"Priority", priority}};
  job["TaskGroups"] = list_of_one(crowding_group(scene, type, is_urgent));
  return submit(scene, fmt::format("run {}: {}", scene.id, text_of(job)), job);
}

// Crashes the running instance with the lowest index, or takes it away from its sticky volume.
Drawn disturb_instance(Scene& scene) {
  core::state::Ref<core::model::Allocation> first;
  scene.state.allocs_of_job(scene.mix.name_space, scene.id, [&](const auto& alloc) {
    if (core::model::is_running(*alloc) && (first == nullptr || alloc->name < first->name)) first = alloc;
    return true;
  });
  if (first == nullptr) return std::nullopt;
  if (!scene.mix.has("sticky_volumes"))
    return Step{fmt::format("the main task of {} on {} crashes", first->name, first->node_name),
                EndTask{first->id, first->node_name}};
  Requests requests{{"PUT", "/v1/node/" + first->node_id + "/drain", R"({"DrainSpec":{"Deadline":-1}})"}};
  if (scene.dice.chance(40))
    scene.state.rows<core::state::HostVolumeClaims>("", [&](const auto& claim) {
      if (claim->alloc_id == first->id && !claim->released)
        requests.push_back({"DELETE", "/v1/volumes/claim/" + claim->id});
      return true;
    });
  std::string text = fmt::format("drain {} immediately{}", first->node_name,
                                 requests.size() > 1 ? ", and delete the claim of " + first->name : "");
  return Step{std::move(text), std::move(requests)};
}

}  // namespace

Drawn crowd(Scene& scene) {
  if (scene.state.scheduler_config().modify_index == 0)
    return put(
        "let services preempt", "/v1/operator/scheduler/configuration",
        {{"PreemptionConfig", json::object{{"SystemSchedulerEnabled", true}, {"ServiceSchedulerEnabled", true}}}});
  for (std::size_t number = 1; number <= scene.mix.jobs; ++number)
    if (scene.state.job(scene.mix.name_space, fmt::format("{}{}", job_prefix, number)) == nullptr)
      return run_crowding_job(scene, number);
  if (scene.dice.chance(18)) return disturb_instance(scene);
  const auto file = scene.desk.files.find(scene.id);
  if (file == scene.desk.files.end() || file->second.at("Type") != "service" || !scene.dice.chance(50))
    return std::nullopt;
  json::object& group = file->second.at("TaskGroups").at(0).as_object();
  const auto count = 1 + static_cast<std::int64_t>(scene.dice.below(4));
  group["Count"] = count;
  const bool has_new_build = scene.dice.chance(40);
  if (has_new_build) group.at("Tasks").at(0).at("Env").as_object()["BUILD"] = std::to_string(scene.dice.below(1000));
  return submit(scene, fmt::format("change {}: a.Count={}{}", scene.id, count, has_new_build ? "; new build" : ""),
                file->second);
}

}  // namespace simulator::generated
