// Routes that bootstrap, list, read, write and delete ACL tokens, and that create and exchange one-time tokens.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/api/acl/acl_shapes.hpp"
#include "core/api/call.hpp"
#include "core/api/jobs/spec.hpp"
#include "core/api/routes.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
namespace watch = state::watch;
using state::Table;

constexpr std::size_t longest_token_name = 256;
constexpr Duration one_time_ttl = 10min;

/// Validates a token before it is stored. `before` is the token being replaced, if any.
std::vector<std::string> errors_of(const Call& call, const model::AclToken& token, const model::AclToken* before) {
  std::vector<std::string> errors;
  if (token.name.size() > longest_token_name) errors.emplace_back("token name too long");
  const bool has_policies = !token.policies.empty() || !token.roles.empty();
  if (token.type == model::client_token) {
    if (!has_policies) errors.emplace_back("client token missing policies or roles");
  } else if (token.type == model::management_token) {
    if (has_policies) errors.emplace_back("management token cannot be associated with policies or roles");
  } else {
    errors.emplace_back("token type must be client or management");
  }
  if (before != nullptr) {
    if (before->global != token.global) errors.emplace_back("cannot toggle global mode");
    if (before->expiration_ttl != token.expiration_ttl) errors.emplace_back("cannot update expiration TTL");
    if (token.expiration_time.is_set() && before->expiration_time != token.expiration_time)
      errors.emplace_back("cannot update expiration time");
    return errors;
  }
  if (token.expiration_ttl < Duration{})
    errors.push_back(
        fmt::format("token expiration TTL '{}' should not be negative", describe::duration_text(token.expiration_ttl)));
  if (!token.expiration_time.is_set()) return errors;
  const Duration lives{token.expiration_time.unix_ns - token.create_time.unix_ns};
  const AclSettings& settings = call.view.acl();
  const auto out_of_range = [&](std::string_view than, Duration limit) {
    errors.push_back(fmt::format("expiration time cannot be {} than {} in the future (was {})", than,
                                 describe::duration_text(limit), describe::duration_text(lives)));
  };
  if (lives < Duration{}) errors.emplace_back("expiration time cannot be before create time");
  if (lives > settings.token_max_expiration_ttl)
    out_of_range("more", settings.token_max_expiration_ttl);
  else if (lives < settings.token_min_expiration_ttl)
    out_of_range("less", settings.token_min_expiration_ttl);
  return errors;
}

/// Returns the token's distinct role IDs. The error names a role that does not exist.
std::expected<std::vector<std::string>, std::string> roles_of(const state::State& state, const GivenToken& given) {
  std::vector<std::string> out;
  const auto add = [&](const std::string& id) {
    if (std::ranges::find(out, id) == out.end()) out.push_back(id);
  };
  for (const std::string& id : given.roles) {
    if (state.row<state::AclRoles>(id) == nullptr) return std::unexpected(id);
    add(id);
  }
  for (const std::string& name : given.named_roles) {
    std::string found;
    state.rows<state::AclRoles>("", [&](const auto& role) {
      if (role->name == name) found = role->id;
      return found.empty();
    });
    if (found.empty()) return std::unexpected(name);
    add(found);
  }
  return out;
}

// Returns the token shown to unauthenticated callers. The web UI requests it.
Outcome anonymous_token(const Call& call) {
  model::AclToken token;
  token.accessor_id = "anonymous";
  token.name = "Anonymous Token";
  token.type = model::client_token;
  token.policies = {"anonymous"};
  return read(call, 0, {}, [&] { return json_answer(call, token_json(call.state(), token, Shown::whole)); });
}

}  // namespace

WriteAnswer shows_token(std::string accessor_id, bool pretty) {
  return [accessor_id = std::move(accessor_id), pretty](std::uint64_t index, const state::Applied& applied,
                                                        const state::State& state) {
    const auto stored = state.row<state::AclTokens>(accessor_id);
    if (!applied.error.empty() || stored == nullptr) return failure(400, applied.error);
    return written(token_json(state, *stored, Shown::whole).get_object(), index, pretty);
  };
}

