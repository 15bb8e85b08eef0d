#include "simulator/drive/generated/task_life.hpp"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

namespace simulator::generated {
namespace {

namespace json = boost::json;

Drawn change_tags(Scene& scene) {
  const auto file = scene.desk.files.find(scene.id);
  if (file == scene.desk.files.end()) return std::nullopt;
  json::object& group = file->second.at("TaskGroups").at(0).as_object();
  if (!group.contains("Services")) return std::nullopt;
  draw_service_tags(scene.dice, group);
  return submit(scene, fmt::format("change {}: new tags for its service", scene.id), file->second);
}

}  // namespace

void draw_task_settings(const Drawing& drawing, json::object& task) {
  Dice& dice = drawing.dice;
  if (dice.chance(30)) task["KillSignal"] = dice.one_of({"SIGTERM", "SIGQUIT"});
  if (dice.chance(15)) task["ShutdownDelay"] = std::int64_t{3'000'000'000};
  if (dice.chance(20)) task["LogConfig"] = json::object{{"MaxFiles", 3}, {"MaxFileSizeMB", 2}};
  if (dice.chance(20)) task.at("Resources").as_object()["MemoryMaxMB"] = 2000;
  if (drawing.type.ends_with("batch")) task["DispatchPayload"] = json::object{{"File", "input/payload"}};
  // Several rules judge less of a task with templates, so few get them.
  if (!dice.chance(10)) return;
  if (!task.contains("Templates")) task["Templates"].emplace_array();
  task.at("Templates")
      .as_array()
      .push_back(json::object{{"DestPath", "secrets/settings.env"},
                              {"EmbeddedTmpl", "LEVEL=debug\nPLACE=shop\n"},
                              {"Envvars", true},
                              {"Perms", dice.one_of({"0600", "440"})},
                              {"Uid", 1000},
                              {"Gid", 1001}});
}

void draw_service_tags(Dice& dice, json::object& group) {
  if (!group.contains("Services")) group["Services"].emplace_array().emplace_back(json::object{});
  json::object& service = group.at("Services").at(0).as_object();
  const char* const colour = dice.one_of({"blue", "green", "red"});
  service["Tags"] = json::array{json::value("live"), json::value(colour)};
  service["Meta"] = json::object{{"stage", "live"}, {"colour", colour}};
  if (!dice.chance(70)) return;
  service["CanaryTags"] = json::array(1, json::value("trial"));
  service["CanaryMeta"].emplace_object()["stage"] = "trial";
}

std::string dispatch_body(const core::model::Job& job) {
  if (std::ranges::count(job.parameterized_job->meta_optional, std::string("sim_payload")) == 0) return "{}";
  return R"({"Payload":"aGVsbG8gaGVsbG8gaGVsbG8gaGVsbG8=","Meta":{"sim_payload":"hello hello hello hello"}})";
}

Drawn disturb_tasks(Scene& scene, const core::model::Allocation& alloc) {
  const std::string path = "/v1/client/allocation/" + alloc.id;
  const std::string name = fmt::format("{} on {}", alloc.name, alloc.node_name);
  switch (scene.dice.below(6)) {
    case 0:
      return put("restart the main task of " + name, path + "/restart", {{"TaskName", "main"}});
    case 1:
      return put("restart the running tasks of " + name, path + "/restart");
    case 2:
      return put("restart all tasks of " + name, path + "/restart", {{"AllTasks", true}});
    case 3:
      return put("signal the main task of " + name, path + "/signal", {{"Task", "main"}, {"Signal", "SIGUSR2"}});
    default:
      return change_tags(scene);
  }
}

}  // namespace simulator::generated
