#include "agent/cli/volumes/commands.hpp"

#include "agent/cli/families/families.hpp"

namespace agent::cli::volumes {
namespace {

constexpr Command volume_commands[] = {
    family("plugin", "Inspect CSI plugins"),
    {.name = "plugin status",
     .arguments = "[options] [<plugin>]",
     .synopsis = "List CSI plugins or show the status of a plugin",
     .help = "Shows the number of healthy and expected controller and node instances of CSI plugins.",
     .run = plugin_status},
    family("volume", "Manage dynamic host volumes and CSI volumes"),
    family("volume claim", "Manage task group claims on sticky host volumes"),
    {.name = "volume claim delete",
     .arguments = "[options] <claim_id>",
     .synopsis = "Delete a claim on a sticky volume",
     .help = "Deletes a claim, so that a replacement allocation can use another volume with the same name. The\n"
             "data is not moved.",
     .run = volume_claim_delete},
    {.name = "volume claim list",
     .arguments = "[options] [<id>]",
     .synopsis = "List the claims on sticky volumes",
     .help = "Lists the claims that task groups hold on sticky host volumes.",
     .run = volume_claim_list},
    {.name = "volume create",
     .arguments = "[options] <input>",
     .synopsis = "Create a volume",
     .help = "Creates a volume through its plugin from a specification file (\"-\" for standard input). A volume\n"
             "with the same ID is updated, and expanded if capacity_min has increased.",
     .run = volume_create,
     .examples = "nomad volume create volume.hcl"},
    {.name = "volume delete",
     .arguments = "[options] <vol id>",
     .synopsis = "Delete a volume and its data",
     .help = "Deletes an unused volume through its plugin. A host volume that was registered without a plugin is\n"
             "only removed from the cluster state.",
     .run = volume_delete,
     .examples = "nomad volume delete -type host 3f2a9c1e"},
    {.name = "volume deregister",
     .arguments = "[options] <id>",
     .synopsis = "Deregister a CSI volume",
     .help = "Removes an unused CSI volume from the cluster. The volume is not deleted from the storage provider.",
     .run = volume_deregister},
    {.name = "volume detach",
     .arguments = "[options] <vol id> <node id>",
     .synopsis = "Detach a CSI volume from a node",
     .help = "Detaches a CSI volume from a node where no allocation uses it. This normally happens automatically.",
     .run = volume_detach},
    {.name = "volume init",
     .arguments = "[options] [<filename>]",
     .synopsis = "Write an example volume specification",
     .help = "Writes an example volume specification to volume.hcl or volume.json.",
     .run = volume_init,
     .asks = false,
     .examples = "nomad volume init -type host"},
    {.name = "volume register",
     .arguments = "[options] <input>",
     .synopsis = "Register an existing volume",
     .help = "Registers an existing host path or storage provider volume with the cluster. Use \"-\" to read the\n"
             "specification from standard input.",
     .run = volume_register},
    family("volume snapshot", "Manage CSI volume snapshots"),
    {.name = "volume snapshot create",
     .arguments = "[options] <vol id> <snapshot name>",
     .synopsis = "Take a snapshot of a CSI volume",
     .help = "Requests a snapshot from the storage provider. The snapshot may not be ready immediately.",
     .run = volume_snapshot_create,
     .examples = "nomad volume snapshot create data nightly"},
    {.name = "volume snapshot delete",
     .arguments = "[options] <plugin id> <snapshot id>",
     .synopsis = "Delete a snapshot",
     .help = "Deletes a snapshot from the storage provider.",
     .run = volume_snapshot_delete},
    {.name = "volume snapshot list",
     .arguments = "[options]",
     .synopsis = "List the snapshots of a plugin",
     .help = "Lists the storage provider's snapshots.",
     .run = volume_snapshot_list,
     .examples = "nomad volume snapshot list -plugin storage"},
    {.name = "volume status",
     .arguments = "[options] [<id>]",
     .synopsis = "List volumes or show the status of a volume",
     .help = "Shows a volume and the allocations that use it. Accepts an ID, an ID prefix, or the name of a host\n"
             "volume.",
     .run = volume_status},
};

}  // namespace

std::span<const Command> volume_family() { return volume_commands; }

}  // namespace agent::cli::volumes
