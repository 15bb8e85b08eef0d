// LEVEL: an entry that needs a newer release is written only after all servers in the region run that release. An older
// server would stop at the entry or ignore its unknown parts.
//
// Only the first entry that needs each release level is checked. Downgrading a server or adding a server of an older
// release after that entry is an operator error.
#pragma once

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class Level final : public Checker {
 public:
  Level(const Cluster& cluster, std::size_t region) : cluster_(cluster), region_(region) {}
  std::string_view invariant() const override { return "LEVEL"; }
  std::optional<std::string> committed(const Commit& commit) override;

 private:
  const Cluster& cluster_;
  std::size_t region_;
  std::uint32_t highest_ = 1;
};

}  // namespace simulator::checkers
