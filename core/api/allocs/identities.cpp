// Routes that sign client introduction tokens and the workload identities of tasks and services. The route for workload
// identities is internal (Nomad uses an RPC), and the client authenticates to it with its node identity or secret.
#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/api/operator/root_key_steps.hpp"
#include "core/api/routes.hpp"
#include "core/base/rng.hpp"
#include "core/describe/hash.hpp"
#include "core/keyring/extra_claims.hpp"
#include "core/keyring/identities.hpp"
#include "core/keyring/node_identities.hpp"
#include "core/keyring/root_keys.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr Duration rsa_key_timeout = 10s;  // how long to wait for RSA key generation before using the non-RSA key

const model::Task* task_named(const model::Allocation& alloc, const std::string& name) {
  if (alloc.job == nullptr) return nullptr;
  for (const model::TaskGroup& group : alloc.job->task_groups)
    if (group.name == alloc.task_group)
      for (const model::Task& task : group.tasks)
        if (task.name == name) return &task;
  return nullptr;
}

struct OwnedService {
  const model::Service* service = nullptr;
  const model::Task* task = nullptr;  // null for a group-level service
};

OwnedService service_with_identity(const model::Allocation& alloc, const std::string& name) {
  const model::TaskGroup* const group = alloc.job != nullptr ? alloc.job->find_group(alloc.task_group) : nullptr;
  if (group == nullptr || name.empty()) return {};
  const auto has_it = [&](const model::Service& service) { return service.identity && service.identity->name == name; };
  if (const auto found = std::ranges::find_if(group->services, has_it); found != group->services.end())
    return {&*found};
  for (const model::Task& task : group->tasks)
    if (const auto found = std::ranges::find_if(task.services, has_it); found != task.services.end())
      return {&*found, &task};
  return {};
}

std::string header_or_empty(const Request& request, const char* name) {
  const auto found = request.headers.find(name);
  return found != request.headers.end() ? found->second : "";
}

// Adds the claims that Consul's binding rules use. If the service name contains "${", the name comes from a request
// header, because only the client can interpolate it.
void add_claims_for_consul(const Call& call, const model::Allocation& alloc, const model::Task* task,
                           const model::Service* service, json::object& claims) {
  const auto& block = task != nullptr && task->consul ? task->consul : alloc.job->find_group(alloc.task_group)->consul;
  if (block && !block->namespace_.empty()) claims["consul_namespace"] = block->namespace_;
  if (service == nullptr) return;
  claims.erase("nomad_task");
  claims["nomad_service"] =
      service->name.contains("${") ? header_or_empty(call.request, "x-nomad-service") : service->name;
}

// Returns a deterministic ID for a token that does not expire. Signing the token again with the same root key then
// gives the same token, so renewing a task's other tokens does not restart the task.
std::string lasting_token_id(const model::Allocation& alloc, const std::string& task, const std::string& identity) {
  const std::string whose = fmt::format("{}/{}/{}", alloc.id, task, identity);
  return base::uuid_of(describe::hash_of(whose), describe::hash_of(whose + '/'));
}

std::map<std::string, std::string> claims_for_vault(const View& view, const model::WorkloadIdentity& identity) {
  for (const auto& [name, cluster] : view.vaults())
    if (identity.name == jobspec::vault_identity_name(name)) return cluster.extra_claims;
  return {};
}

}  // namespace

Outcome client_introduction(Call& call) {
  const auto body = body_object(call.request, true);
  if (!body) return body.error();
  const auto ttl = number_member(*body, "TTL");
  if (!ttl) return ttl.error();
  const auto name = text_member(*body, "NodeName");
  if (!name) return name.error();
  const auto pool = text_member(*body, "NodePool");
  if (!pool) return pool.error();
  if (auto first = await_active_key(call)) return std::move(*first);
  const auto [usual, longest] = call.view.introduction_ttls();
  const Duration valid = std::min(*ttl > 0 ? Duration{*ttl} : usual, longest);
  const json::object claims =
      keyring::introduction_claims(*name, pool->empty() ? "default" : *pool, valid,
                                   {call.view.region(), call.view.issuer()}, call.rng.uuid(), call.now.wall);
  return json_answer(call, json::object{{"JWT", keyring::sign_claims(call.state(), claims)}});
}

Outcome task_identities(Call& call) {
  const auto alloc = call.state().alloc(call.id);
  const auto node = alloc != nullptr ? call.state().node(alloc->node_id) : nullptr;
  const auto secret = call.request.headers.find("x-nomad-node-secret");
  const bool is_its_client = node != nullptr && secret != call.request.headers.end() &&
                             keyring::is_shown_by(call.state(), *node, secret->second, call.now.wall);
  if (!is_its_client) return failure(403, "Permission denied");
  const OwnedService owned = service_with_identity(*alloc, header_or_empty(call.request, "x-nomad-service-identity"));
  const model::Service* const service = owned.service;
  const model::Task* const task =
      service != nullptr ? owned.task : task_named(*alloc, header_or_empty(call.request, "x-nomad-task"));
  if (task == nullptr && service == nullptr) return failure(404, "task not found");
  const std::string name = task != nullptr ? task->name : "";
  if (auto first = await_active_key(call)) return std::move(*first);
  const auto root = keyring::active_key(call.state());
  const Instant timeout = call.first_asked + rsa_key_timeout;
  if (call.view.signs_with_rsa() && root->wrapped_rsa.data.empty() && !call.timed_out && call.now.instant < timeout)
    return Wait{{everything(state::Table::root_keys)}, timeout};
  const keyring::Issuer issuer{call.view.region(), call.view.issuer()};
  json::object tokens;
  Duration shortest{};  // the shortest TTL, or zero if no token expires
  const auto add = [&](const model::WorkloadIdentity& identity) {
    if (identity.ttl > Duration{} && (shortest == Duration{} || identity.ttl < shortest)) shortest = identity.ttl;
    const bool ends = identity.ttl > Duration{};
    const std::string token_id = ends ? call.rng.uuid() : lasting_token_id(*alloc, name, identity.name);
    const WallTime begins = ends ? call.now.wall : WallTime{alloc->create_time};
    json::object extra =
        keyring::extra_claims(call.state(), *alloc, *alloc->job, name, identity, claims_for_vault(call.view, identity));
    json::object claims = keyring::claims_of(*alloc, *alloc->job, service != nullptr ? service->name : name, identity,
                                             issuer, token_id, begins, std::move(extra));
    if (identity.name.starts_with("consul")) add_claims_for_consul(call, *alloc, task, service, claims);
    tokens[identity.name.empty() ? "default" : identity.name] = keyring::sign_claims(call.state(), claims);
  };
  if (service != nullptr) {
    add(*service->identity);
  } else {
    add(task->identity.value_or(model::WorkloadIdentity{}));
    for (const model::WorkloadIdentity& identity : task->identities) add(identity);
  }
  return json_answer(call, json::object{{"Tokens", std::move(tokens)}, {"RenewAfter", (shortest / 2).count()}});
}

}  // namespace core::api
