// A volume operation that the leader sends to a client. It is the body of an ApiForward, which is routed through the
// server that the node is connected to.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include "core/wire/rpc/messages.hpp"

namespace core::wire::rpc {

enum class VolumeOperation {
  create_host_volume,    // returns the encoded volume with its path and capacity
  register_host_volume,  // returns the same as create_host_volume
  delete_host_volume,
  call_controller,  // returns the gRPC response
  unmount,          // returns once the allocation has ended and the CSI volume is unmounted
  expand,           // expands the file systems of a CSI volume's mounts
};
BOOST_DESCRIBE_ENUM(VolumeOperation, create_host_volume, register_host_volume, delete_host_volume, call_controller,
                    unmount, expand)

/// Every operation must be idempotent, because a call is retried if its response is lost.
struct VolumeCall {
  VolumeOperation operation = VolumeOperation::create_host_volume;
  std::shared_ptr<const model::DynamicHostVolume> host_volume{};
  std::shared_ptr<const model::CsiVolume> csi_volume{};
  std::string alloc_id{};
  std::string plugin_id{};
  std::string method{};  // for example "Controller/CreateVolume"
  Bytes request{};
};
BOOST_DESCRIBE_STRUCT(VolumeCall, (), (operation, host_volume, csi_volume, alloc_id, plugin_id, method, request))

/// The response bytes, or an error message if the call failed.
using VolumeResult = std::expected<std::string, std::string>;

/// The ApiForward target of a volume call. It matches no HTTP route, so users cannot send such a call to a node.
inline constexpr std::string_view volume_call_target = "volume-call";

/// Encodes the call as an ApiForward and signs it with the node's secret, which only the node and the servers know.
ApiForward wrap(const VolumeCall& call, const model::Node& node);
std::expected<VolumeCall, std::string> unwrap(std::string_view body, const model::Node& node);
/// Extracts the result from the response to a wrapped call, which is an ApiReply or a Failure.
VolumeResult result_of(const Body& answer);

}  // namespace core::wire::rpc
