// nomad job: jobs.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int job_action(Call& call);
int job_allocs(Call& call);
int job_deployments(Call& call);
int job_dispatch(Call& call);
int job_eval(Call& call);
int job_history(Call& call);
int job_init(Call& call);
int job_inspect(Call& call);
int job_hold(Call& call);
int job_release(Call& call);
int job_periodic_force(Call& call);
int job_plan(Call& call);
int job_promote(Call& call);
int job_restart(Call& call);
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
    family("job", "Jobs: register, plan, watch, stop"),
    {.name = "job action",
     .arguments = "[options] <action>",
     .synopsis = "Run a command that a job has for its operators",
     .help = "Runs a command that a task of the job has as an action: in its files, with its environment and as "
             "its\nuser. The exit code is the command's.",
     .run = job_action,
     .aliases = "action",
     .examples = "nomad job action -job shop -group web -task server clear-cache"},
    {.name = "job allocs",
     .arguments = "[options] <job>",
     .synopsis = "List the allocations of a job",
     .help = "Lists the allocations of a job, the newest first.",
     .run = job_allocs},
    {.name = "job deployments",
     .arguments = "[options] <job>",
     .synopsis = "List the deployments of a job",
     .help = "Lists the deployments of a job.",
     .run = job_deployments},
    {.name = "job dispatch",
     .arguments = "[options] <parameterized job> [<input source>]",
     .synopsis = "Run a parameterized job once",
     .help = "Makes a job of its own of a parameterized job, with a payload from a file (\"-\": standard input) and "
             "metadata.",
     .run = job_dispatch},
    {.name = "job eval",
     .arguments = "[options] <job>",
     .synopsis = "Have the scheduler look at a job again",
     .help = "Makes an evaluation of the job, and follows it.",
     .run = job_eval},
    {.name = "job history",
     .arguments = "[options] <job>",
     .synopsis = "Show the versions of a job",
     .help = "Shows the versions of a job that the servers keep, the newest first.",
     .run = job_history},
    {.name = "job hold",
     .arguments = "[options] <job>",
     .synopsis = "Keep a job from starting",
     .help = "Nothing of a held job is placed or launched until `job release`, also when it is registered again.\nThe "
             "job must have no running allocations. Launches that have begun go on.",
     .run = job_hold},
    {.name = "job init",
     .arguments = "[options] [<filename>]",
     .synopsis = "Write an example job file",
     .help = "Writes an example job to start from, to example.nomad.hcl or the file named. Never\noverwrites a file.",
     .run = job_init,
     .aliases = "init"},
    {.name = "job inspect",
     .arguments = "[options] <job>",
     .synopsis = "Print a registered job as JSON",
     .help = "Prints the job as the servers have it.",
     .run = job_inspect,
     .aliases = "inspect"},
    family("job periodic", "Periodic jobs"),
    {.name = "job periodic force",
     .arguments = "[options] <job id>",
     .synopsis = "Launch a periodic job now",
     .help = "Launches a periodic job though its time has not come.",
     .run = job_periodic_force},
    {.name = "job plan",
     .arguments = "[options] <path>",
     .synopsis = "Show what registering a job would do",
     .help = "Shows the difference to the registered job and what the scheduler would do. Changes\nnothing. Exit code "
             "0: no allocation made or stopped; 1: some; 255: an error.",
     .run = job_plan,
     .aliases = "plan"},
    {.name = "job promote",
     .arguments = "[options] <job>",
     .synopsis = "Let the rest follow the canaries of a job",
     .help = "Promotes the newest deployment of a job. All canaries must be healthy.",
     .run = job_promote},
    {.name = "job release",
     .arguments = "[options] <job>",
     .synopsis = "Let a held job start",
     .help =
         "Releases a job that `job hold` or the import of a snapshot of HashiCorp's Nomad has held. Stop it\nin the "
         "old cluster first.",
     .run = job_release,
     .examples = "nomad job release report\n"
                 "nomad job release -since 1798332510 report\n"
                 "nomad job release -all -namespace '*'"},
    {.name = "job restart",
     .arguments = "[options] <job>",
     .synopsis = "Start the tasks of a job again, some at a time",
     .help = "Starts the running tasks of a job again, one allocation after the other: the next one's turn comes when "
             "those before run again. With -reschedule the allocations are stopped, and others take their place. A job "
             "that is being deployed is left alone.",
     .run = job_restart},
    {.name = "job revert",
     .arguments = "[options] <job> <version|tag>",
     .synopsis = "Go back to an earlier version of a job",
     .help = "Registers an earlier version of the job again, as a new one. `job history` lists them.",
     .run = job_revert},
    {.name = "job run",
     .arguments = "[options] <path>",
     .synopsis = "Register a job, new or changed",
     .help = "Registers the job of a file, an http or https URL, or \"-\" for standard input, then follows its "
             "evaluation.\nExit code 1: an "
             "error. 2: not all allocations could be placed.",
     .run = job_run,
     .aliases = "run"},
    {.name = "job scale",
     .arguments = "[options] <job> [<group>] <count>",
     .synopsis = "Change the count of a group",
     .help = "Changes how many allocations a group of the job has. The group may be left out where there is only one.",
     .run = job_scale},
    {.name = "job scaling-events",
     .arguments = "[options] <job>",
     .synopsis = "Show how a job was scaled",
     .help = "Lists the last changes of the counts of a job's groups, and what an autoscaler said of them.",
     .run = job_scaling_events},
    {.name = "job start",
     .arguments = "[options] <job>",
     .synopsis = "Start a stopped job again",
     .help = "Registers a stopped job again as it was, and follows its evaluation.",
     .run = job_start,
     .aliases = "start"},
    {.name = "job status",
     .arguments = "[options] [<job>]",
     .synopsis = "Show the jobs, or one of them",
     .help = "Without an argument lists all jobs. With one (an id or the start of it) shows that\njob, its groups, its "
             "deployment and its allocations.",
     .run = job_status},
    {.name = "job stop",
     .arguments = "[options] <job> [<job>...]",
     .synopsis = "Stop jobs",
     .help = "Stops jobs, and follows the evaluations this makes. Asks first when only the start\nof an id is given.",
     .run = job_stop,
     .aliases = "stop"},
    family("job tag", "Names for versions of jobs"),
    {.name = "job tag apply",
     .arguments = "[options] <job>",
     .synopsis = "Give a version of a job a name",
     .help =
         "Gives a version of a job a name, by which `job revert` and `job history` know it. Versions with a name are "
         "kept, however many newer ones there are.",
     .run = job_tag_apply},
    {.name = "job tag unset",
     .arguments = "[options] <job>",
     .synopsis = "Take the name of a version away",
     .help = "Takes a name away from the version of a job that has it.",
     .run = job_tag_unset},
    {.name = "job validate",
     .arguments = "[options] <path>",
     .synopsis = "Check a job file",
     .help = "Checks a job file without registering it.",
     .run = job_validate,
     .aliases = "validate"},
};

}  // namespace

std::span<const Command> job_family() { return job_commands; }

}  // namespace agent::cli
