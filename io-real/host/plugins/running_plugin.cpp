#include "io-real/host/plugins/running_plugin.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <limits>
#include <string_view>
#include <utility>

#include <boost/asio/post.hpp>

#include "io-real/host/plugins/plugin_socket.hpp"
#include "io-real/host/system/files.hpp"

namespace io_real::host {
namespace {

constexpr std::size_t plugin_read_bytes = 64 << 10;
// A read pays one token, and one for each 4 KiB. Small ones must be cheap, because an upload waits for window updates.
constexpr std::int64_t useless_read_burst = 16'000;
constexpr std::int64_t useless_reads_per_second = 1600;
constexpr std::chrono::milliseconds read_pause{10};
constexpr int reads_after_exit = 8;  // enough for a full socket buffer; its children may go on writing
constexpr std::chrono::seconds exit_grace{2};
constexpr const char* lost_connection = "the plugin closed its connection";

// Core counts its calls up from zero.
constexpr core::world::PluginCallId stdio_call{std::numeric_limits<std::uint64_t>::max()};
constexpr core::world::PluginCallId shutdown_call{stdio_call.value - 1};

core::Instant steady_now() {
  return core::Instant{} +
         std::chrono::duration_cast<core::Duration>(std::chrono::steady_clock::now().time_since_epoch());
}

}  // namespace

RunningPlugin::Input::Input(boost::asio::io_context& loop, Fd descriptor, Read (RunningPlugin::*reader)())
    : source(loop, std::move(descriptor)),
      read(reader),
      useless_reads(useless_read_burst, useless_reads_per_second),
      pause(loop) {}

std::optional<std::string> RunningPlugin::Input::read_available() {
  char bytes[plugin_read_bytes];
  const auto count = ::read(source.get(), bytes, sizeof bytes);
  last_read_bytes = count > 0 ? static_cast<std::size_t>(count) : 0;
  if (count == 0 || (count < 0 && errno != EAGAIN && errno != EINTR)) return std::nullopt;
  return std::string(bytes, last_read_bytes);
}

RunningPlugin::RunningPlugin(boost::asio::io_context& loop, core::world::PluginId id, LaunchedPlugin launched,
                             std::unique_ptr<GrpcConnection> connection, Reports reports)
    : loop_(loop),
      id_(id),
      reports_(std::move(reports)),
      process_(std::move(launched.process)),
      exit_(loop, std::move(launched.ended)),
      kill_timer_(loop),
      output_(loop, std::move(launched.output), &RunningPlugin::read_output),
      errors_(loop, std::move(launched.errors), &RunningPlugin::read_errors),
      writable_(loop),
      sockets_(std::move(launched.sockets)),
      connection_(std::move(connection)) {}

RunningPlugin::~RunningPlugin() {
  // A plugin that was killed leaves its socket behind.
  if (socket_ && std::filesystem::path(socket_path_).parent_path() == sockets_) ::unlink(socket_path_.c_str());
}

// Returns a handler that calls `action` if this object still exists.
template <class Action>
auto RunningPlugin::guarded(Action action) {
  return [weak = weak_from_this(), action](const auto&...) {
    if (const auto self = weak.lock()) action();
  };
}

void RunningPlugin::begin() {
  wait_for(output_);
  wait_for(errors_);
  exit_.when_readable(guarded([this] { on_exit(); }));
}

void RunningPlugin::wait_for(Input& input) {
  input.source.when_readable(guarded([this, &input] { on_readable(input); }));
}

void RunningPlugin::on_readable(Input& input) {
  const Read read = (this->*input.read)();
  if (read == Read::ended) return;
  const auto go_on = guarded([this, &input] { wait_for(input); });
  if (read == Read::useful) return reports_.when_handled([&loop = loop_, go_on] { boost::asio::post(loop, go_on); });
  if (input.useless_reads.take(steady_now(), 1 + input.last_read_bytes / 4096)) return wait_for(input);
  input.pause.expires_after(read_pause);
  input.pause.async_wait(go_on);
}

RunningPlugin::Read RunningPlugin::read_output() {
  const auto bytes = output_.read_available();
  if (!bytes && handshake_) fail("the plugin closed its standard output before the handshake", true);
  if (!bytes) return Read::ended;
  if (const auto path = handshake_ ? handshake_->read(*bytes) : std::nullopt) {
    handshake_.reset();
    *path ? connect(**path) : fail(path->error(), false);
  }
  return bytes->empty() ? Read::nothing : Read::useless;
}

RunningPlugin::Read RunningPlugin::read_errors() {
  const auto bytes = errors_.read_available();
  if (!bytes) return Read::ended;
  log_.read(*bytes, steady_now());
  // The rate limit bounds these events. Waiting for core would make the plugin wait for its log.
  deliver_log();
  return bytes->empty() ? Read::nothing : Read::useless;
}

void RunningPlugin::deliver_log() {
  auto logged = log_.take(steady_now());
  if (!logged) return;
  logged->plugin = id_;
  reports_.deliver(std::move(*logged));
}

void RunningPlugin::connect(const std::string& path) {
  if (!connection_ || is_dying_) return;
  auto socket = connect_to_socket(path);
  if (!socket) return fail(std::move(socket.error()), true);
  Fd duplicate(::fcntl(socket->get(), F_DUPFD_CLOEXEC, 0));
  boost::system::error_code error;
  if (duplicate) static_cast<void>(writable_.assign(duplicate.get(), error));
  if (!duplicate || error) return fail(errno_text("dial unix " + path, error ? error.value() : errno), false);
  duplicate.release();
  socket_path_ = path;
  wait_for(socket_.emplace(loop_, std::move(*socket), &RunningPlugin::read_socket));
  // go-plugin redirects the plugin's own prints to this stream, and they block unless it is read.
  connection_->call(stdio_call, {.method = "/plugin.GRPCStdio/StreamStdio", .kind = GrpcConnection::Kind::discarded});
  reports_.deliver(core::world::PluginStarted{id_, process_.pid()});
  write_socket();
}

RunningPlugin::Read RunningPlugin::read_socket() {
  if (!connection_) return Read::ended;
  const auto bytes = socket_->read_available();
  if (!bytes) return fail(lost_connection, true), Read::ended;
  if (bytes->empty()) return Read::nothing;
  connection_->receive(*bytes, steady_now());
  const bool has_answers = deliver_answers();
  write_socket();
  return has_answers ? Read::useful : Read::useless;
}

bool RunningPlugin::deliver_answers() {
  auto answers = connection_->take_answers();
  for (auto& answer : answers) {
    answer.plugin = id_;
    reports_.deliver(std::move(answer));
  }
  return !answers.empty();
}

void RunningPlugin::use(const std::function<void(GrpcConnection&)>& change) {
  if (!connection_) return;
  change(*connection_);
  if (!std::exchange(is_write_posted_, true))
    boost::asio::post(loop_, guarded([this] {
                        is_write_posted_ = false;
                        write_socket();
                      }));
}

// Writes at most one batch, so that other work gets its turn.
void RunningPlugin::write_socket() {
  if (!connection_ || !socket_) return;
  const std::string_view bytes = connection_->output();
  deliver_answers();
  if (!connection_->error().empty()) return fail(connection_->error(), connection_->was_closed());
  if (bytes.empty() || is_write_blocked_) return;
  const auto count = ::send(writable_.native_handle(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  // After another error, the reader still gets the last answers and then sees the end.
  if (count < 0 && errno != EAGAIN && errno != EINTR) return note_failure(lost_connection), kill_after(exit_grace);
  if (count > 0) connection_->wrote(static_cast<std::size_t>(count));
  if (connection_->output().empty() && connection_->error().empty()) return;
  is_write_blocked_ = true;
  writable_.async_wait(boost::asio::posix::descriptor_base::wait_write, guarded([this] {
                         is_write_blocked_ = false;
                         write_socket();
                       }));
}

void RunningPlugin::stop(bool kill) {
  if (kill) note_failure("killed by the agent");  // "signal: killed" would suggest the OOM killer
  is_stopping_ = true;
  if (kill || !socket_) return kill_after({});
  use([](GrpcConnection& connection) {
    connection.call(shutdown_call,
                    {.method = "/plugin.GRPCController/Shutdown", .kind = GrpcConnection::Kind::discarded});
  });
  kill_after(exit_grace);
}

void RunningPlugin::note_failure(std::string error) {
  if (failure_.empty() && !is_stopping_) failure_ = std::move(error);
}

// A plugin that is exiting gets time for that, because its exit status says more than the lost connection.
void RunningPlugin::fail(std::string error, bool may_be_exiting) {
  note_failure(std::move(error));
  connection_.reset();
  kill_after(may_be_exiting ? core::Duration(exit_grace) : core::Duration{});
}

void RunningPlugin::kill_after(core::Duration grace) {
  const auto kill = [this] {
    was_killed_ = true;
    process_.kill();
  };
  const bool was_dying = std::exchange(is_dying_, true);
  if (grace == core::Duration{}) return kill();
  if (was_dying) return;
  kill_timer_.expires_after(grace);
  kill_timer_.async_wait(guarded(kill));
}

void RunningPlugin::on_exit() {
  const auto drain = [this](Input& input) {
    for (int i = 0; i < reads_after_exit; ++i)
      if (const Read read = (this->*input.read)(); read == Read::nothing || read == Read::ended) return;
  };
  is_dying_ = true;
  if (handshake_) drain(output_);
  if (socket_) drain(*socket_);
  drain(errors_);
  log_.end(steady_now());
  deliver_log();
  const std::string status = process_.take_status();
  if (was_killed_ && !failure_.empty()) return reports_.ended(failure_);
  reports_.ended(handshake_ && !is_stopping_ ? "the plugin exited before the handshake: " + status : status);
}

}  // namespace io_real::host
