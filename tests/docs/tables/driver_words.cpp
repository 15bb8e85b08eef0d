// What the drivers' keys do, in a sentence each.
#include "tests/docs/tables/driver_words.hpp"

#include <algorithm>

namespace tests::docs {
namespace {

constexpr DriverWords plugin_words[] = {
    {"", "allow_caps", "The capabilities that tasks may have."},
    {"", "default_pid_mode", "`private`: tasks see only their own processes. `host`: all of the machine."},
    {"", "default_ipc_mode", "The same of shared memory and semaphores."},
    {"", "denied_host_uids", "Users that no task may run as: `0,1000-2000`."},
    {"", "denied_host_gids", "The same of groups."},
    {"", "denied_envvars", "Variables that tasks do not get. `*` stands for any text."},
    {"exec", "no_pivot_root", "Has no effect: the driver sees by itself what the machine can do."},
    {"raw_exec", "enabled", "Tasks of this driver are refused without it, but for `-dev`."},
    {"raw_exec", "no_cgroups", "Has no effect."},
    {"qemu", "image_paths", "Folders outside of the allocation that images may be in."},
    {"qemu", "args_allowlist", "The only options that tasks may give to qemu. Without it: any."},
    {"qemu", "emulators_allowlist", "The only processors that may be emulated: `x86_64`. Without it: any."},
    {"docker", "endpoint", "Docker's address. Default: `DOCKER_HOST` of the agent, or Docker's usual socket."},
    {"docker", "extra_labels", "Further labels for containers: `job_name`, `task*`, ..."},
    {"docker", "logging", "How Docker keeps a container's output. Default: `json-file`, two files of 2 MB."},
    {"docker", "allow_privileged", "Containers may be privileged, and use the machine's namespaces."},
    {"docker", "nvidia_runtime", "The name of the runtime for GPUs."},
    {"docker", "allow_runtimes", "The runtimes that tasks may ask for. Default: `runc`, `nvidia`."},
    {"docker", "infra_image", "The image of the container that holds a group's network."},
    {"docker", "infra_image_pull_timeout", "How long that image may take to be pulled."},
    {"docker", "image_pull_timeout", "How long a task's image may take to be pulled."},
    {"docker", "container_exists_attempts", "How often a container is created again whose name was taken."},
    {"docker", "oom_score_adj", "Has no effect: the task's own counts."},
    {"docker", "pull_activity_timeout", "A pull that tells no progress for so long is given up. At least 1m."},
    {"docker", "pids_limit", "How many processes a container may have. 0: any number."},
    {"docker", "disable_log_collection", "`nomad alloc logs` stays empty; Docker keeps the output."},
    {"docker", "windows_allow_insecure_container_admin", "Has no effect: Windows only."},
    {"docker", "auth.config", "A file as `docker login` writes it."},
    {"docker", "auth.helper", "Whom to ask for passwords: `ecr-login` runs `docker-credential-ecr-login`."},
    {"docker", "tls.cert", "Not supported: the driver says so and runs nothing."},
    {"docker", "tls.key", "The same."},
    {"docker", "tls.ca", "The same."},
    {"docker", "gc.image", "Images that the driver pulled are removed when no task uses them."},
    {"docker", "gc.image_delay", "How long after its last use an image is removed."},
    {"docker", "gc.container", "Containers are removed when their task has ended."},
    {"docker", "gc.dangling_containers.enabled", "Containers that belong to no allocation any more are removed."},
    {"docker", "gc.dangling_containers.dry_run", "They are only named in the log."},
    {"docker", "gc.dangling_containers.period", "How often they are looked for."},
    {"docker", "gc.dangling_containers.creation_grace", "Younger ones are left alone."},
    {"docker", "volumes.enabled", "Tasks may mount folders of the machine."},
    {"docker", "volumes.selinuxlabel", "The SELinux label of what is mounted: `z` or `Z`."},
    {"docker", "allowed_modes.pid", "Values of `pid_mode` that tasks may use without `allow_privileged`."},
    {"docker", "allowed_modes.ipc", "The same of `ipc_mode`."},
    {"docker", "allowed_modes.userns", "The same of `userns_mode`."},
    {"docker", "allowed_modes.uts", "The same of `uts_mode`."},
};

constexpr DriverWords task_words[] = {
    {"", "command", "The program."},
    {"", "args", "Its arguments."},
    {"", "work_dir", "The folder in which it runs."},
    {"", "pid_mode", "`host`: the task sees all processes of the machine."},
    {"", "ipc_mode", "`host`: it shares memory and semaphores with the machine."},
    {"", "cap_add", "Capabilities beside the usual ones."},
    {"", "cap_drop", "Capabilities that it does without; `all` drops the usual ones."},
    {"", "oom_score_adj", "How soon the kernel ends it when memory runs out: from -1000 (last) to 1000."},
    {"raw_exec", "denied_envvars", "Variables that the task does not get. `*` stands for any text."},
    {"", "port_map", "Ports inside by the labels of the group's ports."},
    {"java", "class", "The class to run."},
    {"java", "class_path", "Where classes are."},
    {"java", "jar_path", "The jar to run, in place of a class."},
    {"java", "jvm_options", "Options of the virtual machine: `-Xmx512m`."},
    {"qemu", "image_path", "The disk image, in the allocation or a folder of `image_paths`."},
    {"qemu", "emulator", "The processor: `x86_64`."},
    {"qemu", "machine_type", "The kind of machine: `pc`."},
    {"qemu", "drive_interface", "How the disk is connected: `ide`, `virtio`, ..."},
    {"qemu", "accelerator", "`tcg`, or `kvm` where the machine has it."},
    {"qemu", "graceful_shutdown", "When the task is stopped, the guest is told to shut down."},
    {"qemu", "guest_agent", "Connects the guest's agent."},
    {"docker", "image", "The image: `redis:7`. Required."},
    {"docker", "advertise_ipv6_address", "Has no effect."},
    {"docker", "args", "Arguments of the command, or of the image's entrypoint."},
    {"docker", "auth.username", "For the registry."},
    {"docker", "auth.password", "For the registry."},
    {"docker", "auth.email", "For the registry."},
    {"docker", "auth.server_address", "The registry that they are for."},
    {"docker", "auth_soft_fail", "Pulls without a password when none can be found."},
    {"docker", "command", "In place of the image's command."},
    {"docker", "container_exists_attempts", "As the plugin's; 0: what that says."},
    {"docker", "dns_search_domains", "For names without a dot."},
    {"docker", "dns_options", "Options of the resolver."},
    {"docker", "dns_servers", "In place of the machine's."},
    {"docker", "entrypoint", "In place of the image's."},
    {"docker", "extra_hosts", "Lines for `/etc/hosts`: `name:address`."},
    {"docker", "force_pull", "Pulls the image even if it is there."},
    {"docker", "healthchecks.disable", "Switches the image's own health check off."},
    {"docker", "hostname", "The container's name for itself."},
    {"docker", "init", "Runs a small init process first."},
    {"docker", "interactive", "Keeps the standard input open."},
    {"docker", "ipv4_address", "A fixed address in a network of the user's."},
    {"docker", "ipv6_address", "The same."},
    {"docker", "labels", "Labels of the container."},
    {"docker", "load", "An archive with the image, in the task's folder `local`."},
    {"docker", "logging.type", "In place of the plugin's `logging`: `syslog`, `journald`, ..."},
    {"docker", "logging.driver", "An older name of `type`."},
    {"docker", "logging.config", "Its options."},
    {"docker", "mac_address", "A fixed one."},
    {"docker", "network_aliases", "Further names in a network of the user's."},
    {"docker", "network_mode", "`bridge`, `host`, `none`, or the name of a network of Docker's."},
    {"docker", "ports", "Labels of the group's ports that lead into the container."},
    {"docker", "image_pull_timeout", "In place of the plugin's."},
    {"docker", "tty", "Gives it a terminal."},
    {"docker", "cgroupns", "`host` or `private`."},
    {"docker", "cpuset_cpus", "Has no effect: use `cores` in `resources`."},
    {"docker", "cpu_hard_limit", "It never gets more than its share of the processor, even if that is idle."},
    {"docker", "cpu_cfs_period", "How often that is counted anew, in microseconds."},
    {"docker", "devices", "Devices of the machine: `host_path`, `container_path`, `cgroup_permissions`."},
    {"docker", "group_add", "Further groups of its user."},
    {"docker", "isolation", "Refused: Windows only."},
    {"docker", "memory_hard_limit", "MB that it may use at most; `memory` is then what is kept for it."},
    {"docker", "mount", "A volume, folder or tmpfs to mount; may be repeated."},
    {"docker", "mounts", "The same, as a list."},
    {"docker", "runtime", "One of the plugin's `allow_runtimes`."},
    {"docker", "pids_limit", "How many processes it may have."},
    {"docker", "privileged", "Gives it the machine; only with the plugin's `allow_privileged`."},
    {"docker", "readonly_rootfs", "It cannot write to its root."},
    {"docker", "security_opt", "Options for seccomp, AppArmor and SELinux."},
    {"docker", "shm_size", "The size of `/dev/shm` in bytes."},
    {"docker", "storage_opt", "Options of Docker's storage driver."},
    {"docker", "sysctl", "Settings of the kernel for it."},
    {"docker", "ulimit", "Limits: `nofile = \"2048:4096\"`."},
    {"docker", "uts_mode", "`host`: it has the machine's host name."},
    {"docker", "userns_mode", "`host`: its root is the machine's, where Docker maps users."},
    {"docker", "volumes", "Folders to mount: `from:to:ro`. Those outside of the allocation need `volumes.enabled`."},
    {"docker", "volume_driver", "Who makes the volumes that `volumes` names."},
};

std::string_view find(std::span<const DriverWords> rows, std::string_view driver, std::string_view key) {
  for (const std::string_view of : {driver, std::string_view{}}) {
    const auto found =
        std::ranges::find_if(rows, [&](const DriverWords& row) { return row.driver == of && row.key == key; });
    if (found != rows.end()) return found->words;
  }
  return "";
}

}  // namespace

std::string_view words_of_setting(std::string_view driver, std::string_view key) {
  return find(plugin_words, driver, key);
}
std::string_view words_of_task_key(std::string_view driver, std::string_view key) {
  return find(task_words, driver, key);
}

}  // namespace tests::docs
