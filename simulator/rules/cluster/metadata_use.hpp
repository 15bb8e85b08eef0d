// METADATA: an agent contacts a cloud's metadata service only if `client.cloud` or an auto-join query names a cloud.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class MetadataUse final : public Checker {
 public:
  std::string_view invariant() const override { return "METADATA"; }
  std::optional<std::string> at_intervals(const Round& round) override;

 private:
  std::set<NodeId> permitted_;  // agents that have named a cloud; their configuration may have changed since
};

}  // namespace simulator::checkers
