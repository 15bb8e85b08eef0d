// The `nomad service` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int service_delete(Call& call);
int service_info(Call& call);
int service_list(Call& call);

namespace {

constexpr Command service_commands[] = {
    family("service", "Manage service registrations"),
    {.name = "service delete",
     .arguments = "[options] <service> <id>",
     .synopsis = "Delete a service registration",
     .help = "Takes one instance of a service out of the catalog, and so out of templates and DNS. Its tasks keep "
             "running. It is listed again when a task of its allocation restarts or the allocation is updated. "
             "\"nomad service info -verbose\" shows the ID.",
     .run = service_delete},
    {.name = "service info",
     .arguments = "[options] <service>",
     .synopsis = "Show the instances of a service",
     .help = "Lists the running instances of a service. Accepts a name or a unique prefix.",
     .run = service_info},
    {.name = "service list",
     .arguments = options,
     .synopsis = "List the services",
     .help = "Lists the services registered by running allocations.",
     .run = service_list},
};

}  // namespace

std::span<const Command> service_family() { return service_commands; }

}  // namespace agent::cli
