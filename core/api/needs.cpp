#include "core/api/needs.hpp"

#include <concepts>

#include "core/api/call.hpp"

namespace core::api {
namespace {

using acl::Rights;

/// Returns the namespace in which to check a capability. If the object does not exist, returns the query's namespace,
/// so that unauthorized callers do not learn that the object is missing.
std::string namespace_in(Of of, const Call& call) {
  const state::State* const state = call.view.state();
  const auto of_row = [&](const auto& row) { return row != nullptr ? row->namespace_ : call.namespace_(); };
  switch (of) {
    case Of::the_query:
      break;
    case Of::the_body:
      // Until the body is read, any namespace suffices. The router checks again afterwards.
      if (call.query.get("namespace").empty() && call.body_namespace.empty()) return "*";
      break;
    case Of::the_allocation:
      if (const auto* const own = call.view.alloc(call.id)) return own->namespace_;
      if (state != nullptr) return of_row(state->alloc(call.id));
      break;
    case Of::the_evaluation:
      return of_row(state->eval(call.id));
    case Of::the_deployment:
      return of_row(state->deployment(call.id));
  }
  return call.namespace_();
}

template <class Test>
bool runs_any(const Call& call, const Test& test) {
  bool found = false;
  if (call.identity.node_id.empty() || call.view.state() == nullptr) return false;
  call.state().allocs_of_node(call.identity.node_id, [&](const state::Ref<model::Allocation>& alloc) {
    found = test(*alloc);
    return !found;
  });
  return found;
}

// Whether `path` is copied by an ephemeral disk migration, which covers the shared `data` directory and each task's
// `local` directory.
bool is_migrated(std::string path) {
  path = '/' + path + '/';
  const std::size_t second = path.find('/', 1);
  const std::string_view rest = std::string_view(path).substr(second);
  return !path.contains("/../") && rest.starts_with(path.starts_with("/alloc/") ? "/data/" : "/local/");
}

bool fetches_for_successor(const Call& call) {
  if (call.query.path().starts_with("/v1/client/fs/") && !is_migrated(call.query.get("path"))) return false;
  return runs_any(call, [&](const model::Allocation& alloc) {
    const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
    return (alloc.handover ? alloc.handover->from : alloc.previous_allocation) == call.id && !alloc.terminal() &&
           group != nullptr && group->ephemeral_disk && group->ephemeral_disk->migrate;
  });
}

}  // namespace

bool is_for_own_tasks(const Call& call) {
  const std::string wanted = call.namespace_();
  return call.identity.workload ||
         runs_any(call, [&](const model::Allocation& alloc) { return alloc.namespace_ == wanted; });
}

std::string name_of(const Needs& needs) {
  return base::visit(
      []<class Of>(const Of& one) -> std::string {
        if constexpr (std::same_as<Of, needs::Nothing>)
          return "none";
        else if constexpr (std::same_as<Of, needs::AnyToken>)
          return "any";
        else if constexpr (std::same_as<Of, needs::Management>)
          return "management";
        else if constexpr (std::same_as<Of, needs::ByHandler>)
          return one.name;
        else if constexpr (std::same_as<Of, needs::InNamespace>)
          return std::string(one.capability.name());
        else if constexpr (std::same_as<Of, needs::InPool>)
          return "node-pool:" + std::string(one.capability.name());
        else if constexpr (std::same_as<Of, needs::OnAgent>)
          return "agent:" + std::string(one.capability.name());
        else if constexpr (std::same_as<Of, needs::OnNodes>)
          return "node:" + std::string(one.capability.name());
        else
          return "operator:" + std::string(one.capability.name());
      },
      needs);
}

bool are_met(const Needs& needs, const Call& call) {
  const Rights& rights = *call.identity.rights;
  if (rights.is_management()) return true;
  return base::visit(
      [&]<class Of>(const Of& one) {
        if constexpr (std::same_as<Of, needs::Management>)
          return false;
        else if constexpr (std::same_as<Of, needs::InNamespace>)
          return call.may(one.capability, namespace_in(one.of, call)) || (one.or_task && is_for_own_tasks(call)) ||
                 (one.or_successor && fetches_for_successor(call));
        else if constexpr (std::same_as<Of, needs::ByHandler>)
          return one.somewhere ? call.may(*one.somewhere, "*")
                               : !call.request.body_follows || call.identity.token || call.identity.workload ||
                                     rights.in_namespace("*").may_anything();
        else if constexpr (std::same_as<Of, needs::InPool>)
          return rights.in_node_pool(call.id).may(one.capability);
        else if constexpr (std::same_as<Of, needs::OnAgent>)
          return rights.on_agents().may(one.capability);
        else if constexpr (std::same_as<Of, needs::OnNodes>)
          return rights.on_nodes().may(one.capability);
        else if constexpr (std::same_as<Of, needs::AsOperator>)
          return rights.as_operator().may(one.capability);
        else
          return true;
      },
      needs);
}

Answer refusal_of(const Needs& needs, const Call& call) {
  if (base::holds_alternative<needs::Management>(needs)) return denied_without("a management token");
  // The namespace of an allocation, an evaluation or a deployment is not the caller's to know.
  const auto* const in = base::get_if<needs::InNamespace>(&needs);
  const bool is_named = in != nullptr && (in->of == Of::the_query || in->of == Of::the_body);
  return denied_without(name_of(needs), is_named ? namespace_in(in->of, call) : "*");
}

}  // namespace core::api