Outcome acl_bootstrap(Call& call) {
  const auto body = body_object(call.request, true);
  if (!body) return failure(400, "failed to decode request body: " + body.error().body);
  const auto secret = text_member(*body, "BootstrapSecret");
  if (!secret) return secret.error();
  if (!secret->empty() && !is_uuid(*secret)) return failure(400, "invalid acl token");
  const std::uint64_t done_at = call.state().table_index(Table::acl_bootstrap);
  if (done_at != 0 && !call.request.reset_index) return ReadResetIndex{};
  const std::uint64_t reset = call.request.reset_index.value_or(0);
  if (done_at != 0 && reset == 0)
    return failure(400, fmt::format("ACL bootstrap already done (reset index: {})", done_at));
  if (done_at != 0 && reset != done_at)
    return failure(400, fmt::format("Invalid bootstrap reset index (specified {}, reset index: {})", reset, done_at));
  model::AclToken token;
  token.accessor_id = call.rng.uuid();
  token.secret_id = secret->empty() ? new_secret(call) : *secret;
  token.name = "Bootstrap Token";
  token.type = model::management_token;
  token.global = true;
  token.create_time = call.now.wall;
  auto answer = shows_token(token.accessor_id, call.query.pretty());
  return Write{state::BootstrapAcl{std::move(token), done_at, call.now.wall}, std::move(answer)};
}

Outcome acl_tokens_list(Call& call) {
  const std::string wanted = id_prefix(call);
  auto page = Page::of(call, wanted.empty() ? Page::Order::by_creation : Page::Order::by_key);
  if (!page) return page.error();
  const bool global_only = call.query.flag("global");
  const state::State& state = call.state();
  return read(call, index_of(call, Table::acl_tokens), {everything(Table::acl_tokens)}, [&] {
    state.rows<state::AclTokens>(wanted, [&](const auto& token) {
      if (!global_only || token->global)
        page->add(*token, token->accessor_id, token->create_index,
                  [&state, token] { return token_json(state, *token, Shown::in_list); });
      return true;
    });
    return page->answer(call);
  });
}

Outcome acl_token_self(Call& call) {
  const auto& token = call.identity.token;
  if (secret_of(call.request).empty()) return anonymous_token(call);
  if (token == nullptr) return failure(404, "ACL token not found");
  return read(call, token->modify_index, {watch::row<state::AclTokens>(token->accessor_id)},
              [&] { return json_answer(call, token_json(call.state(), *token, Shown::whole)); });
}

Outcome acl_token_read(Call& call) {
  const auto token = call.state().row<state::AclTokens>(call.id);
  // A caller may always read its own token.
  const bool is_own =
      token != nullptr && call.identity.token != nullptr && call.identity.token->accessor_id == token->accessor_id;
  if (!is_own && !call.identity.rights->is_management()) return denied_without("a management token");
  const std::uint64_t index = token != nullptr ? token->modify_index : index_of(call, Table::acl_tokens);
  return read(call, index, {watch::row<state::AclTokens>(call.id)}, [&] {
    return token != nullptr ? json_answer(call, token_json(call.state(), *token, Shown::whole))
                            : failure(404, "ACL token not found");
  });
}

