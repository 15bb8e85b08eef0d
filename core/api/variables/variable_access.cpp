#include "core/api/variables/variable_access.hpp"

namespace core::api {

bool may_use_variable(const Call& call, std::string_view capability, std::string_view namespace_,
                      std::string_view path) {
  const auto known = acl::VariableCapability::find(capability);
  // A workload's implicit rights hide the patterns that match its own paths, so they count only for what they grant.
  const bool reads = capability == "read" || capability == "list";
  return known &&
         call.identity.rights->on_variable(namespace_, path, reads ? call.identity.workload : std::nullopt).may(*known);
}

}  // namespace core::api
