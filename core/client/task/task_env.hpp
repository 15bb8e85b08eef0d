// The environment of a task and what `${...}` stands for in its configuration (client-internals.md §10,
// jobspec.md §7).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <boost/json/value.hpp>

#include "core/drivers/driver.hpp"
#include "core/model/allocation.hpp"
#include "core/model/node.hpp"

namespace core::client {

/// Where things are said from. All must outlive the call only.
struct TaskPlace {
  const model::Allocation& alloc;  // with its job
  const model::TaskGroup& group;
  const model::Task& task;
  const model::Node& node;
  std::string_view region;
  std::string_view alloc_dir;  // of all allocations
  drivers::Files files = drivers::Files::host;
  const std::map<std::string, std::string>* host_env = nullptr;  // of the agent, for tasks that see the host
  std::string_view cgroup_parent = "nomad.slice";
};

/// What all `${...}` of one task may add up to. The kernel takes 2 MiB of arguments and environment by default.
inline constexpr std::size_t max_expansion_bytes = std::size_t{4} << 20;

class TaskEnv {
 public:
  explicit TaskEnv(const TaskPlace& place);

  /// `text` with `${NAME}`, `${env["NAME"]}`, `${attr.x}`, `${meta.x}` and `${node.x}` replaced. What is not known
  /// stays as written.
  std::string interpolate(std::string_view text) const;
  /// For what is filled in again and again while the task runs: each call has a small limit of its own.
  std::string interpolate_alone(std::string_view text) const;
  /// All texts in it, names of keys included.
  boost::json::value interpolate(const boost::json::value& value) const;
  /// Whether references were left as written because their values passed max_expansion_bytes. The task must not start.
  bool has_overflowed() const { return expanded_ > max_expansion_bytes; }

  /// What templates and drivers add: it takes the place of what is there.
  void set(std::string name, std::string value) { variables_[std::move(name)] = std::move(value); }
  const std::map<std::string, std::string>& variables() const { return variables_; }
  /// With what `${...}` knows of the node beside: "attr.cpu.arch", "meta.rack", "node.unique.name".
  std::map<std::string, std::string> all() const;

 private:
  void add_place(const TaskPlace& place);
  void add_limits(const TaskPlace& place);
  void add_group_ports(const model::Allocation& alloc);
  void add_task_ports(const TaskPlace& place);
  void add_meta(const TaskPlace& place);
  void clean_names();
  const std::string* find(std::string_view reference) const;

  std::map<std::string, std::string> variables_;
  std::map<std::string, std::string> node_values_;  // "attr.cpu.arch", "node.unique.id", ...
  mutable std::size_t expanded_ = 0;                // by all calls together
};

/// Where a path of the job file lies within the allocation's folder ("web/local/x", "alloc/data"), as Nomad finds it: a
/// relative one starts in the task's folder, and one that leads out of the allocation is taken to start there, too.
/// Nothing when it leads out all the same; a source is never moved.
std::optional<std::string> path_in_alloc(const TaskPlace& place, std::string_view written, bool is_source);

/// The same for many paths of one task: the environment is made once.
class TaskPaths {
 public:
  explicit TaskPaths(const TaskPlace& place);
  std::optional<std::string> in_alloc(std::string_view written, bool is_source) const;

 private:
  TaskEnv env_;  // the folders' names in it mean the host's, whatever the task itself sees
  std::string task_;
  std::string root_;
};

}  // namespace core::client
