// An interactive session with a command inside a task. Shared by `alloc exec` and actions.
#pragma once

#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

struct TaskSessionFlags {
  bool input = true, tty = false;
  std::string task, group, escape = "~";

  /// Registers the flags -i, -t, -e, -task and -group.
  void add_to(Call& call);
  /// Returns an error message if the flags are invalid, or "".
  std::string mistake() const;
};

/// Opens a WebSocket at `path` and relays input and output until the command exits. Returns the command's exit code, or
/// 1 after an error or the escape sequence.
int talk_to_task(Call& call, const TaskSessionFlags& flags, const std::string& path, Query query);

}  // namespace agent::cli
