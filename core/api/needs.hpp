// What a route asks of who calls it. A row of the table of routes that says nothing does not compile, and neither does
// a capability that is none. The folder's own.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "core/acl/capability.hpp"

namespace core::api {

struct Call;

/// Where the namespace is found that a capability is asked for in.
enum class Of {
  the_query,       // `?namespace=`; with "*" any one will do, and the handler shows what is in those
  the_body,        // the same, and else the body's "Namespace"
  the_allocation,  // that the path names
  the_evaluation,
  the_deployment
};

namespace needs {

struct Nothing {};     // everybody may
struct AnyToken {};    // everybody may, but whoever shows a token shows a good one
struct Management {};  // a token of that type
struct InNamespace {
  acl::NamespaceCapability capability;
  Of of;
  bool or_task = false;       // a task that shows its workload identity may without it, and so may its client
  bool or_successor = false;  // so may the client that has to fetch the allocation's data for its successor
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
/// Depends on what the body says: the handler asks for it by Call::may.
struct ByHandler {
  const char* name;
  /// Whoever has it in no namespace is refused before the body is read.
  std::optional<acl::NamespaceCapability> somewhere{};
  consteval ByHandler(const char* shown) : name(shown) {}  // NOLINT(google-explicit-constructor)
  consteval ByHandler(const char* shown, acl::NamespaceCapability capability) : name(shown), somewhere(capability) {}
};

}  // namespace needs

using Needs = std::variant<needs::Nothing, needs::AnyToken, needs::Management, needs::InNamespace, needs::InPool,
                           needs::OnAgent, needs::OnNodes, needs::AsOperator, needs::ByHandler>;

// For rows.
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

/// As the manual has it: "read-job", "node:read", "management".
std::string name_of(const Needs& needs);
/// Whether the caller may. Of what is not there it is asked as of what the query names.
bool are_met(const Needs& needs, const Call& call);
/// Whether a task, or its client, may read the services of the namespace that the query names.
bool is_for_own_tasks(const Call& call);

}  // namespace core::api
