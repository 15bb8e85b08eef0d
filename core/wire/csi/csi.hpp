// Converts between the model and CSI messages.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include "core/wire/csi/messages.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "core/wire/rpc/volume_call.hpp"

namespace core::wire::csi {

/// Returns an error if CSI has no such capability, or else an empty string.
std::string refusal_of(const model::VolumeCapability& capability);
Access access_of(const model::VolumeCapability& capability, const std::optional<model::VolumeMountOptions>& options);

/// Each overload records the capabilities of one of the three CSI services.
void read_features(const Capabilities& from, model::CsiInfo& plugin);
void read_features(const Capabilities& from, model::CsiControllerInfo& controller);
void read_features(const Capabilities& from, model::CsiNodeInfo& node);

/// Whether a cleanup call is complete: it either succeeded, or the plugin reported that the volume was not found.
bool is_undone(const rpc::VolumeResult& result);

template <class Request>
rpc::VolumeCall controller_call(const std::string& plugin_id, const std::string& method, const Request& request) {
  return {.operation = rpc::VolumeOperation::call_controller,
          .plugin_id = plugin_id,
          .method = "Controller/" + method,
          .request = {protobuf::encode(request)}};
}

template <class Response>
std::expected<Response, std::string> response_of(const rpc::VolumeResult& result) {
  if (!result) return std::unexpected(result.error());
  auto response = protobuf::decode<Response>(*result);
  if (!response) return std::unexpected("invalid response from the plugin: " + response.error().text());
  return std::move(*response);
}

}  // namespace core::wire::csi
