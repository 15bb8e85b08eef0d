#include "io-real/loop/service_notifier.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <utility>

#include <fmt/format.h>

#include "io-real/clock/clock.hpp"

namespace io_real::loop {
namespace {

using core::world::Phase;

constexpr std::chrono::microseconds longest_beat = std::chrono::seconds(10);
constexpr int beats_a_timeout = 4;

std::string take_variable(const char* name) {
  const char* const value = std::getenv(name);
  std::string out = value == nullptr ? "" : value;
  ::unsetenv(name);
  return out;
}

}  // namespace

ServiceConfig take_service_config() {
  ServiceConfig out{.notify_socket = take_variable("NOTIFY_SOCKET")};
  const std::string watchdog = take_variable("WATCHDOG_USEC");
  const std::string watched = take_variable("WATCHDOG_PID");
  std::int64_t microseconds = 0;
  std::from_chars(watchdog.data(), watchdog.data() + watchdog.size(), microseconds);
  if (microseconds > 0 && (watched.empty() || watched == std::to_string(::getpid())))
    out.watchdog = std::chrono::microseconds(microseconds);
  return out;
}

ServiceNotifier::ServiceNotifier(ServiceConfig config) : config_(std::move(config)) {
  const std::string& path = config_.notify_socket;
  if ((!path.starts_with('/') && !path.starts_with('@')) || path.size() >= sizeof(sockaddr_un::sun_path)) return;
  socket_ = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  // Set a send timeout, so that the event loop does not block if systemd's queue is full.
  const timeval timeout{.tv_sec = 1, .tv_usec = 0};
  ::setsockopt(socket_, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
}

ServiceNotifier::~ServiceNotifier() {
  if (socket_ >= 0) ::close(socket_);
}

// Sends to the address instead of connecting once, because systemd may have re-executed.
bool ServiceNotifier::send(const std::string& message) const {
  if (socket_ < 0) return false;
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = ""};
  const std::size_t length = config_.notify_socket.copy(address.sun_path, sizeof address.sun_path);
  if (address.sun_path[0] == '@') address.sun_path[0] = '\0';
  ssize_t sent = 0;
  do {
    sent = ::sendto(socket_, message.data(), message.size(), MSG_NOSIGNAL, reinterpret_cast<const sockaddr*>(&address),
                    static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + length));
  } while (sent < 0 && errno == EINTR);
  return sent >= 0 || errno != EAGAIN;
}

// A failed start sends no notification, so that `systemctl start` fails.
void ServiceNotifier::follow(Phase phase) {
  if (phase == reported_ || phase == Phase::starting || (phase == Phase::stopping && reported_ == Phase::starting))
    return;
  if (send(phase == Phase::running ? "READY=1" : "STOPPING=1")) reported_ = phase;
}

void ServiceNotifier::reloading() {
  if (reported_ == Phase::running)
    send(fmt::format("RELOADING=1\nMONOTONIC_USEC={}", clock::monotonic_now().ns / 1000));
}

void ServiceNotifier::reloaded(std::string_view error) {
  if (reported_ != Phase::running) return;
  std::string status(error);
  std::ranges::replace(status, '\n', ' ');
  constexpr std::size_t max_status = 1024;
  send("READY=1\nSTATUS=" + status.substr(0, max_status));
}

// Only the stop timeout is extended. A start that hangs, for example on a full disk, must still time out.
void ServiceNotifier::beat() {
  if (config_.watchdog.count() > 0) send("WATCHDOG=1");
  if (reported_ == Phase::stopping)
    send(fmt::format("EXTEND_TIMEOUT_USEC={}", (beats_a_timeout * longest_beat).count()));
}

std::chrono::microseconds ServiceNotifier::beat_interval() const {
  return config_.watchdog.count() > 0 ? std::min(config_.watchdog / beats_a_timeout, longest_beat) : longest_beat;
}

}  // namespace io_real::loop
