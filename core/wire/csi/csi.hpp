// Between our model and the messages of CSI plugins.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include "core/wire/csi/messages.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "core/wire/rpc/volume_call.hpp"

namespace core::wire::csi {

/// Why CSI has no such capability; empty when it has.
std::string refusal_of(const model::VolumeCapability& capability);
Access access_of(const model::VolumeCapability& capability, const std::optional<model::VolumeMountOptions>& options);

/// Each notes what one of the three services says it can do.
void read_features(const Capabilities& from, model::CsiInfo& plugin);
void read_features(const Capabilities& from, model::CsiControllerInfo& controller);
void read_features(const Capabilities& from, model::CsiNodeInfo& node);

/// The call succeeded, or the plugin does not know the volume: there is nothing left to undo.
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
