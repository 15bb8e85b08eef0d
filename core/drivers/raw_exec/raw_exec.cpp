#include "core/drivers/raw_exec/raw_exec.hpp"

#include <algorithm>
#include <utility>

#include "core/drivers/config.hpp"
#include "core/drivers/exec/id_ranges.hpp"
#include "core/drivers/process_driver.hpp"

namespace core::drivers::raw_exec {
namespace {

class RawExec final : public ProcessDriver {
 public:
  RawExec(bool enabled, PluginConfig plugin) : enabled_(enabled), plugin_(std::move(plugin)) {
    trouble_ = exec::check_id_ranges("deniedHostUIDs", plugin_.denied_host_uids);
    if (trouble_.empty()) trouble_ = exec::check_id_ranges("deniedHostGIDs", plugin_.denied_host_gids);
  }

 private:
  Found judge(const world::HostFingerprinted&) override {
    if (!enabled_) return {.driver = "raw_exec", .health_description = "disabled"};
    if (!trouble_.empty()) return {.driver = "raw_exec", .detected = true, .health_description = trouble_};
    return {.driver = "raw_exec",
            .detected = true,
            .healthy = true,
            .health_description = "Healthy",
            .attributes = {{"driver.raw_exec", "1"}}};
  }

  std::expected<void, Refused> prepare(const TaskOrder& order, world::StartTask& start) override {
    auto config = read_config<TaskConfig>(order.config);
    if (!config) return std::unexpected(Refused{.error = std::move(config.error()), .invalid = true});
    if (!config->command) return std::unexpected(Refused{.error = missing_argument("command"), .invalid = true});
    if (config->command->empty())
      return std::unexpected(Refused{.error = "command is a required parameter", .invalid = true});
    if (!config->work_dir.empty() && !config->work_dir.starts_with('/'))
      return std::unexpected(Refused{.error = "failed driver config validation: work_dir must be an absolute path"});
    start.command = std::move(*config->command);
    start.args = std::move(config->args);
    start.work_dir = std::move(config->work_dir);
    start.limits.oom_score_adj = config->oom_score_adj;
    start.denied_uids = plugin_.denied_host_uids;
    start.denied_gids = plugin_.denied_host_gids;
    return {};
  }

  void hide_variables(const boost::json::value& config, std::map<std::string, std::string>& env) const override {
    std::vector<std::string> denied = read_config<TaskConfig>(config).value_or(TaskConfig{}).denied_envvars;
    denied.insert(denied.end(), plugin_.denied_envvars.begin(), plugin_.denied_envvars.end());
    std::erase_if(env, [&](const auto& variable) {
      return std::ranges::any_of(denied, [&](const std::string& one) { return matches_glob(one, variable.first); });
    });
  }

  bool enabled_;
  PluginConfig plugin_;
  std::string trouble_;  // the plugin configuration error, if any
};

}  // namespace

std::unique_ptr<Driver> make(const Setup& setup) {
  const auto plugin = read_config<PluginConfig>(setup.plugin);
  const auto option = setup.options.find("driver.raw_exec.enable");
  const bool by_option = option != setup.options.end() && parse_bool(option->second).value_or(false);
  return std::make_unique<RawExec>(plugin && plugin->enabled ? *plugin->enabled : by_option,
                                   plugin.value_or(PluginConfig{}));
}

}  // namespace core::drivers::raw_exec
