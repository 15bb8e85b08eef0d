#include "core/client/task/steps/csi_plugin.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <limits>
#include "core/base/backoff.hpp"
#include "core/client/task/task_event.hpp"
#include "core/client/volumes/volumes.hpp"
#include "core/describe/hash.hpp"
#include "core/describe/text.hpp"
#include "core/model/event_reason.hpp"
#include "core/wire/csi/csi.hpp"

namespace core::client {
namespace {

constexpr Duration first_probe_wait = 100ms;
constexpr Duration longest_probe_wait = 5s;  // applies while the plugin is unhealthy
constexpr Duration probe_interval = 30s;
constexpr Duration probe_timeout = 10s;

/// Records a response in `info` and returns its error, if any.
template <class Response, auto note>
std::string read_into(const wire::rpc::VolumeResult& result, model::CsiInfo& info) {
  const auto response = wire::csi::response_of<Response>(result);
  if (!response) return response.error();
  note(*response, info);
  return {};
}

std::string read_probe(const wire::rpc::VolumeResult& result, model::CsiInfo&) {
  const auto response = wire::csi::response_of<wire::csi::ProbeResponse>(result);
  if (!response) return response.error();
  return response->ready && !response->ready->value ? "the plugin is not ready" : "";
}

void note_provider(const wire::csi::PluginInfo& from, model::CsiInfo& info) {
  info.provider = from.name;
  info.provider_version = from.vendor_version;
}

void note_plugin(const wire::csi::Capabilities& from, model::CsiInfo& info) { wire::csi::read_features(from, info); }

void note_controller(const wire::csi::Capabilities& from, model::CsiInfo& info) {
  wire::csi::read_features(from, *info.controller_info);
}

void note_node(const wire::csi::Capabilities& from, model::CsiInfo& info) {
  wire::csi::read_features(from, *info.node_info);
}

void note_node_id(const wire::csi::NodeInfo& from, model::CsiInfo& info) {
  info.node_info->id = from.node_id;
  info.node_info->max_volumes =
      from.max_volumes_per_node > 0 ? from.max_volumes_per_node : std::numeric_limits<std::int64_t>::max();
  info.node_info->accessible_topology = from.accessible_topology;
}

struct PluginQuestion {
  std::string_view method;
  std::string (*read)(const wire::rpc::VolumeResult&, model::CsiInfo&);

  bool is_for(const model::CsiInfo& info) const {
    if (method.starts_with("Controller/")) return info.controller_info && info.requires_controller_plugin;
    return !method.starts_with("Node/") || info.node_info;
  }
};

// The RPCs that fingerprint a plugin, in order. Once the plugin is healthy, only the first one (Probe) is repeated.
constexpr std::array plugin_questions{
    PluginQuestion{"Identity/Probe", read_probe},
    PluginQuestion{"Identity/GetPluginInfo", read_into<wire::csi::PluginInfo, note_provider>},
    PluginQuestion{"Identity/GetPluginCapabilities", read_into<wire::csi::Capabilities, note_plugin>},
    PluginQuestion{"Controller/ControllerGetCapabilities", read_into<wire::csi::Capabilities, note_controller>},
    PluginQuestion{"Node/NodeGetCapabilities", read_into<wire::csi::Capabilities, note_node>},
    PluginQuestion{"Node/NodeGetInfo", read_into<wire::csi::NodeInfo, note_node_id>},
};

class CsiPluginStep final : public Step {
 public:
  void begin(StepTurn& turn) override {
    forget(turn);
    const model::CsiPluginConfig& config = *turn.place.task.csi_plugin_config;
    const std::string folder = turn.abilities.mounts ? config.mount_dir : socket_folder(turn);
    turn.prepared.env.provide(turn.place, {{"CSI_ENDPOINT", fmt::format("unix://{}/csi.sock", folder)}});
    if (turn.task_runs) return;  // the directories already exist
    const std::string root = csi_mount_root(turn.config.volumes.csi_dir, config.id);
    if (turn.abilities.mounts) {
      turn.prepared.mounts.push_back({.source = socket_folder(turn), .target = config.mount_dir});
      if (config.type != "controller")
        turn.prepared.mounts.push_back(
            {.source = root, .target = config.stage_publish_base_dir, .propagation = "bidirectional"});
      if (turn.abilities.files == drivers::Files::image)
        turn.prepared.mounts.push_back({.source = "/dev", .target = "/dev"});
    }
    calls_.send<world::ProgramRan>(
        turn, volume_helper({"folders", turn.config.volumes.csi_dir, socket_folder(turn), root}),
        "the CSI plugin directories to be created", [](StepTurn& next, const world::ProgramRan& ran) {
          if (const auto result = helper_result(ran))
            next.news.emplace_back(StepDone{});
          else
            next.news.emplace_back(
                StepFailed{task_event::setup_failure("failed to create mount point: " + result.error(), false), true});
        });
  }

