#include "core/consul/registry.hpp"

#include <algorithm>

#include "core/describe/compare.hpp"
#include "core/describe/loose_json.hpp"

namespace core::consul {
namespace {

namespace json = boost::json;

constexpr std::string_view own_prefix = "_nomad-";
constexpr std::uint16_t no_such_service = 404;
constexpr std::size_t max_open = 8;  // maximum number of concurrent changes

// Returns the ID of a sidecar's parent service, or "" if `id` is not a sidecar ID.
std::string parent_of(const std::string& id) {
  return id.ends_with(sidecar_suffix) ? id.substr(0, id.size() - sidecar_suffix.size()) : "";
}

std::optional<json::object> object_of(const world::HttpAnswered& answer) {
  json::value value = describe::parse_or_null(answer.body);
  if (!value.is_object()) return std::nullopt;
  return std::move(value.get_object());
}

// Returns the worst status of the service's checks of this name, or "".
std::string status_of_check(const json::object& checks, const std::string& service_id, const std::string& name) {
  std::string out;
  for (const auto& entry : checks) {
    const describe::LooseJson check(entry.value());
    if (check["ServiceID"].text() != service_id || check["Name"].text() != name) continue;
    if (out.empty() || out == "passing" || check["Status"].text() == "critical") out = check["Status"].text();
  }
  return out;
}

// HashiCorp's Nomad has registered this service. Our checks have other IDs, so they would begin as critical.
Registration with_known_statuses(Registration service, const json::object& checks) {
  for (Check& check : service.checks)
    if (std::string status = status_of_check(checks, service.id, check.name); !status.empty())
      check.status = std::move(status);
  if (describe::LooseJson(service.sidecar, "Checks").items().empty()) return service;
  for (json::value& check : service.sidecar.at("Checks").get_array()) {
    const std::string status =
        status_of_check(checks, service.id + std::string(sidecar_suffix), text_in(check.as_object(), "Name"));
    if (!status.empty()) check.as_object()["Status"] = status;
  }
  return service;
}

}  // namespace

bool Registry::want(const std::string& owner, std::vector<Registration> services) {
  std::set<std::string> gone;
  for (const auto& [id, wanted] : wanted_)
    if (wanted.owner == owner) gone.insert(id);
  bool changed = false;
  for (Registration& service : services) {
    gone.erase(service.id);
    const auto found = wanted_.find(service.id);
    if (found != wanted_.end() && describe::equal(found->second.service, service)) continue;
    changed = true;
    dropped_.erase(service.id);
    const std::string id = service.id;
    const bool is_edited = found != wanted_.end();
    const bool has_new_token =
        is_edited && (found->second.has_new_token || found->second.service.secret != service.secret);
    wanted_[id] = {owner, std::move(service), is_edited, has_new_token};
  }
  for (const std::string& id : gone) {
    wanted_.erase(id);
    refused_.erase(id);
    dropped_.insert(id);
    changed = true;
  }
  changed_ = changed_ || changed;
  return changed;
}

void Registry::begin_to_look(Connection& connection, world::Effects& effects) {
  under_way_ = only_looks_ = true;
  services_.reset();
  checks_.reset();
  checks_call_ = connection.get("/v1/agent/checks", effects);
}

void Registry::begin(Connection& connection, world::Effects& effects) {
  under_way_ = true;
  changed_ = only_looks_ = false;
  services_.reset();
  checks_.reset();
  changes_.clear();
  open_.clear();
  error_.clear();
  services_call_ = connection.get("/v1/agent/services", effects);
  checks_call_ = connection.get("/v1/agent/checks", effects);
}

Registry::Answer Registry::fail(std::string why) {
  under_way_ = false;
  changed_ = true;
  error_ = std::move(why);
  services_call_.reset();
  checks_call_.reset();
  open_.clear();
  return Answer::failed;
}

Registry::Answer Registry::answered(const world::HttpAnswered& answer, Connection& connection,
                                    world::Effects& effects) {
  const bool of_services = services_call_ == answer.token;
  if (of_services || checks_call_ == answer.token) {
    (of_services ? services_call_ : checks_call_).reset();
    if (std::string why = failure_of(answer); !why.empty()) return fail(std::move(why));
    auto& read = of_services ? services_ : checks_;
    read = object_of(answer);
    if (!read) return fail("the response is not a JSON object");
    if (only_looks_) {
      read_results(*checks_);
      under_way_ = false;
      return Answer::done;
    }
    return services_ && checks_ ? compare(connection, effects) : Answer::going_on;
  }
  auto change = open_.extract(answer.token);
  if (change.empty()) return Answer::not_ours;
  if (!answer.error.empty()) return fail(answer.error);
  changed_one(change.mapped(), answer, effects);
  return go_on(connection, effects);
}

// Returns true if the service's `nomad-node` meta value has this agent's node ID or its address. Either is enough,
// because deleting the data directory changes the node ID, and moving the machine changes the address.
bool Registry::is_marked(const std::string& id, const json::object& service) const {
  if (node_id_.empty() || !id.starts_with(own_prefix)) return false;
  const std::string mark = text_in(object_in(service, "Meta"), mark_key);
  return mark.starts_with(node_id_ + "@") || mark.ends_with("@" + address_);
}

// Returns true if the service must be deregistered. This includes sidecars: Consul normally removes a sidecar along
// with its service, but not if it restored the sidecar from disk after a restart.
bool Registry::is_to_go(const std::string& id, const json::object& service) const {
  if (wanted_.contains(id)) return false;
  const std::string parent = parent_of(id);
  if (const auto found = wanted_.find(parent); found != wanted_.end())
    return found->second.service.sidecar.is_null() && is_marked(id, service);
  return is_marked(id, service) || dropped_.contains(id) || dropped_.contains(parent);
}

Registry::Answer Registry::compare(Connection& connection, world::Effects& effects) {
  std::map<std::string, std::set<std::string>> registered_checks;  // our registered checks, by service
  for (const auto& [id, check] : *checks_)
    if (std::string_view(id).starts_with(check_prefix) && check.is_object())
      registered_checks[text_in(check.get_object(), "ServiceID")].emplace(id);
  read_results(*checks_);
  for (auto& [id, wanted] : wanted_) {
    if (wanted.service.waits_for_token) continue;
    const json::object& there = object_in(*services_, id);
    const bool lacks_sidecar =
        !wanted.service.sidecar.is_null() && !services_->contains(id + std::string(sidecar_suffix));
    std::set<std::string> checks;
    for (const Check& check : wanted.service.checks) checks.insert(check.id);
    const bool tags_count = wanted.edited || !wanted.service.enable_tag_override;
    if (!there.empty() && is_same(wanted.service, there, tags_count) && registered_checks[id] == checks &&
        !lacks_sidecar && !wanted.has_new_token) {
      wanted.edited = false;
      continue;
    }
    const bool is_adopted = !there.empty() && !object_in(there, "Meta").contains(mark_key);
    changes_.push_back({id, "/v1/agent/service/register?replace-existing-checks=true",
                        body_of(is_adopted ? with_known_statuses(wanted.service, *checks_) : wanted.service), true,
                        wanted.service.secret});
  }
  for (const auto& [key, service] : *services_) {
    const std::string id(key);
    if (service.is_object() && is_to_go(id, service.get_object()))
      changes_.push_back({id, "/v1/agent/service/deregister/" + escaped(id), "", false});
  }
  std::erase_if(dropped_, [&](const std::string& id) { return !services_->contains(id); });
  services_.reset();
  checks_.reset();
  return go_on(connection, effects);
}

void Registry::read_results(const json::object& checks) {
  results_.clear();
  for (const auto& [id, check] : checks) {
    if (!check.is_object()) continue;
    const std::string service = text_in(check.get_object(), "ServiceID");
    if (!wanted_.contains(service) && !wanted_.contains(parent_of(service))) continue;
    results_[std::string(id)] = {text_in(check.get_object(), "Status"), text_in(check.get_object(), "Output")};
  }
}

Registry::Answer Registry::go_on(Connection& connection, world::Effects& effects) {
  while (!changes_.empty() && open_.size() < max_open) {
    Change change = std::move(changes_.back());
    changes_.pop_back();
    const world::WorkToken token = connection.put(change.path, std::move(change.body), effects, change.secret);
    open_.emplace(token, std::move(change));
  }
  if (!open_.empty()) return Answer::going_on;
  under_way_ = false;
  return Answer::done;
}

void Registry::changed_one(const Change& change, const world::HttpAnswered& answer, world::Effects& effects) {
  const std::string why = failure_of(answer);
  const bool was_gone =
      !change.registers && (answer.status == no_such_service || answer.body.starts_with("Unknown service"));
  if (why.empty() || was_gone) {
    refused_.erase(change.id);
    if (change.registers) {
      registered_.insert(change.id);
      if (const auto found = wanted_.find(change.id); found != wanted_.end() && !changed_)
        found->second.edited = found->second.has_new_token = false;
    } else {
      dropped_.erase(change.id);
    }
    return;
  }
  std::string& told = refused_[change.id];
  if (told == why) return;
  told = why;
  effects.push_back(world::Logged{
      world::LogLevel::warn,
      "consul.sync",
      change.registers ? "Consul rejected a service registration" : "Consul rejected a service deregistration",
      {{"service_id", change.id}, {"error", why}}});
}

}  // namespace core::consul
