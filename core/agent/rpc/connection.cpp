#include "core/agent/rpc/connection.hpp"

#include <fmt/format.h>

namespace core::agent {

std::string RpcConnection::greet(const wire::rpc::Envelope& first, const wire::rpc::Hello& own, bool verify_names) {
  const auto* hello = base::get_if<wire::rpc::Hello>(&first.body);
  if (hello == nullptr) return "the first frame is not a Hello";
  if (hello->version != own.version)
    return fmt::format("incompatible RPC protocol version {}, expected {}", hello->version, own.version);
  if (tls && verify_names) {
    const auto named = role_of(names, hello->region, own.region);
    if (!named) return named.error();
    role = *named;
  }
  greeted = true;
  region = hello->region;
  takes_pieces = hello->takes_pieces && own.takes_pieces;
  return {};
}

void RpcConnection::send_pieces(Instant now, world::StreamId stream, world::Effects& effects) {
  while (const auto piece = sender.next(now)) {
    effects.push_back(world::SendStream{stream, encode_frame(*piece)});
    watch.expect_sign(now);
  }
}

}  // namespace core::agent
