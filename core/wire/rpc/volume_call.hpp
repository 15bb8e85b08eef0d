// What the leader asks of a client about volumes. It travels as the body of an ApiForward, which finds its way to a
// node through whichever server that node is connected to.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include "core/wire/rpc/messages.hpp"

namespace core::wire::rpc {

enum class VolumeOperation {
  create_host_volume,    // answered by the encoded volume, with its path and capacity
  register_host_volume,  // likewise
  delete_host_volume,
  call_controller,  // answered by the gRPC response
  unmount,          // answered once the allocation has ended and the CSI volume is unmounted
  expand,           // the file systems of a CSI volume's mounts
};
BOOST_DESCRIBE_ENUM(VolumeOperation, create_host_volume, register_host_volume, delete_host_volume, call_controller,
                    unmount, expand)

/// Every operation may be repeated: a call whose answer is lost is made again.
struct VolumeCall {
  VolumeOperation operation = VolumeOperation::create_host_volume;
  std::shared_ptr<const model::DynamicHostVolume> host_volume{};
  std::shared_ptr<const model::CsiVolume> csi_volume{};
  std::string alloc_id{};
  std::string plugin_id{};
  std::string method{};  // "Controller/CreateVolume"
  Bytes request{};
};
BOOST_DESCRIBE_STRUCT(VolumeCall, (), (operation, host_volume, csi_volume, alloc_id, plugin_id, method, request))

/// The bytes of the answer, or why the call failed.
using VolumeResult = std::expected<std::string, std::string>;

/// No route has this target, so no user's request reaches a node with it.
inline constexpr std::string_view volume_call_target = "volume-call";

/// The call, signed with the node's secret, which only the node and the servers know.
ApiForward wrap(const VolumeCall& call, const model::Node& node);
std::expected<VolumeCall, std::string> unwrap(std::string_view body, const model::Node& node);
/// What the answer to a wrapped call says: an ApiReply or a Failure.
VolumeResult result_of(const Body& answer);

}  // namespace core::wire::rpc
