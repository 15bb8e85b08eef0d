// The `nomad var` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int var_get(Call& call);
int var_init(Call& call);
int var_list(Call& call);
int var_lock(Call& call);
int var_purge(Call& call);
int var_put(Call& call);

namespace {

constexpr Command var_commands[] = {
    family("var", "Manage variables"),
    {.name = "var get",
     .arguments = "[options] <path>",
     .synopsis = "Show a variable",
     .help = "Shows a variable or one of its items.",
     .run = var_get},
    {.name = "var init",
     .arguments = "[options] [<filename>]",
     .synopsis = "Write an example variable specification",
     .help = "Writes an example variable specification to spec.nv.hcl or the given file. Never overwrites a file.",
     .run = var_init,
     .asks = false},
    {.name = "var list",
     .arguments = "[options] [<prefix>]",
     .synopsis = "List the variables",
     .help = "Lists variable paths without their contents.",
     .run = var_list},
    {.name = "var lock",
     .arguments = "[options] <path> [@<file>] <program>...",
     .synopsis = "Run a program while holding a variable lock",
     .help = "Acquires the lock on a variable, runs a program on this machine, and releases the lock when the\n"
             "program exits. Other callers wait for the lock. If the lock is lost, the program is killed.",
     .run = var_lock},
    {.name = "var purge",
     .arguments = "[options] <path>",
     .synopsis = "Delete a variable",
     .help = "Permanently deletes a variable.",
     .run = var_purge},
    {.name = "var put",
     .arguments = "[options] <path> [@<file>] [<key>=<value>]...",
     .synopsis = "Create or update a variable",
     .help = "Creates or replaces a variable. Items come from a file (@FILE, or \"-\" for standard input) and\nfrom "
             "KEY=VALUE arguments, which override the file. A value can also be @FILE or \"-\". An empty\nvalue "
             "removes the item. Overwriting a variable requires -force or the variable's modify index.",
     .run = var_put},
};

}  // namespace

std::span<const Command> var_family() { return var_commands; }

}  // namespace agent::cli
