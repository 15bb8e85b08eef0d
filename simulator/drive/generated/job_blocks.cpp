#include "simulator/drive/generated/job_blocks.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <utility>

#include "simulator/drive/generated/behaviour.hpp"
#include "simulator/drive/generated/devices.hpp"
#include "simulator/drive/generated/placement_blocks.hpp"
#include "simulator/drive/generated/storage.hpp"
#include "simulator/drive/generated/task_life.hpp"

namespace simulator::generated {
namespace {

namespace json = boost::json;

// Braced initializer lists are evaluated left to right, so the draws in them have the same order in every build.

constexpr std::int64_t seconds(std::int64_t count) { return count * 1'000'000'000; }

bool ends(const Drawing& drawing) { return drawing.type.ends_with("batch"); }

json::object draw_main_behaviour(const Drawing& drawing) {
  Dice& dice = drawing.dice;
  json::object env;
  if (ends(drawing)) env[ends_after_name] = dice.one_of({"2", "8", "25", "90"});
  if (dice.chance(30)) {
    const std::size_t fault = dice.below(4);
    if (fault == 0) env[fault_name] = fails_to_start_value;
    if (fault == 1 && !ends(drawing)) env[fault_name] = never_healthy_value;
    if (fault >= 2 || (fault == 1 && ends(drawing))) {
      env[ends_after_name] = dice.one_of({"1", "6", "30"});
      env[exit_code_name] = "1";
    }
  }
  if (dice.chance(30)) env[stops_in_name] = dice.one_of({"3", "60"});
  if (drawing.mix.has("health") && dice.chance(40)) env[healthy_after_name] = dice.one_of({"2", "5"});
  return env;
}

json::object task_of(const Drawing& drawing, const char* name, std::int64_t memory_mb, json::object env) {
  const std::string driver = drawing.mix.drivers.empty() ? "raw_exec" : drawing.dice.pick(drawing.mix.drivers);
  const bool has_image = driver == "docker" || driver == "podman";
  return {{"Name", name},
          {"Driver", driver},
          {"Config", has_image ? json::object{{"image", "app:1"}} : json::object{{"command", "/bin/sleep"}}},
          {"Resources", json::object{{"CPU", 20}, {"MemoryMB", memory_mb}}},
          {"Env", std::move(env)}};
}

// Adds a secret to some tasks. The choice depends on the task's BUILD variable, not on a random number, so a seed
// generates otherwise identical jobs with and without a secret provider.
void add_secret(const Drawing& drawing, json::object& task) {
  json::object& env = task.at("Env").as_object();
  const bool has_provider = drawing.nodes.front()->attributes.contains("plugins.secrets.sim.version");
  if (!has_provider || !(env.at("BUILD").as_string().ends_with('3') || env.at("BUILD").as_string().ends_with('7')))
    return;
  env["PASSWORD"] = "${secret.db.password}";
  task["Secrets"] = json::array{json::object{{"Name", "db"}, {"Provider", "sim"}, {"Path", "db"}}};
}

// Adds templates to some tasks, or to all tasks if the nodes have Vault. The templates use timestamps, random numbers
// or secrets, so their output can differ between renders. Like add_secret(), this function does not use the dice.
void add_templates(const Drawing& drawing, json::object& task) {
  const auto& attributes = drawing.nodes.front()->attributes;
  const bool has_vault = attributes.contains("vault.version");
  if (!has_vault && !task.at("Env").at("BUILD").as_string().ends_with('1')) return;
  if (has_vault) {
    task["Vault"] = json::object{{"ChangeMode", "noop"}};
    task["Identity"] = json::object{{"File", true}};
  }
  json::array& all = task["Templates"].emplace_array();
  const auto add = [&](const char* path, const char* text, const char* change_mode) -> json::object& {
    return all.emplace_back(json::object{{"DestPath", path}, {"EmbeddedTmpl", text}, {"ChangeMode", change_mode}})
        .as_object();
  };
  add("local/born", "{{ timestamp }} {{ sprig_randInt 0 1000000 }}", "restart");
  add("local/first", "{{ timestamp }}", "restart")["Once"] = true;
  if (attributes.contains("consul.version"))
    add("local/colour", R"({{ keyOrDefault "colour" "none" }} {{ timestamp }})", "noop");
  if (!has_vault) return;
  add("secrets/cert", R"({{ with pkiCert "pki/issue/lasting" }}{{ .Cert }}{{ end }})", "restart");
  add("secrets/db", R"({{ with secret "database/creds/app" }}{{ .Data.password }}{{ end }})", "noop");
}

// Adds a template that reads the variable which the step `set_variable` writes.
void add_changing_template(const Drawing& drawing, json::object& task) {
  Dice& dice = drawing.dice;
  json::object block{
      {"DestPath", "local/setting"},
      {"EmbeddedTmpl",
       R"({{ if nomadVarExists "nomad/jobs" }}{{ with nomadVar "nomad/jobs" }}{{ .setting }}{{ end }}{{ end }})"},
      {"ChangeMode", dice.one_of({"signal", "signal", "restart", "noop"})},
      {"Splay", seconds(dice.one_of({0, 3}))}};
  if (drawing.mix.has("rolling_restarts") && !ends(drawing) && dice.chance(85)) {
    block["ChangeMode"] = "restart";
    block["MaxParallel"] = dice.one_of({1, 1, 2});
  }
  if (block.at("ChangeMode") == "signal") block["ChangeSignal"] = dice.one_of({"SIGHUP", "SIGUSR1"});
  if (!task.contains("Templates")) task["Templates"].emplace_array();
  task.at("Templates").as_array().push_back(std::move(block));
}

// Adds a template that lists the serving instances of the first job, in the form that the rule SERVING reads.
void add_serving_template(json::object& task) {
  if (!task.contains("Templates")) task["Templates"].emplace_array();
  task.at("Templates")
      .as_array()
      .push_back(
          json::object{{"DestPath", "local/serving"},
                       {"EmbeddedTmpl", R"(serving: {{ range nomadService "gen-1|serving" }}{{ .AllocID }} {{ end }})"},
                       {"Wait", json::object{{"Min", seconds(1)}, {"Max", seconds(1)}}},
                       {"ChangeMode", "noop"}});
}

// Draws the settings of a group's service. job_files.cpp completes the service, or removes it if there is no port.
json::value draw_service(const Drawing& drawing) {
  json::object service{{"OnlyServing", drawing.dice.chance(60)}};
  if (drawing.nodes.front()->attributes.contains("consul.version") && drawing.dice.chance(35))
    service["Provider"] = "consul";
  json::array out;
  out.emplace_back(std::move(service));
  return out;
}

// Gives each build its own image, and some builds an artifact, so that replacements have something to fetch.
void add_downloads(Dice& dice, json::object& task) {
  const std::string build(task.at("Env").at("BUILD").as_string());
  if (json::value* const image = task.at("Config").as_object().if_contains("image")) *image = "app:" + build;
  if (!dice.chance(60)) return;
  json::object artifact{{"GetterSource", "https://releases.example/" + build}, {"RelativeDest", "local/release"}};
  if (dice.chance(30)) artifact["GetterOptions"].emplace_object()["checksum"] = "md5:" + std::string(32, '0');
  task["Artifacts"].emplace_array().emplace_back(std::move(artifact));
}

json::value draw_tasks(const Drawing& drawing) {
  Dice& dice = drawing.dice;
  constexpr std::int64_t min_memory = 10;
  const std::int64_t whole = drawing.nodes.front()->node_resources.memory.memory_mb;
  const std::int64_t memory = std::max(min_memory, whole * dice.one_of({5, 5, 5, 10, 30, 45, 60}) / 100);
  json::object env = draw_main_behaviour(drawing);
  env["BUILD"] = std::to_string(dice.below(1000));
  json::object main = task_of(drawing, "main", memory, std::move(env));
  if (drawing.mix.has("handovers")) add_downloads(dice, main);
  add_secret(drawing, main);
  add_templates(drawing, main);
  if (drawing.mix.has("templates") && dice.chance(70)) add_changing_template(drawing, main);
  if (drawing.mix.has("health") && dice.chance(40)) add_serving_template(main);
  draw_task_placement(drawing, main);
  if (drawing.mix.has("devices")) draw_device_requests(drawing, main);
  if (dice.chance(25)) main["KillTimeout"] = seconds(dice.one_of({2, 10}));
  if (drawing.mix.has("task_life")) draw_task_settings(drawing, main);
  json::array tasks{std::move(main)};
  if (!dice.chance(25)) return tasks;
  for (const char* const hook : {"prestart", "poststart", "poststop"}) {
    if (!dice.chance(45)) continue;
    const bool sidecar = hook != std::string_view("poststop") && dice.chance(40);
    json::object behaviour;
    if (!sidecar) behaviour[ends_after_name] = "1";
    if (!sidecar && dice.chance(15)) behaviour[exit_code_name] = "1";
    json::object task = task_of(drawing, hook, min_memory, std::move(behaviour));
    task["Lifecycle"] = json::object{{"Hook", hook}, {"Sidecar", sidecar}};
    if (drawing.mix.has("devices")) draw_device_requests(drawing, task);
    tasks.push_back(std::move(task));
  }
  if (dice.chance(30)) tasks.front().as_object()["Leader"] = true;
  return tasks;
}

json::value draw_count(const Drawing& drawing) { return drawing.dice.one_of({1, 2, 2, 3, 3, 3, 4, 5, 0}); }

json::value draw_update(const Drawing& drawing) {
  Dice& dice = drawing.dice;
  json::object out{{"MaxParallel", dice.one_of({1, 1, 1, 2, 2, 3, 0})},
                   {"MinHealthyTime", seconds(dice.one_of({1, 3}))},
                   {"HealthyDeadline", seconds(12)},
                   {"ProgressDeadline", seconds(dice.one_of({20, 45, 45, 0}))}};
  if (dice.chance(40)) out["AutoRevert"] = true;
  if (dice.chance(20)) out["HealthCheck"] = "task_states";
  if (drawing.mix.has("handovers") && drawing.type == "service" && out.at("MaxParallel") != 0 && dice.chance(85)) {
    out["StartBeforeStop"] = true;
    out.erase("HealthCheck");
    if (dice.chance(50)) return out;  // canaries leave few allocations to replace
  }
  if (!dice.chance(45)) return out;
  out["Canary"] = drawing.type == "system" ? dice.one_of({30, 100}) : dice.one_of({1, 1, 2, 3});
  if (dice.chance(35)) out["AutoPromote"] = true;
  return out;
}

json::value draw_migrate(const Drawing& drawing) {
  json::object out{{"MaxParallel", drawing.dice.one_of({1, 1, 2})},
                   {"MinHealthyTime", seconds(drawing.dice.one_of({1, 4}))},
                   {"HealthyDeadline", seconds(12)}};
  if (drawing.mix.has("handovers") && drawing.dice.chance(85)) out["StartBeforeStop"] = true;
  return out;
}

json::value draw_restart(const Drawing& drawing) {
  Dice& dice = drawing.dice;
  const int attempts = dice.one_of({0, 0, 1, 2});
  return json::object{{"Attempts", attempts},
                      {"Interval", seconds(dice.one_of({40, 120}))},
                      {"Delay", seconds(dice.one_of({1, 4}))},
                      {"Mode", attempts > 0 && dice.chance(30) ? "delay" : "fail"}};
}

json::value draw_reschedule(const Drawing& drawing) {
  Dice& dice = drawing.dice;
  const std::size_t kind = dice.below(5);
  if (kind == 4) return json::object{{"Attempts", 0}, {"Unlimited", false}};
  json::object out{{"Unlimited", kind < 2},
                   {"Attempts", kind < 2 ? 0 : dice.one_of({1, 2})},
                   {"Delay", seconds(dice.one_of({5, 5, 12}))},
                   {"DelayFunction", dice.one_of({"constant", "exponential", "fibonacci"})},
                   {"MaxDelay", seconds(30)}};
  if (kind >= 2) out["Interval"] = seconds(dice.one_of({300, 60}));
  return out;
}

json::value draw_disconnect(const Drawing& drawing) {
  Dice& dice = drawing.dice;
  if (!drawing.type.starts_with("sys") && dice.chance(30)) return json::object{{"StopOnClientAfter", seconds(45)}};
  json::object out{{"LostAfter", seconds(dice.one_of({20, 60, 3600}))}};
  if (dice.chance(30)) out["Replace"] = false;
  if (out.contains("Replace") && dice.chance(30)) out.erase("LostAfter");
  if (dice.chance(60)) out["Reconcile"] = dice.one_of({"keep_original", "keep_replacement", "longest_running"});
  return out;
}

json::value draw_shutdown_delay(const Drawing& drawing) { return seconds(drawing.dice.one_of({1, 4})); }
json::value draw_scaling(const Drawing&) { return json::object{{"Min", 0}, {"Max", 5}, {"Enabled", true}}; }
json::value draw_priority(const Drawing& drawing) { return drawing.dice.one_of({20, 80, 55}); }
json::value draw_all_at_once(const Drawing&) { return true; }
json::value draw_meta(const Drawing& drawing) { return json::object{{"tag", std::to_string(drawing.dice.below(9))}}; }

using enum Block::Of;
constexpr std::array blocks{
    Block{group, "Tasks", "", 100, 50, draw_tasks},
    Block{group, "Count", "service batch ", 100, 8, draw_count},
    Block{group, "Update", "service system ", 92, 6, draw_update},
    Block{group, "Migrate", "service ", 85, 1, draw_migrate},
    Block{group, "RestartPolicy", "", 100, 2, draw_restart},
    Block{group, "ReschedulePolicy", "service batch ", 92, 2, draw_reschedule},
    Block{group, "Disconnect", "", 25, 2, draw_disconnect},
    Block{group, "Constraints", "", 25, 8, draw_constraints},
    Block{group, "Affinities", "service batch ", 12, 3, draw_affinities},
    Block{group, "Spreads", "service batch ", 12, 3, draw_spreads},
    Block{group, "Networks", "service system ", 30, 2, draw_networks},
    Block{group, "EphemeralDisk", "service batch ", 14, 1, draw_disk},
    Block{group, "ShutdownDelay", "", 10, 1, draw_shutdown_delay},
    Block{group, "Scaling", "service ", 10, 1, draw_scaling},
    Block{group, "Volumes", "", 4, 1, draw_volumes},
    Block{job, "Priority", "", 40, 2, draw_priority},
    Block{job, "Constraints", "", 8, 3, draw_constraints},
    Block{job, "Affinities", "service batch ", 4, 1, draw_affinities},
    Block{job, "Spreads", "service batch ", 4, 1, draw_spreads},
    Block{job, "NodePool", "", 8, 2, draw_node_pool},
    Block{job, "Datacenters", "", 8, 4, draw_datacenters},
    Block{job, "AllAtOnce", "service batch ", 4, 0, draw_all_at_once},
    Block{job, "Meta", "", 0, 2, draw_meta},
    Block{group, "EphemeralDisk", "service ", 25, 1, draw_disk, "handovers"},
    Block{group, "Volumes", "", 70, 8, draw_csi_request, "csi"},
    Block{group, "Volumes", "service batch ", 50, 4, draw_sticky_request, "sticky_volumes"},
    Block{group, "Networks", "service system ", 85, 0, draw_networks, "health"},
    Block{group, "Services", "service system ", 100, 4, draw_service, "health"},
    Block{group, "Spreads", "service ", 50, 8, draw_spreads, "rebalance"},
    Block{job, "Priority", "", 50, 4, draw_priority, "devices"},
    Block{group, "Meta", "", 0, 15, draw_meta, "dense"},
};

}  // namespace

bool Block::is_for(std::string_view type) const {
  const std::string word = std::string(type) + ' ';
  return types.empty() || types.starts_with(word) || types.find(' ' + word) != std::string_view::npos;
}

std::span<const Block> job_blocks() { return blocks; }

}  // namespace simulator::generated
