#include "simulator/drive/generated/tight_fits.hpp"

#include <fmt/format.h>

#include "simulator/drive/generated/job_text.hpp"

namespace simulator::generated {
namespace {

namespace json = boost::json;

json::array only(json::object item) { return json::array(1, json::value(std::move(item))); }

json::object tight_group(const Scene& scene) {
  constexpr std::int64_t second = 1'000'000'000;
  Dice& dice = scene.dice;
  json::object group{{"Name", "a"}, {"Count", std::ssize(scene.nodes) + dice.one_of({0, 0, 0, -1, 1})}};
  group["Tasks"] = only({{"Name", "main"},
                         {"Driver", "raw_exec"},
                         {"Config", json::object{{"command", "/bin/sleep"}}},
                         {"Resources", json::object{{"CPU", 20}, {"MemoryMB", 100}}},
                         {"Env", json::object{{"BUILD", "0"}}}});
  group["RestartPolicy"] = json::object{{"Attempts", 0}, {"Mode", "fail"}};
  group["Update"] = json::object{{"MaxParallel", dice.one_of({1, 1, 2})},
                                 {"MinHealthyTime", second},
                                 {"HealthyDeadline", 12 * second},
                                 {"ProgressDeadline", 45 * second}};
  group["Migrate"] = json::object{{"MaxParallel", dice.one_of({1, 1, 2})},
                                  {"MinHealthyTime", second},
                                  {"HealthyDeadline", 12 * second},
                                  {"StartBeforeStop", dice.chance(35)}};
  const std::size_t limit = dice.below(5);
  if (limit < 2) group["Networks"] = only({{"ReservedPorts", only({{"Label", "http"}, {"Value", 8080}})}});
  if (limit == 2) group["Constraints"] = only({{"Operand", "distinct_hosts"}});
  if (dice.chance(60))
    group["Spreads"] =
        only({{"Attribute", dice.one_of({"${node.datacenter}", "${node.unique.name}"})}, {"Weight", 50}});
  if (dice.chance(40)) group["Disconnect"] = json::object{{"LostAfter", 3600 * second}, {"Replace", false}};
  if (dice.chance(40)) group["ReschedulePolicy"] = json::object{{"Attempts", 0}, {"Unlimited", false}};
  return group;
}

}  // namespace

Drawn disturb_tight_fit(Scene& scene) {
  Dice& dice = scene.dice;
  json::object& job = scene.desk.files[scene.id];
  if (scene.job == nullptr || job.empty()) {
    job = {{"ID", scene.id}, {"Type", "service"}};
    job["TaskGroups"] = only(tight_group(scene));
    return submit(scene, fmt::format("run {}: {}", scene.id, text_of(job)), job);
  }
  json::object& group = job.at("TaskGroups").at(0).as_object();
  const std::size_t kind = dice.below(10);
  if (kind < 2) {
    const core::model::Node& node = *dice.pick(scene.nodes);
    return put("drain " + node.name + " without a deadline", "/v1/node/" + node.id + "/drain",
               {{"DrainSpec", json::object{{"Deadline", 0}}}});
  }
  if (kind == 2) {
    group.at("Tasks").at(0).at("Env").as_object()["BUILD"] = std::to_string(dice.below(1000));
    return submit(scene, fmt::format("change {}: new build", scene.id), job);
  }
  if (kind > 4) return std::nullopt;
  const auto count = 1 + static_cast<std::int64_t>(dice.below(scene.nodes.size() + 2));
  group["Count"] = count;
  return submit(scene, fmt::format("change {}: a.Count={}", scene.id, count), job);
}

}  // namespace simulator::generated
