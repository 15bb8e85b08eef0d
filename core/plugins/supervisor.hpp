// Keeps one plugin running.
//
//   waiting -> starting -> configuring -> ready -> stopping -> waiting (after a failure) or stopped (after stop())
//
// Configuring is three calls: PluginInfo, ConfigSchema and SetConfig. A ready plugin is asked for PluginInfo from time
// to time, and is killed if it does not respond. After any failure it is started again, with a growing delay, because
// the operator may repair its file or its hardware.
//
// The owner passes on every plugin event, including those of other plugins, and calls wake() at deadline().
//
// Invariants: a plugin has at most one process, so the next starts only after PluginEnded. Its name and kind never
// change once it has been ready.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/retry.hpp"
#include "core/base/rng.hpp"
#include "core/plugins/channel.hpp"
#include "core/plugins/identity.hpp"
#include "core/plugins/plugins.hpp"

namespace core::plugins {

class Supervisor {
 public:
  static constexpr Duration handshake_timeout = 1min;
  static constexpr Duration call_timeout = 30s;
  static constexpr Duration probe_interval = 30s;
  static constexpr Duration driver_shutdown_timeout = 1s;
  /// A plugin that fails after being ready for this long is restarted with the shortest delay again.
  static constexpr Duration stable_after = 1min;
  static constexpr base::Retry restart_delay{.attempts = 0, .backoff = 500ms, .max_backoff = 1min};

  /// The plugin has accepted its configuration.
  struct Ready {
    std::string label;
  };
  /// The plugin could not start or has ended. Reported once until the next Ready, unless the error changes.
  struct Failed {
    std::string label;
    std::string error;
  };
  using News = std::variant<Ready, Failed>;

  struct Step {
    Instant now;
    Rng& rng;
    world::Effects& out;
    world::PluginId& last_id;  // shared by all supervisors
    std::vector<News> news{};
  };

  /// The first wake() starts the plugin. Calls that are under way refer to the object, so it cannot be moved.
  Supervisor(Program program, wire::plugin::NomadConfig agent);
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  void handle(Step& step, const world::PluginStarted& event);
  void handle(Step& step, const world::PluginAnswered& event) { channel_.handle(step, event); }
  void handle(Step& step, const world::PluginLogged& event);
  void handle(Step& step, const world::PluginEnded& event);
  void wake(Step& step);
  Instant deadline() const;
  /// If the plugin is waiting for its next start, makes that due now.
  void skip_delay(Instant now) {
    if (state_ == State::waiting) timer_ = now;
  }
  /// Ends the plugin and does not start it again. Its tasks keep running.
  void stop(Step& step);

  /// Returns nullopt unless the plugin is ready.
  std::optional<Plugin> plugin() const;
  bool is_stopped() const { return state_ == State::stopped; }

 private:
  enum class State : std::uint8_t { waiting, starting, configuring, ready, stopping, stopped };

  void start(Step& step);
  void call(Step& step, const std::string& method, std::string request, void (Supervisor::*then)(Step&, const Answer&));
  void info_received(Step& step, const Answer& answer);
  void schema_received(Step& step, const Answer& answer);
  void configured(Step& step, const Answer& answer);
  void probed(Step& step, const Answer& answer);
  void end_process(Step& step, std::string error, bool kill);
  bool has_process() const { return state_ != State::waiting && state_ != State::stopped; }

  Program program_;
  wire::plugin::NomadConfig agent_;
  Channel<Step> channel_;
  State state_ = State::waiting;
  bool restarts_ = true;
  Instant timer_{};  // the next start, the end of the handshake's time, or the next probe
  base::Failures failures_;
  std::optional<Identity> accepted_;  // of the last process that was ready
  std::string reported_error_;        // since the plugin was last ready

  // These belong to the current process.
  world::PluginId id_;
  std::int64_t pid_ = 0;
  Identity identity_;
  Instant ready_at_ = Instant::never();
  std::string error_;              // why the supervisor is ending it
  std::string plain_output_;       // the line of its standard error that most likely explains an exit
  std::string last_logged_error_;  // its repetitions are logged at level debug
  bool has_panicked_ = false;
};

}  // namespace core::plugins
