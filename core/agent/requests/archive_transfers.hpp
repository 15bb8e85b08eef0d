// Sends and receives snapshot archives in acknowledged parts, so that only the server at the end of the path holds one.
//
// A transfer that makes no progress is ended.
#pragma once

#include <map>
#include <memory>
#include <string>
#include "core/agent/requests/replies.hpp"
#include "core/server/archive/archive_bytes.hpp"

namespace core::agent {

class ArchiveTransfers {
 public:
  explicit ArchiveTransfers(Replies& replies) : replies_(replies) {}

  /// `head` is the response without its body.
  void send(Turn& turn, const Caller& caller, api::Answer head, std::shared_ptr<const server::SavedArchive> archive);
  /// Accepts the offer of a body in parts (world::body_parts_header).
  void receive(Turn& turn, const Caller& caller);
  /// Returns an uploaded archive after its last part. The caller then awaits its response.
  std::shared_ptr<const server::ArchiveBytes> take(Turn& turn, const CallerSent& sent);
  void forget(const CallersLeft& left);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  struct Transfer {
    Instant give_up_at;
    std::shared_ptr<server::ArchiveBytes> incoming{};  // null in a download
    std::shared_ptr<const server::SavedArchive> outgoing{};
    std::uint64_t sent = 0;
  };

  /// Returns false after the last part.
  bool send_part(Turn& turn, const Caller& caller, Transfer& transfer);

  Replies& replies_;
  std::map<Caller, Transfer> transfers_;
};

/// The size of a download's first part. A smaller archive is sent whole.
inline constexpr std::size_t first_archive_part_bytes = 4 << 10;

}  // namespace core::agent
