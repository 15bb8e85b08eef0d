// The kinds of objects, and the model of those that are stored much as they were written.
#include <algorithm>

#include "simulator/rules/api/model.hpp"

namespace simulator::api_model {
namespace {

// A lock's ID lets its holder write the variable and release the lock.
void hide_lock(Attempt& attempt, json::value& variable) {
  if (!attempt.has("management")) variable.as_object()["Lock"] = nullptr;
}

void name_roles(Attempt& attempt, json::value& token) {
  json::array links;
  for (const json::value& link : items_at(token, "Roles"))
    if (const json::value& role = attempt.find("role  " + text_at(link, "ID")); !role.is_null())
      links.push_back(json::object{{"ID", at(role, "ID")}, {"Name", at(role, "Name")}});
  token.as_object()["Roles"] = std::move(links);
}

constexpr Kind kind_table[] = {
    {.name = "variable",
     .id_field = "Path",
     .has_namespace = true,
     .listed_with = "variables:list",
     .not_in_lists = "Items",
     .topic = "Variable",
     .event_permission = "variables:list",
     .show = hide_lock},
    {.name = "job",
     .id_field = "ID",
     .has_namespace = true,
     .listed_with = "namespace:list-jobs",
     .not_in_lists = "TaskGroups Version Stable VersionTag",
     .topic = "Job",
     .event_permission = "namespace:read-job"},
    {.name = "dispatch", .id_field = "ID", .has_namespace = true},
    {.name = "namespace",
     .id_field = "Name",
     .listed_with = "own:namespace",
     .optional_fields = "Meta Capabilities NodePoolConfiguration",
     .missing_on_delete = 500},
    {.name = "pool",
     .id_field = "Name",
     .listed_with = "node_pool:read",
     .optional_fields = "Meta SchedulerConfiguration",
     .topic = "NodePool",
     .event_permission = "node_pool:read",
     .missing_on_delete = 500},
    {.name = "policy",
     .id_field = "Name",
     .listed_with = "own:policy",
     .not_in_lists = "Rules",
     .topic = "ACLPolicy",
     .missing_on_delete = 200},
    {.name = "role", .id_field = "ID", .has_generated_id = true, .listed_with = "own:role", .topic = "ACLRole"},
    {.name = "token",
     .id_field = "AccessorID",
     .has_generated_id = true,
     .not_in_lists = "SecretID ExpirationTTL",
     .optional_fields = "Policies Roles ExpirationTTL",
     .topic = "ACLToken",
     .missing_on_delete = 400,
     .show = name_roles},
    {.name = "one-time", .id_field = "OneTimeSecretID"},
    {.name = "method",
     .id_field = "Name",
     .not_in_lists = "Config TokenLocality MaxTokenTTL TokenNameFormat",
     .topic = "ACLAuthMethod"},
    {.name = "binding",
     .id_field = "ID",
     .has_generated_id = true,
     .not_in_lists = "Selector BindType BindName",
     .optional_fields = "Selector",
     .topic = "ACLBindingRule"},
    {.name = "setting", .id_field = "_name"},
    {.name = "host-volume",
     .id_field = "ID",
     .has_namespace = true,
     .has_generated_id = true,
     .listed_with = "namespace:host-volume-read",
     .not_in_lists = "RequestedCapabilities Parameters",
     .missing_on_delete = 500},
    {.name = "csi-volume",
     .id_field = "ID",
     .has_namespace = true,
     .listed_with = "namespace:csi-list-volume",
     .not_in_lists = "RequestedCapabilities Context",
     .missing_on_delete = 500},
};

json::value generated(const Attempt& attempt, std::string_view path) {
  return attempt.call.succeeded() ? at(attempt.call.response, path) : json::value(any_value);
}

Expected write_object(Attempt& attempt) {
  store_object(attempt, attempt.call.body);
  return {};
}

Expected write_named_pool(Attempt& attempt) {
  if (!attempt.guard(attempt.has("node_pool:write", "", text_at(attempt.call.body, "Name")))) return {403};
  return write_object(attempt);
}

Expected delete_namespace(Attempt& attempt) {
  const auto holds = [&](const std::string& kind) { return !attempt.scan(kind + " " + attempt.call.id + " ").empty(); };
  if (!attempt.guard(!holds("variable") && !holds("host-volume") && !holds("csi-volume"))) return {500};
  // The model does not know which jobs the scheduler has finished.
  if (attempt.call.exchange.response.contains("non-terminal jobs") && (holds("job") || holds("dispatch"))) return {500};
  return delete_object(attempt);
}

Expected write_policy(Attempt& attempt) {
  json::value policy = attempt.call.body;
  const std::string rules = text_at(policy, "Rules");
  // A policy in HCL starts with a comment that has the same rules in JSON.
  policy.as_object()["_rules"] =
      parsed(rules.starts_with('#') ? split(rules, '\n')[0].substr(1) : std::string_view(rules));
  store_object(attempt, std::move(policy));
  return {};
}

Expected read_policy(Attempt& attempt) {
  return attempt.call.id == "anonymous" || attempt.has("own:policy") ? read_object(attempt) : Expected{403};
}

Expected write_role(Attempt& attempt) {
  const Call& call = attempt.call;
  if (!call.id.empty() && attempt.stored().is_null()) return {400};
  // A write without a response is tried later than it happened, when another role may have its name.
  for (const Row& other : attempt.scan("role "))
    if (at(*other, "Name") == at(call.body, "Name") && text_at(*other, "ID") != call.id &&
        !call.exchange.is_unavailable())
      return {400};
  for (const json::value& link : items_at(call.body, "Policies"))
    if (!attempt.guard(!attempt.find("policy  " + text_at(link, "Name")).is_null())) return {400};
  return {200, store_object(attempt, call.body)};
}

Expected read_role(Attempt& attempt) {
  return attempt.stored().is_null() || attempt.has("own:role") ? read_object(attempt) : Expected{403};
}

Expected read_role_by_name(Attempt& attempt) {
  for (const Row& role : attempt.scan(attempt.subject = "role "))
    if (text_at(*role, "Name") == attempt.call.id)
      return attempt.has("own:role", "", text_at(*role, "ID")) ? Expected{200, *role} : Expected{403};
  return {404};
}

Expected write_token(Attempt& attempt) {
  const Call& call = attempt.call;
  json::object token = call.body.as_object();
  for (const json::value& link : items_at(call.body, "Roles"))
    if (!attempt.guard(!attempt.find("role  " + text_at(link, "ID")).is_null())) return {400};
  if (call.id.empty()) {
    token["SecretID"] = generated(attempt, "SecretID");
    if (const std::chrono::seconds ttl(number_in(text_at(call.body, "ExpirationTTL"))); ttl > 0s)
      token["_expires"] = json::array{(call.exchange.sent + ttl).ns, (call.exchange.answered + ttl).ns};
  } else {
    const json::value& before = attempt.stored();
    for (const char* const fixed : {"Global", "ExpirationTTL"})
      if (before.is_null() || at(before, fixed) != at(call.body, fixed)) return {400};
    for (const char* const kept : {"SecretID", "_expires"}) token[kept] = at(before, kept);
  }
  json::value shown = store_object(attempt, std::move(token));
  shown.as_object().erase("Roles");
  return {200, std::move(shown)};
}

Expected read_own_token(Attempt& attempt) {
  if (attempt.token().is_null()) return {200, parsed(R"({"AccessorID":"anonymous","SecretID":""})")};
  json::value token = attempt.token();
  attempt.subject = attempt.key_of(text_at(token, "AccessorID"));
  name_roles(attempt, token);
  return {200, std::move(token)};
}

Expected create_one_time_token(Attempt& attempt) {
  if (!attempt.guard(!attempt.token().is_null())) return {403};
  if (attempt.call.succeeded())
    attempt.put(text_at(attempt.call.response, "OneTimeToken.OneTimeSecretID"),
                json::string(attempt.call.exchange.secret));
  return {};
}

Expected exchange_one_time_token(Attempt& attempt) {
  const std::string key = attempt.key_of(text_at(attempt.call.body, "OneTimeSecretID"));
  const json::value& secret = attempt.find(key);
  const auto is_owner = [&](const Row& token) { return at(*token, "SecretID") == secret; };
  if (secret.is_null() || !attempt.guard(std::ranges::any_of(attempt.scan("token "), is_owner))) return {403};
  attempt.change = Attempt::Change{key, nullptr};
  json::object out;
  out["Token"].emplace_object()["SecretID"] = secret;
  return {200, std::move(out)};
}

Expected write_method(Attempt& attempt) {
  json::value method = attempt.call.body;
  for (const Row& other : attempt.scan("method "))
    if (!attempt.guard(at(method, "Default") != true || at(*other, "Default") != true ||
                       at(*other, "Name") == at(method, "Name")))
      return {400};
  if (json::value* const secret = method.at("Config").as_object().if_contains("OIDCClientSecret")) *secret = "redacted";
  return {200, store_object(attempt, std::move(method))};
}

Expected write_binding(Attempt& attempt) {
  if (!attempt.call.id.empty() && !attempt.guard(!attempt.stored().is_null())) return {400};
  if (!attempt.guard(!attempt.find("method  " + text_at(attempt.call.body, "AuthMethod")).is_null())) return {400};
  return {200, store_object(attempt, attempt.call.body)};
}

Expected read_setting(Attempt& attempt) {
  Expected out = read_object(attempt);
  if (attempt.call.id == "scheduler")
    out.body = json::object{{"SchedulerConfig", out.body}, {"KnownLeader", any_value}};
  return out;
}

Expected write_setting(Attempt& attempt) {
  const Call& call = attempt.call;
  const bool is_scheduler = call.id == "scheduler";
  const char* const name = is_scheduler ? "scheduler" : "autopilot";
  const bool accepted = at(call.response, is_scheduler ? "Updated" : "") != false;
  const json::value& index = at(attempt.find(attempt.key_of(name)), "ModifyIndex");
  const bool updates =
      !call.query.contains("cas") || (index.is_string() ? accepted : index == number_in(call.parameter("cas")));
  if (updates) {
    json::object setting = call.body.as_object();
    setting["ModifyIndex"] = attempt.index();
    attempt.put(name, std::move(setting));
  }
  return {200,
          is_scheduler ? json::value(json::object{{"Updated", updates}, {"Index", call.index}}) : json::value(updates)};
}

Expected rotate_key(Attempt& attempt) {
  attempt.put("active-key", generated(attempt, "Key.KeyID"));
  return {};
}

// Exactly one key is active: that of the last rotation.
Expected list_keys(Attempt& attempt) {
  const json::value& active = attempt.find(attempt.subject = attempt.key_of("active-key"));
  json::array keys;
  bool has_active = false;
  for (const json::value& key : items_at(attempt.call.response, "")) {
    const bool is_active =
        !has_active && (active == any_value ? at(key, "State") == "active" : at(key, "KeyID") == active);
    has_active = has_active || is_active;
    const char* const other_state = at(key, "State") == "active" ? "inactive" : any_value;
    keys.push_back(json::object{{"KeyID", at(key, "KeyID")}, {"State", is_active ? "active" : other_state}});
  }
  if (!has_active && (active != any_value || !keys.empty()))
    keys.push_back(json::object{{"KeyID", active}, {"State", "active"}});
  return {200, std::move(keys)};
}

// Whether an old key is still in use depends on the leader's progress. Reads of variables show a wrong deletion.
Expected delete_key(Attempt& attempt) {
  return {text_at(attempt.find(attempt.key_of("active-key")), "") == attempt.call.id ? 500 : Expected::not_denied};
}

Expected write_volume(Attempt& attempt) {
  if (!attempt.guard(!attempt.find("namespace  " + attempt.call.namespace_).is_null())) return {500};
  store_object(attempt, at(attempt.call.body, attempt.kind().has_generated_id ? "Volume" : "Volumes.0"));
  return {};
}

// The search for an order keeps the earlier states, so it is what puts a restored state in place.
Expected use_snapshot(Attempt&) { return {}; }

using enum Route::Effect;

constexpr Route object_table[] = {
    {"GET /v1/namespaces", "namespace", "token", list_objects},
    {"GET /v1/namespace/*", "namespace", "own:namespace", read_object},
    {"PUT /v1/namespace", "namespace", "management", write_object, write},
    {"PUT /v1/namespace/*", "namespace", "management", write_object, write},
    {"DELETE /v1/namespace/*", "namespace", "management", delete_namespace, write},
    {"GET /v1/node/pools", "pool", "token", list_objects},
    {"GET /v1/node/pool/*", "pool", "node_pool:read", read_object},
    {"PUT /v1/node/pools", "pool", "token", write_named_pool, write},
    {"PUT /v1/node/pool/*", "pool", "node_pool:write", write_object, write},
    {"DELETE /v1/node/pool/*", "pool", "node_pool:delete", delete_object, write},
    {"GET /v1/acl/policies", "policy", "token", list_objects},
    {"GET /v1/acl/policy/*", "policy", "token", read_policy},
    {"PUT /v1/acl/policy/*", "policy", "management", write_policy, write},
    {"DELETE /v1/acl/policy/*", "policy", "management", delete_object, write},
    {"GET /v1/acl/roles", "role", "token", list_objects},
    {"GET /v1/acl/role/*", "role", "token", read_role},
    {"GET /v1/acl/role/name/*", "role", "token", read_role_by_name},
    {"PUT /v1/acl/role", "role", "management", write_role, write},
    {"PUT /v1/acl/role/*", "role", "management", write_role, write},
    {"DELETE /v1/acl/role/*", "role", "management", delete_object, write},
    {"GET /v1/acl/tokens", "token", "management", list_objects},
    {"GET /v1/acl/token/self", "token", "token", read_own_token},
    {"GET /v1/acl/token/*", "token", "own:token", read_object},
    {"PUT /v1/acl/token", "token", "management", write_token, write},
    {"PUT /v1/acl/token/*", "token", "management", write_token, write},
    {"DELETE /v1/acl/token/*", "token", "management", delete_object, write},
    {"PUT /v1/acl/token/onetime", "one-time", "token", create_one_time_token, write},
    {"PUT /v1/acl/token/onetime/exchange", "one-time", "none", exchange_one_time_token, write},
    {"GET /v1/acl/auth-methods", "method", "none", list_objects},
    {"GET /v1/acl/auth-method/*", "method", "management", read_object},
    {"PUT /v1/acl/auth-method", "method", "management", write_method, write},
    {"PUT /v1/acl/auth-method/*", "method", "management", write_method, write},
    {"DELETE /v1/acl/auth-method/*", "method", "management", delete_object, write},
    {"GET /v1/acl/binding-rules", "binding", "management", list_objects},
    {"GET /v1/acl/binding-rule/*", "binding", "management", read_object},
    {"PUT /v1/acl/binding-rule", "binding", "management", write_binding, write},
    {"PUT /v1/acl/binding-rule/*", "binding", "management", write_binding, write},
    {"DELETE /v1/acl/binding-rule/*", "binding", "management", delete_object, write},
    {"GET /v1/operator/*/configuration", "setting", "operator:read", read_setting},
    {"PUT /v1/operator/autopilot/configuration", "setting", "operator:write", write_setting, unindexed_write},
    {"PUT /v1/operator/*/configuration", "setting", "operator:write", write_setting, write},
    {"GET /v1/operator/keyring/keys", "setting", "operator:keyring-read", list_keys},
    {"PUT /v1/operator/keyring/rotate", "setting", "operator:keyring-rotate", rotate_key, write},
    {"DELETE /v1/operator/keyring/key/*", "setting", "operator:keyring-delete", delete_key},
    {"GET /v1/operator/snapshot", "", "operator:snapshot-save", use_snapshot, unindexed_write},
    {"PUT /v1/operator/snapshot", "", "management", use_snapshot, write},
    {"GET /v1/volumes?type=host", "host-volume", "token", list_objects},
    {"GET /v1/volume/host/*", "host-volume", "namespace:host-volume-read", read_object},
    {"PUT /v1/volume/host/create", "host-volume", "namespace:host-volume-create", write_volume, unindexed_write},
    {"DELETE /v1/volume/host/*", "host-volume", "namespace:host-volume-delete", delete_object, unindexed_write},
    {"GET /v1/volumes?type=csi", "csi-volume", "namespace:csi-list-volume", list_objects},
    {"GET /v1/volume/csi/*", "csi-volume", "namespace:csi-read-volume", read_object},
    {"PUT /v1/volume/csi/*", "csi-volume", "namespace:csi-write-volume plugin:read", write_volume, unindexed_write},
    {"DELETE /v1/volume/csi/*", "csi-volume", "namespace:csi-write-volume", delete_object, write},
    {"PUT /v1/acl/login", "token", "none", log_in, write},
    {"PUT /v1/search/fuzzy", "", "token", search_names},
    {"PUT /v1/search", "", "token", search_objects},
    {"GET /v1/event/stream", "", "token", open_stream, local_read},
};

}  // namespace

std::span<const Kind> kinds() { return kind_table; }
std::span<const Route> object_routes() { return object_table; }

Rows initial_rows(const History& history) {
  Rows rows;
  const auto add = [&](const char* key, const std::string& text) {
    rows[key] = std::make_shared<const json::value>(parsed(text));
  };
  add("namespace  default", R"({"Name":"default"})");
  add("pool  all", R"({"Name":"all"})");
  add("pool  default", R"({"Name":"default"})");
  add("setting  scheduler", R"({"ModifyIndex":"?"})");
  add("setting  autopilot", R"({"ModifyIndex":"?"})");
  add("setting  active-key", R"("?")");
  add("token  ?",
      R"({"AccessorID":"?","Name":"Bootstrap Token","Type":"management","Global":true,"_is_first":true,"SecretID":")" +
          history.root_secret + "\"}");
  return rows;
}

