// An epoch is a period in which neither the machine nor the container engine restarts.
//
// When an engine or machine shuts down, it stops containers and records their exit codes without the cause. A program
// that exits with 0 on the stop signal would look complete. An exit first seen in a later epoch than the start is
// therefore treated as an interruption. As a trade-off, a container that finishes while the agent is down runs again if
// the engine or machine restarts before the agent does.
#pragma once

#include <string>
#include <string_view>

namespace core::drivers::engine {

/// This label holds Epoch::text() of the epoch in which the container was created.
inline constexpr std::string_view epoch_label = "com.hashicorp.nomad.epoch";

/// An empty field means unknown.
struct Epoch {
  std::string boot;
  std::string engine;  // see Dialect::engine_run

  static Epoch parse(std::string_view text) {
    const auto slash = text.find('/');
    if (slash == std::string_view::npos) return {};
    return {std::string(text.substr(0, slash)), std::string(text.substr(slash + 1))};
  }
  std::string text() const { return boot + '/' + engine; }
  bool is_over(const Epoch& now) const {
    const auto differs = [](const std::string& a, const std::string& b) { return !a.empty() && !b.empty() && a != b; };
    return differs(boot, now.boot) || differs(engine, now.engine);
  }
};

}  // namespace core::drivers::engine
