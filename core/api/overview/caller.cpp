// /v1/acl/capabilities and /v1/agent/ui: the permissions and settings that the web UI needs at startup.
#include <algorithm>
#include <span>
#include <utility>

#include <boost/json/array.hpp>

#include "core/api/overview/routes.hpp"
#include "core/api/variables/variable_access.hpp"

namespace core::api {
namespace {

template <class Capability>
boost::json::array capability_names(acl::Allowed<Capability> allowed, std::span<const std::string_view> names) {
  boost::json::array out;
  for (const std::string_view name : names)
    if (const auto capability = Capability::find(name); name != "deny" && capability && allowed.may(*capability))
      out.emplace_back(name);
  return out;
}

}  // namespace

Outcome caller_capabilities(Call& call) {
  const acl::Rights& rights = *call.identity.rights;
  boost::json::object namespaces;
  for (const auto& [name, row] : call.state().namespaces()) {
    const auto allowed = rights.in_namespace(name);
    if (call.budget.spend(2000, 2000) && allowed.may_anything())
      namespaces[name] = capability_names(allowed, acl::namespace_capabilities);
  }
  const auto on_variable = rights.on_variable(call.namespace_(), call.query.get("variable"), call.identity.workload);
  return json_answer(
      call, boost::json::object{{"Management", rights.is_management()},
                                {"Namespaces", std::move(namespaces)},
                                {"Node", capability_names(rights.on_nodes(), acl::general_capabilities)},
                                {"NodePool", capability_names(rights.in_node_pool("*"), acl::node_pool_capabilities)},
                                {"Agent", capability_names(rights.on_agents(), acl::general_capabilities)},
                                {"Plugin", capability_names(rights.on_plugins(), acl::general_capabilities)},
                                {"Operator", capability_names(rights.as_operator(), acl::operator_capabilities)},
                                {"MayWriteVariables", may_use_some_variable(call, "write", "*")},
                                {"Variable", capability_names(on_variable, acl::variable_capabilities)}});
}

Outcome agent_ui_settings(Call& call) {
  const boost::json::value config = call.view.config();
  const boost::json::value* const block = config.is_object() ? config.get_object().if_contains("UI") : nullptr;
  boost::json::object out = block != nullptr && block->is_object() ? block->get_object() : boost::json::object();
  // The sign-in page needs the UI label before the user has a token. Hide the Consul and Vault addresses from such
  // callers, unless they have agent:read.
  if (call.identity.token == nullptr && !call.identity.rights->on_agents().may("read")) {
    out.erase("Consul");
    out.erase("Vault");
  }
  out["Region"] = call.view.region();
  out["ACLEnabled"] = call.view.acl().enabled;
  return json_answer(call, out);
}

}  // namespace core::api
