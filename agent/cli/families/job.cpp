// The `nomad job` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int job_action(Call& call);
int job_allocs(Call& call);
int job_convert(Call& call);
int job_deployments(Call& call);
int job_dispatch(Call& call);
int job_eval(Call& call);
int job_history(Call& call);
int job_init(Call& call);
int job_inspect(Call& call);
int job_exec(Call& call);
int job_logs(Call& call);
int job_hold(Call& call);
int job_redeploy(Call& call);
int job_release(Call& call);
int job_periodic_force(Call& call);
int job_plan(Call& call);
int job_promote(Call& call);
int job_restart(Call& call);
int job_retry(Call& call);
int job_revert(Call& call);
int job_run(Call& call);
int job_scale(Call& call);
int job_scaling_events(Call& call);
int job_start(Call& call);
int job_status(Call& call);
int job_stop(Call& call);
int job_tag_apply(Call& call);
int job_tag_unset(Call& call);
int job_validate(Call& call);

namespace {

constexpr Command job_commands[] = {
    family("job", "Manage jobs"),
    {.name = "job action",
     .arguments = "[options] <action>",
     .synopsis = "Run an action defined in a job",
     .help = "Runs an action inside the task that defines it, with the task's file system, environment and user.\n"
             "Exits with the action's exit code.",
     .run = job_action,
     .aliases = "action",
     .examples = "nomad job action -job shop -group web -task server clear-cache"},
    {.name = "job allocs",
     .arguments = "[options] <job>",
     .synopsis = "List the allocations of a job",
     .help = "Lists the allocations of a job, newest first.",
     .run = job_allocs},
    {.name = "job convert",
     .arguments = "[options] <path>...",
     .synopsis = "Convert Compose files into job files",
     .help = "Writes a job file for each service of a Compose project, with its volumes and variables, and prints\n"
             "the commands that run them. Reports each key that is left out. Later files override earlier ones.",
     .run = job_convert,
     .asks = false,
     .examples = "nomad job convert -image web=registry.example.com/shop:7 compose.yaml compose.prod.yaml"},
    {.name = "job deployments",
     .arguments = "[options] <job>",
     .synopsis = "List the deployments of a job",
     .help = "Lists the deployments of a job.",
     .run = job_deployments},
    {.name = "job dispatch",
     .arguments = "[options] <parameterized job> [<input source>]",
     .synopsis = "Dispatch a parameterized job",
     .help = "Creates an instance of a parameterized job, with metadata and a payload from a file (\"-\" for\n"
             "standard input).",
     .run = job_dispatch},
    {.name = "job eval",
     .arguments = "[options] <job>",
     .synopsis = "Force an evaluation of a job",
     .help = "Creates an evaluation for the job and monitors it.",
     .run = job_eval},
    {.name = "job history",
     .arguments = "[options] <job>",
     .synopsis = "Show the versions of a job",
     .help = "Shows the stored versions of a job, newest first.",
     .run = job_history},
    {.name = "job hold",
     .arguments = "[options] <job>",
     .synopsis = "Prevent a job from starting",
     .help = "Puts a job on hold. The job is not placed or launched until you run `job release`, even if it is\n"
             "registered again. The job must not be dead or parameterized, or have running allocations. Child jobs\n"
             "that were already launched keep running.",
     .run = job_hold},
    {.name = "job init",
     .arguments = "[options] [<filename>]",
     .synopsis = "Write an example job file",
     .help = "Writes an example job to example.nomad.hcl or the given file. Never overwrites a file.",
     .run = job_init,
     .aliases = "init"},
    {.name = "job inspect",
     .arguments = "[options] <job>",
     .synopsis = "Print a registered job as JSON",
     .help = "Prints a registered job as JSON.",
     .run = job_inspect,
     .aliases = "inspect"},
    {.name = "job exec",
     .arguments = "[options] <job> <command> [<argument>...]",
     .synopsis = "Run a one-off command in a new allocation",
     .help = "Runs a command in a new allocation with a task's image, environment and secrets, but without the job's\n"
             "services, ports, writable volumes and other tasks. The image's entrypoint is not run. Exits with the\n"
             "command's exit code. The allocation ends with the command, or when the connection is lost.",
     .run = job_exec,
     .examples = "nomad job exec shop sh\nnomad job exec -task server shop ./manage.py migrate"},
    {.name = "job logs",
     .arguments = "[options] <job>",
     .synopsis = "Print the logs of all of a job's tasks",
     .help = "Prints stdout and stderr of all tasks of a job's current allocations. Each line begins with its group,\n"
             "allocation and task. For a periodic or parameterized job, it prints the logs of the latest run.",
     .run = job_logs,
     .examples = "nomad job logs -f -tail shop\nnomad job logs -all -stderr -task server shop"},
    family("job periodic", "Manage periodic jobs"),
    {.name = "job periodic force",
     .arguments = "[options] <job id>",
     .synopsis = "Launch a periodic job now",
     .help = "Launches a periodic job immediately, regardless of its schedule.",
     .run = job_periodic_force},
    {.name = "job plan",
     .arguments = "[options] <path>",
     .synopsis = "Preview the effects of a job update",
     .help = "Shows a diff against the registered job and a scheduler dry run. Changes nothing. Exits with 1 if a\n"
             "new or changed job would create or stop allocations, 0 if not, and 255 on error.",
     .run = job_plan,
     .aliases = "plan"},
    {.name = "job promote",
     .arguments = "[options] <job>",
     .synopsis = "Promote the canaries of a job",
     .help = "Promotes the newest deployment of a job. All canaries must be healthy.",
     .run = job_promote},
    {.name = "job redeploy",
     .arguments = "[options] <job>",
     .synopsis = "Deploy an unchanged job again",
     .help = "Replaces all allocations of a service or system job under its update block, with canaries, health\n"
             "checks and auto_revert. The servers do the work, so it continues if this command is interrupted.",
     .run = job_redeploy},
    {.name = "job release",
     .arguments = "[options] <job>",
     .synopsis = "Release a held job",
     .help = "Releases a job that was held by `job hold` or by importing a snapshot from HashiCorp's Nomad. Stop\n"
             "an imported job in the old cluster first.",
     .run = job_release,
     .examples = "nomad job release report\n"
                 "nomad job release -since 1798332510 report\n"
                 "nomad job release -all -namespace '*'"},
    {.name = "job restart",
     .arguments = "[options] <job>",
     .synopsis = "Restart the allocations of a job in batches",
     .help = "Restarts the running tasks of a job in batches of allocations. Each batch starts when the previous\n"
             "one is running again. With -reschedule, the allocations are stopped and replaced. A job with an\n"
             "active deployment is not restarted.",
     .run = job_restart},
    {.name = "job retry",
     .arguments = "[options] <job>",
     .synopsis = "Run a failed batch job again",
     .help = "Runs a batch job that has failed, timed out or was cancelled again, as a new version. A dispatch or\n"
             "periodic launch keeps its ID, payload and metadata, and takes the rest from its parent's current\n"
             "version.",
     .run = job_retry,
     .examples = "nomad job retry -wait resize/dispatch-1798082762-5c1f09ab"},
    {.name = "job revert",
     .arguments = "[options] <job> <version|tag>",
     .synopsis = "Revert a job to an earlier version",
     .help = "Registers an earlier version of the job as a new version. Use `job history` to list the versions.",
     .run = job_revert},
    {.name = "job run",
     .arguments = "[options] <path>",
     .synopsis = "Register or update a job",
     .help = "Registers a job from a file, an HTTP or HTTPS URL, or \"-\" for standard input, and monitors its\n"
             "evaluation. Exits with 1 on error or a failed deployment, and 2 if an allocation cannot be placed.\n"
             "Given Compose files, it converts them and runs the jobs that have changed.",
     .run = job_run,
     .aliases = "run"},
    {.name = "job scale",
     .arguments = "[options] <job> [<group>] <count>",
     .synopsis = "Change the count of a group",
     .help = "Changes the number of allocations in a task group. The group name is optional if the job has only\n"
             "one group.",
     .run = job_scale},
    {.name = "job scaling-events",
     .arguments = "[options] <job>",
     .synopsis = "List the scaling events of a job",
     .help = "Lists recent scaling events of a job's groups.",
     .run = job_scaling_events},
    {.name = "job start",
     .arguments = "[options] <job>",
     .synopsis = "Start a stopped job again",
     .help = "Registers a stopped job again, unchanged, and monitors its evaluation. If the dependencies of its\n"
             "current version were never met, this starts the newest version that has run.",
     .run = job_start,
     .aliases = "start"},
    {.name = "job status",
     .arguments = "[options] [<job>]",
     .synopsis = "List jobs or show the status of a job",
     .help = "Without an argument, lists jobs. With a job ID or ID prefix, shows the job, its groups, its\n"
             "deployment and its allocations.",
     .run = job_status},
    {.name = "job stop",
     .arguments = "[options] <job> [<job>...]",
     .synopsis = "Stop jobs",
     .help = "Stops jobs and monitors the resulting evaluations. Asks for confirmation if only an ID prefix is\n"
             "given. The children of a periodic or parameterized job are not stopped, and the command says how\n"
             "many of them still wait.",
     .run = job_stop,
     .aliases = "stop"},
    family("job tag", "Manage job version tags"),
    {.name = "job tag apply",
     .arguments = "[options] <job>",
     .synopsis = "Tag a job version",
     .help = "Tags a job version with a name that `job revert` and `job history` accept. Tagged versions are\n"
             "kept regardless of the number of newer versions.",
     .run = job_tag_apply},
    {.name = "job tag unset",
     .arguments = "[options] <job>",
     .synopsis = "Remove a job version tag",
     .help = "Removes a tag from a job version.",
     .run = job_tag_unset},
    {.name = "job validate",
     .arguments = "[options] <path>",
     .synopsis = "Check a job file",
     .help = "Checks a job file, or Compose files, without registering anything.",
     .run = job_validate,
     .aliases = "validate"},
};

}  // namespace

std::span<const Command> job_family() { return job_commands; }

}  // namespace agent::cli
