// Routes that manage root keys and publish the public keys for verifying workload identities.
#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>

#include "core/api/operator/root_key_steps.hpp"
#include "core/api/routes.hpp"
#include "core/describe/json.hpp"
#include "core/keyring/identities.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/state/watch.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
using state::Table;

constexpr Duration shortest_cached = 15min;
constexpr Duration first_key_within = 1s;
constexpr std::uint64_t entries_of_a_beginning = 16;

// Returns a root key's metadata as JSON, without the key material.
json::object shown_key(const model::RootKey& key) {
  return {{"Algorithm", key.algorithm},
          {"CreateIndex", key.create_index},
          {"CreateTime", key.create_time.is_set() ? key.create_time.unix_ns : 0},
          {"KeyID", key.key_id},
          {"ModifyIndex", key.modify_index},
          {"PublishTime", key.publish_time.is_set() ? key.publish_time.unix_ns : 0},
          {"State", describe::to_json(key.state)}};
}

}  // namespace

Outcome root_keys_list(Call& call) {
  // A new region creates its first key shortly after it starts, so wait briefly instead of returning an empty list.
  const std::uint64_t began = call.state().table_index(Table::cluster_meta);
  const Instant soon = call.first_asked + first_key_within;
  if (began > 0 && call.state().table_index(Table::root_keys) == 0 &&
      call.state().index() < began + entries_of_a_beginning && !call.timed_out && call.now.instant < soon)
    return Wait{{everything(Table::root_keys)}, soon};
  return read(call, call.state().table_index(Table::root_keys), {everything(Table::root_keys)}, [&] {
    json::array out;
    call.state().rows<state::RootKeys>("", [&](const auto& key) {
      out.emplace_back(shown_key(*key));
      return true;
    });
    return json_answer(call, out);
  });
}

Outcome root_key_rotate(Call& call) {
  const bool full = call.query.has("full");
  const auto publish = call.query.number("publish_time", 0);
  if (!publish)
    return failure(
        500, fmt::format("invalid publish_time: strconv.ParseInt: parsing \"{}\": invalid syntax", publish.error()));
  if (full && *publish != 0) return failure(500, "keyring cannot be prepublished and full rotated at the same time");
  auto made = new_root_key(call);
  if (!made) return std::move(made.error());
  model::RootKey key = std::move(*made);
  state::PutRows rows;
  if (*publish != 0) {
    key.state = model::RootKeyState::prepublished;
    key.publish_time = {static_cast<std::int64_t>(*publish)};
    rows = {{keyring::row_of(key)}, call.now.wall};
  } else {
    rows = keyring::rotation(call.state(), key, full, call.now.wall);
  }
  return Write{.command = std::move(rows),
               .answer = [key, pretty = call.query.pretty()](std::uint64_t index, const state::Applied& applied,
                                                             const state::State&) {
                 if (!applied.error.empty()) return failure(500, applied.error);
                 Answer out = json_answer(json::object{{"Index", index}, {"Key", shown_key(key)}}, pretty);
                 out.headers["X-Nomad-Index"] = std::to_string(index);
                 return out;
               }};
}

// Deletes a root key. With `force`, variables that use the key are re-encrypted first; in Nomad they would become
// unreadable.
Outcome root_key_delete(Call& call) {
  const auto force = call.query.boolean("force", false);
  if (!force) return failure(422, "invalid force parameter");
  const auto key = call.state().row<state::RootKeys>(call.id);
  if (key == nullptr) return failure(500, "root key not found");
  if (key->state == model::RootKeyState::active)
    return failure(500, "active root key cannot be deleted - call rotate first");
  const auto answer = [pretty = call.query.pretty()](std::uint64_t index, const state::Applied& applied,
                                                     const state::State&) {
    if (!applied.error.empty()) return failure(500, applied.error);
    Answer out = json_answer(json::object{{"Index", index}}, pretty);
    out.headers["X-Nomad-Index"] = std::to_string(index);
    return out;
  };
  if (!*force && keyring::is_in_use(call.state(), *key)) return failure(500, "root key in use, cannot delete");
  if (!keyring::seals_variables(call.state(), call.id))
    return Write{.command = state::DeleteRows{{keyring::row_of(*key)}, call.now.wall}, .answer = answer};
  model::RootKey last = *key;
  last.state = model::RootKeyState::deprecated;
  return Write{.command = state::PutRows{{keyring::row_of(std::move(last))}, call.now.wall}, .answer = answer};
}

Outcome public_keys(Call& call) {
  return read(call, call.state().table_index(Table::root_keys), {everything(Table::root_keys)}, [&] {
    const auto active = keyring::active_key(call.state());
    // Do not return an empty key set, because verifiers would cache it.
    if (active == nullptr) return failure(500, "the region has no root key yet");
    Answer out = json_answer(call, json::object{{"keys", keyring::public_keys(call.state())}});
    // The key set changes when the next key is published, which is half a rotation period before that key becomes
    // active.
    const WallTime changes = active->create_time + call.view.root_key_rotation() / 2;
    const Duration left = std::max(shortest_cached, (changes - call.now.wall) / 2);
    out.headers["Cache-Control"] = fmt::format("max-age={}", left / std::chrono::seconds(1));
    return out;
  });
}

Outcome openid_configuration(Call& call) {
  const std::string issuer = call.view.issuer();
  if (issuer.empty()) return failure(404, "OIDC Discovery endpoint disabled");
  const std::string slash = issuer.ends_with('/') ? "" : "/";
  return json_answer(call, json::object{{"issuer", issuer},
                                        {"jwks_uri", issuer + slash + ".well-known/jwks.json"},
                                        {"id_token_signing_alg_values_supported", {"RS256", "EdDSA"}},
                                        {"response_types_supported", {"code"}},
                                        {"subject_types_supported", {"public"}}});
}

}  // namespace core::api
