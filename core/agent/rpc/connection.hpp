// One RPC connection of a Transport, and the steps that concern no other.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/agent/rpc/bulk.hpp"
#include "core/agent/rpc/peer_names.hpp"
#include "core/agent/rpc/silence.hpp"
#include "core/base/address.hpp"
#include "core/wire/rpc/framing.hpp"
#include "core/world/world.hpp"

namespace core::agent {

struct RpcConnection {
  static constexpr std::size_t max_queued_bulk_bytes = 256 << 20;

  bool accepted = false;
  bool ready = false;
  std::string node_id{};  // node ID of the dialing side
  bool greeted = false;
  Instant greet_by = Instant::never();
  std::string region{};  // region of the dialing side
  Address peer;
  wire::rpc::FrameReader reader;
  std::string waiting;  // data to send once the connection is ready
  std::set<wire::rpc::CallId> calls;
  bool tls = false;                  // TLS is in use or being negotiated
  bool reached = false;              // TCP has connected; the TLS handshake may be incomplete
  std::vector<std::string> names{};  // names in the peer's certificate
  PeerRole role = PeerRole::any;
  // Set when the connection is replaced. The connection closes after its last reply, but not before this time.
  std::optional<Instant> retired_until{};
  std::set<wire::rpc::CallId> answering{};  // the peer's pending calls on an outbound connection
  Instant plain_until = Instant::never();   // new plaintext calls are rejected after this time
  SilenceWatch watch{};
  std::size_t prompt_calls = 0;   // those of `calls` that the peer should answer without waiting
  std::size_t unheard_bytes = 0;  // sent since the peer was last heard
  bool takes_pieces = false;      // the peer knows Piece and Receipt
  BulkSender sender{};
  BulkReceiver receiver{};
  Instant bulk_moved{};  // when a part of a large frame last arrived at either end
  Instant receipt_due{};
  std::string server_id{};  // of the peer, once the connection has carried a Raft message

  /// Takes the first message of an inbound connection. Returns why the peer is refused, or an empty string.
  std::string greet(const wire::rpc::Envelope& first, const wire::rpc::Hello& own, bool verify_names);
  /// Sends as many pieces of large frames as the peer's receipts allow.
  void send_pieces(Instant now, world::StreamId stream, world::Effects& effects);

  std::size_t held() const { return reader.held() + receiver.held(); }
  bool owes_nothing() const { return calls.empty() && answering.empty() && sender.is_idle(); }
  /// Whether so much waits to be sent that the connection must be closed.
  bool is_flooded() const { return sender.queued_bytes() > max_queued_bulk_bytes; }
};

}  // namespace core::agent
