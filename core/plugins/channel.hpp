// The gRPC calls of one owner to one plugin. `Context` is whatever the owner's continuations need, such as a Turn.
//
//   channel_.open(plugin.id);                                   // each time that the plugin is ready
//   channel_.call(now, out, method, protobuf::encode(request), 30s,
//                 [this](Turn& turn, const plugins::Answer& answer) { auto reply = answer.read<Reply>(); ... });
//
// The owner passes on every PluginAnswered and PluginEnded, including those of other plugins, and calls wake() at
// deadline(). A plugin has one such channel beside its supervisor's.
//
// Invariants: a continuation receives exactly one answer with `done`, unless its call is cancelled. It runs only within
// handle() and wake(), and may use the channel but not destroy it.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/base/time.hpp"
#include "core/wire/plugin/base.hpp"
#include "core/world/world.hpp"

namespace core::plugins {

/// The gRPC status codes that callers tell apart.
namespace status {
inline constexpr std::uint32_t deadline_exceeded = 4;
inline constexpr std::uint32_t not_found = 5;
inline constexpr std::uint32_t unimplemented = 12;
inline constexpr std::uint32_t internal = 13;
inline constexpr std::uint32_t unavailable = 14;
}  // namespace status

/// A unary call gets one Answer. A stream gets one for each message, and a last one with `done` and no message.
struct Answer {
  std::string message{};
  bool done = false;
  std::uint32_t status = 0;
  std::string error{};        // not empty exactly if `status` is not zero
  std::string details{};      // an encoded google.rpc.Status
  bool plugin_ended = false;  // the process has ended or was not running, so the outcome is unknown
  bool timed_out = false;     // the plugin did not answer, as opposed to reporting a timeout of its own

  template <class Message>
  std::expected<Message, std::string> read() const {
    if (status != 0) return std::unexpected(error);
    return wire::plugin::read<Message>(message);
  }
};

/// The part of Channel that does not depend on its context.
class ChannelBase {
 public:
  /// Calls go to this process from now on. The previous one must have ended.
  void open(world::PluginId plugin);
  bool is_open() const { return plugin_.has_value(); }
  bool is_of(world::PluginId plugin) const { return plugin_ == plugin; }

  /// Sends a further request on a stream that was opened with `both_ways`. Does nothing if the call has ended.
  void send(world::Effects& out, world::PluginCallId call, std::string request) const;
  void end_sending(world::Effects& out, world::PluginCallId call) const;
  /// The continuation does not run again. Does nothing if the call has ended.
  void cancel(world::Effects& out, world::PluginCallId call);
  /// Kills a plugin that hangs or breaks the protocol, and logs why. PluginEnded follows, and later a new process.
  void restart(world::Effects& out, const std::string& name, const std::string& reason) const;
  Instant deadline() const { return deadlines_.empty() ? Instant::never() : deadlines_.begin()->first; }

 protected:
  using Then = std::function<void(void* context, const Answer&)>;
  struct Call {
    Then then;
    bool is_stream = false;
    Duration timeout{};
    Instant deadline = Instant::never();
    std::string method{};
    std::optional<std::string> message{};  // of a unary call, until its status arrives
    bool is_sent = false;
  };

  explicit ChannelBase(world::PluginCallId last) : last_(last) {}
  world::PluginCallId begin(world::Effects& out, world::CallPlugin effect, Call call);
  void answered(void* context, const world::PluginAnswered& event);
  bool ended(void* context, const world::PluginEnded& event);
  void time_out(void* context, Instant now, world::Effects& out);

 private:
  std::optional<Call> take(world::PluginCallId call);
  bool is_sent(world::PluginCallId call) const;

  std::optional<world::PluginId> plugin_;
  world::PluginCallId last_;
  std::map<world::PluginCallId, Call> calls_;
  std::set<std::pair<Instant, world::PluginCallId>> deadlines_;
};

template <class Context>
class Channel : public ChannelBase {
 public:
  /// Call IDs follow `last`. Only the supervisor chooses one.
  explicit Channel(world::PluginCallId last = {}) : ChannelBase(last) {}

  /// Begins a unary call, which fails with `deadline_exceeded` after `timeout`. Duration::max() means no limit. While
  /// the channel is closed, calls and streams fail at the next wake().
  template <class Continuation>
  world::PluginCallId call(Instant now, world::Effects& out, std::string method, std::string request, Duration timeout,
                           Continuation then) {
    const Instant limit = timeout == Duration::max() ? Instant::never() : now + timeout;
    return begin(out, {{}, {}, std::move(method), std::move(request)},
                 {erased(std::move(then)), false, timeout, limit});
  }
  /// Begins a call that has any number of responses and no timeout.
  template <class Continuation>
  world::PluginCallId stream(world::Effects& out, std::string method, std::string request, Continuation then,
                             bool both_ways = false) {
    return begin(out, {{}, {}, std::move(method), std::move(request), both_ways}, {erased(std::move(then)), true});
  }

  void handle(Context& context, const world::PluginAnswered& event) { answered(&context, event); }
  /// If this channel's plugin has ended, closes the channel, fails all calls with `plugin_ended` and returns true.
  bool handle(Context& context, const world::PluginEnded& event) { return ended(&context, event); }
  void wake(Context& context, Instant now, world::Effects& out) { time_out(&context, now, out); }

 private:
  template <class Continuation>
  static Then erased(Continuation then) {
    return [then = std::move(then)](void* context, const Answer& answer) {
      then(*static_cast<Context*>(context), answer);
    };
  }
};

}  // namespace core::plugins
