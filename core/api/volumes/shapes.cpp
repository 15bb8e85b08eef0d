#include "core/api/volumes/shapes.hpp"

#include "core/describe/json.hpp"

namespace core::api::volumes {
namespace {

namespace json = boost::json;

json::object only(const json::object& whole, std::initializer_list<std::string_view> keys) {
  json::object out;
  for (const std::string_view key : keys) out[key] = whole.at(key);
  return out;
}

void add_health(const state::CsiPlugin& plugin, json::object& out) {
  out["Provider"] = plugin.provider;
  out["ControllerRequired"] = plugin.controller_required;
  out["ControllersHealthy"] = plugin.controllers.healthy;
  out["ControllersExpected"] = plugin.controllers.expected;
  out["NodesHealthy"] = plugin.nodes.healthy;
  out["NodesExpected"] = plugin.nodes.expected;
}

json::object instances_json(const state::CsiPlugin::Instances& instances) {
  json::object out;
  for (const auto& [node_id, info] : instances.by_node) out[node_id] = describe::to_json(*info);
  return out;
}

}  // namespace

json::object volume_json(const model::DynamicHostVolume& volume) {
  json::object out = describe::to_json(volume).as_object();
  out.erase("Changing");
  return out;
}

json::object volume_stub(const model::DynamicHostVolume& volume) {
  return only(volume_json(volume), {"Namespace", "ID", "Name", "PluginID", "NodePool", "NodeID", "CapacityBytes",
                                    "State", "CreateIndex", "CreateTime", "ModifyIndex", "ModifyTime"});
}

json::object volume_json(const model::CsiVolume& volume, const state::CsiPlugin& plugin) {
  json::object out = describe::to_json(volume).as_object();
  out.erase("Claims");
  out["Secrets"] = nullptr;
  auto options = volume.mount_options.value_or(model::VolumeMountOptions{});
  if (!options.mount_flags.empty()) options.mount_flags = {"[REDACTED]"};
  out["MountOptions"] = describe::to_json(options);

  const auto mode = volume.claims.empty() ? model::VolumeCapability{} : volume.claims.begin()->second.mode;
  out["AccessMode"] = mode.access_mode;
  out["AttachmentMode"] = mode.attachment_mode;
  out["ReadAllocs"].emplace_object();
  out["WriteAllocs"].emplace_object();
  for (const auto& [alloc_id, claim] : volume.claims)
    out[claim.read_only ? "ReadAllocs" : "WriteAllocs"].get_object()[alloc_id] = nullptr;
  out["Allocations"].emplace_array();
  out["Schedulable"] = plugin.is_schedulable();
  out["ProviderVersion"] = plugin.version;
  out["ResourceExhausted"] = nullptr;
  add_health(plugin, out);
  return out;
}

json::object volume_stub(const model::CsiVolume& volume, const state::CsiPlugin& plugin) {
  const json::object whole = volume_json(volume, plugin);
  json::object out =
      only(whole, {"ID", "Namespace", "Name", "ExternalID", "Topologies", "AccessMode", "AttachmentMode", "Schedulable",
                   "PluginID", "ResourceExhausted", "CreateIndex", "ModifyIndex", "CreateTime", "ModifyTime"});
  out["CurrentReaders"] = whole.at("ReadAllocs").get_object().size();
  out["CurrentWriters"] = whole.at("WriteAllocs").get_object().size();
  add_health(plugin, out);
  return out;
}

json::object plugin_stub(const state::CsiPlugin& plugin) {
  json::object out{{"ID", plugin.id}, {"CreateIndex", plugin.create_index}, {"ModifyIndex", plugin.modify_index}};
  add_health(plugin, out);
  return out;
}

json::object plugin_json(const state::CsiPlugin& plugin) {
  json::object out = plugin_stub(plugin);
  out["Version"] = plugin.version;
  out["Controllers"] = instances_json(plugin.controllers);
  out["Nodes"] = instances_json(plugin.nodes);
  out["Allocations"] = nullptr;
  out["CreateTime"] = plugin.create_time;
  out["ModifyTime"] = plugin.modify_time;
  return out;
}

}  // namespace core::api::volumes
