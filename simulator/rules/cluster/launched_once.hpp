// LAUNCH: a periodic job is launched once per scheduled time, even across leader changes.
#pragma once

#include <set>
#include <string>
#include <utility>

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class LaunchedOnce final : public Checker {
 public:
  std::string_view invariant() const override { return "LAUNCH"; }
  std::optional<std::string> committed(const Commit& commit) override;

 private:
  std::set<std::pair<std::string, std::string>> launched_;  // namespace and ID; the ID includes the launch time
};

}  // namespace simulator::checkers