Expected read_object(Attempt& attempt) {
  json::value row = attempt.stored();
  if (row.is_null()) return {404, any_value, 1};
  if (attempt.kind().show != nullptr) attempt.kind().show(attempt, row);
  const std::uint64_t index = std::max(number_at(row, "ModifyIndex"), number_at(row, "JobModifyIndex"));
  return {200, std::move(row), index};
}

json::value store_object(Attempt& attempt, json::value row) {
  const Kind& kind = attempt.kind();
  json::object& fields = row.as_object();
  if (kind.has_generated_id && attempt.call.id.empty())
    fields[kind.id_field] = generated(attempt, kind.name == "host-volume" ? "Volume.ID" : kind.id_field);
  if (kind.has_namespace) fields["Namespace"] = attempt.call.namespace_;
  for (const std::string_view field : split(kind.optional_fields, ' ')) fields.emplace(field, nullptr);
  const std::string id = text_at(row, kind.id_field);
  const json::value before = id == any_value ? json::value() : attempt.find(attempt.key_of(id));
  fields["CreateIndex"] = before.is_null() ? attempt.index() : at(before, "CreateIndex");
  fields["ModifyIndex"] = attempt.index();
  if (!kind.topic.empty()) attempt.event_type = std::string(kind.topic) + "Upserted";
  attempt.put(id, row);
  return row;
}

Expected delete_object(Attempt& attempt) {
  const Kind& kind = attempt.kind();
  // Two concurrent requests may both be told that they deleted the object.
  if (attempt.stored().is_null())
    return {kind.missing_on_delete == 200 || attempt.guard(false) ? 200 : kind.missing_on_delete};
  if (!kind.topic.empty()) attempt.event_type = std::string(kind.topic) + "Deleted";
  attempt.erase();
  return {};
}

}  // namespace simulator::api_model
