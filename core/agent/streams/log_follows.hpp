// Streams a task's log across rotations, or a single file of an allocation.
//
// Each stream does one thing at a time: list the logs, read a chunk, wait for the reader, or pause at EOF. It stays at
// most 16 chunks ahead of a reader that acknowledges them. After the allocation ends, the stream stays open until the
// client removes the allocation, unless `until_task_ends` is set.
#pragma once

#include <cstdint>
#include <map>
#include <variant>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/requests/replies.hpp"

namespace core::agent {

class LogFollows {
 public:
  LogFollows(Calls& calls, const ClientHalf& client, Replies& replies)
      : table_(calls), client_(client), replies_(replies) {}

  using Hooks = parts::Hooks<parts::Timer, Routed<api::FollowLog>, CallerSent, CallersLeft>;
  void on(Turn& turn, const Routed<api::FollowLog>& routed);
  void on(Turn& turn, const CallerSent& sent);
  void on(Turn& turn, const CallersLeft& left);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct AtHost {};  // a directory listing or file read is in progress
  struct AtReader {};
  struct Paused {
    Instant until;
  };
  struct Follow {
    std::uint64_t id = 0;
    Calls::Owner calls;
    Caller caller;
    api::FollowLog what;
    bool is_paced = true;
    Instant last_sent;
    std::variant<AtHost, AtReader, Paused> state{};
    bool has_begun = false;     // the response headers have been sent
    bool is_last_look = false;  // the allocation has ended and its logs were polled once more
    std::uint32_t file = 0;     // the number at the end of the file's name
    std::uint32_t newest = 0;
    std::uint64_t offset = 0;
    std::uint32_t credit = 16;  // chunks that may be sent before the reader has to acknowledge one
  };

  // Each of these may close the stream.
  void look(Turn& turn, Follow& follow);
  void listed(Turn& turn, Follow& follow, const world::AllocDirListed& listing);
  void read_next(Turn& turn, Follow& follow);
  void first_read(Turn& turn, Follow& follow, const world::AllocFileRead& read);
  void chunk_read(Turn& turn, Follow& follow, const world::AllocFileRead& read);
  void at_end_of_file(Turn& turn, Follow& follow);
  void wait_for_more(Turn& turn, Follow& follow);
  void fail(Turn& turn, const Follow& follow, world::ErrorCode code, std::string error);
  void end(Turn& turn, const Follow& follow);

  void begin(Turn& turn, Follow& follow);

  Calls& table_;
  const ClientHalf& client_;
  Replies& replies_;
  std::map<std::uint64_t, Follow> follows_;
  std::uint64_t last_id_ = 0;
};

}  // namespace core::agent
