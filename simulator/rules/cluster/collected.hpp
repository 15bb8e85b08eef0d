// COLLECT: garbage collection removes only terminal objects. It never removes an allocation whose tasks may be running,
// an unfinished evaluation, an active deployment, a running job or a node that is not down.
#pragma once

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class Collected final : public Checker {
 public:
  std::string_view invariant() const override { return "COLLECT"; }
  std::optional<std::string> committed(const Commit& commit) override;
};

}  // namespace simulator::checkers
