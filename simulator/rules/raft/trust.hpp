// TRUST: messages from intruders change neither the log nor a server's term.
#pragma once

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

/// Markers that identify messages from an intruder (simulator/drive/faults/intruders.cpp).
inline constexpr const char* intruders_name = "intruder-of-the-simulator";
inline constexpr std::uint64_t intruders_term = std::uint64_t{1} << 40;

class Trust final : public Checker {
 public:
  std::string_view invariant() const override { return "TRUST"; }
  std::optional<std::string> saw(const Sight& sight) override;
  std::optional<std::string> committed(const Commit& commit) override;
};

}  // namespace simulator::checkers
