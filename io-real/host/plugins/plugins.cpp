#include "io-real/host/plugins/plugins.hpp"

#include <unistd.h>

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>

#include "io-real/host/plugins/plugin_socket.hpp"
#include "io-real/host/plugins/running_plugin.hpp"

namespace io_real::host {

class Plugins::Impl : public std::enable_shared_from_this<Plugins::Impl> {
 public:
  using PluginId = core::world::PluginId;

  Impl(boost::asio::io_context& loop, std::filesystem::path state_dir, Deliver deliver, WhenHandled when_handled)
      : loop_(loop),
        state_dir_(std::move(state_dir)),
        deliver_(std::move(deliver)),
        when_handled_(std::move(when_handled)) {
    // The plugins of an earlier agent may no longer be configured.
    if (::access(plugin_records(state_dir_).c_str(), F_OK) == 0 && ::rmdir(plugin_records(state_dir_).c_str()) != 0)
      worker();
  }
  ~Impl() {
    if (!worker_) return;
    worker_->stop();
    worker_->join();
    plugins_.clear();
    ::rmdir(socket_folder(state_dir_).c_str());  // fails while executors listen there
  }

  void start(const core::world::StartPlugin& effect) {
    if (!plugins_.try_emplace(effect.plugin).second) return;
    boost::asio::post(worker(), [&loop = loop_, weak = weak_from_this(), state_dir = state_dir_, effect] {
      auto connection = GrpcConnection::open();
      Launch launch = connection ? launch_plugin(state_dir, effect) : std::unexpected(connection.error());
      boost::asio::post(
          loop, [weak, id = effect.plugin, launch = std::move(launch), connection = std::move(connection)]() mutable {
            const auto self = weak.lock();
            if (self && launch) self->on_launched(id, std::move(*launch), std::move(*connection));
            if (self && !launch) self->on_ended(id, std::move(launch.error()));
          });
    });
  }

  void stop(const core::world::StopPlugin& effect) {
    const auto found = plugins_.find(effect.plugin);
    if (found == plugins_.end()) return;
    found->second.is_stopped = true;
    if (found->second.running) found->second.running->stop(effect.kill);
  }

  void use(PluginId id, const std::function<void(GrpcConnection&)>& change) {
    const auto found = plugins_.find(id);
    if (found != plugins_.end() && found->second.running) found->second.running->use(change);
  }

 private:
  using Launch = std::expected<LaunchedPlugin, std::string>;
  struct Plugin {
    std::shared_ptr<RunningPlugin> running;  // null during the launch
    bool is_stopped = false;
  };

  // Its first job is to clean up after the previous agent.
  boost::asio::thread_pool& worker() {
    if (worker_) return *worker_;
    boost::asio::post(worker_.emplace(1), [state_dir = state_dir_] {
      end_left_plugins(state_dir, "");
      remove_dead_sockets(socket_folder(state_dir));
    });
    return *worker_;
  }

  void on_launched(PluginId id, LaunchedPlugin launched, std::unique_ptr<GrpcConnection> connection) {
    Plugin& plugin = plugins_.at(id);
    RunningPlugin::Reports reports{deliver_, when_handled_,
                                   [this, id](std::string error) { on_ended(id, std::move(error)); }};
    plugin.running =
        std::make_shared<RunningPlugin>(loop_, id, std::move(launched), std::move(connection), std::move(reports));
    plugin.running->begin();
    if (plugin.is_stopped) plugin.running->stop(true);
  }

  void on_ended(PluginId id, std::string error) {
    plugins_.erase(id);
    deliver_(core::world::PluginEnded{id, std::move(error)});
  }

  boost::asio::io_context& loop_;
  std::filesystem::path state_dir_;
  Deliver deliver_;
  WhenHandled when_handled_;
  std::map<PluginId, Plugin> plugins_;
  std::optional<boost::asio::thread_pool> worker_;
};

Plugins::Plugins(boost::asio::io_context& loop, const std::filesystem::path& state_dir, Deliver deliver,
                 WhenHandled when_handled)
    : impl_(std::make_shared<Impl>(loop, state_dir, std::move(deliver), std::move(when_handled))) {}
Plugins::~Plugins() = default;

void Plugins::carry_out(const core::world::StartPlugin& effect) { impl_->start(effect); }
void Plugins::carry_out(const core::world::StopPlugin& effect) { impl_->stop(effect); }

void Plugins::carry_out(const core::world::CallPlugin& effect) {
  const auto kind = effect.both_ways ? GrpcConnection::Kind::both_ways : GrpcConnection::Kind::one_request;
  impl_->use(effect.plugin,
             [&](GrpcConnection& connection) { connection.call(effect.call, {effect.method, effect.message, kind}); });
}

void Plugins::carry_out(const core::world::SendToPlugin& effect) {
  impl_->use(effect.plugin, [&](GrpcConnection& connection) {
    if (effect.ends) return connection.end_requests(effect.call);
    effect.message.empty() ? connection.acknowledge(effect.call) : connection.send(effect.call, effect.message);
  });
}

void Plugins::carry_out(const core::world::EndPluginCall& effect) {
  impl_->use(effect.plugin, [&](GrpcConnection& connection) { connection.cancel(effect.call); });
}

}  // namespace io_real::host
