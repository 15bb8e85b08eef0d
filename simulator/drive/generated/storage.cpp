#include "simulator/drive/generated/storage.hpp"

#include <algorithm>
#include <array>
#include <span>

#include <fmt/format.h>

namespace simulator::generated {
namespace {

namespace json = boost::json;

constexpr const char* plugin_job = "gen-storage";  // also the plugin's ID
constexpr const char* volume_alias = "store";
constexpr const char* sticky_source = "state";
// A group can have five allocations, so the last one lacks its `per_alloc` volume.
constexpr std::array csi_volume_ids{"shared", "disk", "disk[0]", "disk[1]", "disk[2]", "disk[3]"};
constexpr std::array csi_modes{"single-node-writer", "single-node-reader-only", "multi-node-reader-only",
                               "multi-node-single-writer", "multi-node-multi-writer"};
constexpr std::array host_modes{"single-node-writer", "single-node-single-writer"};

json::object capability_of(std::string_view mode) { return {{"AccessMode", mode}, {"AttachmentMode", "file-system"}}; }

json::array capabilities_of(std::span<const char* const> modes) {
  json::array out;
  for (const char* const mode : modes) out.push_back(capability_of(mode));
  return out;
}

json::value volume_request(const char* type, const char* source, std::string_view mode, const json::object& flags) {
  json::object request = capability_of(mode);
  request.insert({{"Name", volume_alias}, {"Type", type}, {"Source", source}});
  for (const auto& [key, is_set] : flags)
    if (is_set.as_bool()) request[key] = true;
  return json::object{{volume_alias, std::move(request)}};
}

// Only the volume "shared" allows several writers.
Request csi_creation(const std::string& id) {
  const json::object volume{{"ID", id},
                            {"Name", id},
                            {"PluginID", plugin_job},
                            {"RequestedCapabilities",
                             capabilities_of(std::span(csi_modes).first(csi_modes.size() - (id == "shared" ? 0 : 1)))}};
  return {"PUT", "/v1/volume/csi/" + id + "/create", json::serialize(json::object{{"Volumes", json::array{volume}}})};
}

Request host_creation(const core::model::Node& node) {
  const json::object volume{{"Name", sticky_source},
                            {"PluginID", "mkdir"},
                            {"NodeID", node.id},
                            {"RequestedCapabilities", capabilities_of(host_modes)}};
  return {"PUT", "/v1/volume/host/create", json::serialize(json::object{{"Volume", volume}})};
}

}  // namespace

json::value draw_csi_request(const Drawing& drawing) {
  Dice& dice = drawing.dice;
  const std::string_view mode = dice.pick(csi_modes);
  const bool per_alloc = !drawing.type.starts_with("sys") && dice.chance(35);
  const bool read_only = mode.ends_with("reader-only") || dice.chance(15);
  const char* const source = per_alloc ? "disk" : dice.one_of({"shared", "shared", "disk"});
  return volume_request("csi", source, mode, {{"PerAlloc", per_alloc}, {"ReadOnly", read_only}});
}

json::value draw_sticky_request(const Drawing& drawing) {
  const char* const mode = drawing.dice.pick(host_modes);
  const bool is_sticky = !drawing.dice.chance(15);
  return volume_request("host", sticky_source, mode, json::object{{"Sticky", is_sticky}});
}

void fit_to_volumes(json::object& group) {
  json::object& main = group.at("Tasks").as_array().front().as_object();
  main.erase("VolumeMounts");
  if (!group.contains("Volumes") || !group.at("Volumes").as_object().contains(volume_alias)) return;
  if (main.at("Driver") != "raw_exec")
    main["VolumeMounts"] = json::array{json::object{{"Volume", volume_alias}, {"Destination", "/store"}}};
  const json::object& request = group.at("Volumes").at(volume_alias).as_object();
  const json::string& mode = request.at("AccessMode").as_string();
  const bool is_exclusive =
      mode.starts_with("single-node") || (mode.ends_with("single-writer") && !request.contains("ReadOnly"));
  if (!request.contains("PerAlloc")) {
    if (request.at("Type") == "csi" && is_exclusive && group.contains("Count")) group["Count"] = 1;
  } else if (group.contains("Update")) {
    for (const char* const key : {"Canary", "AutoPromote"}) group.at("Update").as_object().erase(key);
  }
}

Drawn set_up_storage(Scene& scene) {
  using core::state::Table;
  Requests requests;
  if (scene.mix.has("csi") && scene.state.job(scene.mix.name_space, plugin_job) == nullptr)
    return run_csi_plugin(scene);
  if (scene.mix.has("sticky_volumes") && scene.state.table_index(Table::host_volumes) == 0) {
    for (const auto& node : scene.nodes) requests.push_back(host_creation(*node));
    return Step{"create a host volume on each node", std::move(requests)};
  }
  const auto has_controller = [](const auto& node) { return node->csi_controller_plugins.contains(plugin_job); };
  if (scene.state.table_index(Table::csi_volumes) > 0 || std::ranges::none_of(scene.nodes, has_controller))
    return std::nullopt;
  for (const char* const id : csi_volume_ids) requests.push_back(csi_creation(id));
  return Step{"create the CSI volumes", std::move(requests)};
}

Drawn run_csi_plugin(Scene& scene) {
  const json::object task{{"Name", "plugin"},
                          {"Driver", "raw_exec"},
                          {"Config", json::object{{"command", "/usr/bin/storage-plugin"}}},
                          {"CSIPluginConfig", json::object{{"ID", plugin_job}, {"Type", "monolith"}}},
                          {"Resources", json::object{{"CPU", 20}, {"MemoryMB", 10}}},
                          {"Env", json::object{{"BUILD", std::to_string(scene.dice.below(1000))}}}};
  json::object job{{"ID", plugin_job},
                   {"Type", "system"},
                   {"Priority", 90},
                   {"TaskGroups", json::array{json::object{{"Name", "a"}, {"Tasks", json::array{task}}}}}};
  std::string text = "run a new build of the CSI plugin";
  if (scene.nodes.size() > 1 && scene.dice.chance(50)) {
    const std::string& name = scene.nodes.back()->name;
    job["Constraints"] =
        json::array{json::object{{"LTarget", "${node.unique.name}"}, {"Operand", "!="}, {"RTarget", name}}};
    text += ", except on " + name;
  }
  return submit(scene, std::move(text), job);
}

Drawn change_csi_volume(Scene& scene) {
  for (const std::string id : csi_volume_ids)
    if (scene.state.row<core::state::CsiVolumes>(core::state::pair_key(scene.mix.name_space, id)) == nullptr)
      return Step{"create volume " + id, Requests{csi_creation(id)}};
  const std::string id = scene.dice.pick(csi_volume_ids);
  const std::string path = "/v1/volume/csi/" + id;
  const std::size_t kind = scene.dice.below(3);
  if (kind == 0) return Step{"deregister volume " + id, Requests{{"DELETE", path}}};
  if (kind == 1) return Step{"delete volume " + id, Requests{{"DELETE", path + "/delete"}}};
  const core::model::Node& node = *scene.dice.pick(scene.nodes);
  return Step{fmt::format("detach volume {} from {}", id, node.name),
              Requests{{"DELETE", path + "/detach?node=" + node.id}}};
}

Drawn change_host_volume(Scene& scene) {
  const core::model::Node& node = *scene.dice.pick(scene.nodes);
  const auto volume = scene.state.host_volume_on(node.id, sticky_source);
  if (volume == nullptr) return Step{"create a host volume on " + node.name, Requests{host_creation(node)}};
  if (scene.dice.chance(40))
    return Step{"delete the host volume on " + node.name, Requests{{"DELETE", "/v1/volume/host/" + volume->id}}};
  Drawn step;
  scene.state.rows<core::state::HostVolumeClaims>("", [&](const auto& claim) {
    if (!claim->released && claim->volume_id == volume->id && claim->job_id == scene.id)
      step = Step{fmt::format("delete the claim of {} on the host volume of {}", scene.id, node.name),
                  Requests{{"DELETE", "/v1/volumes/claim/" + claim->id}}};
    return !step;
  });
  return step;
}

}  // namespace simulator::generated
