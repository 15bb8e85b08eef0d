// Implements the driver interface for a single Podman service. The podman driver has one instance for each `socket`
// block.
#pragma once

#include <expected>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/drivers/engine/engine_driver.hpp"
#include "core/drivers/podman/config.hpp"
#include "core/drivers/podman/spec.hpp"

namespace core::drivers::podman {

class Socket final : public engine::EngineDriver {
 public:
  using All = std::vector<std::unique_ptr<Socket>>;

  /// The caller must append the new socket to `all`, whose first entry is the default. `plugin` and `all` must outlive
  /// the socket.
  Socket(SocketConfig config, const PluginConfig& plugin, std::string alloc_dir, const All& all);

  const std::string& name() const { return config_.name; }
  /// Sets the path of a socket that has none configured. Call before `begin`.
  void set_path(std::string path) { config_.socket_path = std::move(path); }

  void begin(Now now, const world::HostFingerprinted& host, Out& out) override;
  void prefetch(Now now, const TaskOrder& order, Out& out) override;
  void start(Now now, TaskOrder order, Out& out) override;
  void adjust(Now now, world::AdjustTask wanted, Out& out) override;

 private:
  Found found() const override;
  std::set<std::string> tracked_containers() const override;
  ServiceFacts service() const;
  bool is_rootless() const;
  std::expected<engine::Containers::Plan, Refused> plan_container(const TaskOrder& order) const;

  SocketConfig config_;
  const PluginConfig& plugin_;
  const All& all_;
  bool is_default_;
};

}  // namespace core::drivers::podman
