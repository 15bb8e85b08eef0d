#include "simulator/drive/generated/broken_jobs.hpp"

#include <array>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "simulator/drive/generated/behaviour.hpp"

namespace simulator::generated {
namespace {

namespace json = boost::json;

constexpr std::size_t broken_job_count = 10;
constexpr std::int64_t second_ns = 1'000'000'000;

json::object plain_task(const char* name) {
  return {{"Name", name},
          {"Driver", "raw_exec"},
          {"Config", json::object{{"command", "/bin/app"}}},
          {"Env", json::object{}},
          {"Resources", json::object{{"CPU", 20}, {"MemoryMB", 10}}}};
}

/// A job while its defect is added.
struct Patient {
  Dice& dice;
  json::object group;
  json::object main = plain_task("main");
  json::array others{};
  json::object found{};  // the fields that the problem must have, besides its kind

  void exit_after(json::object& task, int seconds) {
    const std::size_t code = 1 + dice.below(9);
    task["Env"] = json::object{{ends_after_name, std::to_string(seconds)}, {exit_code_name, std::to_string(code)}};
    found["Task"] = task.at("Name");
    found["ExitCode"] = code;
  }
  void need_variable(json::object& task) {
    const char* const path = "nomad/jobs";  // which every task may read
    task["Templates"].emplace_array().emplace_back(json::object{
        {"DestPath", "local/key"}, {"EmbeddedTmpl", fmt::format("{{{{ with nomadVar \"{}\" }}}}{{{{ end }}}}", path)}});
    found["Task"] = task.at("Name");
    found["Variable"] = path;
  }
  /// Its name sorts before or after "main".
  json::object& add_task(const char* hook) {
    json::object task = plain_task(hook == std::string_view("poststop") ? "cleanup" : dice.one_of({"setup", "init"}));
    task["Lifecycle"] = json::object{{"Hook", hook}};
    return others.emplace_back(std::move(task)).as_object();
  }
  json::object& add_prestart() {
    json::object& task = add_task("prestart");
    found["Task"] = task.at("Name");
    found["WaitingTask"] = "main";
    return task;
  }
  void constrain(const std::string& attribute, const std::string& value) {
    group["Constraints"].emplace_array().emplace_back(
        json::object{{"LTarget", attribute}, {"Operand", "="}, {"RTarget", value}});
  }
};

struct Defect {
  std::string_view name;
  const char* kinds;  // one of these must be the problem's kind
  int within;         // seconds from the placement until the problem must be shown
  bool is_shared;     // all jobs with this defect have one root cause
  bool fails_update;  // a deployment notices it
  void (*inject)(Patient&);
};

constexpr const char* exit_kinds = "task-failed crash-loop restarts";
constexpr std::array defects{
    Defect{"a task that crashes", exit_kinds, 10, false, true, [](Patient& job) { job.exit_after(job.main, 1); }},
    Defect{"a task that crashes now and then", exit_kinds, 55, false, false,
           [](Patient& job) { job.exit_after(job.main, 45); }},
    Defect{"a missing image", "start-failure", 20, true, true,
           [](Patient& job) {
             const std::string image = fmt::format("{}:1", missing_image);
             job.main["Driver"] = "docker";
             job.main["Config"] = json::object{{"image", image}};
             job.found = {{"Task", "main"}, {"Image", image}};
           }},
    Defect{"a missing variable", "template-blocked", 10, true, true, [](Patient& job) { job.need_variable(job.main); }},
    // Outside a deployment, a check that has never passed is a problem only after a minute.
    Defect{"a failing check", "unhealthy check-failing", 70, false, true,
           [](Patient& job) {
             const json::object check{
                 {"Name", "up"}, {"Type", "http"}, {"Path", "/"}, {"Interval", 3 * second_ns}, {"Timeout", second_ns}};
             const json::object port{{"Label", "http"}};
             job.group["Networks"].emplace_array().emplace_back(json::object{{"DynamicPorts", json::array{port}}});
             job.group["Services"].emplace_array().emplace_back(json::object{
                 {"Name", "sick"}, {"Provider", "nomad"}, {"PortLabel", "http"}, {"Checks", json::array{check}}});
             job.main["Env"] = json::object{{fault_name, never_healthy_value}};
             job.found = {{"Reason", "check"}};
           }},
    Defect{"a prestart task that fails", exit_kinds, 10, false, true,
           [](Patient& job) { job.exit_after(job.add_prestart(), 1); }},
    Defect{"a prestart task without its variable", "template-blocked", 10, true, true,
           [](Patient& job) { job.need_variable(job.add_prestart()); }},
    Defect{"a prestart task that never ends", "prestart-waiting", 70, false, false,
           [](Patient& job) { job.add_prestart(); }},
    Defect{"too much memory", "unplaced", 5, false, false,
           [](Patient& job) {
             constexpr std::int64_t terabyte = 1 << 20;
             job.main.at("Resources").as_object()["MemoryMB"] = terabyte;
             job.found = {{"Reason", "too-large"}, {"Dimension", "memory"}, {"Needed", terabyte}};
           }},
    Defect{"an impossible constraint", "unplaced", 5, true, false,
           [](Patient& job) {
             job.constrain("${meta.planet}", "mars");
             job.found = {{"Reason", "constraint"}, {"Constraint", "${meta.planet} = mars"}};
           }},
    Defect{"a missing driver", "unplaced", 5, true, false,
           [](Patient& job) {
             job.main["Driver"] = "teleport";
             job.found = {{"Reason", "driver"}, {"Driver", "teleport"}};
           }},
    Defect{"a missing volume", "unplaced", 5, true, false,
           [](Patient& job) {
             job.group["Volumes"].emplace_object()["v"] =
                 json::object{{"Name", "v"}, {"Type", "host"}, {"Source", "gone"}};
             job.found = {{"Reason", "volume"}, {"Volume", "gone"}};
           }},
};

Patient sound_patient(Dice& dice) {
  json::object group{{"Name", "a"}, {"Count", 1 + dice.below(2)}, {"EphemeralDisk", json::object{{"SizeMB", 110}}}};
  const std::size_t attempts = dice.below(3);
  const char* const mode = attempts > 0 && dice.chance(50) ? "delay" : "fail";
  group["RestartPolicy"] =
      json::object{{"Attempts", attempts}, {"Interval", 60 * second_ns}, {"Delay", 4 * second_ns}, {"Mode", mode}};
  group["ReschedulePolicy"] =
      json::object{{"Unlimited", true}, {"Attempts", 0}, {"Delay", 15 * second_ns}, {"DelayFunction", "constant"}};
  group["Update"] = json::object{{"MaxParallel", 1},
                                 {"MinHealthyTime", 3 * second_ns},
                                 {"HealthyDeadline", 20 * second_ns},
                                 {"ProgressDeadline", 30 * second_ns},
                                 {"AutoRevert", true}};
  return {dice, std::move(group)};
}

json::object file_of(const std::string& id, Patient patient, json::object meta) {
  patient.others.push_back(std::move(patient.main));
  patient.group["Tasks"] = std::move(patient.others);
  json::object job{{"ID", id}, {"Type", "service"}, {"Priority", 100}, {"Meta", std::move(meta)}};
  job["TaskGroups"].emplace_array().emplace_back(std::move(patient.group));
  return job;
}

json::object broken_file(Dice& dice, const std::string& id, const Defect& defect, const char* role) {
  Patient patient = sound_patient(dice);
  defect.inject(patient);
  json::object meta{{"sim_role", role},
                    {"sim_defect", defect.name},
                    {"sim_kinds", defect.kinds},
                    {"sim_fields", json::serialize(patient.found)},
                    {"sim_within", std::to_string(defect.within)}};
  if (defect.is_shared) meta["sim_shared"] = "true";
  return file_of(id, std::move(patient), std::move(meta));
}

Step submit_and_keep(Scene& scene, const std::string& id, std::string text, json::object file) {
  return submit(scene, std::move(text), scene.desk.files[id] = std::move(file));
}

// Tasks that have finished, or that run only at the end, are no defect.
Step run_sound_job(Scene& scene, const std::string& id, bool is_pinned) {
  Patient patient = sound_patient(scene.dice);
  for (const char* const hook : {"prestart", "poststop"})
    if (scene.dice.chance(40)) patient.add_task(hook)["Env"] = json::object{{ends_after_name, "1"}};
  const std::string node = is_pinned ? scene.dice.pick(scene.nodes)->name : "";
  if (is_pinned) patient.constrain("${node.unique.name}", node);
  return submit_and_keep(scene, id, fmt::format("run {} without a defect{}", id, is_pinned ? ", only on " + node : ""),
                         file_of(id, std::move(patient), {{"sim_role", is_pinned ? "pinned" : "sound"}}));
}

Step run_parameterized_job(Scene& scene, const std::string& id) {
  Patient patient = sound_patient(scene.dice);
  patient.group.erase("Update");
  patient.group["Count"] = 1;
  patient.group["RestartPolicy"] = json::object{{"Attempts", 0}, {"Mode", "fail"}};
  patient.group["ReschedulePolicy"] = json::object{{"Attempts", 0}, {"Unlimited", false}};
  patient.main["Env"] =
      json::object{{ends_after_name, "${NOMAD_META_seconds}"}, {exit_code_name, "${NOMAD_META_code}"}};
  json::object file = file_of(id, std::move(patient), {{"sim_role", "dispatches"}});
  file["Type"] = "batch";
  file["ParameterizedJob"].emplace_object()["MetaRequired"] = json::array{"seconds", "code"};
  return submit_and_keep(scene, id, fmt::format("run {} for dispatches", id), std::move(file));
}

Step use_parameterized_job(Scene& scene, const std::string& id) {
  if (scene.dice.chance(20)) {
    const bool purges = scene.dice.chance(60);
    return {(purges ? "purge " : "stop ") + id, Requests{{"DELETE", "/v1/job/" + id + (purges ? "?purge=true" : "")}}};
  }
  const auto dispatch = [&](const char* seconds, const char* code) {
    const json::object meta{{"seconds", seconds}, {"code", code}};
    return Request{"PUT", "/v1/job/" + id + "/dispatch", json::serialize(json::object{{"Meta", meta}})};
  };
  return {fmt::format("dispatch {} three times: to fail, to succeed, and to run for a while", id),
          Requests{dispatch("2", "7"), dispatch("2", "0"), dispatch("40", "0")}};
}

Step run_new_job(Scene& scene, const std::string& id) {
  const std::size_t choice = scene.dice.below(defects.size() + 9);
  if (choice >= defects.size() + 7) return run_parameterized_job(scene, id);
  if (choice >= defects.size()) return run_sound_job(scene, id, choice >= defects.size() + 4);
  const Defect& defect = defects.at(choice);
  return submit_and_keep(scene, id, fmt::format("run {} with {}", id, defect.name),
                         broken_file(scene.dice, id, defect, "broken"));
}

}  // namespace

Drawn break_job(Scene& scene) {
  if (!scene.dice.chance(65)) return std::nullopt;
  const std::string id = fmt::format("{}broken-{}", job_prefix, 1 + scene.dice.below(broken_job_count));
  const auto file = scene.desk.files.find(id);
  if (file == scene.desk.files.end()) return run_new_job(scene, id);
  const json::value& role = file->second.at("Meta").at("sim_role");
  const auto job = scene.state.job(scene.mix.name_space, id);
  if (job == nullptr || job->stop) return std::nullopt;
  if (role == "dispatches") return use_parameterized_job(scene, id);
  const Defect& defect = scene.dice.pick(defects);
  if (role != "sound" || !job->stable || !defect.fails_update) return std::nullopt;
  return submit_and_keep(scene, id, fmt::format("update {} to a version with {}", id, defect.name),
                         broken_file(scene.dice, id, defect, "update"));
}

}  // namespace simulator::generated
