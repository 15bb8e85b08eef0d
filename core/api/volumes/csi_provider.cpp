// Routes that list, create and delete snapshots, and list external volumes, through the CSI controller plugin. The
// results are not stored.
#include <fmt/format.h>
#include <algorithm>
#include "core/api/volumes/routes.hpp"
#include "core/api/volumes/steps.hpp"

namespace core::api::volumes {

/// A CSI snapshot in API requests and responses.
struct CsiSnapshot {
  std::string id;
  std::string external_source_volume_id;
  std::int64_t size_bytes = 0;
  std::int64_t create_time = 0;  // Unix seconds
  bool is_ready = false;
  std::string source_volume_id{};
  std::string plugin_id{};
  std::string name{};
  wire::csi::Strings secrets{};
  wire::csi::Strings parameters{};
};
BOOST_DESCRIBE_STRUCT(CsiSnapshot, (),
                      (id, external_source_volume_id, size_bytes, create_time, is_ready, source_volume_id, plugin_id,
                       name, secrets, parameters))

namespace {

namespace csi = wire::csi;
namespace json = boost::json;

json::value snapshot_json(const csi::VolumeSnapshot& one, const std::string& plugin_id) {
  return describe::to_json(CsiSnapshot{one.snapshot_id, one.source_volume_id, one.size_bytes, one.creation_time.seconds,
                                       one.ready_to_use, "", plugin_id});
}

json::object external_json(const csi::ListedVolume& one) {
  return {{"ExternalID", one.volume.volume_id},
          {"CapacityBytes", one.volume.capacity_bytes},
          {"VolumeContext", describe::to_json(one.volume.volume_context)},
          {"CloneID", one.volume.content_source.volume.id},
          {"SnapshotID", one.volume.content_source.snapshot.id},
          {"PublishedExternalNodeIDs", describe::to_json(one.status.published_node_ids)},
          {"IsAbnormal", one.status.volume_condition.abnormal},
          {"Status", one.status.volume_condition.message}};
}

std::expected<csi::ListRequest, Answer> list_request(const Call& call) {
  const auto per_page = call.query.number("per_page", 0);
  if (!per_page || !std::in_range<std::int32_t>(*per_page)) return std::unexpected(failure(400, "Invalid per_page"));
  return csi::ListRequest{static_cast<std::int32_t>(*per_page), call.query.get("next_token"), {}};
}

Answer provider_page(const Call& call, std::string_view name, json::array entries, const std::string& next_token) {
  Answer out = finished(call, {{name, std::move(entries)}, {"NextToken", next_token}});
  // The token comes from the plugin and might contain characters that are invalid in a header.
  if (!next_token.empty() && std::ranges::all_of(next_token, [](char c) { return c >= ' ' && c <= '~'; }))
    out.headers["X-Nomad-NextToken"] = next_token;
  return out;
}

Outcome next_snapshot(Call& call, const std::shared_ptr<const std::vector<CsiSnapshot>>& wanted, json::array made) {
  if (made.size() == wanted->size()) return finished(call, {{"Snapshots", std::move(made)}});
  const CsiSnapshot& one = (*wanted)[made.size()];
  const auto volume = call.state().row<state::CsiVolumes>(state::pair_key(call.namespace_(), one.source_volume_id));
  if (volume == nullptr) return failure(500, fmt::format("no such volume \"{}\"", one.source_volume_id));
  // Never send the volume's secrets to another plugin.
  if (!one.plugin_id.empty() && one.plugin_id != volume->plugin_id)
    return failure(500, fmt::format("volume \"{}\" does not belong to plugin \"{}\"", volume->id, one.plugin_id));
  const auto plugin =
      controller_with(call, volume->plugin_id, &model::CsiControllerInfo::supports_create_delete_snapshot,
                      fmt::format("plugin \"{}\" does not support snapshot", volume->plugin_id));
  if (!plugin) return plugin.error();
  csi::CreateSnapshotRequest request{volume->remote_id(), one.name, one.secrets, one.parameters};
  request.secrets.insert(volume->secrets.begin(), volume->secrets.end());
  return ask_controller<csi::SnapshotResponse>(
      call, *plugin, "CreateSnapshot", request,
      [wanted, volume, made = std::move(made)](Call& later, const csi::SnapshotResponse& response) mutable {
        made.push_back(snapshot_json(response.snapshot, volume->plugin_id));
        return next_snapshot(later, wanted, std::move(made));
      });
}

}  // namespace

Outcome list_external(Call& call) {
  const auto request = list_request(call);
  if (!request) return request.error();
  const auto plugin =
      controller_with(call, call.query.get("plugin_id"), &model::CsiControllerInfo::supports_list_volumes,
                      "unimplemented for this plugin");
  if (!plugin) return plugin.error();
  return ask_controller<csi::ListVolumesResponse>(
      call, *plugin, "ListVolumes", *request, [](Call& later, const csi::ListVolumesResponse& response) -> Outcome {
        json::array out;
        for (const csi::ListedVolume& one : response.entries) out.push_back(external_json(one));
        return provider_page(later, "Volumes", std::move(out), response.next_token);
      });
}

Outcome list_snapshots(Call& call) {
  auto request = list_request(call);
  if (!request) return request.error();
  request->secrets = secrets_of(call);
  const auto plugin =
      controller_with(call, call.query.get("plugin_id"), &model::CsiControllerInfo::supports_list_snapshots,
                      "plugin does not support listing snapshots");
  if (!plugin) return plugin.error();
  return ask_controller<csi::ListSnapshotsResponse>(
      call, *plugin, "ListSnapshots", *request, [](Call& later, const csi::ListSnapshotsResponse& response) -> Outcome {
        json::array out;
        for (const csi::SnapshotResponse& one : response.entries)
          out.push_back(snapshot_json(one.snapshot, later.query.get("plugin_id")));
        return provider_page(later, "Snapshots", std::move(out), response.next_token);
      });
}

Outcome create_snapshots(Call& call) {
  if (!may_read_plugins(call)) return denied_without("plugin:read");
  auto wanted = body_member<std::vector<CsiSnapshot>>(call, "Snapshots");
  if (!wanted) return wanted.error();
  return next_snapshot(call, std::make_shared<const std::vector<CsiSnapshot>>(std::move(*wanted)), {});
}

Outcome delete_snapshot(Call& call) {
  if (!may_read_plugins(call)) return denied_without("plugin:read");
  const auto plugin =
      controller_with(call, call.query.get("plugin_id"), &model::CsiControllerInfo::supports_create_delete_snapshot,
                      "plugin does not support snapshot");
  if (!plugin) return plugin.error();
  const csi::DeleteRequest request{call.query.get("snapshot_id"), secrets_of(call)};
  if (request.id.empty()) return failure(400, "missing snapshot ID");
  return ask_controller<csi::Empty>(call, *plugin, "DeleteSnapshot", request,
                                    [](Call& later, const csi::Empty&) -> Outcome { return finished(later, {}); });
}

}  // namespace core::api::volumes
