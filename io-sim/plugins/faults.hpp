// The faults of simulated plugins, with their names in scenario files.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace io_sim::plugins {

enum class FaultKind {
  crash,       // the process exits once
  hang,        // the process stops responding; a new one works
  no_start,    // it crashes, and new processes exit before their handshake
  slow_start,  // it crashes, and new processes take up to 90 seconds for their handshake
  forget,      // it crashes, and new processes cannot recover tasks
  refuse,      // calls fail without an effect
  flood,       // it sends log lines and stream messages as fast as the agent takes them
  lie,         // about half of its responses are malformed or untrue
};

struct FaultRow {
  std::string_view name;
  std::string_view verb;  // for stories
};
/// Indexed by FaultKind.
inline constexpr std::array fault_rows{
    FaultRow{"crash", "crashes"},
    FaultRow{"hang", "hangs"},
    FaultRow{"no_start", "crashes and cannot start"},
    FaultRow{"slow_start", "crashes and starts slowly"},
    FaultRow{"forget", "crashes and cannot recover its tasks"},
    FaultRow{"refuse", "refuses calls"},
    FaultRow{"flood", "floods its agent with messages"},
    FaultRow{"lie", "gives wrong responses"},
};

constexpr std::optional<FaultKind> find_fault_kind(std::string_view name) {
  for (std::size_t place = 0; place < fault_rows.size(); ++place)
    if (fault_rows[place].name == name) return static_cast<FaultKind>(place);
  return std::nullopt;
}

/// The calls that a fault can wait for.
inline constexpr std::array<std::string_view, 9> fault_methods{"StartTask",   "WaitTask",    "StopTask",
                                                               "DestroyTask", "RecoverTask", "SignalTask",
                                                               "SetConfig",   "Fingerprint", "Reserve"};

struct Fault {
  std::string plugin;  // the name of a driver, or the vendor of devices
  FaultKind kind = FaultKind::crash;
  /// If set, `refuse` and `lie` affect only this method. The other kinds begin when the plugin has carried out such a
  /// call, and has not yet responded.
  std::string during{};

  /// Returns a text such as "crashes during StartTask".
  std::string text() const {
    return std::string(fault_rows[static_cast<std::size_t>(kind)].verb) + (during.empty() ? "" : " during " + during);
  }
};

}  // namespace io_sim::plugins
