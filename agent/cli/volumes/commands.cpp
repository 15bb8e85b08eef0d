#include "agent/cli/volumes/commands.hpp"

#include "agent/cli/families/families.hpp"

namespace agent::cli::volumes {
namespace {

constexpr Command volume_commands[] = {
    family("plugin", "CSI plugins"),
    {.name = "plugin status",
     .arguments = "[options] [<plugin>]",
     .synopsis = "List the CSI plugins, or show one",
     .help = "Shows how many controllers and node plugins are healthy, and how many the jobs of the plugin should run.",
     .run = plugin_status},
    family("volume", "Dynamic host volumes and CSI volumes"),
    family("volume claim", "Claims of task groups on sticky host volumes"),
    {.name = "volume claim delete",
     .arguments = "[options] <claim_id>",
     .synopsis = "Delete a claim on a sticky volume",
     .help = "Lets the next replacement of the allocation take another volume of the same name. The data stays where "
             "it is.",
     .run = volume_claim_delete},
    {.name = "volume claim list",
     .arguments = "[options] [<id>]",
     .synopsis = "List the claims on sticky volumes",
     .help = "Lists which task groups are tied to which host volumes.",
     .run = volume_claim_list},
    {.name = "volume create",
     .arguments = "[options] <input>",
     .synopsis = "Create a volume",
     .help = "Has a plugin create the volume of a file (\"-\": standard input). A volume that exists is updated, and "
             "expanded if capacity_min has grown.",
     .run = volume_create,
     .examples = "nomad volume create volume.hcl"},
    {.name = "volume delete",
     .arguments = "[options] <vol id>",
     .synopsis = "Delete a volume and its data",
     .help = "Has the plugin delete a volume that is not in use. A registered host volume without a plugin is only "
             "forgotten.",
     .run = volume_delete,
     .examples = "nomad volume delete -type host 3f2a9c1e"},
    {.name = "volume deregister",
     .arguments = "[options] <id>",
     .synopsis = "Forget a CSI volume",
     .help = "Removes a CSI volume that is not in use from the cluster. The storage provider keeps it.",
     .run = volume_deregister},
    {.name = "volume detach",
     .arguments = "[options] <vol id> <node id>",
     .synopsis = "Detach a CSI volume from a node",
     .help = "Has the controller detach a volume from a node on which no allocation uses it. Normally this happens by "
             "itself.",
     .run = volume_detach},
    {.name = "volume init",
     .arguments = "[options] [<filename>]",
     .synopsis = "Write an example volume specification",
     .help = "Writes volume.hcl, or volume.json, to start from.",
     .run = volume_init,
     .asks = false,
     .examples = "nomad volume init -type host"},
    {.name = "volume register",
     .arguments = "[options] <input>",
     .synopsis = "Register a volume that exists",
     .help = "Makes a path of a node, or a volume of a storage provider, known to the cluster. \"-\" reads the "
             "specification from standard input.",
     .run = volume_register},
    family("volume snapshot", "Snapshots of CSI volumes"),
    {.name = "volume snapshot create",
     .arguments = "[options] <vol id> <snapshot name>",
     .synopsis = "Take a snapshot of a CSI volume",
     .help = "Has the storage provider take a snapshot. It may be ready only later.",
     .run = volume_snapshot_create,
     .examples = "nomad volume snapshot create data nightly"},
    {.name = "volume snapshot delete",
     .arguments = "[options] <plugin id> <snapshot id>",
     .synopsis = "Delete a snapshot",
     .help = "Has the storage provider delete a snapshot.",
     .run = volume_snapshot_delete},
    {.name = "volume snapshot list",
     .arguments = "[options]",
     .synopsis = "List the snapshots of a plugin",
     .help = "Asks the storage provider for its snapshots.",
     .run = volume_snapshot_list,
     .examples = "nomad volume snapshot list -plugin storage"},
    {.name = "volume status",
     .arguments = "[options] [<id>]",
     .synopsis = "List the volumes, or show one",
     .help = "Shows a volume with the allocations that use it. The start of its ID will do, and for a host volume its "
             "name.",
     .run = volume_status},
};

}  // namespace

std::span<const Command> volume_family() { return volume_commands; }

}  // namespace agent::cli::volumes
