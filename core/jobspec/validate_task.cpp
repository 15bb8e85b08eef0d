// Tasks: resources, logs, templates, artifacts, lifecycle.
#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/describe/text.hpp"
#include "core/jobspec/checks.hpp"

namespace core::jobspec::checks {
namespace {

constexpr std::int32_t least_memory_mb = 10;

constexpr std::int32_t no_memory_limit = -1;

// True for a path that leads out of the allocation's folder, when it is relative to a folder `depth` levels below: a
// task's folder is one, with the shared `alloc` beside it.
bool escapes(std::string_view path, int depth = 1) {
  while (!path.empty()) {
    const auto end = std::min(path.find('/'), path.size());
    const std::string_view part = path.substr(0, end);
    path.remove_prefix(std::min(end + 1, path.size()));
    if (part == "..")
      --depth;
    else if (!part.empty() && part != ".")
      ++depth;
    if (depth < 0) return true;
  }
  return false;
}

void check_numa(const model::Resources& resources, Errors& out) {
  if (!resources.numa) return;
  const std::string& affinity = resources.numa->affinity;
  if (affinity != "none" && affinity != "prefer" && affinity != "require")
    out.emplace_back("numa affinity must be one of none, prefer, or require");
  for (const std::string& device : resources.numa->devices)
    if (std::ranges::none_of(resources.devices, [&](const auto& asked) { return asked.name == device; }))
      out.push_back(fmt::format("numa device \"{}\" not requested as task resource", device));
}

void check_device(const model::RequestedDevice& device, Errors& out) {
  if (device.name.empty())
    out.emplace_back("device name must be given as one of the following: type, vendor/type, or vendor/type/name");
  constraints(device.constraints, false, out);
  for (std::size_t i = 0; i < device.constraints.size(); ++i)
    if (const std::string& operand = device.constraints[i].operand;
        operand == "distinct_hosts" || operand == "distinct_property")
      out.push_back(fmt::format("Constraint {} validation failed: using unsupported operand \"{}\"", i + 1, operand));
  affinities(device.affinities, out);
}

void check_resources(const model::Resources& resources, Errors& out) {
  if (resources.cores > 0 && resources.cpu > 0)
    out.emplace_back("Task can only ask for 'cpu' or 'cores' resource, not both.");
  if (resources.cores < 0) out.push_back(fmt::format("minimum cores value is 0; got {}", resources.cores));
  if (resources.cpu < 1 && resources.cores == 0)
    out.push_back(fmt::format("minimum CPU value is 1; got {}", resources.cpu));
  if (resources.memory_mb < least_memory_mb)
    out.push_back(fmt::format("minimum MemoryMB value is {}; got {}", least_memory_mb, resources.memory_mb));
  if (resources.memory_max_mb != 0 && resources.memory_max_mb != no_memory_limit &&
      resources.memory_max_mb < resources.memory_mb)
    out.push_back(fmt::format("MemoryMaxMB value ({}) should be larger than MemoryMB value ({})",
                              resources.memory_max_mb, resources.memory_mb));
  if (resources.secrets_mb < 0 || resources.secrets_mb > resources.memory_mb)
    out.push_back(fmt::format("SecretsMB value ({}) must be between 0 and the MemoryMB value ({})",
                              resources.secrets_mb, resources.memory_mb));
  check_numa(resources, out);
  for (std::size_t i = 0; i < resources.devices.size(); ++i) {
    Errors inner;
    check_device(resources.devices[i], inner);
    nest(out, fmt::format("device {}", i + 1), inner);
  }
}

void check_logs(const model::LogConfig& logs, const model::TaskGroup& group, Errors& out) {
  if (logs.max_files < 1) out.push_back(fmt::format("minimum number of files is 1; got {}", logs.max_files));
  if (logs.max_file_size_mb < 1) out.push_back(fmt::format("minimum file size is 1MB; got {}", logs.max_file_size_mb));
  if (logs.disabled || !group.ephemeral_disk) return;
  const std::int64_t used = std::int64_t{logs.max_files} * logs.max_file_size_mb;
  if (group.ephemeral_disk->size_mb <= used)
    out.push_back(fmt::format("log storage ({} MB) must be less than requested disk capacity ({} MB)", used,
                              group.ephemeral_disk->size_mb));
}

void check_template(const model::Template& written, Errors& out) {
  if (written.source_path.empty() && written.embedded_tmpl.empty())
    out.emplace_back("Must specify a source path or have an embedded template");
  if (written.dest_path.empty())
    out.emplace_back("Must specify a destination for the template");
  else if (escapes(written.dest_path))
    out.emplace_back("destination escapes allocation directory");
  const std::string& mode = written.change_mode;
  if (mode == "signal") {
    if (written.change_signal.empty()) out.emplace_back("Must specify signal value when change mode is signal");
    if (written.envvars) out.emplace_back("cannot use signals with env var templates");
  } else if (mode == "script") {
    if (!written.change_script)
      out.emplace_back("must specify change script configuration value when change mode is script");
    else if (written.change_script->command.empty())
      out.emplace_back("must specify script path value when change mode is script");
    if (written.envvars) out.emplace_back("cannot use script with env var templates");
  } else if (mode != "noop" && mode != "restart") {
    out.emplace_back("Must specify change mode of noop, restart, signal or script; got \"" + mode + "\"");
  }
  if (written.splay < Duration{}) out.emplace_back("Must specify positive splay value");
  if (!RE2::FullMatch(written.perms, "0*[0-7]{1,4}"))
    out.push_back(fmt::format("Failed to parse \"{}\" as octal", written.perms));
  if (written.wait && written.wait->min && written.wait->max && *written.wait->min > *written.wait->max)
    out.emplace_back("wait min is greater than wait max");
}

void check_rolling_restart(const model::Template& written, const model::Job& job, Errors& out) {
  if (written.max_parallel < 0)
    out.push_back(fmt::format("max_parallel must not be negative; got {}", written.max_parallel));
  if (written.max_parallel <= 0) return;
  if (written.change_mode != "restart")
    out.push_back(fmt::format("max_parallel requires change_mode \"restart\"; got \"{}\"", written.change_mode));
  if (written.once) out.emplace_back("max_parallel cannot be used with once, which never restarts the task");
  if (job.runs_to_completion()) out.emplace_back("max_parallel requires a service or system job");
}

void check_artifact(const model::Artifact& artifact, Errors& out) {
  static constexpr std::string_view modes[] = {"any", "file", "dir"};
  if (artifact.getter_source.empty()) out.emplace_back("source must be specified");
  if (std::ranges::find(modes, artifact.getter_mode) == std::end(modes))
    out.push_back(fmt::format("invalid artifact mode \"{}\"; must be one of: any, file, dir", artifact.getter_mode));
  if (escapes(artifact.relative_dest)) out.emplace_back("destination escapes allocation directory");
  const auto checksum = artifact.getter_options.find("checksum");
  if (checksum == artifact.getter_options.end() || checksum->second.contains("${")) return;
  if (!RE2::FullMatch(checksum->second,
                      "(md5:[0-9a-fA-F]{32}|sha1:[0-9a-fA-F]{40}|sha256:[0-9a-fA-F]{64}|"
                      "sha512:[0-9a-fA-F]{128}|file:.+)"))
    out.push_back(fmt::format("invalid checksum: \"{}\"", checksum->second));
}

void check_vault(const model::Vault& vault, Errors& out) {
  static constexpr std::string_view modes[] = {"noop", "restart", "signal"};
  if (std::ranges::find(modes, vault.change_mode) == std::end(modes))
    out.push_back(fmt::format("Unknown change mode \"{}\"", vault.change_mode));
  else if (vault.change_mode == "signal" && vault.change_signal.empty())
    out.emplace_back("Signal must be specified when using change mode \"signal\"");
}

void check_mounts(const model::Task& task, const model::TaskGroup& group, Errors& out) {
  static constexpr std::string_view modes[] = {"private", "host-to-task", "bidirectional"};
  for (std::size_t i = 0; i < task.volume_mounts.size(); ++i) {
    const model::VolumeMount& mount = task.volume_mounts[i];
    if (mount.volume.empty())
      out.push_back(fmt::format("Volume Mount ({}) references an empty volume", i));
    else if (!group.volumes.contains(mount.volume))
      out.push_back(fmt::format("Volume Mount ({}) references undefined volume {}", i, mount.volume));
    if (std::ranges::find(modes, mount.propagation_mode) == std::end(modes))
      out.push_back(
          fmt::format("Volume Mount ({}) has an invalid propagation mode: \"{}\"", i, mount.propagation_mode));
    if (!mount.selinux_label.empty() && mount.selinux_label != "z" && mount.selinux_label != "Z")
      out.push_back(fmt::format("Volume Mount ({}) has an invalid SELinux label: \"{}\"", i, mount.selinux_label));
  }
}

void check_name(const model::Task& task, Errors& out) {
  if (task.name.empty()) out.emplace_back("Missing task name");
  if (task.name == "alloc") out.emplace_back("Task cannot be named \"alloc\"");
  if (task.name.find_first_of("/\\") != std::string::npos) out.emplace_back("Task name cannot include slashes");
  if (has_null(task.name)) out.emplace_back("Task name cannot include null characters");
  if (task.driver.empty()) out.emplace_back("Missing task driver");
}

void check_kill_timeout(const model::Task& task, const model::TaskGroup& group, const model::Job& job, Errors& out) {
  if (!task.kill_timeout) return;
  if (*task.kill_timeout < Duration{}) out.emplace_back("KillTimeout must be a positive value");
  const Duration deadline = group.update ? group.update->progress_deadline : Duration{};
  if (job.is_service() && deadline > Duration{} && *task.kill_timeout > deadline)
    out.push_back(fmt::format("KillTimeout ({}) longer than the group's ProgressDeadline ({})",
                              describe::duration_text(*task.kill_timeout), describe::duration_text(deadline)));
}

void check_templates(const model::Task& task, const model::Job& job, Errors& out) {
  std::map<std::string, std::size_t> destinations;
  for (std::size_t i = 0; i < task.templates.size(); ++i) {
    Errors inner;
    check_template(task.templates[i], inner);
    check_rolling_restart(task.templates[i], job, inner);
    nest(out, fmt::format("Template {}", i + 1), inner);
    const auto [other, fresh] = destinations.emplace(task.templates[i].dest_path, i + 1);
    if (!fresh) out.push_back(fmt::format("Template {} has same destination as {}", i + 1, other->second));
  }
}

}  // namespace

void task(const model::Task& task, const model::TaskGroup& group, const model::Job& job, Errors& out) {
  check_name(task, out);
  check_kill_timeout(task, group, job, out);
  if (task.shutdown_delay < Duration{}) out.emplace_back("ShutdownDelay must be a positive value");
  if (task.resources)
    check_resources(*task.resources, out);
  else
    out.emplace_back("Missing task resources");
  if (task.log_config)
    check_logs(*task.log_config, group, out);
  else
    out.emplace_back("Missing Log Config");
  constraints(task.constraints, true, out);
  if (!job.is_system())
    affinities(task.affinities, out);
  else if (!task.affinities.empty())
    out.emplace_back("System jobs may not have an affinity block");
  // How often a task may restart is not held against its interval, as the group's policy is.
  if (task.restart_policy) restart_mode(*task.restart_policy, out);
  check_templates(task, job, out);
  for (std::size_t i = 0; i < task.artifacts.size(); ++i) {
    Errors inner;
    check_artifact(task.artifacts[i], inner);
    nest(out, fmt::format("Artifact {}", i + 1), inner);
  }
  if (task.vault) {
    Errors inner;
    check_vault(*task.vault, inner);
    nest(out, "Vault", inner);
  }
  if (task.dispatch_payload) {
    if (task.dispatch_payload->file.empty()) out.emplace_back("Dispatch payload file must be given");
    if (escapes(task.dispatch_payload->file, 2)) out.emplace_back("destination escapes allocation directory");
  }
  if (task.lifecycle) {
    static constexpr std::string_view hooks[] = {"prestart", "poststart", "poststop"};
    if (task.lifecycle->hook.empty())
      out.emplace_back("no lifecycle hook provided");
    else if (std::ranges::find(hooks, task.lifecycle->hook) == std::end(hooks))
      out.push_back(fmt::format("invalid hook: {}", task.lifecycle->hook));
  }
  check_mounts(task, group, out);
  workload(task, out);
}

}  // namespace core::jobspec::checks
