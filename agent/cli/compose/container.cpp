// Translates the keys of a service that describe its container.
#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <re2/re2.h>

#include "agent/cli/compose/draft.hpp"
#include "core/base/text.hpp"
#include "core/describe/text.hpp"

namespace agent::cli::compose {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t default_memory_mb = 128;
constexpr std::int64_t unlimited_memory_mb = std::int64_t{1} << 20;

enum class Form : std::uint8_t { text, flag, integer, bytes, list, map };
struct DockerOption {
  const char *key, *name;
  Form form;
  const char* warning = nullptr;
};
constexpr std::array<DockerOption, 26> docker_options{{
    {"working_dir", "work_dir", Form::text},
    {"hostname", "hostname", Form::text},
    {"init", "init", Form::flag},
    {"tty", "tty", Form::flag},
    {"stdin_open", "interactive", Form::flag},
    {"read_only", "readonly_rootfs", Form::flag},
    {"shm_size", "shm_size", Form::bytes},
    {"pids_limit", "pids_limit", Form::integer},
    {"oom_score_adj", "oom_score_adj", Form::integer},
    {"mac_address", "mac_address", Form::text},
    {"privileged", "privileged", Form::flag, "needs allow_privileged in the clients' docker plugin"},
    {"runtime", "runtime", Form::text, "must be in allow_runtimes of the clients' docker plugin"},
    {"cap_add", "cap_add", Form::list,
     "must be in allow_caps of the clients' docker plugin, if Docker does not grant it anyway"},
    {"cap_drop", "cap_drop", Form::list},
    {"security_opt", "security_opt", Form::list},
    {"group_add", "group_add", Form::list},
    {"dns", "dns_servers", Form::list,
     "keeps the container from finding other services by name. Remove it if it calls any"},
    {"dns_search", "dns_search_domains", Form::list},
    {"dns_opt", "dns_options", Form::list},
    {"ipc", "ipc_mode", Form::text},
    {"pid", "pid_mode", Form::text},
    {"uts", "uts_mode", Form::text},
    {"userns_mode", "userns_mode", Form::text},
    {"cgroup", "cgroupns", Form::text},
    {"labels", "labels", Form::map},
    {"sysctls", "sysctl", Form::map},
}};

Variables expressions_by_key(Draft& draft, const Node& map) {
  Variables out;
  for (const Node& entry : draft.project.each(map))
    out[entry.key] = sounds_secret(entry.key) && entry ? draft.hidden(entry.key, entry.text) : draft.expression(entry);
  return out;
}

void translate_option(Draft& draft, const DockerOption& option) {
  Project& project = draft.project;
  const Node& node = draft.get(option.key);
  if (!node || (option.form == Form::flag && !project.flag(node))) return;
  if (node.text.starts_with("service:") || node.text.starts_with("container:"))
    return project.error(
        node, node.key + " of another container cannot be translated. Remove it, and put both tasks into one group");
  if (option.warning != nullptr) project.warn(node, fmt::format("{} {}", node.key, option.warning));
  if (option.form == Form::map) return draft.config.set_map(option.name, expressions_by_key(draft, node));
  if (option.form == Form::list) draft.config.set(option.name, list_of(draft.expressions(node)));
  if (option.form == Form::text) draft.config.set(option.name, draft.expression(node));
  if (option.form == Form::flag) draft.config.set(option.name, "true");
  if (option.form == Form::bytes) draft.config.set(option.name, project.bytes(node).value_or(0));
  if (option.form == Form::integer) draft.config.set(option.name, project.integer(node).value_or(0));
}

void translate_image(Draft& draft, const Options& options) {
  Project& project = draft.project;
  const std::string& name = draft.service.key;
  const Node& build = project.skip(draft.service, "build");
  const std::string advice =
      fmt::format("Push the image to a registry, and name it in image or with -image {}=IMAGE", name);
  const std::string written = project.text(draft.service, "image");
  for (const std::string& given : options.images)
    if (given.starts_with(name + '=')) draft.image = given.substr(name.size() + 1);
  if (draft.image.empty() && written.empty())
    project.error(build ? build : draft.service,
                  fmt::format("{} has no image, and Nomad builds none. {}", name, advice));
  else if (draft.image.empty() && build)
    project.warn(build,
                 fmt::format("build is left out, so every machine must be able to pull {}. {}", written, advice));
  if (draft.image.empty()) draft.image = written;
  draft.config.set("image", quote(draft.image));

  const Node& pull = draft.get("pull_policy");
  if (pull.text == "always")
    draft.config.set("force_pull", "true");
  else if (pull && pull.text != "missing" && pull.text != "if_not_present")
    project.note(pull, "pull_policy is left out: an image is pulled if it is missing, or has the tag latest");
  if (const auto parts = core::base::split(draft.get("platform").text, "/"); parts.size() > 1) {
    const std::string_view arch = parts[1] == "x86_64" ? "amd64" : parts[1] == "aarch64" ? "arm64" : parts[1];
    draft.group.add("constraint").set("attribute", "\"${attr.cpu.arch}\"").set("value", quote(arch));
  }
}

void translate_command(Draft& draft) {
  if (const Node& entrypoint = draft.get("entrypoint")) {
    const auto words = draft.expressions(entrypoint);
    // Docker takes an empty list for no setting.
    draft.config.set("entrypoint", words.empty() ? R"([""])" : list_of(words));
  }
  auto words = draft.expressions(draft.get("command"));
  if (!words.empty() && !words[0].starts_with("\"-") && words[0] != "\"\"") {
    draft.config.set("command", words[0]);
    words.erase(words.begin());
  }
  if (!words.empty()) draft.config.set("args", list_of(words));
}

// All that does not stand in the Compose file itself counts as secret.
void translate_environment(Draft& draft) {
  Variables values;
  for (const Node& entry : draft.project.each(draft.get("environment"))) {
    if (!entry) continue;
    const bool is_secret =
        draft.project.interpolated.contains(entry.place) || sounds_secret(entry.key) || contains_secret(entry.text) ||
        std::ranges::any_of(draft.passwords, [&](const auto& one) { return entry.text.contains(one.first); });
    values[entry.key] = is_secret && !entry.text.empty() ? draft.hidden(entry.key, entry.text) : quote(entry.text);
    draft.settings += fmt::format("{}={}\n", entry.key, entry.text);
  }
  draft.task.set_map("env", values);
}

void translate_host_settings(Draft& draft) {
  static const RE2 host_line(R"(([^:=]+)[:=]\[?([^\]]*)\]?)");
  Project& project = draft.project;
  Variables limits;
  for (const Node& limit : project.each(draft.get("ulimits")))
    limits[limit.key] =
        quote(limit.kind == Node::Kind::map ? project.text(limit, "soft") + ':' + project.text(limit, "hard")
                                            : project.text(limit));
  draft.config.set_map("ulimit", limits);
  std::vector<std::string> hosts;
  for (const Node& host : project.each(draft.get("extra_hosts")))
    for (std::string line : project.texts(host)) {
      RE2::Replace(&line.insert(0, host.key.empty() ? "" : host.key + ':'), host_line, "\\1:\\2");
      hosts.push_back(quote(line));
    }
  if (!hosts.empty()) draft.config.set("extra_hosts", list_of(hosts));
  for (const Node& device : project.each(draft.get("devices"))) {
    Block& block = draft.config.add("devices").set("host_path", quote(project.text(device, "source")));
    if (device["target"]) block.set("container_path", quote(project.text(device, "target")));
    if (device["permissions"]) block.set("cgroup_permissions", quote(project.text(device, "permissions")));
  }
  const Node& logging = project.skip(draft.service, "logging");
  if (const std::string driver = project.text(logging, "driver");
      !driver.empty() && driver != "json-file" && driver != "local") {
    draft.config.add("logging")
        .set("type", quote(driver))
        .set_map("config", expressions_by_key(draft, logging["options"]));
  } else if (logging["options"]) {
    project.note(logging, "logging is left out: Nomad keeps 10 files of 10 MB. A logs block in the job changes that");
  }
}

// A container without a limit has none under Compose, while a task is killed above its `memory`.
void translate_memory(Draft& draft) {
  Project& project = draft.project;
  const auto megabytes = [&](const char* key, const char* section) {
    const Node& older = draft.get(key);
    const Node& newer = project.get(project.get(project.get(draft.get("deploy"), "resources"), section), "memory");
    return (project.bytes(newer ? newer : older).value_or(0) + (1 << 20) - 1) >> 20;
  };
  const std::int64_t limit = megabytes("mem_limit", "limits"), reserved = megabytes("mem_reservation", "reservations");
  draft.config.set("memory_hard_limit",
                   limit > 0 ? std::to_string(limit) : fmt::format("{} # no limit", unlimited_memory_mb));
  const std::int64_t memory = reserved > 0 ? reserved
                              : limit > 0  ? std::min(limit, default_memory_mb)
                                           : default_memory_mb;
  draft.task.add("resources").set("memory", std::max<std::int64_t>(memory, 10));
}

}  // namespace

void translate_container(Draft& draft, const Options& options) {
  Project& project = draft.project;
  draft.task.set("driver", "\"docker\"");
  if (const std::string user = project.text(draft.service, "user"); !user.empty()) draft.task.set("user", quote(user));
  if (const std::string signal = project.text(draft.service, "stop_signal"); !signal.empty())
    draft.task.set("kill_signal", quote(signal.starts_with("SIG") ? signal : "SIG" + signal));
  const Node& grace = draft.get("stop_grace_period");
  const core::Duration timeout = project.duration(grace).value_or(10s);
  if (timeout > 30s)
    project.warn(grace, "stop_grace_period ends after 30s, unless the clients have a higher max_kill_timeout");
  draft.task.set("kill_timeout", quote(core::describe::duration_text(timeout)));
  translate_image(draft, options);
  translate_command(draft);
  translate_environment(draft);
  for (const DockerOption& option : docker_options) translate_option(draft, option);
  translate_host_settings(draft);
  translate_memory(draft);
}

}  // namespace agent::cli::compose
