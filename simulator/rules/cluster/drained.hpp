// DRAINED: a drain completes only after the client reports that its tasks have stopped. Before its deadline, a drain
// never stops a service allocation without a replacement.
#pragma once

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class Drained final : public Checker {
 public:
  std::string_view invariant() const override { return "DRAINED"; }
  std::optional<std::string> committed(const Commit& commit) override;
};

}  // namespace simulator::checkers
