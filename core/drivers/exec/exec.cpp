#include "core/drivers/exec/exec.hpp"

#include <utility>

#include "core/drivers/config.hpp"
#include "core/drivers/exec/id_ranges.hpp"
#include "core/drivers/exec/isolation.hpp"
#include "core/drivers/process_driver.hpp"

namespace core::drivers::exec {
namespace {

class Exec final : public ProcessDriver {
 public:
  explicit Exec(const Setup& setup) : chroot_env_(setup.chroot_env) {
    auto plugin = read_config<PluginConfig>(setup.plugin);
    if (!plugin) {
      trouble_ = std::move(plugin.error());
      return;
    }
    plugin_ = std::move(*plugin);
    defaults_ = {plugin_.default_pid_mode, plugin_.default_ipc_mode, plugin_.allow_caps};
    trouble_ = check(defaults_);
    if (trouble_.empty()) trouble_ = check_id_ranges("deniedHostUIDs", plugin_.denied_host_uids);
    if (trouble_.empty()) trouble_ = check_id_ranges("deniedHostGIDs", plugin_.denied_host_gids);
  }

 private:
  Found judge(const world::HostFingerprinted& host) override {
    if (!trouble_.empty()) return {.driver = "exec", .detected = true, .health_description = trouble_};
    Found found = judge_isolation(host, "exec");
    if (found.healthy) found.attributes["driver.exec"] = "1";
    return found;
  }

  std::expected<void, Refused> prepare(const TaskOrder& order, world::StartTask& start) override {
    auto config = read_config<TaskConfig>(order.config);
    if (!config) return std::unexpected(Refused{.error = std::move(config.error()), .invalid = true});
    if (!config->command) return std::unexpected(Refused{.error = missing_argument("command"), .invalid = true});
    if (auto checked = check_work_dir(config->work_dir); !checked) return checked;
    auto isolation = isolate(
        defaults_, {config->pid_mode, config->ipc_mode, std::move(config->cap_add), std::move(config->cap_drop)});
    if (!isolation) return std::unexpected(std::move(isolation.error()));
    isolation->root = root_of(chroot_env_);
    start.isolation = std::move(*isolation);
    start.command = std::move(*config->command);
    start.args = std::move(config->args);
    start.work_dir = std::move(config->work_dir);
    start.denied_uids = plugin_.denied_host_uids;
    start.denied_gids = plugin_.denied_host_gids;
    return {};
  }

  std::map<std::string, std::string> chroot_env_;
  PluginConfig plugin_;
  IsolationDefaults defaults_;
  std::string trouble_;  // the plugin configuration error, if any
};

}  // namespace

std::unique_ptr<Driver> make(const Setup& setup) { return std::make_unique<Exec>(setup); }

}  // namespace core::drivers::exec
