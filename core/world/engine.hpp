// Requests to the HTTP API of a container engine (Docker or Podman). Core builds the requests, and the I/O layer sends
// them over the engine's socket. Container output does not pass through core: it is written directly to the task's log
// files, even while the agent is down.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/world/calls.hpp"
#include "core/world/error_code.hpp"
#include "core/world/host.hpp"

namespace core::world {

using EngineCallId = base::Strong<struct EngineCallIdTag>;

/// A path in an allocation directory that the container engine will mount.
struct GivenPath {
  std::string path;     // relative to the allocation directory
  bool exact = false;   // if false, symlinks into the task or shared directory are allowed; if true, none are
  std::string refusal;  // the error message if the check fails
};
/// The status that the I/O layer returns when a GivenPath fails its check. The body is the path's `refusal`.
inline constexpr std::uint16_t path_refused = 1;

/// Effect: send a request to the engine. Answered by one EngineAnswered, or by one or more if `in_pieces` is set.
struct CallEngine {
  EngineCallId call;
  std::string endpoint;  // "unix:///var/run/docker.sock"
  std::string method;
  std::string target;  // path and query
  std::map<std::string, std::string> headers;
  std::string body;
  std::string body_file;  // a file to send instead of `body`; relative to the allocation directory if `task` is set
  bool in_pieces = false;
  Duration patience{};      // idle timeout before and during the response; zero disables it
  bool when_there = false;  // waits indefinitely for the endpoint to accept connections
  bool both_ways = false;   // becomes a two-way stream after the response headers (SendToEngine)
  TaskKey task{};
  std::vector<GivenPath> paths{};  // the task's mount paths, checked just before the request is sent
  /// Set if the engine is rootless and therefore needs permission to access `paths`. The user who owns the engine's
  /// socket gets access to the allocation directory. If that user is root or the endpoint is not a Unix socket, all
  /// users get access.
  bool rootless = false;
  std::optional<ClientTls> tls{};  // for a TCP endpoint
};
/// Event: the response, or its next chunk. With `error`, this is the final event, and status and body hold the data
/// received so far.
struct EngineAnswered {
  EngineCallId call;
  std::uint16_t status = 0;
  std::string body;
  bool more = false;
  std::string error;  // "dial unix /var/run/docker.sock: connect: no such file or directory"
  ErrorCode code{};
};
/// Effect: send bytes on a two-way call. `ends` closes the sending side.
struct SendToEngine {
  EngineCallId call;
  std::string bytes;
  bool ends = false;
};
/// Effect: close the connection. No further events follow for the call.
struct EndEngineCall {
  EngineCallId call;
};
/// Effect: write the container's output to the task's rotated log files until it exits. After an agent restart, this
/// reattaches to a running collector or resumes at the end of the files. Answered by EngineAnswered when all output is
/// written or collection has failed.
struct CollectContainerLogs {
  EngineCallId call;
  TaskKey key;
  std::string endpoint;
  std::string container;
  bool tty = false;  // the output is raw instead of framed
  std::uint32_t log_max_files = 10;
  std::uint64_t log_max_file_bytes = 10 * 1024 * 1024;
  std::optional<ClientTls> tls{};
};

BOOST_DESCRIBE_STRUCT(GivenPath, (), (path, exact, refusal))
BOOST_DESCRIBE_STRUCT(CallEngine, (),
                      (call, endpoint, method, target, headers, body, body_file, in_pieces, patience, when_there,
                       both_ways, task, paths, rootless, tls))
BOOST_DESCRIBE_STRUCT(EngineAnswered, (), (call, status, body, more, error, code))
BOOST_DESCRIBE_STRUCT(SendToEngine, (), (call, bytes, ends))
BOOST_DESCRIBE_STRUCT(EndEngineCall, (), (call))
BOOST_DESCRIBE_STRUCT(CollectContainerLogs, (),
                      (call, key, endpoint, container, tty, log_max_files, log_max_file_bytes, tls))

}  // namespace core::world
