#include "core/wire/rpc/volume_call.hpp"

#include "core/crypto/seal.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::wire::rpc {

ApiForward wrap(const VolumeCall& call, const model::Node& node) {
  const std::string bytes = protobuf::encode(call);
  return {"PUT", std::string(volume_call_target), {}, crypto::hmac_sha256(node.secret_id, bytes) + bytes, node.id};
}

std::expected<VolumeCall, std::string> unwrap(std::string_view body, const model::Node& node) {
  const std::string_view signature = body.substr(0, crypto::key_bytes);
  body.remove_prefix(signature.size());
  // Compare digests, so that timing does not leak the correct signature.
  if (node.secret_id.empty() || crypto::sha256(signature) != crypto::sha256(crypto::hmac_sha256(node.secret_id, body)))
    return std::unexpected("Permission denied");
  auto call = protobuf::decode<VolumeCall>(body);
  if (!call) return std::unexpected(call.error().text());
  return std::move(*call);
}

VolumeResult result_of(const Body& answer) {
  if (const auto* failure = base::get_if<Failure>(&answer)) return std::unexpected(failure->message);
  const auto* const reply = base::get_if<ApiReply>(&answer);
  if (reply != nullptr && reply->status == 200) return reply->body.data;
  if (reply != nullptr && reply->status == 500) return std::unexpected(reply->body.data);
  return std::unexpected("the node's release does not support volumes");
}

}  // namespace core::wire::rpc
