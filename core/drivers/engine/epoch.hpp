// The time within which a container's exit code is its own result.
//
// An engine that shuts down asks its containers to end, and keeps their exit codes like any others. So does a machine.
// A program that ends with 0 when it is asked to would count as done. Neither engine records the cause, so an end that
// is first seen in a later epoch than the start counts as an interruption. The price: a container that has finished
// while no agent ran is started again if its engine or its machine restarts before the agent does.
#pragma once

#include <string>
#include <string_view>

namespace core::drivers::engine {

/// Holds Epoch::text() of the container's creation.
inline constexpr std::string_view epoch_label = "com.hashicorp.nomad.epoch";

/// A part that is empty is not known.
struct Epoch {
  std::string boot;
  std::string engine;  // Dialect::engine_run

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
