// A command inside of a task, with the operator's input and output: what `alloc exec` and actions have in common.
#pragma once

#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

struct TaskSessionFlags {
  bool input = true, tty = false;
  std::string task, group, escape = "~";

  /// The flags -i, -t, -e, -task and -group.
  void add_to(Call& call);
  /// What is wrong with them, or "".
  std::string mistake() const;
};

/// Opens a websocket at `path` and talks to the command until it ends. Its exit code, or 1 after an error.
int talk_to_task(Call& call, const TaskSessionFlags& flags, const std::string& path, Query query);

}  // namespace agent::cli
