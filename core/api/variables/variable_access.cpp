#include "core/api/variables/variable_access.hpp"

#include <algorithm>

#include "core/base/glob.hpp"

namespace core::api {

bool may_use_variable(const Call& call, std::string_view capability, std::string_view namespace_,
                      std::string_view path) {
  const auto known = acl::VariableCapability::find(capability);
  // A workload's implicit rights hide the patterns that match its own paths, so they count only for what they grant.
  const bool reads = capability == "read" || capability == "list";
  return known &&
         call.identity.rights->on_variable(namespace_, path, reads ? call.identity.workload : std::nullopt).may(*known);
}

bool may_use_some_variable(const Call& call, std::string_view capability, std::string_view namespace_) {
  if (call.identity.rights->is_management()) return true;
  const auto holder = holder_of(call.state(), secret_of(call.request), call.now.wall);
  if (!holder) return false;
  const auto gives = [&](const acl::PathRule& rule) {
    return std::ranges::find(rule.capabilities, capability) != rule.capabilities.end();
  };
  return std::ranges::any_of(holder->policies, [&](const state::Ref<model::AclPolicy>& stored) {
    if (!stored->rules.contains("variables") || !call.budget.spend(100 * stored->rules.size())) return false;
    const auto policy = acl::parse(stored->rules);
    return policy && std::ranges::any_of(policy->namespaces, [&](const acl::NamespaceRule& rule) {
             return (namespace_ == "*" || base::matches_glob(rule.name, namespace_)) && rule.variables &&
                    std::ranges::any_of(rule.variables->paths, gives);
           });
  });
}

}  // namespace core::api
