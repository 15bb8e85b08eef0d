// Evaluates ACL policies as Nomad's documentation describes them. The users write policies in JSON syntax.
#include <algorithm>
#include <set>

#include "simulator/rules/api/model.hpp"

namespace simulator::api_model {
namespace {

using Capabilities = std::set<std::string, std::less<>>;

struct Grant {
  std::string_view scope;
  std::string_view by;  // a capability, or "=LEVEL" for `policy = "LEVEL"`
  std::string_view grants;
};

// A row also applies to what earlier rows have granted.
constexpr Grant grants[] = {
    {"namespace", "=write",
     "=read scale-job submit-job dispatch-job read-logs read-fs alloc-exec alloc-lifecycle csi-mount-volume "
     "csi-write-volume host-volume-create"},
    {"namespace", "=read",
     "list-jobs parse-job read-job csi-list-volume csi-read-volume list-scaling-policies read-scaling-policy "
     "host-volume-read"},
    {"namespace", "=scale", "list-scaling-policies read-scaling-policy scale-job read-job"},
    {"namespace", "submit-job",
     "parse-job register-job revert-job purge-job evaluate-job plan-job tag-job-version stable-job scale-job "
     "force-periodic-job fail-deployment pause-deployment promote-deployment unblock-deployment "
     "set-alloc-health-deployment gc-allocation pause-allocation delete-service-registration"},
    {"namespace", "purge-job", "deregister-job"},
    {"namespace", "dispatch-job", "force-periodic-job"},
    {"namespace", "read-fs", "read-logs"},
    {"namespace", "csi-mount-volume", "csi-read-volume"},
    {"namespace", "csi-read-volume", "csi-list-volume"},
    {"namespace", "list-jobs", "csi-list-volume"},
    {"namespace", "read-job", "read-job-scaling csi-read-volume"},
    {"namespace", "host-volume-write", "host-volume-register host-volume-delete"},
    {"namespace", "host-volume-register", "host-volume-create"},
    {"namespace", "host-volume-create", "host-volume-read"},
    {"variables", "read", "list"},
    {"node_pool", "=write", "read write delete"},
    {"node_pool", "=read", "read"},
    {"host_volume", "=write", "mount-readwrite"},
    {"host_volume", "=read", "mount-readonly"},
    {"host_volume", "mount-readwrite", "mount-readonly"},
    {"operator", "=write", "=read write snapshot-save keyring-rotate keyring-delete"},
    {"operator", "=read", "read keyring-read"},
    {"node agent plugin", "=write", "=read write"},
    {"node agent plugin", "=read", "=list read"},
    {"plugin", "=list", "list"},
};

bool fits_glob(std::string_view glob, std::string_view name) {
  if (glob.empty()) return name.empty();
  if (glob[0] == '*') return fits_glob(glob.substr(1), name) || (!name.empty() && fits_glob(glob, name.substr(1)));
  return name.starts_with(glob[0]) && fits_glob(glob.substr(1), name.substr(1));
}

/// The rules of one scope from all of a token's policies, merged by label.
class Scope {
 public:
  explicit Scope(std::string_view name) : name_(name) {}

  void add_policy(const json::value& policy) {
    if (has_word("node agent plugin operator", name_)) return add_rule("*", at(policy, name_));
    if (name_ != "variables") return add_rules("", at(policy, name_));
    if (const json::object* const namespaces = at(policy, "namespace").if_object())
      for (const auto& rule : *namespaces) add_rules(std::string(rule.key()) + " ", at(rule.value(), "variables.path"));
  }

  /// The object "*" means any object, and the capability "*" any capability.
  bool allows(std::string_view object, std::string_view capability) const {
    Capabilities held;
    const std::string_view closest = closest_label(object);
    for (const auto& [label, rule] : rules_)
      if ((object == "*" || label == closest) && !rule.contains("deny") && !rule.contains("=deny"))
        held.insert(rule.begin(), rule.end());
    for (const Grant& grant : grants)
      if (held.contains(grant.by) && has_word(grant.scope, name_))
        for (const std::string_view more : split(grant.grants, ' ')) held.emplace(more);
    if (capability.contains("-scaling-polic") && held.contains("list-jobs") && held.contains("read-job")) return true;
    return capability == "*" ? !held.empty() : held.contains(capability);
  }

