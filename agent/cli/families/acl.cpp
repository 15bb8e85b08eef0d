// The `nomad acl` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int acl_bootstrap(Call& call);
int acl_policy_apply(Call& call);
int acl_policy_delete(Call& call);
int acl_policy_info(Call& call);
int acl_policy_list(Call& call);
int acl_policy_self(Call& call);
int acl_role_create(Call& call);
int acl_role_delete(Call& call);
int acl_role_info(Call& call);
int acl_role_list(Call& call);
int acl_role_update(Call& call);
int acl_token_create(Call& call);
int acl_token_delete(Call& call);
int acl_token_info(Call& call);
int acl_token_list(Call& call);
int acl_token_self(Call& call);
int acl_token_update(Call& call);
int auth_method_create(Call& call);
int auth_method_delete(Call& call);
int auth_method_info(Call& call);
int auth_method_list(Call& call);
int auth_method_update(Call& call);
int binding_rule_create(Call& call);
int binding_rule_delete(Call& call);
int binding_rule_info(Call& call);
int binding_rule_list(Call& call);
int binding_rule_update(Call& call);

namespace {

constexpr Command acl_commands[] = {
    family("acl", "Manage ACL tokens, policies, roles and auth methods"),
    {.name = "acl bootstrap",
     .arguments = "[options] [<path>]",
     .synopsis = "Create the initial management token",
     .help = "Creates the initial management token. This works only once, unless the bootstrap is reset. The\n"
             "secret ID is generated, or read from a file (\"-\" for standard input).",
     .run = acl_bootstrap},
    family("acl auth-method", "Manage ACL auth methods"),
    {.name = "acl auth-method create",
     .arguments = options,
     .synopsis = "Create an auth method",
     .help = "Creates an auth method, which lets users of an identity provider get a token with `nomad login`.\n"
             "Binding rules determine their permissions.",
     .run = auth_method_create},
    {.name = "acl auth-method delete",
     .arguments = "[options] <acl_auth_method_name>",
     .synopsis = "Delete an auth method",
     .help = "Deletes an auth method. Its binding rules stay, and its tokens remain valid.",
     .run = auth_method_delete},
    {.name = "acl auth-method info",
     .arguments = "[options] <acl_auth_method_name>",
     .synopsis = "Show an auth method",
     .help = "Shows an auth method and its settings.",
     .run = auth_method_info},
    {.name = "acl auth-method list",
     .arguments = options,
     .synopsis = "List the auth methods",
     .help = "Lists the auth methods. No ACL token is required.",
     .run = auth_method_list},
    {.name = "acl auth-method update",
     .arguments = "[options] <acl_auth_method_name>",
     .synopsis = "Update an auth method",
     .help = "Updates an auth method. Fields that are not specified keep their values.",
     .run = auth_method_update},
    family("acl binding-rule", "Manage ACL binding rules"),
    {.name = "acl binding-rule create",
     .arguments = options,
     .synopsis = "Create a binding rule",
     .help = "Creates a binding rule, which grants a role, a policy or management access to users who log in\n"
             "with an auth method and match the selector.",
     .run = binding_rule_create},
    {.name = "acl binding-rule delete",
     .arguments = "[options] <acl_binding_rule_id>",
     .synopsis = "Delete a binding rule",
     .help = "Deletes a binding rule. Existing tokens are not affected.",
     .run = binding_rule_delete},
    {.name = "acl binding-rule info",
     .arguments = "[options] <acl_binding_rule_id>",
     .synopsis = "Show a binding rule",
     .help = "Shows a binding rule.",
     .run = binding_rule_info},
    {.name = "acl binding-rule list",
     .arguments = options,
     .synopsis = "List the binding rules",
     .help = "Lists the binding rules of all auth methods.",
     .run = binding_rule_list},
    {.name = "acl binding-rule update",
     .arguments = "[options] <acl_binding_rule_id>",
     .synopsis = "Update a binding rule",
     .help = "Updates a binding rule. Fields that are not specified keep their values, unless -no-merge is given.",
     .run = binding_rule_update},
    family("acl policy", "Manage ACL policies"),
    {.name = "acl policy apply",
     .arguments = "[options] <name> <path>",
     .synopsis = "Create or update a policy",
     .help = "Creates or updates a policy from a file (\"-\" for standard input). Use -namespace, -job, -group\n"
             "and -task to attach the policy to workloads, which then need no ACL token.",
     .run = acl_policy_apply},
    {.name = "acl policy delete",
     .arguments = "[options] <name>",
     .synopsis = "Delete a policy",
     .help = "Deletes a policy. Tokens that use the policy lose its permissions.",
     .run = acl_policy_delete},
    {.name = "acl policy info",
     .arguments = "[options] <name>",
     .synopsis = "Show a policy",
     .help = "Shows a policy and its rules.",
     .run = acl_policy_info},
    {.name = "acl policy list",
     .arguments = options,
     .synopsis = "List the policies",
     .help = "Lists all policies. With a client token, lists only that token's policies.",
     .run = acl_policy_list},
    {.name = "acl policy self",
     .arguments = options,
     .synopsis = "List the policies of the current token",
     .help = "Lists the policies of the current ACL token or workload identity.",
     .run = acl_policy_self},
    family("acl role", "Manage ACL roles"),
    {.name = "acl role create",
     .arguments = options,
     .synopsis = "Create a role",
     .help = "Creates a role, which is a named set of policies. Tokens with the role also get policies added to\n"
             "it later.",
     .run = acl_role_create},
    {.name = "acl role delete",
     .arguments = "[options] <acl_role_id>",
     .synopsis = "Delete a role",
     .help = "Deletes a role. Tokens that use the role lose its permissions.",
     .run = acl_role_delete},
    {.name = "acl role info",
     .arguments = "[options] <acl_role_id>",
     .synopsis = "Show a role",
     .help = "Shows a role by ID, or by name with -by-name.",
     .run = acl_role_info},
    {.name = "acl role list",
     .arguments = options,
     .synopsis = "List the roles",
     .help = "Lists all roles, or those of a client token.",
     .run = acl_role_list},
    {.name = "acl role update",
     .arguments = "[options] <acl_role_id>",
     .synopsis = "Update a role",
     .help = "Updates the specified fields of a role and adds the given policies. With -no-merge, replaces the\n"
             "role.",
     .run = acl_role_update},
    family("acl token", "Manage ACL tokens"),
    {.name = "acl token create",
     .arguments = "[options] [<path>]",
     .synopsis = "Create a token",
     .help = "Creates a token with policies and roles. Pass its secret ID to commands with -token or NOMAD_TOKEN.",
     .run = acl_token_create},
    {.name = "acl token delete",
     .arguments = "[options] <token_accessor_id>",
     .synopsis = "Delete a token",
     .help = "Deletes a token, which revokes its access.",
     .run = acl_token_delete},
    {.name = "acl token info",
     .arguments = "[options] <token_accessor_id>",
     .synopsis = "Show a token",
     .help = "Shows a token, including its secret ID.",
     .run = acl_token_info},
    {.name = "acl token list",
     .arguments = options,
     .synopsis = "List the tokens",
     .help = "Lists the tokens without their secrets.",
     .run = acl_token_list},
    {.name = "acl token self",
     .arguments = options,
     .synopsis = "Show the current token",
     .help = "Shows the token that commands use.",
     .run = acl_token_self},
    {.name = "acl token update",
     .arguments = "[options] <token_accessor_id>",
     .synopsis = "Update a token",
     .help = "Updates the specified fields of a token. Any policies or roles given replace the existing ones.",
     .run = acl_token_update},
};

}  // namespace

std::span<const Command> acl_family() { return acl_commands; }

}  // namespace agent::cli
