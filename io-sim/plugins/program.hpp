// The interface of a simulated plugin's program. It behaves correctly; PluginHost adds the faults.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.hpp"
#include "io-sim/choices.hpp"
#include "io-sim/plugins/message.hpp"

namespace io_sim::plugins {

/// The gRPC status codes that simulated plugins return.
enum class Status : std::uint32_t { ok = 0, unknown = 2, unimplemented = 12, internal = 13, unavailable = 14 };

struct Response {
  std::vector<std::string> messages{};
  bool done = true;
  Status status = Status::ok;
  std::string error{};
  bool recoverable = false;  // the status has the details that allow a retry
  core::Duration after{};

  static Response of(const Message& message, core::Duration after = {}) {
    return {{message.bytes()}, true, {}, {}, false, after};
  }
  /// The next message of a stream.
  static Response next(const Message& message) { return {.messages = {message.bytes()}, .done = false}; }
  static Response failure(std::string error) { return {.status = Status::unknown, .error = std::move(error)}; }
};

/// One call. A program keeps a copy for as long as it has more to send.
struct Call {
  std::uint64_t id = 0;                   // unique on the host
  std::string method;                     // without its service: "StartTask"
  std::function<void(Response)> respond;  // does nothing once the call has ended
  std::function<bool()> is_open;
};

class Program {
 public:
  virtual ~Program() = default;

  /// The number of the plugin's type in PluginInfoResponse.
  virtual std::int64_t type() const = 0;
  /// The gRPC service that it offers beside the base service.
  virtual std::string_view service() const = 0;
  virtual void serve(const Call& call, const Fields& request) = 0;
  /// A further request of a call that streams both ways.
  virtual void receive(std::uint64_t /*call*/, const Fields& /*request*/) {}
  /// Repeats the latest message of its streams `times` times, or sends as many events.
  virtual void flood(std::size_t times) = 0;
  /// Returns a well-formed but untrue message for the method, or "" if it has none.
  virtual std::string untrue_message(const std::string& method, Stream& chance) const = 0;
  /// The process has exited, and has lost what it had in memory.
  virtual void process_ended() = 0;
  virtual void lose_power() {}
};

}  // namespace io_sim::plugins
