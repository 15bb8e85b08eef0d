#include "core/keyring/identities.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/crypto/token.hpp"
#include "core/keyring/extra_claims.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/signer.hpp"
#include "core/keyring/wrapping.hpp"
#include "core/state/holds.hpp"

namespace core::keyring {
namespace {

namespace json = boost::json;

constexpr std::int64_t second = 1'000'000'000;

// Dispatched and periodic child jobs use their parent's ID.
std::string identity_job_id(const model::Job& job) { return job.parent_id.empty() ? job.id : job.parent_id; }

std::optional<std::int64_t> time_claim(const json::object& claims, std::string_view name) {
  const json::value* const found = claims.if_contains(name);
  if (found == nullptr || !found->is_int64()) return std::nullopt;
  return found->get_int64();
}

bool is_for_nomad(const json::object& claims) {
  const json::value* const audience = claims.if_contains("aud");
  if (audience == nullptr) return false;
  if (audience->is_string()) return audience->get_string() == own_audience;
  return audience->is_array() &&
         std::ranges::find(audience->get_array(), json::value(own_audience)) != audience->get_array().end();
}

}  // namespace

void add_common_claims(json::object& claims, const CommonClaims& common, WallTime now) {
  const std::int64_t seconds = now.unix_ns / second;
  if (!common.issuer.empty()) claims["iss"] = common.issuer;
  claims["sub"] = common.subject;
  // A single audience is encoded as a string, as in Nomad.
  if (common.audience.size() == 1)
    claims["aud"] = common.audience.front();
  else if (!common.audience.empty())
    claims["aud"] = json::array(common.audience.begin(), common.audience.end());
  if (common.ttl > Duration{}) claims["exp"] = seconds + common.ttl.count() / second;
  claims["nbf"] = seconds;
  claims["iat"] = seconds;
  claims["jti"] = common.token_id;
}

json::object claims_of(const model::Allocation& alloc, const model::Job& job, const std::string& task,
                       const model::WorkloadIdentity& identity, const Issuer& issuer, const std::string& token_id,
                       WallTime now, json::object extra) {
  const std::string name = identity.name.empty() ? "default" : identity.name;
  const std::string job_id = identity_job_id(job);
  json::object out{{"nomad_namespace", alloc.namespace_},
                   {"nomad_job_id", job_id},
                   {"nomad_allocation_id", alloc.id},
                   {"nomad_task", task}};
  if (const model::Vault* const vault = vault_block_for(alloc, job, task, identity)) {
    if (!vault->namespace_.empty()) out["vault_namespace"] = vault->namespace_;
    if (!vault->role.empty()) out["vault_role"] = vault->role;
  }
  if (!extra.empty()) out["extra_claims"] = std::move(extra);
  const std::string region = job.region.empty() ? issuer.region : job.region;
  add_common_claims(
      out,
      {.subject = fmt::format("{}:{}:{}:{}:{}:{}", region, alloc.namespace_, job_id, alloc.task_group, task, name),
       .audience = name == "default" ? std::vector{std::string(own_audience)} : identity.audience,
       .ttl = identity.ttl,
       .issuer = issuer.url,
       .token_id = token_id},
      now);
  return out;
}

std::string sign_claims(const state::State& state, const json::object& claims) { return Signer().sign(state, claims); }

std::string Believed::text(std::string_view name) const {
  const json::value* const found = claims.if_contains(name);
  return found != nullptr && found->is_string() ? std::string(found->get_string()) : "";
}

std::optional<Believed> believe(const state::State& state, std::string_view text, WallTime now) {
  Signer signer;
  return believe(signer, state, text, now);
}

std::optional<Believed> believe(Signer& signer, const state::State& state, std::string_view text, WallTime now) {
  auto token = crypto::parse_token(text);
  auto root = token ? state.row<state::RootKeys>(token->key_id) : nullptr;
  if (auto usable = usable_key(state, root)) root = std::move(usable);
  if (root == nullptr || !signer.has_signed(*root, text, *token)) return std::nullopt;
  const auto ends = time_claim(token->claims, "exp");
  if (!is_for_nomad(token->claims) || (ends && *ends <= now.unix_ns / second)) return std::nullopt;
  Believed out{.claims = std::move(token->claims), .key_id = root->key_id, .ends = {}};
  if (ends) out.ends = WallTime{*ends * second};
  return out;
}

std::optional<Workload> workload_of(const state::State& state, std::string_view text, WallTime now) {
  const auto believed = believe(state, text, now);
  if (!believed) return std::nullopt;
  auto alloc = state.alloc(believed->text("nomad_allocation_id"));
  if (alloc == nullptr || (alloc->client_terminal() && !state::may_run_elsewhere(state, *alloc))) return std::nullopt;
  return Workload{std::move(alloc), believed->text("nomad_namespace"), believed->text("nomad_job_id"),
                  believed->text("nomad_task")};
}

json::object introduction_claims(const std::string& node_name, const std::string& node_pool, Duration ttl,
                                 const Issuer& issuer, const std::string& token_id, WallTime now) {
  json::object out{{"nomad_node_pool", node_pool}, {"nomad_node_name", node_name}};
  add_common_claims(out,
                    {.subject = fmt::format("node-introduction:{}:{}:{}:default", issuer.region, node_pool, node_name),
                     .audience = {std::string(own_audience)},
                     .ttl = ttl,
                     .issuer = issuer.url,
                     .token_id = token_id},
                    now);
  return out;
}

bool introduces(const state::State& state, std::string_view token, const model::Node& node, WallTime now) {
  const auto believed = believe(state, token, now);
  if (!believed || !believed->text("sub").starts_with("node-introduction:")) return false;
  const std::string name = believed->text("nomad_node_name");
  return believed->text("nomad_node_pool") == model::pool_named(node.node_pool) && (name.empty() || name == node.name);
}

json::array public_keys(const state::State& state) {
  json::array out;
  state.rows<state::RootKeys>("", [&](const auto& root) {
    const auto public_key = root->state != model::RootKeyState::deprecated ? public_key_of(state, root) : std::nullopt;
    if (public_key)
      if (auto jwk = crypto::to_jwk(*public_key, root->key_id)) out.emplace_back(std::move(*jwk));
    return true;
  });
  return out;
}

}  // namespace core::keyring
