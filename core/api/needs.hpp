// The ACL requirements of routes. A route without a requirement, or with an unknown capability, does not compile.
// Internal to this folder.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "core/acl/capability.hpp"

namespace core::api {

struct Answer;
struct Call;

/// The source of the namespace in which a capability is checked.
enum class Of {
  the_query,       // `?namespace=`; with "*" any namespace suffices, and the handler filters the results
  the_body,        // `?namespace=`, or else "Namespace" in the body
  the_allocation,  // the allocation named in the path
  the_evaluation,
  the_deployment
};

namespace needs {

struct Nothing {};     // no token is required or checked
struct AnyToken {};    // a token is optional, but must be valid if present
struct Management {};  // requires a management token
struct InNamespace {
  acl::NamespaceCapability capability;
  Of of;
  bool or_task = false;       // also allow a task with a workload identity, and its client
  bool or_successor = false;  // also allow the client that migrates the data to the replacement allocation
};
struct InPool {
  acl::NodePoolCapability capability;
};
struct OnAgent {
  acl::GeneralCapability capability;
};
struct OnNodes {
  acl::GeneralCapability capability;
};
struct AsOperator {
  acl::OperatorCapability capability;
};
/// The requirement depends on the body, so the handler checks it with Call::may.
struct ByHandler {
  const char* name;
  /// Callers that lack this capability in every namespace are rejected before the body is read.
  std::optional<acl::NamespaceCapability> somewhere{};
  consteval ByHandler(const char* shown) : name(shown) {}  // NOLINT(google-explicit-constructor)
  consteval ByHandler(const char* shown, acl::NamespaceCapability capability) : name(shown), somewhere(capability) {}
};

}  // namespace needs

using Needs = std::variant<needs::Nothing, needs::AnyToken, needs::Management, needs::InNamespace, needs::InPool,
                           needs::OnAgent, needs::OnNodes, needs::AsOperator, needs::ByHandler>;

// Helpers for the route table.
consteval Needs in_namespace(acl::NamespaceCapability capability, Of of = Of::the_query) {
  return needs::InNamespace{capability, of};
}
consteval Needs in_namespace_or_task(acl::NamespaceCapability capability) {
  return needs::InNamespace{capability, Of::the_query, true};
}
consteval Needs in_allocation_or_successor(acl::NamespaceCapability capability) {
  return needs::InNamespace{capability, Of::the_allocation, false, true};
}
consteval Needs in_pool(acl::NodePoolCapability capability) { return needs::InPool{capability}; }
consteval Needs agent(acl::GeneralCapability capability) { return needs::OnAgent{capability}; }
consteval Needs node(acl::GeneralCapability capability) { return needs::OnNodes{capability}; }
consteval Needs as_operator(acl::OperatorCapability capability) { return needs::AsOperator{capability}; }

/// Returns the name used in the manual: "read-job", "node:read", "management".
std::string name_of(const Needs& needs);
/// Whether the caller is authorized. If the object does not exist, the query's namespace is checked.
bool are_met(const Needs& needs, const Call& call);
/// The answer if are_met() is false.
Answer refusal_of(const Needs& needs, const Call& call);
/// Returns true if the caller is a task, or a client that runs an allocation in the query's namespace. These callers
/// may read the namespace's services.
bool is_for_own_tasks(const Call& call);

}  // namespace core::api