Outcome acl_token_write(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto given = token_of_json(*body);
  if (!given) return failure(400, given.error());
  model::AclToken token = std::move(given->token);
  if (!call.id.empty() && token.accessor_id != call.id)
    return failure(400, "ACL token accessor does not match request path");
  const auto before = token.accessor_id.empty() ? nullptr : call.state().row<state::AclTokens>(token.accessor_id);
  // An unknown accessor ID is accepted only to import a client token, such as one from another region. Both IDs must
  // then be UUIDs.
  if (before == nullptr && !token.accessor_id.empty() &&
      (!is_uuid(token.accessor_id) || !is_uuid(token.secret_id) || token.is_management()))
    return failure(400, fmt::format("cannot find token {}", token.accessor_id));
  auto roles = roles_of(call.state(), *given);
  if (!roles) return failure(400, fmt::format("cannot find role {}", roles.error()));
  token.roles = std::move(*roles);
  if (before != nullptr) {
    token.secret_id = before->secret_id;
    token.create_time = before->create_time;
  } else {
    if (token.accessor_id.empty()) {
      token.accessor_id = call.rng.uuid();
      token.secret_id = new_secret(call);
    }
    token.create_time = call.now.wall;
    if (!token.expiration_time.is_set() && token.expiration_ttl > Duration{})
      token.expiration_time = token.create_time + token.expiration_ttl;
  }
  if (const auto errors = errors_of(call, token, before.get()); !errors.empty())
    return failure(400, fmt::format("token 0 invalid: {}", errors_text(errors)));
  if (before != nullptr) token.expiration_time = before->expiration_time;
  if (const auto other = call.state().token_by_secret(token.secret_id);
      other != nullptr && other->accessor_id != token.accessor_id)
    return failure(400, "another token has this secret ID");
  auto answer = shows_token(token.accessor_id, call.query.pretty());
  return Write{state::PutRows{{row_entry<state::AclTokenRecord>(std::move(token))}, call.now.wall}, std::move(answer)};
}

Outcome acl_token_delete(Call& call) {
  if (call.state().row<state::AclTokens>(call.id) == nullptr)
    return failure(400, fmt::format("Cannot delete nonexistent tokens: {}", call.id));
  model::AclToken token;
  token.accessor_id = call.id;
  return Write{state::DeleteRows{{row_entry<state::AclTokenRecord>(std::move(token))}, call.now.wall}, done()};
}

Outcome acl_one_time_token(Call& call) {
  if (call.identity.token == nullptr) return permission_denied();
  model::OneTimeToken token;
  token.one_time_secret_id = new_secret(call);
  token.accessor_id = call.identity.token->accessor_id;
  token.expires_at = call.now.wall + one_time_ttl;
  auto answer = [secret = token.one_time_secret_id, pretty = call.query.pretty()](
                    std::uint64_t index, const state::Applied& applied, const state::State& state) {
    const auto stored = state.row<state::OneTimeTokens>(secret);
    if (!applied.error.empty() || stored == nullptr) return failure(500, applied.error);
    return written({{"OneTimeToken", describe::to_json(*stored)}, {"Index", index}}, index, pretty);
  };
  return Write{state::PutRows{{row_entry<state::OneTimeTokenRecord>(std::move(token))}, call.now.wall},
               std::move(answer)};
}

Outcome acl_exchange_token(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto secret = text_member(*body, "OneTimeSecretID");
  if (!secret) return secret.error();
  const auto one_time = call.state().row<state::OneTimeTokens>(*secret);
  if (one_time == nullptr || one_time->expires_at.unix_ns <= call.now.wall.unix_ns) return permission_denied();
  const auto token = call.state().row<state::AclTokens>(one_time->accessor_id);
  if (token == nullptr) return permission_denied();
  json::value shown = token_json(call.state(), *token, Shown::whole);
  return Write{state::DeleteRows{{row_entry<state::OneTimeTokenRecord>(*one_time)}, call.now.wall},
               [shown = std::move(shown), pretty = call.query.pretty()](
                   std::uint64_t index, const state::Applied& applied, const state::State&) {
                 if (!applied.error.empty()) return failure(500, applied.error);
                 if (applied.touched.empty()) return permission_denied();  // another request used the token first
                 return written({{"Token", shown}, {"Index", index}}, index, pretty);
               }};
}

}  // namespace core::api
