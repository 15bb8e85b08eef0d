// Builds the environment of a task or group and interpolates `${...}` (docs/jobs/environment.md). The result depends
// only on the TaskPlace, so all callers see the same values.
//
// Variable sources, from lowest to highest precedence:
//   the agent's environment (not in containers); NOMAD_*; steps (tokens); `meta`; the `env` block; templates.
// `meta` and `env` are interpolated with the earlier sources. A group has no task directories, limits or `env` block.
// Secrets are not variables. As in Nomad, `${secret.NAME.KEY}` is not replaced in `meta`, in paths or for a group.
#pragma once

#include <cstdint>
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

/// Values that the preparation steps add to a task's environment.
struct AddedVariables {
  Variables provided;    // the job's `meta` and `env` can read and replace these
  Variables overriding;  // set by templates
  Variables secrets{};   // by "secret.NAME.KEY"
};

/// The allocation, node and other context of a task, or of its group (see group_place()). It holds references, so do
/// not store it.
struct TaskPlace {
  const model::Allocation& alloc;  // includes the job
  const model::TaskGroup& group;
  const model::Task& task;
  const model::Node& node;
  std::string_view region;
  std::string_view alloc_dir;  // the parent of all allocation directories
  drivers::Files files = drivers::Files::host;
  const std::map<std::string, std::string>* host_env = nullptr;  // the agent's environment, for non-container tasks
  std::string_view cgroup_parent = "nomad.slice";
  const AddedVariables* added = nullptr;
  /// Values that the current run started with. They replace `added` until a restarted agent has rebuilt it. Secrets are
  /// keyed by their reference, including the braces.
  const Variables* remembered = nullptr;
  const world::TaskHandle* handle = nullptr;  // set while the task runs
  bool has_network_namespace = false;         // the client has created one for the group
  const drivers::Rows* rows = nullptr;        // null: only the built-in drivers exist
  std::string_view mounts_dir{};              // see drivers::Files::unveil
  std::optional<std::int32_t> dynamic_user{};

  bool is_group() const { return task.name.empty(); }
  /// Returns the driver of any task of the group, or null if the client has no such driver.
  const drivers::Row* driver_of(const model::Task& one) const {
    return rows == nullptr ? drivers::find_row(one.driver) : rows->find(one.driver);
  }
};

/// Returns the context of the task's group, in which `task` is an empty task.
TaskPlace group_place(const TaskPlace& of_task);

/// Total size limit for a task's `${...}` expansions. By default the kernel accepts 2 MiB of arguments and environment.
inline constexpr std::size_t max_expansion_bytes = std::size_t{4} << 20;

class TaskEnv {
 public:
  explicit TaskEnv(const TaskPlace& place);

  /// Replaces `${NAME}`, `${env["NAME"]}`, `${attr.x}`, `${meta.x}`, `${node.x}` and `${secret.x.y}` in `text`. Unknown
  /// references are left unchanged.
  std::string interpolate(std::string_view text) const { return fill(text, Secrets::replaced); }
  std::vector<std::string> interpolate_each(std::vector<std::string> texts) const;
  /// Like interpolate(), but with a small per-call size limit. Use it for paths, which are interpolated repeatedly.
  std::string interpolate_alone(std::string_view text) const;
  /// Interpolates all strings in `value`, including object keys.
  boost::json::value interpolate(const boost::json::value& value) const;
  /// The same for a task's `config`, in which `$${` also means a literal `${`, and `%%{` a literal `%{`. Nomad has
  /// these escapes only there, because it reads `config` as HCL a second time.
  boost::json::value interpolate_config(const boost::json::value& config) const;
  /// True if references were left unexpanded because max_expansion_bytes was exceeded. The task must not start.
  bool has_overflowed() const { return expanded_ > max_expansion_bytes; }

  /// Adds to AddedVariables::provided and interpolates `meta` and `env` again. `place` must be the one passed to the
  /// constructor.
  void provide(const TaskPlace& place, const Variables& more);
  /// Replaces AddedVariables::secrets and rebuilds the environment, as provide() does.
  void set_secrets(const TaskPlace& place, Variables secrets);
  /// Returns the value of a reference such as "${secret.db.password}", or null if it is unknown.
  const std::string* secret(std::string_view reference) const;
  /// Returns a copy that does not expand secrets or `env` variables derived from secrets.
  TaskEnv without_secrets() const;
  /// True if the environment has secrets or variables derived from secrets.
  bool has_secrets() const { return !added_.secrets.empty() || !secret_variables_.empty(); }
  /// Adds to AddedVariables::overriding.
  void set(std::string name, std::string value);
  const AddedVariables& added() const { return added_; }
  const std::map<std::string, std::string>& variables() const { return variables_; }
  /// Returns the variables plus the node values, such as "attr.cpu.arch", "meta.rack" and "node.unique.name".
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
  mutable std::size_t expanded_ = 0;                // total bytes expanded by all calls
};

/// Converts a path from the job to a path relative to the allocation directory ("web/local/x", "alloc/data"), as Nomad
/// does. Relative paths start in the task directory. A path outside the allocation directory is joined to the task
/// directory, unless `is_source` is true. Returns nullopt if the result is still outside. For a task with its own root
/// filesystem, TASK/alloc resolves to the shared directory that is mounted there.
std::optional<std::string> path_in_alloc(const TaskPlace& place, std::string_view written, bool is_source);

/// Like path_in_alloc() for many paths of one task, but builds the environment only once.
class TaskPaths {
 public:
  explicit TaskPaths(const TaskPlace& place);
  std::optional<std::string> in_alloc(std::string_view written, bool is_source) const;

 private:
  TaskEnv env_;  // its directory variables are always host paths
  std::string task_;
  std::string root_;
  bool has_own_root_;
};

}  // namespace core::client
