// WRAPPED: with `transit`, neither the log nor a state holds a key that decrypts anything without Vault. Once the
// faults have ended, every server can decrypt all variables.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/rules/checker.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator::checkers {

class WrappedKeys final : public Checker {
 public:
  WrappedKeys(std::size_t region, const Scenario& scenario) : region_(region), is_judged_(scenario.cluster.transit) {}
  std::string_view invariant() const override { return "WRAPPED"; }
  std::optional<std::string> saw(const Sight& sight) override;
  std::optional<std::string> committed(const Commit& commit) override;
  void at_end(const RunEnd& end, std::vector<Violation>& out) override;

 private:
  /// Has the simulated Vault decrypt the key, and remembers its secrets.
  std::optional<std::string> learn(const core::model::RootKey& key);

  const std::size_t region_;
  const bool is_judged_;
  std::set<std::string> secrets_;  // of all root keys so far
};

}  // namespace simulator::checkers
