// Carries the large frames of one connection in pieces, so that heartbeats and Raft's messages never wait behind them.
//
// Whatever is written to a socket is sent in order, so the sender writes only as much as the link delivers in about a
// quarter of a second. It learns that amount from the time that receipts take. Calls take turns, and the frames of one
// call keep their order.
#pragma once

#include <cstdint>
#include <deque>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/base/time.hpp"
#include "core/wire/rpc/messages.hpp"

namespace core::agent {

/// Frames up to this size are sent whole.
inline constexpr std::size_t max_whole_frame_bytes = 32 << 10;

/// A call, and whether its replies are meant. Both sides of a connection number their own calls.
using BulkKey = std::pair<wire::rpc::CallId, bool>;

class BulkSender {
 public:
  /// Whether a frame with this key is still queued. Later ones must then be queued too, however small they are.
  bool has(BulkKey key) const { return queues_.contains(key); }
  void add(Instant now, BulkKey key, std::string frame);
  /// Drops the queued frames with this key.
  void withdraw(BulkKey key);
  /// Returns the next piece, if one may be sent now.
  std::optional<wire::rpc::Envelope> next(Instant now);
  /// Returns false if the receipt confirms nothing new.
  bool confirm(Instant now, wire::rpc::Receipt receipt);

  std::size_t queued_bytes() const { return queued_bytes_; }
  bool is_idle() const { return queues_.empty() && in_flight_.empty(); }

 private:
  struct Queue {
    std::deque<std::string> frames;  // an empty one withdraws the frame that was begun
    std::size_t offset = 0;          // of the first unsent byte of the first frame
  };
  struct Sent {
    Instant at;
    std::size_t bytes = 0;
  };

  std::map<BulkKey, Queue> queues_;
  BulkKey last_key_;                         // of the last piece
  std::map<std::uint64_t, Sent> in_flight_;  // by the number of the piece, from 1
  std::uint64_t pieces_ = 0;
  std::size_t queued_bytes_ = 0;
  std::size_t in_flight_bytes_ = 0;
  std::size_t window_ = max_whole_frame_bytes;  // the limit of in_flight_bytes_
  Duration fastest_ = Duration::max();          // the shortest time that a receipt took
  Instant confirmed_at_;
};

class BulkReceiver {
 public:
  /// Returns the envelope that the piece completes, if any. After an error the connection must be closed.
  std::expected<std::optional<wire::rpc::Envelope>, std::string> take(BulkKey key, const wire::rpc::Piece& piece);

  wire::rpc::Receipt receipt() const { return {pieces_}; }
  /// The memory that incomplete frames take.
  std::size_t held() const { return bytes_ + frames_.size() * bytes_per_entry; }

 private:
  static constexpr std::size_t bytes_per_entry = 128;

  std::map<BulkKey, std::string> frames_;
  std::size_t bytes_ = 0;
  std::uint64_t pieces_ = 0;
};

}  // namespace core::agent
