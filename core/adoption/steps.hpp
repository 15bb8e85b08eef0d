// The changes that an adoption makes to a machine. Each can be repeated, and is durable before the next one begins.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/adoption/machine.hpp"
#include "core/world/work.hpp"

namespace core::adoption {

/// Replaces a file in one step.
struct WriteFile {
  std::string path;
  std::string bytes;
};
/// Removes a file, or a directory of ours with its contents.
struct RemovePath {
  std::string path;
};
struct MoveFolder {
  std::string from;
  std::string to;  // if it exists, a number is appended
};
/// Gives the new server the state of the snapshot.
struct SeedServer {};
/// Writes the record from which the agent learns that a task has exited.
struct RecordExit {
  world::TaskKey key;
  Exit exit;
};
/// Tells the agent's log collector to continue the log files of a container.
struct HandOverLogs {
  world::TaskKey key;
  std::string container;
  WallTime since;                 // Nomad has collected all output before this time
  std::optional<ProcessId> pipe;  // if set, the collector replaces this logmon as the reader of its pipe
};
/// Marks the allocation's namespace in /run/netns as this agent's, or ends that.
struct OwnNamespace {
  std::string alloc_id;
  bool is_owned = true;
};
/// Signals all tasks at once, and kills what is left of each after its timeout.
struct StopTasks {
  struct Task {
    world::TaskKey key;
    Selection processes;
    std::string signal;
    Duration timeout{};
  };
  std::vector<Task> tasks;
};
/// Kills helper processes, after they had time to write what they have buffered.
struct EndHelpers {
  std::string kind;
  std::vector<ProcessId> processes;
};
/// Removes the cgroups and the mount `private` that Nomad made for a stopped task.
struct ReleaseTask {
  world::TaskKey key;
};
/// Removes the record and cgroups of a stopped task that our agent has started.
struct ForgetOwnTask {
  world::TaskKey key;
};
/// Removes a network that our agent has made, and kills the container that holds it.
struct RemoveNetwork {
  std::string alloc_id;
  std::vector<world::RunProgram> plugins;  // argv[0] is a name in CNI_PATH
};

using Step = std::variant<WriteFile, RemovePath, MoveFolder, SeedServer, RecordExit, HandOverLogs, OwnNamespace,
                          StopTasks, EndHelpers, ReleaseTask, ForgetOwnTask, RemoveNetwork>;

}  // namespace core::adoption
