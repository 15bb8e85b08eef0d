// What the agent tells a process that fetches, and what it hears of it. Both ends are the same program.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/world/work.hpp"

namespace io_real::fetch {

struct Order {
  std::string alloc_dir;
  std::string home;                        // the agent's user's, for keys and passwords
  std::map<std::string, std::string> env;  // what of the agent's environment the fetch sees
  bool isolate = true;
  std::vector<std::string> extra_paths;
  core::world::FetchArtifact artifact;
  std::uint64_t unpacked_bytes = 0;  // that an archive may unpack to; 0: no limit
};
BOOST_DESCRIBE_STRUCT(Order, (), (alloc_dir, home, env, isolate, extra_paths, artifact, unpacked_bytes))

inline constexpr std::size_t max_order_bytes = 8 * 1024 * 1024;
inline constexpr std::size_t max_report_bytes = 4096;

std::string encode_order(const Order& order);
std::optional<Order> decode_order(std::string_view bytes);

/// The answer to an order or a command.
struct Report {
  std::string error;  // empty: it succeeded
  std::uint16_t status = 0;
  bool interrupted = false;  // as in ArtifactFetched

  /// Whether the confined process waits for another attempt.
  bool can_resume() const { return status != 0 || interrupted; }
};
std::string encode_report(const Report& report);
/// Nothing when the bytes are no report: the process ended before it could make one.
std::optional<Report> decode_report(std::string_view bytes);

/// What follows a report, unless the socket is closed. One packet.
struct Command {
  enum class Kind : std::int64_t { attempt, install };
  Kind kind = Kind::attempt;
  core::Duration time{};  // of the attempt; 0: no limit
};
bool send_command(int socket, const Command& command);
/// Waits for one. Nothing when the other side has closed the socket.
std::optional<Command> receive_command(int socket);

}  // namespace io_real::fetch
