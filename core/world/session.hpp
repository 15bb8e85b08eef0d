// Exec sessions: commands that an operator runs inside a task, with or without a terminal. Input and output are
// streamed until the command exits. The caller assigns the session ID. A forwarded TCP connection is a session, too.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/strong.hpp"
#include "core/world/host.hpp"

namespace core::world {

using SessionId = base::Strong<struct SessionIdTag>;

/// Effect: run a command with the task's root, namespaces, limits, directory and user. Unless CloseSession comes first,
/// SessionEnded follows exactly once, even if the command fails to start.
struct OpenSession {
  SessionId session;
  TaskKey inside;
  std::vector<std::string> argv;
  std::map<std::string, std::string> env;
  std::string user;
  bool tty = false;
  /// If set, no command runs. The session is a TCP connection from the host to this IP address and port. It ends when
  /// both directions are closed, or with an error.
  std::string address{};
  std::uint16_t port = 0;
};
/// Event: output of the command. With a terminal, stdout and stderr are merged.
struct SessionOutput {
  SessionId session;
  std::string bytes;
  bool is_error = false;
  bool ends = false;  // a connection's peer sends no more; `bytes` is empty
};
struct SessionEnded {
  SessionId session;
  std::int32_t exit_code = 0;
  std::string error;  // set if the command could not run
};
/// Effect: write to the command's stdin. `ends` closes it.
struct SendToSession {
  SessionId session;
  std::string bytes;
  bool ends = false;
};
/// Effect: resize the terminal.
struct ResizeSession {
  SessionId session;
  std::uint16_t rows = 0;
  std::uint16_t columns = 0;
};
/// Effect: terminate the command. No further events follow for the session.
struct CloseSession {
  SessionId session;
};

BOOST_DESCRIBE_STRUCT(OpenSession, (), (session, inside, argv, env, user, tty, address, port))
BOOST_DESCRIBE_STRUCT(SessionOutput, (), (session, bytes, is_error, ends))
BOOST_DESCRIBE_STRUCT(SessionEnded, (), (session, exit_code, error))
BOOST_DESCRIBE_STRUCT(SendToSession, (), (session, bytes, ends))
BOOST_DESCRIBE_STRUCT(ResizeSession, (), (session, rows, columns))
BOOST_DESCRIBE_STRUCT(CloseSession, (), (session))

}  // namespace core::world
