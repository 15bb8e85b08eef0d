// The environment of a task or a group, and what `${...}` stands for in its part of the job (docs/jobs/
// environment.md). It is a function of a TaskPlace, so all who read it get the same.
//
// Of two variables with one name, the later in this list counts:
//   the agent's own (not in containers); NOMAD_*; what steps provide (tokens); `meta`; the `env` block; templates.
// `meta` and `env` are interpolated with what comes before them. A group has no task folders, limits or `env` block.
// Secrets are no variables. As in Nomad, `${secret.NAME.KEY}` is not replaced in `meta`, in paths or for a group.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/value.hpp>

#include "core/drivers/driver.hpp"
#include "core/model/allocation.hpp"
#include "core/model/node.hpp"

namespace core::client {

using Variables = std::map<std::string, std::string>;

/// What the steps of a task's start have added to its environment.
struct AddedVariables {
  Variables provided;    // the job's `meta` and `env` can read and replace these
  Variables overriding;  // of templates
  Variables secrets{};   // by "secret.NAME.KEY"
};

/// A task, or its group (group_place), with all that is around it. It holds references: do not keep it.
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
  const AddedVariables* added = nullptr;
  /// Values that its run was started with. They stand in for `added` while a restarted agent does not have that yet.
  /// A secret is named by its reference, with the braces.
  const Variables* remembered = nullptr;
  const world::TaskHandle* handle = nullptr;  // while it runs

  bool is_group() const { return task.name.empty(); }
};

/// The place of the task's group: its `task` is an empty one.
TaskPlace group_place(const TaskPlace& of_task);

/// What all `${...}` of one task may add up to. The kernel takes 2 MiB of arguments and environment by default.
inline constexpr std::size_t max_expansion_bytes = std::size_t{4} << 20;

class TaskEnv {
 public:
  explicit TaskEnv(const TaskPlace& place);

  /// `text` with `${NAME}`, `${env["NAME"]}`, `${attr.x}`, `${meta.x}`, `${node.x}` and `${secret.x.y}` replaced. What
  /// is not known stays as written.
  std::string interpolate(std::string_view text) const { return fill(text, Secrets::replaced); }
  std::vector<std::string> interpolate_each(std::vector<std::string> texts) const;
  /// For paths, which are filled in again and again while the task runs: each call has a small limit of its own.
  std::string interpolate_alone(std::string_view text) const;
  /// All texts in it, names of keys included.
  boost::json::value interpolate(const boost::json::value& value) const;
  /// Whether references were left as written because their values passed max_expansion_bytes. The task must not start.
  bool has_overflowed() const { return expanded_ > max_expansion_bytes; }

  /// Adds to AddedVariables::provided, and interpolates `meta` and `env` again. `place` is the one that it was made of.
  void provide(const TaskPlace& place, const Variables& more);
  /// The same for AddedVariables::secrets, which it replaces.
  void set_secrets(const TaskPlace& place, Variables secrets);
  /// The value of a reference such as "${secret.db.password}"; null: there is none.
  const std::string* secret(std::string_view reference) const;
  /// A copy in which references to secrets stay as written, and so do those to variables that `env` sets from secrets.
  TaskEnv without_secrets() const;
  /// Whether without_secrets() has anything to leave out.
  bool has_secrets() const { return !added_.secrets.empty() || !secret_variables_.empty(); }
  /// Adds to AddedVariables::overriding.
  void set(std::string name, std::string value);
  const AddedVariables& added() const { return added_; }
  const std::map<std::string, std::string>& variables() const { return variables_; }
  /// With what `${...}` knows of the node beside: "attr.cpu.arch", "meta.rack", "node.unique.name".
  std::map<std::string, std::string> all() const;

 private:
  enum class Secrets { replaced, left };

  std::string fill(std::string_view text, Secrets secrets) const;
  void add_remembered(const Variables& remembered);
  void add_place(const TaskPlace& place);
  void add_folders(const TaskPlace& place);
  void add_limits(const TaskPlace& place);
  void add_group_ports(const model::Allocation& alloc);
  void add_task_ports(const TaskPlace& place);
  void add_meta(const TaskPlace& place);
  void add_env_block(const model::Task& task);
  void clean_names();
  const std::string* find(std::string_view reference, Secrets secrets) const;

  AddedVariables added_;
  std::map<std::string, std::string> variables_;
  std::vector<std::string> secret_variables_;       // names in `env` whose values refer to a secret
  std::map<std::string, std::string> node_values_;  // "attr.cpu.arch", "node.unique.id", ...
  mutable std::size_t expanded_ = 0;                // by all calls together
};

/// Where a path of the job file lies within the allocation's folder ("web/local/x", "alloc/data"), as Nomad finds it: a
/// relative one starts in the task's folder, and one that leads out of the allocation is taken to start there, too.
/// Nothing when it leads out all the same; a source is never moved. A task with a root of its own has the shared folder
/// mounted over TASK/alloc, so a path below that means the shared folder.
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
  bool has_own_root_;
};

}  // namespace core::client
