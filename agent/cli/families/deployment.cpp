// The `nomad deployment` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int deployment_fail(Call& call);
int deployment_list(Call& call);
int deployment_pause(Call& call);
int deployment_promote(Call& call);
int deployment_resume(Call& call);
int deployment_status(Call& call);
int deployment_unblock(Call& call);

namespace {

constexpr Command deployment_commands[] = {
    family("deployment", "Manage deployments"),
    {.name = "deployment fail",
     .arguments = "[options] <deployment id>",
     .synopsis = "Mark a deployment as failed",
     .help = "Marks a deployment as failed. If a group sets auto_revert, the job reverts to its latest stable\n"
             "version.",
     .run = deployment_fail},
    {.name = "deployment list",
     .arguments = options,
     .synopsis = "List deployments",
     .help = "Lists deployments.",
     .run = deployment_list},
    {.name = "deployment pause",
     .arguments = "[options] <deployment id>",
     .synopsis = "Pause a deployment",
     .help = "Pauses a deployment. No more allocations are updated until it is resumed.",
     .run = deployment_pause},
    {.name = "deployment promote",
     .arguments = "[options] <deployment id>",
     .synopsis = "Promote the canaries of a deployment",
     .help = "Promotes the canaries of a deployment, so that the remaining allocations are updated to the new\n"
             "version. All canaries must be healthy.",
     .run = deployment_promote},
    {.name = "deployment resume",
     .arguments = "[options] <deployment id>",
     .synopsis = "Resume a paused deployment",
     .help = "Resumes a paused deployment.",
     .run = deployment_resume},
    {.name = "deployment status",
     .arguments = "[options] [<deployment id>]",
     .synopsis = "Show a deployment",
     .help = "Shows the progress of a deployment. Without an argument, lists deployments.",
     .run = deployment_status},
    {.name = "deployment unblock",
     .arguments = "[options] <deployment id>",
     .synopsis = "Always fails; kept for compatibility",
     .help = "Always fails, because deployments never wait for another region.",
     .run = deployment_unblock},
};

}  // namespace

std::span<const Command> deployment_family() { return deployment_commands; }

}  // namespace agent::cli
