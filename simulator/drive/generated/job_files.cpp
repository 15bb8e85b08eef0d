#include "simulator/drive/generated/job_files.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "simulator/drive/generated/job_blocks.hpp"
#include "simulator/drive/generated/job_text.hpp"
#include "simulator/drive/generated/storage.hpp"
#include "simulator/drive/generated/task_life.hpp"

namespace simulator::generated {
namespace {

namespace json = boost::json;

struct JobKind {
  std::string_view name;  // one of job_types
  const char* type;
  std::size_t weight;
};
constexpr std::array job_kinds{
    JobKind{"service", "service", 48},    JobKind{"batch", "batch", 15},           JobKind{"system", "system", 16},
    JobKind{"sysbatch", "sysbatch", 6},   JobKind{"periodic", "batch", 4},         JobKind{"periodic", "sysbatch", 4},
    JobKind{"parameterized", "batch", 5}, JobKind{"parameterized", "sysbatch", 2},
};

// Adds a Connect sidecar to the group. The sidecar uses the driver of the group's first task, which the nodes are known
// to have. If that task is a container, the servers choose the sidecar's driver.
void join_mesh(json::object& group) {
  const json::string& driver = group.at("Tasks").at(0).at("Driver").as_string();
  json::object task{{"Resources", json::object{{"CPU", 20}, {"MemoryMB", 10}}}};
  if (driver != "docker" && driver != "podman") {
    task["Driver"] = driver;
    task["Config"] = json::object{{"command", "/usr/bin/envoy"}};
  }
  json::object connect{{"SidecarTask", std::move(task)}};
  connect["SidecarService"].emplace_object()["Proxy"].emplace_object()["Upstreams"].emplace_array().emplace_back(
      json::object{{"DestinationName", "gen-1"}, {"LocalBindPort", 9191}});
  json::object& service = group.at("Services").as_array().front().as_object();
  service["Provider"] = "consul";
  service.erase("OnlyServing");  // not allowed with Connect
  service["Connect"] = std::move(connect);
}

// A group with a network has a service with a check, which keeps the settings that were drawn for it. A second service
// has a role check that passes only on instance 0.
void complete_service(const json::value& name, json::object& group) {
  const json::object drawn = group.contains("Services") ? group.at("Services").at(0).as_object() : json::object();
  const bool has_standbys = group.contains("Services") && group.at("Services").as_array().size() > 1;
  group.erase("Services");
  if (!group.contains("Networks")) return;
  const json::object check{{"Type", "http"}, {"Path", "/"}, {"Interval", 3'000'000'000}, {"Timeout", 1'000'000'000}};
  json::object service{{"Name", name}, {"Provider", "nomad"}, {"PortLabel", "http"}, {"Checks", json::array{check}}};
  for (const char* const key : {"OnlyServing", "Tags", "CanaryTags", "Meta", "CanaryMeta"})
    if (drawn.contains(key)) service[key] = drawn.at(key);
  if (drawn.contains("Provider") && !drawn.contains("Connect")) service["Provider"] = drawn.at("Provider");
  group["Services"].emplace_array().emplace_back(std::move(service));
  if (has_standbys) {
    json::object primary = group.at("Services").at(0).as_object();
    primary["Name"] = std::string(name.as_string()) + "-primary";
    json::object& role = primary.at("Checks").at(0).as_object();
    role["Path"] = "/primary";
    role["OnUpdate"] = "ignore";
    role["FailuresBeforeCritical"] = 2;
    group.at("Services").as_array().emplace_back(std::move(primary));
  }
  if (group.at("Networks").at(0).as_object().contains("Mode")) join_mesh(group);
}

// Adjusts settings that depend on each other.
void make_consistent(json::object& job) {
  const json::value* promotes_itself = nullptr;
  for (json::value& value : job.at("TaskGroups").as_array()) {
    json::object& group = value.as_object();
    fit_to_volumes(group);
    complete_service(job.at("ID"), group);
    // All groups that have canaries must have the same auto_promote value, so copy it from the first such group.
    json::value* const update = group.if_contains("Update");
    if (update == nullptr || !update->as_object().contains("Canary")) continue;
    static const json::value no = false;
    const json::value* const own = update->as_object().if_contains("AutoPromote");
    if (promotes_itself == nullptr)
      promotes_itself = own != nullptr ? own : &no;
    else
      update->as_object()["AutoPromote"] = *promotes_itself;
  }
}

bool allows_block(const Drawing& drawing, const Block& block) {
  return block.is_for(drawing.type) && drawing.mix.has(block.feature);
}

void draw_blocks(const Drawing& drawing, Block::Of of, json::object& into) {
  // Otherwise rare blocks hardly ever meet.
  const std::size_t least_percent = drawing.mix.has("dense") ? 30 : 0;
  for (const Block& block : job_blocks())
    if (block.of == of && allows_block(drawing, block) &&
        drawing.dice.chance(std::max<std::size_t>(block.percent, least_percent)))
      into[block.key] = block.draw(drawing);
}

// Gives the group one of the shapes in which a job is its own obstacle.
void reshape(const Drawing& drawing, json::object& group) {
  enum class Shape { standbys, port_on_each_node, distinct_hosts, full_cluster, failed_instances };
  using enum Shape;
  const Shape shape =
      drawing.dice.one_of({standbys, standbys, port_on_each_node, distinct_hosts, full_cluster, failed_instances});
  const auto list_of = [](const json::object& item) { return json::array(1, item); };
  group["Count"] =
      shape == standbys || shape == failed_instances ? 3 : std::min<std::int64_t>(std::ssize(drawing.nodes), 5);
  if (shape == standbys) {
    group["Networks"] = list_of({{"DynamicPorts", list_of({{"Label", "http"}})}});
    group["Services"] = json::array(2, json::object{{"OnlyServing", drawing.dice.chance(50)}});
  }
  if (shape == port_on_each_node)
    group["Networks"] = list_of({{"ReservedPorts", list_of({{"Label", "http"}, {"Value", 8082}})}});
  if (shape == distinct_hosts) group["Constraints"] = list_of({{"Operand", "distinct_hosts"}, {"RTarget", "true"}});
  if (shape == full_cluster) {
    json::object& resources = group.at("Tasks").at(0).at("Resources").as_object();
    resources["MemoryMB"] = drawing.nodes.front()->node_resources.memory.memory_mb * 55 / 100;
    resources.erase("MemoryMaxMB");
  }
  if (shape == failed_instances) {
    group["RestartPolicy"] = json::object{{"Attempts", 0}, {"Mode", "fail"}};
    group["ReschedulePolicy"] = json::object{{"Attempts", 0}, {"Unlimited", false}};
  }
}

json::object draw_group(const Drawing& drawing, const char* name) {
  json::object group{{"Name", name}};
  draw_blocks(drawing, Block::Of::group, group);
  if (drawing.mix.has("shapes") && drawing.type == "service") reshape(drawing, group);
  if (drawing.mix.has("task_life")) draw_service_tags(drawing.dice, group);
  return group;
}

// Changes exactly one task setting, so that this setting alone determines how the job is updated.
std::string change_setting(Dice& dice, json::object& task) {
  const std::int64_t number = 1 + static_cast<std::int64_t>(dice.below(5));
  const std::string word = std::to_string(number);
  json::object resources = task.at("Resources").as_object();
  const char* const resource = dice.one_of({"MemoryMB", "MemoryMaxMB", "SecretsMB", "CPU"});
  if (!resources.contains("Cores") || resource != std::string_view("CPU"))
    resources[resource] = resource == std::string_view("MemoryMaxMB") ? 2000 + number : 20 + number;
  json::object config = task.at("Config").as_object();
  config["args"] = json::array{json::value(word)};
  const json::object settings{
      {"Resources", std::move(resources)},
      {"Config", std::move(config)},
      {"Meta", json::object{{"tag", word}}},
      {"User", number % 2 == 0 ? "nobody" : ""},
      {"KillTimeout", number * 1'000'000'000},
      {"LogConfig", json::object{{"MaxFiles", number}, {"MaxFileSizeMB", 1}, {"Disabled", number == 1}}},
      {"Templates", json::array{json::object{{"DestPath", "local/build"}, {"EmbeddedTmpl", word}}}}};
  const json::key_value_pair& setting = *(settings.begin() + dice.below(settings.size() + 2) % settings.size());
  task[setting.key()] = setting.value();
  return text_of(setting.key(), setting.value());
}

std::string change_once(const Drawing& drawing, json::object& job) {
  Dice& dice = drawing.dice;
  json::array& groups = job.at("TaskGroups").as_array();
  if (dice.chance(4)) {
    if (groups.size() == 1) return "new group " + text_of(groups.emplace_back(draw_group(drawing, "b")));
    groups.pop_back();
    return "remove group b";
  }
  if (dice.chance(12)) {
    json::object& group = groups[dice.below(groups.size())].as_object();
    return fmt::format("{}.main.{}", group.at("Name").as_string().c_str(),
                       change_setting(dice, group.at("Tasks").as_array().front().as_object()));
  }
  const Block& block = dice.by_weight(job_blocks(), [&](const Block& one) { return allows_block(drawing, one); });
  json::object& owner = block.of == Block::Of::job ? job : groups[dice.below(groups.size())].as_object();
  const std::string where = block.of == Block::Of::job ? "" : fmt::format("{}.", owner.at("Name").as_string().c_str());
  constexpr std::size_t always = 100;
  if (block.percent < always && owner.contains(block.key) && dice.chance(30)) {
    owner.erase(block.key);
    return fmt::format("remove {}{}", where, block.key);
  }
  const json::value& value = owner[block.key] = block.draw(drawing);
  return where + text_of(block.key, value);
}

}  // namespace

json::object draw_job(Dice& dice, const Mix& mix, const Nodes& nodes, const std::string& id) {
  const JobKind& kind = dice.by_weight(job_kinds, [&](const JobKind& one) {
    return mix.types.empty() || std::ranges::find(mix.types, one.name) != mix.types.end();
  });
  const Drawing drawing{dice, mix, nodes, kind.type};
  json::object job{{"ID", id}, {"Type", kind.type}};
  if (kind.name == "parameterized") job["ParameterizedJob"] = json::object{};
  if (kind.name == "parameterized" && mix.has("task_life"))
    job["ParameterizedJob"].emplace_object()["MetaOptional"].emplace_array().emplace_back("sim_payload");
  if (kind.name == "periodic")
    job["Periodic"] = json::object{{"Spec", dice.one_of({"*/30 * * * * * *", "*/20 * * * * * *"})},
                                   {"ProhibitOverlap", dice.chance(60)}};
  draw_blocks(drawing, Block::Of::job, job);
  json::array groups{draw_group(drawing, "a")};
  if (dice.chance(mix.has("dense") ? 60 : 15)) groups.push_back(draw_group(drawing, "b"));
  job["TaskGroups"] = std::move(groups);
  make_consistent(job);
  return job;
}

std::string change_job(Dice& dice, const Mix& mix, const Nodes& nodes, json::object& job) {
  const std::string type(job.at("Type").as_string());
  const Drawing drawing{dice, mix, nodes, type};
  std::string what = change_once(drawing, job);
  if (dice.chance(25)) what += "; " + change_once(drawing, job);
  make_consistent(job);
  return what;
}

bool relax_job(json::object& job) {
  const json::object before = job;
  for (const char* const key : {"Constraints", "Datacenters", "NodePool", "AllAtOnce"}) job.erase(key);
  for (json::value& value : job.at("TaskGroups").as_array()) {
    json::object& group = value.as_object();
    for (const char* const key : {"Constraints", "Volumes", "Networks"}) group.erase(key);
    if (group.contains("Count") && group.at("Count") == 0) group["Count"] = 1;
    json::object& main = group.at("Tasks").as_array().front().as_object();
    main.erase("Constraints");
    main.at("Resources").as_object().erase("Cores");
    for (json::value& task : group.at("Tasks").as_array()) task.at("Resources").as_object().erase("Devices");
    main.at("Resources").as_object()["CPU"] = 20;
  }
  make_consistent(job);
  return job != before;
}

}  // namespace simulator::generated
