// One run of a plugin on the event loop, from its handshake to its exit.
//
// A plugin cannot fill the agent's memory or keep its loops busy. The socket is read again only after core has handled
// the answers of the previous read. Reads that yield nothing for core are paced, so a plugin that floods has to wait.
#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

#include "core/world/plugin.hpp"
#include "core/world/world.hpp"
#include "io-real/host/plugins/allowance.hpp"
#include "io-real/host/plugins/grpc_connection.hpp"
#include "io-real/host/plugins/plugin_output.hpp"
#include "io-real/host/plugins/plugin_process.hpp"
#include "io-real/host/system/watched.hpp"

namespace io_real::host {

class RunningPlugin : public std::enable_shared_from_this<RunningPlugin> {
 public:
  struct Reports {
    std::function<void(core::world::Event)> deliver;
    std::function<void(std::function<void()>)> when_handled;  // as in plugins.hpp
    std::function<void(std::string error)> ended;             // the last report
  };

  RunningPlugin(boost::asio::io_context& loop, core::world::PluginId id, LaunchedPlugin launched,
                std::unique_ptr<GrpcConnection> connection, Reports reports);
  ~RunningPlugin();
  RunningPlugin(const RunningPlugin&) = delete;
  RunningPlugin& operator=(const RunningPlugin&) = delete;

  /// Call once, after a shared_ptr owns the object.
  void begin();
  /// Calls `change` unless the connection has ended, and soon writes what it has queued.
  void use(const std::function<void(GrpcConnection&)>& change);
  void stop(bool kill);

 private:
  enum class Read { nothing, useless, useful, ended };
  struct Input {
    Input(boost::asio::io_context& loop, Fd descriptor, Read (RunningPlugin::*reader)());
    /// Returns nullopt at the end of the input, and "" if nothing is available.
    std::optional<std::string> read_available();

    Watched source;
    Read (RunningPlugin::*read)();
    std::size_t last_read_bytes = 0;
    Allowance useless_reads;
    boost::asio::steady_timer pause;
  };

  template <class Action>
  auto guarded(Action action);
  void wait_for(Input& input);
  void on_readable(Input& input);
  Read read_output();
  Read read_errors();
  Read read_socket();
  void deliver_log();
  bool deliver_answers();
  void connect(const std::string& path);
  void write_socket();
  void note_failure(std::string error);
  void fail(std::string error, bool may_be_exiting);
  void kill_after(core::Duration grace);
  void on_exit();

  boost::asio::io_context& loop_;
  core::world::PluginId id_;
  Reports reports_;
  PluginProcess process_;
  Watched exit_;
  boost::asio::steady_timer kill_timer_;
  Input output_;
  Input errors_;
  std::optional<Input> socket_;
  boost::asio::posix::stream_descriptor writable_;  // a duplicate of the socket
  std::filesystem::path sockets_;
  std::string socket_path_;
  std::optional<HandshakeReader> handshake_{std::in_place};
  PluginLogReader log_;
  std::unique_ptr<GrpcConnection> connection_;  // null once it has failed
  bool is_write_posted_ = false;
  bool is_write_blocked_ = false;
  bool is_dying_ = false;
  bool was_killed_ = false;
  bool is_stopping_ = false;
  std::string failure_;  // why we kill it
};

}  // namespace io_real::host
