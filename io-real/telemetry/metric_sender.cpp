#include "io-real/telemetry/metric_sender.hpp"

#include <netdb.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "io-real/host/system/files.hpp"
#include "io-real/thread/signals_blocked.hpp"

namespace io_real::telemetry {
namespace {

using core::world::MetricsDestination;
using core::world::MetricsProtocol;
using std::chrono::steady_clock;

constexpr std::size_t max_waiting_batches = 4;
constexpr timeval send_timeout{5, 0};  // also applies to connect
constexpr std::chrono::minutes lookup_interval{1};
constexpr std::chrono::minutes warning_interval{1};
// Pace the datagrams, because there is no flow control and a receive buffer holds only about a hundred.
constexpr std::size_t packets_a_burst = 16;
constexpr std::chrono::milliseconds burst_pause{1};

std::string destination_text(const MetricsDestination& to) {
  if (to.protocol == MetricsProtocol::unix_datagram) return "unix://" + to.host;
  return fmt::format("{}://{}:{}", to.protocol == MetricsProtocol::tcp ? "tcp" : "udp",
                     to.host.contains(':') ? "[" + to.host + "]" : to.host, to.port);
}

// A socket that is reopened after each failure. Methods return an error message, or "" on success.
class CollectorSocket {
 public:
  explicit CollectorSocket(MetricsDestination to) : to_(std::move(to)) {}

  std::string send(const std::vector<std::string>& packets) {
    // Resolve the name again periodically, because UDP may report no error when the address changes.
    if (to_.protocol == MetricsProtocol::udp && steady_clock::now() - opened_ > lookup_interval) socket_ = {};
    std::string error;
    if (socket_.get() < 0) error = to_.protocol == MetricsProtocol::unix_datagram ? open_path() : open_host();
    for (std::size_t i = 0; i < packets.size() && error.empty(); ++i) {
      if (!host::write_all(socket_.get(), packets[i])) error = host::errno_text("write", errno);
      if ((i + 1) % packets_a_burst == 0) std::this_thread::sleep_for(burst_pause);
    }
    if (error.empty()) return "";
    socket_ = {};
    ++failures_;
    return error;
  }

 private:
  int type() const { return to_.protocol == MetricsProtocol::tcp ? SOCK_STREAM : SOCK_DGRAM; }

  std::string connect(const sockaddr* address, socklen_t size) {
    socket_ = host::Fd(::socket(address->sa_family, type() | SOCK_CLOEXEC, 0));
    if (socket_.get() < 0) return host::errno_text("socket", errno);
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_SNDTIMEO, &send_timeout, sizeof send_timeout);
    opened_ = steady_clock::now();
    if (::connect(socket_.get(), address, size) == 0) return "";
    return host::errno_text("connect", errno == EINPROGRESS ? ETIMEDOUT : errno);
  }

  std::string open_path() {
    sockaddr_un address{AF_UNIX, {}};
    if (to_.host.size() >= sizeof address.sun_path) return host::errno_text("connect", ENAMETOOLONG);
    to_.host.copy(address.sun_path, to_.host.size());
    return connect(reinterpret_cast<const sockaddr*>(&address), sizeof address);
  }

  // Resolves the host and connects to one of its addresses. IPv4 addresses come first, because collectors usually
  // listen on IPv4. After a failure, the next call uses the next address.
  std::string open_host() {
    addrinfo hints{};
    hints.ai_socktype = type();
    addrinfo* found = nullptr;
    if (const int error = ::getaddrinfo(to_.host.c_str(), std::to_string(to_.port).c_str(), &hints, &found); error != 0)
      return fmt::format("lookup {}: {}", to_.host, ::gai_strerror(error));
    std::vector<const addrinfo*> all;
    for (const addrinfo* one = found; one != nullptr; one = one->ai_next) all.push_back(one);
    std::ranges::stable_partition(all, [](const addrinfo* one) { return one->ai_family == AF_INET; });
    const addrinfo* const chosen = all[failures_ % all.size()];
    std::string error = connect(chosen->ai_addr, chosen->ai_addrlen);
    ::freeaddrinfo(found);
    return error;
  }

  MetricsDestination to_;
  host::Fd socket_;
  steady_clock::time_point opened_;
  std::size_t failures_ = 0;
};

}  // namespace

struct MetricSender::Queue {
  std::mutex mutex;  // guards all fields below
  std::condition_variable changed;
  std::deque<std::vector<std::string>> batches;
  bool has_thread = false;
  bool closed = false;
  std::string error;  // an error that occurred since the last batch was queued
  steady_clock::time_point quiet_until;

  void drain_to(const MetricsDestination& to) {
    CollectorSocket socket(to);
    std::unique_lock lock(mutex);
    for (;;) {
      changed.wait(lock, [this] { return closed || !batches.empty(); });
      if (closed) return;
      const std::vector<std::string> packets = std::move(batches.front());
      batches.pop_front();
      lock.unlock();
      std::string failure = socket.send(packets);
      lock.lock();
      if (!failure.empty()) error = std::move(failure);
    }
  }
};

MetricSender::MetricSender(Log log) : log_(std::move(log)) {}

MetricSender::~MetricSender() {
  for (const auto& [name, queue] : queues_) {
    const std::scoped_lock lock(queue->mutex);
    queue->closed = true;
    queue->changed.notify_one();
  }
}

void MetricSender::carry_out(core::world::SendMetrics effect) {
  const std::string name = destination_text(effect.to);
  std::shared_ptr<Queue>& queue = queues_[name];
  if (!queue) queue = std::make_shared<Queue>();
  const std::scoped_lock lock(queue->mutex);
  std::string error = std::exchange(queue->error, {});
  if (!queue->has_thread) {
    try {
      const thread::SignalsBlocked blocked;
      std::thread(&Queue::drain_to, queue, effect.to).detach();
      queue->has_thread = true;
    } catch (const std::system_error& failure) {
      error = std::string("failed to start a thread: ") + failure.what();
    }
  }
  queue->batches.push_back(std::move(effect.packets));
  if (queue->batches.size() > max_waiting_batches) {
    queue->batches.pop_front();
    if (error.empty()) error = "the metrics collector is too slow";
  }
  queue->changed.notify_one();
  if (error.empty() || steady_clock::now() < queue->quiet_until) return;
  queue->quiet_until = steady_clock::now() + warning_interval;
  log_({core::world::LogLevel::warn, "agent.telemetry", "failed to send metrics", {{"sink", name}, {"error", error}}});
}

}  // namespace io_real::telemetry
