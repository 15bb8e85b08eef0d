#include "core/agent/rpc/bulk.hpp"

#include <algorithm>
#include <vector>

#include "core/wire/rpc/framing.hpp"

namespace core::agent {
namespace {

constexpr Duration max_queueing = 250ms;     // how long pieces may delay other frames
constexpr Duration window_lifetime = 1s;     // after such a pause the link may have changed
constexpr std::size_t max_window = 8 << 20;  // fills a link of 100 ms and 600 Mbit/s
constexpr std::size_t max_piece_bytes = 256 << 10;

}  // namespace

void BulkSender::add(Instant now, BulkKey key, std::string frame) {
  if (is_idle() && now - confirmed_at_ > window_lifetime) {
    window_ = max_whole_frame_bytes;
    fastest_ = Duration::max();
  }
  queued_bytes_ += frame.size();
  queues_[key].frames.push_back(std::move(frame));
}

void BulkSender::withdraw(BulkKey key) {
  const auto found = queues_.find(key);
  if (found == queues_.end()) return;
  queued_bytes_ += found->second.offset;
  for (const std::string& frame : found->second.frames) queued_bytes_ -= frame.size();
  found->second = {.frames = {""}};
}

std::optional<wire::rpc::Envelope> BulkSender::next(Instant now) {
  if (queues_.empty() || in_flight_bytes_ >= window_) return std::nullopt;
  auto turn = queues_.upper_bound(last_key_);
  if (turn == queues_.end()) turn = queues_.begin();
  last_key_ = turn->first;
  Queue& queue = turn->second;

  std::string bytes = queue.frames.front().substr(queue.offset, std::min(window_ / 4, max_piece_bytes));
  queue.offset += bytes.size();
  queued_bytes_ -= bytes.size();
  in_flight_bytes_ += bytes.size();
  in_flight_.emplace(++pieces_, Sent{now, bytes.size()});
  const bool is_last = queue.offset == queue.frames.front().size();
  if (is_last) {
    queue.frames.pop_front();
    queue.offset = 0;
    if (queue.frames.empty()) queues_.erase(turn);
  }
  return wire::rpc::Envelope{last_key_.first, last_key_.second, wire::rpc::Piece{{std::move(bytes)}, is_last}};
}

// In one round trip the window doubles while pieces do not queue on the link, and halves while they do. It grows only
// while data waits for it, so that a trickle cannot open it for a burst.
bool BulkSender::confirm(Instant now, wire::rpc::Receipt receipt) {
  const std::size_t before = in_flight_.size();
  while (!in_flight_.empty() && in_flight_.begin()->first <= receipt.pieces) {
    const Sent sent = in_flight_.extract(in_flight_.begin()).mapped();
    in_flight_bytes_ -= sent.bytes;
    confirmed_at_ = now;
    fastest_ = std::min(fastest_, now - sent.at);
    if (now - sent.at > fastest_ + max_queueing)
      window_ -= std::min(sent.bytes / 2, window_ - max_whole_frame_bytes);
    else if (!queues_.empty())
      window_ = std::min(window_ + sent.bytes, max_window);
  }
  return in_flight_.size() != before;
}

std::expected<std::optional<wire::rpc::Envelope>, std::string> BulkReceiver::take(BulkKey key,
                                                                                  const wire::rpc::Piece& piece) {
  ++pieces_;
  std::string& so_far = frames_[key];
  if (so_far.size() + piece.bytes.data.size() > wire::rpc::max_frame_bytes)
    return std::unexpected("the pieces of a frame exceed the size limit of a frame");
  so_far += piece.bytes.data;
  bytes_ += piece.bytes.data.size();
  if (!piece.is_last) return std::nullopt;

  const std::string frame = std::move(frames_.extract(key).mapped());
  bytes_ -= frame.size();
  if (piece.bytes.data.empty()) return std::nullopt;
  std::vector<wire::rpc::Envelope> whole;
  if (auto read = wire::rpc::FrameReader(false).read(frame, whole); !read) return std::unexpected(read.error());
  if (whole.size() != 1 || base::holds_alternative<wire::rpc::Piece>(whole.front().body))
    return std::unexpected("malformed frame: its pieces do not hold one message");
  return std::move(whole.front());
}

}  // namespace core::agent
