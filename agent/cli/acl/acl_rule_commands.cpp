// Implements the `nomad acl binding-rule` commands.
#include <fmt/format.h>

#include "agent/cli/acl/acl_format.hpp"
#include "agent/cli/commands.hpp"

namespace agent::cli {
namespace {

constexpr std::string_view rule_argument = "<acl_binding_rule_id>";

std::string binding_rule_path(const std::string& id) { return "/v1/acl/binding-rule/" + url_escaped(id); }

struct RuleFlags {
  std::string description, selector, bind_type, bind_name;

  void add_to(Call& call) {
    call.flags.add("description", description, "Description of the binding rule, up to 256 bytes.", "text");
    call.flags.add("selector", selector,
                   "Expression that selects users by their mapped claims, such as \"ops in list.groups\".",
                   "expression");
    call.flags.add("bind-type", bind_type, "Type of binding: role, policy or management.", "type");
    call.flags.add("bind-name", bind_name,
                   "Name of the role or policy to bind. Can refer to mapped claims, such as ${value.team}.", "name");
    call.formats();
  }
  bool is_empty() const { return description.empty() && selector.empty() && bind_type.empty() && bind_name.empty(); }
  /// Writes the flag values into `rule`. Empty values are written only when the rule is replaced.
  void write(boost::json::object& rule, bool no_merge) const {
    const auto set = [&](const char* key, const std::string& value) {
      if (no_merge || !value.empty()) rule[key] = value;
    };
    set("Description", description);
    set("Selector", selector);
    set("BindType", bind_type);
    set("BindName", bind_name);
  }
};

int wants_bind_type(Call& call) {
  return call.fail("ACL binding rule bind type must be specified using the -bind-type flag");
}

}  // namespace

int binding_rule_create(Call& call) {
  RuleFlags flags;
  std::string method;
  call.flags.add("auth-method", method, "Auth method that the binding rule belongs to.", "name");
  flags.add_to(call);
  if (!call.parse_flags_only()) return call.exit();
  if (method.empty()) return call.fail("ACL binding rule auth method must be specified using the -auth-method flag");
  if (flags.bind_type.empty()) return wants_bind_type(call);
  boost::json::object rule{{"AuthMethod", method}};
  flags.write(rule, true);
  const Json body = std::move(rule);
  const auto made = call.api().put("/v1/acl/binding-rule", {}, &body);
  if (!made) return call.fail("Error creating ACL binding rule: " + made.error().text);
  return call.print(without_hash(*made), format_binding_rule(*made));
}

int binding_rule_delete(Call& call) {
  if (!call.parse_one(rule_argument)) return call.exit();
  const auto done = call.api().remove(binding_rule_path(call.args[0]));
  if (!done) return call.fail("Error deleting ACL binding rule: " + done.error().text);
  call.output(fmt::format("ACL binding rule {} successfully deleted", call.args[0]));
  return 0;
}

int binding_rule_info(Call& call) {
  call.formats();
  if (!call.parse_one(rule_argument)) return call.exit();
  const auto rule = call.api().get(binding_rule_path(call.args[0]));
  if (!rule) return call.fail("Error reading ACL binding rule: " + rule.error().text);
  return call.print(without_hash(*rule), format_binding_rule(*rule));
}

int binding_rule_list(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto rules = call.api().get("/v1/acl/binding-rules");
  if (!rules) return call.fail("Error listing ACL binding rules: " + rules.error().text);
  return call.print(without_hash(*rules), format_binding_rules(*rules));
}

int binding_rule_update(Call& call) {
  RuleFlags flags;
  bool no_merge = false;
  flags.add_to(call);
  call.flags.add("no-merge", no_merge,
                 "Clear the description and selector unless they are given. Requires -bind-type.");
  if (!call.parse_one(rule_argument)) return call.exit();
  const auto rule = call.api().get(binding_rule_path(call.args[0]));
  if (!rule) return call.fail("Error when retrieving ACL binding rule: " + rule.error().text);
  if (no_merge && flags.bind_type.empty()) return wants_bind_type(call);
  if (!no_merge && flags.is_empty()) return call.usage("Please provide at least one update for the ACL binding rule");
  boost::json::object changed;
  if (no_merge)
    changed = {{"ID", text(*rule, "ID")}, {"AuthMethod", text(*rule, "AuthMethod")}};
  else if (rule->is_object())
    changed = rule->as_object();
  changed.erase("Hash");
  flags.write(changed, no_merge);
  const Json body = std::move(changed);
  const auto done = call.api().put(binding_rule_path(text(*rule, "ID")), {}, &body);
  if (!done) return call.fail("Error updating ACL binding rule: " + done.error().text);
  return call.print(without_hash(*done), format_binding_rule(*done));
}

}  // namespace agent::cli