  void started(StepTurn& turn) override {
    forget(turn);
    const model::CsiPluginConfig& config = *turn.place.task.csi_plugin_config;
    plugin_ = {.info = {.plugin_id = config.id, .alloc_id = turn.place.alloc.id},
               .socket = socket_folder(turn) + "/csi.sock",
               .mount_root = turn.abilities.mounts ? config.stage_publish_base_dir
                                                   : csi_mount_root(turn.config.volumes.csi_dir, config.id),
               .create_index = turn.place.alloc.create_index};
    if (config.type != "node") plugin_.info.controller_info.emplace();
    if (config.type != "controller") plugin_.info.node_info.emplace();
    healthy_by_ = turn.now.instant + config.health_timeout;
    wait_ = first_probe_wait;
    probe_at_ = turn.now.instant + wait_;
  }

  void stop(StepTurn& turn) override {
    forget(turn);
    turn.volumes.remove_plugin_socket(turn.client, socket_folder(turn) + "/csi.sock");
  }

  Instant deadline() const override { return probe_at_; }

  void wake(StepTurn& turn) override {
    probe_at_ = Instant::never();
    ask(turn, 0);
  }

 private:
  // The name is short because the whole path must fit in a Unix socket address.
  static std::string socket_folder(const StepTurn& turn) {
    return fmt::format("{}/plugins/{:016x}", turn.config.volumes.csi_dir,
                       describe::hash_of(turn.place.alloc.id + turn.place.task.name));
  }

  void forget(StepTurn& turn) {
    calls_.cancel_all();
    probe_at_ = Instant::never();
    turn.volumes.plugins().remove(turn.key());
  }

  void ask(StepTurn& turn, std::size_t question) {
    const std::string_view method = plugin_questions[question].method;
    world::RunProgram call = csi_call(plugin_.socket, method, {}, probe_timeout);
    calls_.send<world::ProgramRan>(turn, std::move(call), fmt::format("the response to {}", method),
                                   [this, question](StepTurn& next, const world::ProgramRan& ran) {
                                     if (ran.code == world::ErrorCode::no_resources) return postpone(next);
                                     answered(next, question,
                                              plugin_questions[question].read(helper_result(ran), plugin_.info));
                                   });
  }

  // The plugin was not asked, so its health is unchanged, and the time does not count against it.
  void postpone(const StepTurn& turn) {
    probe_at_ = turn.now.instant + longest_probe_wait;
    healthy_by_ += longest_probe_wait;
  }

  void answered(StepTurn& turn, std::size_t question, const std::string& error) {
    if (error.empty() && !plugin_.info.healthy)
      for (std::size_t next = question + 1; next < plugin_questions.size(); ++next)
        if (plugin_questions[next].is_for(plugin_.info)) return ask(turn, next);
    if (error.empty()) healthy_by_ = Instant::never();
    if (healthy_by_ <= turn.now.instant) return give_up(turn, error);
    wait_ = base::Backoff{first_probe_wait, longest_probe_wait}.next(wait_);
    probe_at_ = std::min(healthy_by_, turn.now.instant + (error.empty() ? probe_interval : wait_));
    if (plugin_.info.healthy == error.empty()) return;

    plugin_.info.healthy = error.empty();
    plugin_.info.health_description = error.empty() ? "healthy" : error;
    plugin_.info.update_time = turn.now.wall;
    turn.volumes.plugins().put(turn.key(), plugin_);
    turn.news.emplace_back(StepNoted{health_event(error)});
  }

  void give_up(StepTurn& turn, const std::string& error) const {
    turn.news.emplace_back(StepNoted{health_event("CSI plugin failed probe: " + error)});
    const std::string timeout = describe::duration_text(turn.place.task.csi_plugin_config->health_timeout);
    turn.news.emplace_back(RestartWanted{
        task_event::restart_signaled(model::event_text(model::EventReason::plugin_unhealthy, timeout)), true});
  }

  model::TaskEvent health_event(const std::string& error) const {
    return error.empty() ? task_event::of_source("Plugin became healthy", "plugin: " + plugin_.info.plugin_id)
                         : task_event::of_source("Plugin became unhealthy", "Error: " + error);
  }

  RunningPlugin plugin_;
  StepCalls calls_;
  Instant probe_at_ = Instant::never();
  Instant healthy_by_ = Instant::never();  // the task is restarted if it is not healthy by then
  Duration wait_{};
};

}  // namespace

std::unique_ptr<Step> make_csi_plugin_step(const StoredStep&) { return std::make_unique<CsiPluginStep>(); }

}  // namespace core::client
