// A container engine (Docker's, Podman's) as core sees it: requests of its HTTP API out, answers in. The shell speaks
// HTTP over the engine's socket and knows nothing of containers, but for one thing: their output, which is written to
// the task's log files beside core and goes on while no agent runs.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/world/error_code.hpp"
#include "core/world/host.hpp"

namespace core::world {

using EngineCallId = base::Strong<struct EngineCallIdTag>;

/// A path in an allocation's folder that the engine is to mount.
struct GivenPath {
  std::string path;     // from the allocation's folder
  bool exact = false;   // no link may be on the way; otherwise links may lead into the task's folder and the shared one
  std::string refusal;  // the message if it is not so
};
/// The status of an answer that the shell gives in place of the engine, with a GivenPath's refusal as its body.
inline constexpr std::uint16_t path_refused = 1;

/// Effect: ask the engine. Answered by EngineAnswered, in pieces where `in_pieces` is set: one at least.
struct CallEngine {
  EngineCallId call;
  std::string endpoint;  // "unix:///var/run/docker.sock"
  std::string method;
  std::string target;  // path and query
  std::map<std::string, std::string> headers;
  std::string body;
  std::string body_file;  // sent in place of `body`: a path of the host, or with `task` one in its allocation
  bool in_pieces = false;
  Duration patience{};      // with silence, before and within the answer; zero: any
  bool when_there = false;  // waits, for ever, until somebody listens at the endpoint, and asks then
  bool both_ways = false;   // after the answer's head the connection is a stream of bytes each way (SendToEngine)
  TaskKey task{};
  std::vector<GivenPath> paths{};  // of that task, checked immediately before the call is sent
  /// The engine is not root, and has to reach these paths. The owner of its socket is let into the allocation's folder;
  /// if that is root, or there is no socket, all users are.
  bool rootless = false;
};
/// Event: the answer, or its next piece. With `error` it is the last word, and status and body are what had come.
struct EngineAnswered {
  EngineCallId call;
  std::uint16_t status = 0;
  std::string body;
  bool more = false;
  std::string error;  // "dial unix /var/run/docker.sock: connect: no such file or directory"
  ErrorCode code{};
};
/// Effect: bytes for the other side of a call that goes both ways; `ends`: there will be no more.
struct SendToEngine {
  EngineCallId call;
  std::string bytes;
  bool ends = false;
};
/// Effect: hang up. Nothing more is said of the call.
struct EndEngineCall {
  EngineCallId call;
};
/// Effect: write the container's output to the task's log files, rotated, until it ends. Said again after the agent
/// restarted it changes nothing, where that still goes on; else it goes on from where the files end. Answered by
/// EngineAnswered once all of it is in the files, or with the reason why no more will be.
struct CollectContainerLogs {
  EngineCallId call;
  TaskKey key;
  std::string endpoint;
  std::string container;
  bool tty = false;  // its output comes as it is, not in frames
  std::uint32_t log_max_files = 10;
  std::uint64_t log_max_file_bytes = 10 * 1024 * 1024;
};

BOOST_DESCRIBE_STRUCT(GivenPath, (), (path, exact, refusal))
BOOST_DESCRIBE_STRUCT(CallEngine, (),
                      (call, endpoint, method, target, headers, body, body_file, in_pieces, patience, when_there,
                       both_ways, task, paths, rootless))
BOOST_DESCRIBE_STRUCT(EngineAnswered, (), (call, status, body, more, error, code))
BOOST_DESCRIBE_STRUCT(SendToEngine, (), (call, bytes, ends))
BOOST_DESCRIBE_STRUCT(EndEngineCall, (), (call))
BOOST_DESCRIBE_STRUCT(CollectContainerLogs, (),
                      (call, key, endpoint, container, tty, log_max_files, log_max_file_bytes))

}  // namespace core::world
