// The messages between the agent and a fetch process. Both ends run the same binary.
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
  std::string home;                        // the home directory of the agent's user, which holds SSH keys and passwords
  std::map<std::string, std::string> env;  // environment variables passed to the fetch
  bool isolate = true;
  std::vector<std::string> extra_paths;
  core::world::FetchArtifact artifact;
  std::uint64_t unpacked_bytes = 0;  // limit on the unpacked size; 0 means unlimited
};
BOOST_DESCRIBE_STRUCT(Order, (), (alloc_dir, home, env, isolate, extra_paths, artifact, unpacked_bytes))

inline constexpr std::size_t max_order_bytes = 8 * 1024 * 1024;
inline constexpr std::size_t max_report_bytes = 4096;

std::string encode_order(const Order& order);
std::optional<Order> decode_order(std::string_view bytes);

/// The result that a fetch process sends in reply to an Order or a Command.
struct Report {
  std::string error;  // empty on success
  std::uint16_t status = 0;
  bool interrupted = false;  // same meaning as ArtifactFetched::interrupted
  std::uint64_t requests_done = 0;

  /// Returns true if the failure can be retried, in which case the sandboxed worker waits for a command.
  bool can_resume() const { return status != 0 || interrupted; }
};
std::string encode_report(const Report& report);
/// Returns nullopt if `bytes` is not a valid report, for example because the process died before sending one.
std::optional<Report> decode_report(std::string_view bytes);

/// The reply to a report, sent as one packet. The agent may close the socket instead.
struct Command {
  enum class Kind : std::int64_t { attempt, install };
  Kind kind = Kind::attempt;
  core::Duration time{};  // timeout of the attempt; 0 means none
};
bool send_command(int socket, const Command& command);
/// Waits for a command. Returns nullopt if the peer has closed the socket.
std::optional<Command> receive_command(int socket);

}  // namespace io_real::fetch
