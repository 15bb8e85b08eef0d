// The parameter `health`, which adds `Serving` and `UnhealthyChecks` to the allocations of a response and its filter.
#pragma once

#include <cstdint>
#include <vector>

#include "core/api/call.hpp"
#include "core/describe/json_shape.hpp"

namespace core::api {

/// Adds the two members to a shape of allocations. Their getters need the state as their context.
describe::JsonShape with_health(describe::JsonShape shape);

/// Each function gives the route's usual value if the request does not ask for health.
class AllocHealth {
 public:
  explicit AllocHealth(const Call& call) : call_(call), is_wanted_(call.query.flag("health")) {}

  bool is_wanted() const { return is_wanted_; }
  const describe::JsonShape& whole() const;
  const describe::JsonShape& stub(bool with_resources = false, bool with_task_states = true) const;
  /// `Serving` also depends on the nodes, so these add them to a blocking query.
  std::uint64_t index(std::uint64_t usual) const;
  std::vector<state::Touched> watched(std::vector<state::Touched> usual) const;

 private:
  const Call& call_;
  bool is_wanted_;
};

}  // namespace core::api
