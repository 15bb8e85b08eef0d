#include "simulator/drive/generated/stalls.hpp"

#include <algorithm>
#include <functional>
#include <vector>

#include <fmt/format.h>
#include <boost/json/parse.hpp>

#include "simulator/drive/generated/job_text.hpp"
#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {
namespace stalls {
namespace {

namespace json = boost::json;
using Alloc = core::state::Ref<core::model::Allocation>;
using Move = std::function<Drawn(Scene&)>;

// An allocation is healthy after 10 s, and a deployment has five minutes.
constexpr const char* usual_group = R"({"Name": "a", "Count": 2,
  "Tasks": [{"Name": "main", "Driver": "raw_exec", "Config": {"command": "/bin/sleep"},
             "Resources": {"CPU": 20, "MemoryMB": 600}, "Env": {"BUILD": "0"}}],
  "RestartPolicy": {"Attempts": 0, "Mode": "fail"},
  "Update": {"MaxParallel": 1, "MinHealthyTime": 10000000000, "HealthyDeadline": 60000000000,
             "ProgressDeadline": 300000000000}})";
constexpr const char* one_on_two_nodes = R"({"Count": 1,
  "Constraints": [{"LTarget": "${node.unique.name}", "Operand": "regexp", "RTarget": "^client-[12]$"}]})";
constexpr const char* one_attempt = R"({"ReschedulePolicy": {"Attempts": 1, "Unlimited": false, "Delay": 12000000000,
  "DelayFunction": "constant", "Interval": 600000000000},
  "Constraints": [{"LTarget": "${node.unique.name}", "Operand": "regexp", "RTarget": "^client-[12]$"}]})";
constexpr const char* no_attempt = R"({"ReschedulePolicy": {"Attempts": 0, "Unlimited": false}})";
constexpr const char* slower_update = R"({"Update": {"MaxParallel": 1, "MinHealthyTime": 25000000000,
  "HealthyDeadline": 60000000000, "ProgressDeadline": 300000000000}})";

json::object& main_task(json::object& job) { return job.at("TaskGroups").at(0).at("Tasks").at(0).as_object(); }

void set_keys(json::object& group, const char* text) {
  const json::value keys = json::parse(text);
  for (const auto& [key, value] : keys.as_object()) group[key] = value;
}

Move run(const char* group_keys, const char* type = "service") {
  return [=](Scene& scene) {
    json::object group = json::parse(usual_group).as_object();
    set_keys(group, group_keys);
    json::object& job = scene.desk.files[scene.id];
    const bool is_batch = std::string_view(type) == "batch";
    if (is_batch) group.erase("Update");
    job = {{"ID", scene.id}, {"Type", type}, {"TaskGroups", json::array(1, json::value(std::move(group)))}};
    if (is_batch) main_task(job).at("Env").as_object()["ENDS_AFTER"] = "30";
    return submit(scene, fmt::format("run {}: {}", scene.id, text_of(job)), job);
  };
}

Move change(const char* group_keys, int megabytes = 600) {
  return [=](Scene& scene) {
    json::object& job = scene.desk.files.at(scene.id);
    set_keys(job.at("TaskGroups").at(0).as_object(), group_keys);
    main_task(job).at("Resources").as_object()["MemoryMB"] = megabytes;
    return submit(scene, fmt::format("change {}: {}", scene.id, text_of(job)), job);
  };
}

Move for_second_job(Move move) {
  return [move = std::move(move)](Scene& scene) {
    scene.id = fmt::format("{}2", job_prefix);
    return move(scene);
  };
}

Step make_ineligible(const std::string& id, const std::string& name) {
  return put("make " + name + " ineligible", "/v1/node/" + id + "/eligibility", {{"Eligibility", "ineligible"}});
}

Drawn close_second_node(Scene& scene) { return make_ineligible(scene.nodes.at(1)->id, scene.nodes.at(1)->name); }

