// The `nomad namespace` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int namespace_apply(Call& call);
int namespace_delete(Call& call);
int namespace_inspect(Call& call);
int namespace_list(Call& call);
int namespace_status(Call& call);

namespace {

constexpr Command namespace_commands[] = {
    family("namespace", "Manage namespaces"),
    {.name = "namespace apply",
     .arguments = "[options] <input>",
     .synopsis = "Create or update a namespace",
     .help = "Creates or updates a namespace from a file (\"-\" for standard input). If the file does not exist,\n"
             "the argument is used as the namespace name.",
     .run = namespace_apply},
    {.name = "namespace delete",
     .arguments = "[options] <namespace>",
     .synopsis = "Delete a namespace",
     .help = "Deletes a namespace. It must not contain active jobs or allocations, volumes or variables.",
     .run = namespace_delete},
    {.name = "namespace inspect",
     .arguments = "[options] <namespace>",
     .synopsis = "Print a namespace as JSON",
     .help = "Prints a namespace as JSON. Accepts a name or a unique prefix.",
     .run = namespace_inspect},
    {.name = "namespace list",
     .arguments = options,
     .synopsis = "List the namespaces",
     .help = "Lists the namespaces that the token can access. The \"default\" namespace always exists.",
     .run = namespace_list},
    {.name = "namespace status",
     .arguments = "[options] <namespace>",
     .synopsis = "Show a namespace",
     .help = "Shows the details of a namespace. Accepts a name or a unique prefix.",
     .run = namespace_status},
};

}  // namespace

std::span<const Command> namespace_family() { return namespace_commands; }

}  // namespace agent::cli
