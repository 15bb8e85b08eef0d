// Implements the `nomad acl role` commands.
#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/acl/acl_format.hpp"
#include "agent/cli/commands.hpp"

namespace agent::cli {
namespace {

constexpr std::string_view role_argument = "<acl_role_id>";

std::string acl_role_path(const std::string& id) { return "/v1/acl/role/" + url_escaped(id); }

struct RoleFlags {
  std::string name, description;
  std::vector<std::string> policies;

  void add_to(Call& call) {
    call.flags.add("name", name, "Name, of up to 128 letters, digits and hyphens.", "name");
    call.flags.add("description", description, "Description of the role, up to 256 bytes.", "text");
    call.flags.add("policy", policies, "Policy to attach to the role. Can be repeated.", "name");
    call.formats();
  }
  /// Adds each policy given with -policy to `links`, unless `links` already contains it.
  void link(boost::json::array& links) const {
    for (const std::string& policy : policies)
      if (std::ranges::none_of(links, [&](const Json& link) { return text(link, "Name") == policy; }))
        links.emplace_back(boost::json::object{{"Name", policy}});
  }
  /// Builds a role from the flags alone. If -name or -policy is missing, prints an error and returns the exit code.
  std::expected<boost::json::object, int> role(Call& call) const {
    if (name.empty()) return std::unexpected(call.fail("ACL role name must be specified using the -name flag"));
    if (policies.empty())
      return std::unexpected(call.fail("At least one policy name must be specified using the -policy flag"));
    boost::json::array links;
    link(links);
    return boost::json::object{{"Name", name}, {"Description", description}, {"Policies", links}};
  }
};

}  // namespace

int acl_role_create(Call& call) {
  RoleFlags flags;
  flags.add_to(call);
  if (!call.parse_flags_only()) return call.exit();
  const auto role = flags.role(call);
  if (!role) return role.error();
  const Json body = *role;
  const auto made = call.api().put("/v1/acl/role", {}, &body);
  if (!made) return call.fail("Error creating ACL role: " + made.error().text);
  return call.print(without_hash(*made), format_acl_role(*made));
}

int acl_role_delete(Call& call) {
  if (!call.parse_one(role_argument)) return call.exit();
  const auto done = call.api().remove(acl_role_path(call.args[0]));
  if (!done) return call.fail("Error deleting ACL role: " + done.error().text);
  call.output(fmt::format("ACL role {} successfully deleted", call.args[0]));
  return 0;
}

int acl_role_info(Call& call) {
  bool by_name = false;
  call.flags.add("by-name", by_name, "Look up the role by name instead of ID.");
  call.formats();
  if (!call.parse_one(role_argument)) return call.exit();
  const std::string& role = call.args[0];
  const auto found = call.api().get(by_name ? "/v1/acl/role/name/" + url_escaped(role) : acl_role_path(role));
  if (!found) return call.fail("Error reading ACL role: " + found.error().text);
  return call.print(without_hash(*found), format_acl_role(*found));
}

int acl_role_list(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto roles = call.api().get("/v1/acl/roles");
  if (!roles) return call.fail("Error listing ACL roles: " + roles.error().text);
  return call.print(without_hash(*roles), format_acl_roles(*roles));
}

int acl_role_update(Call& call) {
  RoleFlags flags;
  bool no_merge = false;
  flags.add_to(call);
  call.flags.add("no-merge", no_merge, "Replace the role instead of merging the flags into it. The ID is kept.");
  if (!call.parse_one(role_argument)) return call.exit();
  auto role = call.api().get(acl_role_path(call.args[0]));
  if (!role) return call.fail("Error when retrieving ACL role: " + role.error().text);
  boost::json::object changed;
  if (no_merge) {
    const auto made = flags.role(call);
    if (!made) return made.error();
    changed = *made;
    changed["ID"] = call.args[0];
  } else {
    if (flags.name.empty() && flags.description.empty() && flags.policies.empty())
      return call.usage("Please provide at least one flag to update the ACL role");
    if (role->is_object()) changed = role->as_object();
    changed.erase("Hash");
    if (!flags.name.empty()) changed["Name"] = flags.name;
    if (!flags.description.empty()) changed["Description"] = flags.description;
    boost::json::array links(items(*role, "Policies").begin(), items(*role, "Policies").end());
    flags.link(links);
    changed["Policies"] = links;
  }
  const Json body = std::move(changed);
  const auto done = call.api().put(acl_role_path(call.args[0]), {}, &body);
  if (!done) return call.fail("Error updating ACL role: " + done.error().text);
  return call.print(without_hash(*done), format_acl_role(*done));
}

}  // namespace agent::cli