 private:
  void add_rules(const std::string& prefix, const json::value& rules) {
    if (rules.is_object())
      for (const auto& rule : rules.get_object()) add_rule(prefix + std::string(rule.key()), rule.value());
  }

  void add_rule(const std::string& label, const json::value& rule) {
    Capabilities& held = rules_[label];
    if (const std::string level = text_at(rule, "policy"); !level.empty()) held.insert("=" + level);
    for (const json::value& capability : items_at(rule, "capabilities")) held.insert(text_at(capability, ""));
  }

  // An exact label wins, then the glob with the most literal characters, then the last in alphabetical order.
  std::string_view closest_label(std::string_view object) const {
    if (rules_.contains(object)) return object;
    const auto literals = [](std::string_view glob) { return std::ssize(glob) - std::ranges::count(glob, '*'); };
    std::string_view closest;
    for (const auto& [label, rule] : rules_)
      if (fits_glob(label, object) && literals(label) >= literals(closest)) closest = label;
    return closest;
  }

  std::string_view name_;
  std::map<std::string, Capabilities, std::less<>> rules_;
};

}  // namespace

const json::value& Attempt::token() {
  for (auto row = rows_.lower_bound("token "); token_ == nullptr; ++row) {
    if (row == rows_.end() || !row->first.starts_with("token "))
      token_ = &find("token  none");
    else if (text_at(*row->second, "SecretID") == call.exchange.secret)
      token_ = &find(row->first);
  }
  return *token_;
}

std::pair<Instant, Instant> Attempt::expiry() {
  if (at(token(), "_expires").is_null()) return {Instant::never(), Instant::never()};
  const Duration error = call.history.clock_error;
  return {Instant{at(token(), "_expires.0").as_int64()} - error, Instant{at(token(), "_expires.1").as_int64()} + error};
}

bool Attempt::is_authenticated() {
  const Exchange& exchange = call.exchange;
  if (exchange.secret.empty()) return true;
  if (token().is_null()) return false;
  // A blocking query needs a token that is still valid when the query returns.
  const Instant answered = std::min(exchange.answered, exchange.opened);
  const Instant checked =
      exchange.calm_since <= exchange.sent ? std::max(exchange.sent, answered - call.history.max_delay) : exchange.sent;
  const auto [earliest, latest] = expiry();
  return answered < earliest || (checked <= latest && exchange.status != 403);
}

std::vector<std::string> Attempt::policy_names() {
  if (call.exchange.secret.empty()) return {"anonymous"};
  std::vector<std::string> out;
  for (const json::value& name : items_at(token(), "Policies")) out.push_back(text_at(name, ""));
  for (const json::value& role : items_at(token(), "Roles"))
    for (const json::value& link : items_at(find("role  " + text_at(role, "ID")), "Policies"))
      out.push_back(text_at(link, "Name"));
  return out;
}

bool Attempt::has(std::string_view permissions, std::string_view namespace_, std::string_view id) {
  if (text_at(token(), "Type") == "management") return true;
  return std::ranges::all_of(split(permissions, ' '),
                             [&](std::string_view one) { return has_one(one, namespace_, id); });
}

bool Attempt::has_one(std::string_view permission, std::string_view namespace_, std::string_view id) {
  if (!permission.contains(':')) return permission != "management";
  if (permission == "own:namespace") return has_one("namespace:*", id, "");
  if (permission == "own:token") return text_at(token(), "AccessorID") == id;
  if (permission == "own:policy") return !token().is_null() && std::ranges::count(policy_names(), id) > 0;
  if (permission == "own:role")
    return std::ranges::any_of(items_at(token(), "Roles"),
                               [&](const json::value& role) { return text_at(role, "ID") == id; });
  const auto parts = split(permission, ':');
  Scope scope(parts[0]);
  for (const std::string& name : policy_names()) scope.add_policy(at(find("policy  " + name), "_rules"));
  if (parts[0] == "variables") return scope.allows(std::string(namespace_) + " " + std::string(id), parts[1]);
  return scope.allows(parts[0] == "namespace" ? namespace_ : id, parts[1]);
}

}  // namespace simulator::api_model
