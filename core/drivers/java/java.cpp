#include "core/drivers/java/java.hpp"

#include <algorithm>
#include <utility>

#include "core/base/text.hpp"
#include "core/drivers/config.hpp"
#include "core/drivers/exec/isolation.hpp"
#include "core/drivers/process_driver.hpp"

namespace core::drivers::java {
namespace {

constexpr const char* probe = "java";

std::vector<std::string> arguments(TaskConfig& config) {
  std::vector<std::string> args = std::move(config.jvm_options);
  if (!config.class_path.empty()) args.insert(args.end(), {"-cp", config.class_path});
  if (!config.jar_path.empty()) args.insert(args.end(), {"-jar", config.jar_path});
  if (!config.class_.empty()) args.push_back(config.class_);
  args.insert(args.end(), config.args.begin(), config.args.end());
  return args;
}

class Java final : public ProcessDriver {
 public:
  explicit Java(const Setup& setup) : chroot_env_(setup.chroot_env) {
    auto plugin = read_config<PluginConfig>(setup.plugin);
    if (!plugin) {
      trouble_ = std::move(plugin.error());
      return;
    }
    defaults_ = {std::move(plugin->default_pid_mode), std::move(plugin->default_ipc_mode),
                 std::move(plugin->allow_caps)};
    trouble_ = exec::check(defaults_);
  }
  std::vector<world::Probe> probes() const override { return {{probe, {"java", "-version"}}}; }

 private:
  Found judge(const world::HostFingerprinted& host) override {
    const auto said = host.probes.find(probe);
    if (said == host.probes.end() || !said->second.error.empty() || said->second.exit_code != 0)
      return {.driver = "java"};
    program_ = said->second.path.empty() ? "java" : said->second.path;
    if (!trouble_.empty()) return {.driver = "java", .detected = true, .health_description = trouble_};
    Found found = exec::judge_isolation(host, "java");
    if (!found.healthy) return found;
    auto [version, runtime, vm] = parse_version(said->second.output);
    found.attributes = {{"driver.java", "1"},
                        {"driver.java.version", std::move(version)},
                        {"driver.java.runtime", std::move(runtime)},
                        {"driver.java.vm", std::move(vm)}};
    return found;
  }

  std::expected<void, Refused> prepare(const TaskOrder& order, world::StartTask& start) override {
    auto config = read_config<TaskConfig>(order.config);
    if (!config) return std::unexpected(Refused{.error = std::move(config.error()), .invalid = true});
    if (auto checked = exec::check_work_dir(config->work_dir); !checked) return checked;
    if (config->class_.empty() && config->jar_path.empty())
      return std::unexpected(Refused{.error = "jar_path or class must be specified", .invalid = true});
    auto isolation = exec::isolate(
        defaults_, {config->pid_mode, config->ipc_mode, std::move(config->cap_add), std::move(config->cap_drop)});
    if (!isolation) return std::unexpected(std::move(isolation.error()));
    isolation->root = exec::root_of(chroot_env_);
    start.isolation = std::move(*isolation);
    start.command = program_;
    start.work_dir = std::move(config->work_dir);
    start.args = arguments(*config);
    return {};
  }

  std::map<std::string, std::string> chroot_env_;
  exec::IsolationDefaults defaults_;
  std::string trouble_;  // the plugin configuration error, if any
  std::string program_ = "java";
};

}  // namespace

Version parse_version(std::string_view output) {
  std::vector<std::string> lines;
  output = base::trimmed(output);
  while (!output.empty() && lines.size() < 4) {
    const auto end = std::min(output.find('\n'), output.size());
    // Skip the lines in which Java reports options picked up from the environment.
    if (const auto line = base::trimmed(output.substr(0, end)); !line.starts_with("Picked up "))
      lines.emplace_back(line);
    output.remove_prefix(std::min(end + 1, output.size()));
  }
  if (lines.size() < 3) return {};
  const std::string_view first = lines[0];
  constexpr std::string_view of_a_version = "0123456789._";
  const auto begin = std::min(first.find_first_of(of_a_version), first.size());
  const auto end = std::min(first.find_first_not_of(of_a_version, begin), first.size());
  return {std::string(first.substr(begin, end - begin)), std::move(lines[1]), std::move(lines[2])};
}

std::unique_ptr<Driver> make(const Setup& setup) { return std::make_unique<Java>(setup); }

}  // namespace core::drivers::java
