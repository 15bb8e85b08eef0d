#include "core/api/variables/variable_access.hpp"

namespace core::api {

bool may_use_variable(const Call& call, std::string_view capability, std::string_view namespace_,
                      std::string_view path) {
  const auto known = acl::VariableCapability::find(capability);
  return known && call.identity.rights->on_variable(namespace_, path, call.identity.workload).may(*known);
}

}  // namespace core::api
