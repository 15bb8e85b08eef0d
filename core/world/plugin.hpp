// External plugins: programs built for Nomad that serve gRPC on a Unix socket. The I/O layer runs the process and moves
// messages. Core writes and reads them, and owns all timeouts and restarts.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/strong.hpp"
#include "core/world/host.hpp"

namespace core::world {

/// One run of a plugin's program. A restart gets a new ID.
using PluginId = base::Strong<struct PluginIdTag>;
/// Unique within one PluginId.
using PluginCallId = base::Strong<struct PluginCallIdTag>;

/// Effect: end the process that an earlier agent left under `name`, run the program, read its handshake and connect.
/// Answered by PluginStarted or PluginEnded.
struct StartPlugin {
  PluginId plugin;
  std::string name;  // of the file, which is the label of its `plugin` block
  std::string path;
  std::vector<std::string> args{};
  std::vector<std::string> name_servers{};  // if any, they replace the host's for the program and its children
};
/// Event: the plugin takes calls.
struct PluginStarted {
  PluginId plugin;
  std::int64_t pid = 0;
};
/// Event: the program could not start, has exited, or was killed because it broke the protocol or a limit. Its open
/// calls end without an answer, and no further events follow.
struct PluginEnded {
  PluginId plugin;
  std::string error;  // "exit status 2"
};
/// Effect: ask the plugin to exit, and kill it after two seconds, or at once with `kill`. Its tasks go on. Answered by
/// PluginEnded.
struct StopPlugin {
  PluginId plugin;
  bool kill = false;
};
/// Event: lines that the plugin wrote to its standard error.
struct PluginLogged {
  PluginId plugin;
  std::vector<std::string> lines;
  std::uint64_t dropped = 0;  // lines that were left out because there were too many
};

/// Effect: begin a gRPC call. Answered by PluginAnswered, until one has `done`.
struct CallPlugin {
  PluginId plugin;
  PluginCallId call;
  std::string method;      // "/hashicorp.nomad.plugins.base.proto.BasePlugin/PluginInfo"
  std::string message;     // the first request, as protobuf
  bool both_ways = false;  // more requests follow by SendToPlugin
};
/// Effect: send a further request on a call with `both_ways`, or end the requests.
///
/// Empty messages are the flow control of such a call, and never reach the other side. One from core acknowledges one
/// response; at most eight are unacknowledged, except in the call's last answer. One in PluginAnswered, which needs no
/// acknowledgement, reports that one request of SendToPlugin has been written.
struct SendToPlugin {
  PluginId plugin;
  PluginCallId call;
  std::string message{};
  bool ends = false;  // `message` is not sent
};
/// Effect: cancel a call. An answer that was already on its way may still arrive.
struct EndPluginCall {
  PluginId plugin;
  PluginCallId call;
};
/// Event: the next messages of a call, and possibly its end. The I/O layer ends a call with status 8
/// (ResourceExhausted) if a message is too large, if the plugin floods a call without `both_ways`, or if it leaves too
/// many requests unread.
struct PluginAnswered {
  PluginId plugin;
  PluginCallId call;
  std::vector<std::string> messages{};
  bool done = false;
  std::uint32_t status = 0;  // gRPC's code; zero is success
  std::string error{};       // grpc-message
  std::string details{};     // grpc-status-details-bin, decoded from Base64
};

/// Effect: provide what an external driver expects of the agent for one task. What exists already is kept, so this also
/// recovers it after a restart of the agent. AdjustTask moves it to other cores. Answered by PluginTaskPrepared.
struct PreparePluginTask {
  TaskKey key;
  bool collects_logs = true;  // make FIFOs, and a reader that outlives the agent
  std::uint32_t log_max_files = 10;
  std::uint64_t log_max_file_bytes = 10 * 1024 * 1024;
  TaskLimits limits{};                        // only the cores are applied; the plugin sets the other limits
  std::map<std::string, std::string> root{};  // build a chroot in the task's directory, as in TaskIsolation
  std::string mounts_dir{};  // bind the task's directory at MOUNTS_DIR/ALLOC-TASK, with `alloc` in it, for `user`
  std::string user{};        // a user of the host or "nomad-UID", who gets access to the task's files
  TaskStop stop{};
};
struct PluginTaskPrepared {
  TaskKey key;
  std::string stdout_path{};
  std::string stderr_path{};
  std::string cgroup_path{};  // empty if the agent cannot make cgroups
  std::string error{};
  bool recoverable = false;             // the error is transient
  std::vector<std::string> warnings{};  // as in TaskStarted
};
/// Effect: undo PreparePluginTask, and kill the processes that are left in the task's cgroup. Output that was written
/// before still reaches the log files. Answered by PluginTaskReleased.
struct ReleasePluginTask {
  TaskKey key;
};
struct PluginTaskReleased {
  TaskKey key;
};

BOOST_DESCRIBE_STRUCT(StartPlugin, (), (plugin, name, path, args, name_servers))
BOOST_DESCRIBE_STRUCT(PluginStarted, (), (plugin, pid))
BOOST_DESCRIBE_STRUCT(PluginEnded, (), (plugin, error))
BOOST_DESCRIBE_STRUCT(StopPlugin, (), (plugin, kill))
BOOST_DESCRIBE_STRUCT(PluginLogged, (), (plugin, lines, dropped))
BOOST_DESCRIBE_STRUCT(CallPlugin, (), (plugin, call, method, message, both_ways))
BOOST_DESCRIBE_STRUCT(SendToPlugin, (), (plugin, call, message, ends))
BOOST_DESCRIBE_STRUCT(EndPluginCall, (), (plugin, call))
BOOST_DESCRIBE_STRUCT(PluginAnswered, (), (plugin, call, messages, done, status, error, details))
BOOST_DESCRIBE_STRUCT(PreparePluginTask, (),
                      (key, collects_logs, log_max_files, log_max_file_bytes, limits, root, mounts_dir, user, stop))
BOOST_DESCRIBE_STRUCT(PluginTaskPrepared, (),
                      (key, stdout_path, stderr_path, cgroup_path, error, recoverable, warnings))
BOOST_DESCRIBE_STRUCT(ReleasePluginTask, (), (key))
BOOST_DESCRIBE_STRUCT(PluginTaskReleased, (), (key))

}  // namespace core::world