// Acts on the newest allocation of one instance, if there is one.
Move with_instance(std::int32_t index, Step (*act)(Scene&, const core::model::Allocation&)) {
  return [=](Scene& scene) {
    Alloc newest;
    scene.state.allocs_of_job(scene.mix.name_space, scene.id, [&](const Alloc& alloc) {
      if (alloc->index() == index && (newest == nullptr || alloc->create_index > newest->create_index)) newest = alloc;
      return true;
    });
    return newest != nullptr ? Drawn(act(scene, *newest)) : std::nullopt;
  };
}

Step crash(Scene&, const core::model::Allocation& alloc) {
  return {fmt::format("the main task of {} on {} crashes", alloc.name, alloc.node_name),
          EndTask{alloc.id, alloc.node_name}};
}
Step close_node(Scene&, const core::model::Allocation& alloc) {
  return make_ineligible(alloc.node_id, alloc.node_name);
}
Step cut_node(Scene& scene, const core::model::Allocation& alloc) {
  scene.desk.away.insert(alloc.node_name);
  return {alloc.node_name + " is cut off", NodeEvent{NodeEvent::Kind::cut, alloc.node_name}};
}

Drawn drain_first_node(Scene& scene) {
  return put("drain " + scene.nodes.at(0)->name + " without a deadline", "/v1/node/" + scene.nodes.at(0)->id + "/drain",
             {{"DrainSpec", json::object{{"Deadline", 0}}}});
}
Drawn pause(Scene& scene) {
  const auto deployment = scene.state.latest_deployment(scene.mix.name_space, scene.id);
  if (deployment == nullptr || !deployment->active()) return std::nullopt;
  return put("pause the deployment of " + scene.id, "/v1/deployment/pause/" + deployment->id,
             {{"DeploymentID", deployment->id}, {"Pause", true}});
}
Drawn collect(Scene&) { return put("collect garbage", "/v1/system/gc"); }
Drawn wait(Scene&) { return std::nullopt; }

const std::vector<std::vector<Move>>& openings() {
  static const std::vector<std::vector<Move>> all{
      // An instance without attempts is collected during an update in place, or one that replaces allocations.
      {run(no_attempt), wait, with_instance(0, crash), change(slower_update), collect},
      {run(no_attempt), wait, change(slower_update, 300), with_instance(1, crash), collect},
      // An instance that the deployment did not count is rescheduled, and then lost before it is healthy.
      {run(one_attempt), wait, with_instance(0, crash), change(R"({"ShutdownDelay": 1000000000})"),
       with_instance(0, cut_node), wait, wait},
      // A pause lets the old version fill an instance for which the new one has no room.
      {run(R"({"Count": 1})"), wait, change("{}", 2000), with_instance(0, cut_node), wait, pause},
      // An allocation on a closed node ends, and no longer counts for distinct_property.
      {run(R"({"Constraints": [{"LTarget": "${attr.kernel.name}", "Operand": "distinct_property", "RTarget": "1"}]})",
           "batch"),
       with_instance(0, close_node), wait},
      // A drain waits for another job's room on a node that then closes.
      {run(one_on_two_nodes), for_second_job(run(one_on_two_nodes)), wait, drain_first_node, close_second_node},
  };
  return all;
}

}  // namespace
}  // namespace stalls

std::size_t stall_count() { return stalls::openings().size(); }

std::optional<Step> stall_step(std::size_t stall, std::size_t position, Dice& dice, const Mix& mix,
                               const core::state::State& state, Desk& desk) {
  const auto& moves = stalls::openings().at(stall);
  if (position >= moves.size()) return std::nullopt;
  Nodes nodes;
  state.nodes("", [&](const core::state::Ref<core::model::Node>& node) {
    nodes.push_back(node);
    return true;
  });
  std::ranges::sort(nodes, {}, &core::model::Node::name);
  const std::string id = fmt::format("{}1", job_prefix);
  Scene scene{dice, mix, state, desk, nodes, id, state.job(mix.name_space, id)};
  return moves[position](scene).value_or(Step{"wait", std::monostate{}});
}

}  // namespace simulator::generated
