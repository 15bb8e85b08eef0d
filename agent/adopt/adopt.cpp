#include "agent/adopt/adopt.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/adopt/carry_out.hpp"
#include "agent/adopt/cluster_view.hpp"
#include "agent/adopt/inspect.hpp"
#include "agent/adopt/process_table.hpp"
#include "agent/cli/commands.hpp"
#include "agent/cli/migrate/adopt_options.hpp"
#include "agent/cli/migrate/job_check.hpp"
#include "agent/cli/operator/key_service.hpp"
#include "agent/daemon/data_folders.hpp"
#include "core/adoption/findings.hpp"
#include "core/adoption/plan.hpp"
#include "core/adoption/records.hpp"

namespace agent::adopt {
namespace {

namespace adoption = core::adoption;

constexpr std::array<std::string_view, 3> command_words{"operator", "migrate", "adopt"};

// Indexed by adoption::Fate.
constexpr std::array<const char*, 5> fate_texts{"keeps running", "restarts in place", "has exited", "has not started",
                                                "has ended"};

std::string table_of_tasks(const adoption::Machine& machine) {
  std::vector<cli::Row> rows{{"Allocation", "Name", "Task", "Driver", "Outcome"}};
  for (const auto& [id, alloc] : machine.nomad.allocs) {
    if (alloc.has_ended()) continue;
    for (const core::model::Task& task : alloc.group().tasks)
      rows.push_back({id.substr(0, 8), alloc.alloc.name, task.name, task.driver,
                      fate_texts.at(static_cast<std::size_t>(adoption::fate_of(machine, alloc, task)))});
  }
  return rows.size() == 1 ? "No allocation runs here" : cli::format_table(rows);
}

// The rules of `migrate check`, for the groups that run here.
void check_groups(const adoption::Machine& machine, adoption::Findings& out) {
  for (const auto& [id, alloc] : machine.nomad.allocs) {
    if (alloc.has_ended() || alloc.alloc.server_terminal()) continue;
    core::model::Job job = *alloc.alloc.job;
    job.task_groups = {alloc.group()};
    job.periodic.reset();
    // check_client() has reported the obstacles of kind "csi" already.
    for (const cli::migrate::Finding& finding : cli::migrate::check_job(job, {}))
      if (finding.severity == cli::migrate::Severity::blocked && finding.kind != "csi")
        out.blockers.push_back(
            fmt::format("Allocation {}: {}. Change or stop the job under HashiCorp's Nomad; if that is paused, run "
                        "\"nomad operator migrate resume\" first",
                        adoption::label_of(id, alloc.alloc.name), finding.message));
  }
}

class Adoption {
 public:
  Adoption(cli::Call& call, cli::migrate::AdoptOptions options, daemon::HostConfig host)
      : call_(call), options_(std::move(options)), host_(std::move(host)) {}

  int run() {
    const adoption::Folders folders = daemon::folders_of(host_.setup.config);
    if (const std::string refusal = refusal_of_user(folders); !refusal.empty()) return call_.fail("Error: " + refusal);
    locks_ = take_locks(folders, !options_.dry_run);
    auto machine = inspect_machine(host_, core::WallTime{call_.io().now()});
    if (!machine) return call_.fail("Error reading the machine: " + machine.error());
    machine_ = std::move(*machine);
    return options_.undo ? undo() : adopt();
  }

 private:
  int adopt() {
    const auto& marker = machine_.contents.marker;
    if (marker && marker->stage == adoption::Stage::done && !machine_.contents.has_nomad_run_since()) {
      call_.output(
          "This machine is already adopted, and nothing was changed. To adopt it with other options, stop the agent "
          "and run this command with -undo first");
      return 0;
    }
    check_locks();
    adoption::check_folders(machine_, findings_);
    if (!findings_.blockers.empty()) return refuse();
    const bool is_recorded = adoption::is_recorded(machine_);
    if (!is_recorded) check_new_cluster();
    // Last, because a task may exit while the snapshot is read.
    if (is_recorded)
      machine_.processes = list_processes(machine_.folders.alloc);
    else
      inspect_processes(machine_);
    if (!is_recorded && has_client()) {
      adoption::check_client(machine_, findings_);
      check_groups(machine_, findings_);
      call_.output(fmt::format("Node {}\n\n{}\n", machine_.node_id, table_of_tasks(machine_)));
    }
    if (!seed_.notes.empty()) call_.output(seed_.notes);
    for (const std::string& change : findings_.changes)
      (options_.accept_changes ? findings_.warnings : findings_.blockers).push_back(change);
    for (const std::string& warning : findings_.warnings) call_.warn("Warning: " + warning);
    if (!findings_.blockers.empty()) return refuse();
    return follow(adoption::plan_adoption(machine_, cluster_, options_.first_server),
                  "The machine can be adopted. Nothing was changed", "The machine is adopted, and the agent can start");
  }

  int undo() {
    if (!machine_.contents.marker) {
      call_.output("This machine is not adopted");
      return 0;
    }
    check_locks();
    if (!findings_.blockers.empty()) return refuse();
    machine_.processes = list_processes(machine_.folders.alloc);
    const auto own = inspect_own_state(machine_);
    if (!own) return call_.fail("Error reading the machine: " + own.error());
    const adoption::Undoing undoing = adoption::plan_undo(machine_, *own);
    for (const std::string& warning : undoing.warnings) call_.warn("Warning: " + warning);
    return follow(undoing.steps, "The machine can be given back. Nothing was changed",
                  "The machine is given back, and HashiCorp's Nomad can start");
  }

  bool has_client() const { return machine_.client && machine_.contents.state_hash; }

  void check_locks() {
    auto& into = options_.dry_run ? findings_.warnings : findings_.blockers;
    if (locks_.nomad_runs) into.emplace_back("HashiCorp's Nomad is running on this data directory. Stop it first");
    if (locks_.agent_runs)
      into.emplace_back("An agent or another adoption is using this data directory. Stop it first");
  }

  void check_new_cluster() {
    auto view = options_.snapshot.empty() ? view_of_cluster(call_.api(), machine_)
                                          : view_in_snapshot(call_, options_.snapshot, machine_.node_id);
    if (!view) return findings_.blockers.push_back(std::move(view.error()));
    cluster_ = std::move(*view);
    if (cluster_.paused_at > 0) check_pause();
    if (machine_.is_server && host_.setup.config.server.heartbeat_grace >= std::chrono::hours(1))
      findings_.warnings.emplace_back(
          "With this heartbeat_grace, a dead node goes unnoticed for an hour or more. If you raised it and "
          "failover_heartbeat_ttl for the move, remove both from this server's configuration");
    if (has_client()) adoption::check_cluster(machine_, cluster_, findings_);
    if (options_.first_server)
      check_first_server();
    else if (machine_.is_server)
      check_later_server();
  }

  void check_pause() {
    const auto log = inspect_nomad_log(machine_);
    if (!log)
      return findings_.warnings.push_back("Cannot tell whether the snapshot is from the latest pause: " + log.error());
    if (log->was_resumed_after(cluster_.paused_at))
      (options_.dry_run ? findings_.warnings : findings_.blockers)
          .push_back(
              options_.snapshot +
              " is from an earlier pause, so all later changes would be lost. Start HashiCorp's Nomad again, and "
              "run \"nomad operator migrate prepare\" with a new file");
    else if (log->was_edited_after(cluster_.paused_at))
      findings_.warnings.emplace_back(
          "A job, variable or ACL object was changed after the snapshot. Repeat that change in the new cluster");
  }

  // A cluster without the imported state would give the tasks' templates empty answers, and then stop the tasks.
  void check_later_server() {
    const config::AgentConfig& config = host_.setup.config;
    // A dry run may come before any server has moved.
    auto& into = options_.dry_run ? findings_.warnings : findings_.blockers;
    if (config.server.bootstrap_expect == 1)
      into.emplace_back(
          "With bootstrap_expect = 1, this server would start an empty cluster. Adopt it with -first-server");
    else if (!options_.snapshot.empty() && find_own_server(call_.api(), config).empty())
      into.emplace_back(
          "No server of the new cluster was found. Adopt the first server with -first-server, and the others with "
          "-address");
  }

  void check_first_server() {
    const config::AgentConfig& config = host_.setup.config;
    if (!config.server.enabled) return findings_.blockers.push_back("-first-server needs a machine with a server");
    if (const std::string other = find_own_server(call_.api(), config); !other.empty())
      return findings_.blockers.push_back(
          fmt::format("The new cluster already has a server at {}. Leave out -first-server", other));
    auto keys = cli::key_service_of(call_, config);
    if (!keys) return findings_.blockers.push_back(std::move(keys.error()));
    auto seed = cli::migrate::make_seed(call_, {options_.snapshot, config.region, host_.addresses.advertise_rpc.text(),
                                                options_.leave_behind, std::move(*keys)});
    if (!seed) return findings_.blockers.push_back(std::move(seed.error()));
    seed_ = std::move(*seed);
  }

  int refuse() {
    for (const std::string& blocker : findings_.blockers) call_.error("Error: " + blocker);
    if (!findings_.changes.empty() && !options_.accept_changes)
      call_.error("To agree to the changes since the snapshot, add -accept-changes");
    return call_.fail("Nothing was changed");
  }

  int follow(const std::vector<adoption::Step>& steps, std::string_view if_dry, std::string_view if_done) {
    if (stops_this_command(steps)) return call_.fail("Error: this command runs inside a task that it would stop");
    for (const adoption::Step& step : steps) {
      if (options_.verbose) call_.output(adoption::text_of(step));
      const std::string error = options_.dry_run ? "" : carry_out(step, machine_, seed_, call_);
      if (!error.empty())
        return call_.fail(
            fmt::format("Error: {}: {}\nRun this command again to go on", adoption::text_of(step), error));
    }
    call_.output(options_.dry_run ? if_dry : if_done);
    return 0;
  }

  bool stops_this_command(const std::vector<adoption::Step>& steps) const {
    for (const adoption::Step& step : steps)
      if (const auto* const stops = std::get_if<adoption::StopTasks>(&step))
        for (const auto& task : stops->tasks)
          if (std::ranges::count(adoption::selected(machine_.processes, task.processes), ::getpid(),
                                 &adoption::ProcessId::pid) > 0)
            return true;
    return false;
  }

  cli::Call& call_;
  cli::migrate::AdoptOptions options_;
  daemon::HostConfig host_;
  Locks locks_;
  adoption::Machine machine_;
  adoption::ClusterView cluster_;
  adoption::Findings findings_;
  cli::migrate::Seed seed_;
};

}  // namespace

bool is_command(std::span<const std::string> arguments) {
  return arguments.size() >= command_words.size() &&
         std::ranges::equal(arguments.first(command_words.size()), command_words);
}

int run(std::span<const std::string> arguments, cli::Streams& io) {
  cli::Call call(*cli::find_command("operator migrate adopt"), arguments.subspan(command_words.size()), io);
  cli::migrate::AdoptOptions options;
  if (!cli::migrate::parse_adopt_options(call, options)) return call.exit();
  if (options.undo && (options.first_server || !options.snapshot.empty()))
    return call.usage("-undo cannot be used with -snapshot or -first-server");
  if (options.first_server && options.snapshot.empty()) return call.usage("-first-server needs -snapshot");
  config::AgentFlags flags;
  flags.config_paths = options.config_paths;
  daemon::HostConfig host = daemon::read_host_config(flags);
  for (const std::string& warning : host.problems.warnings) call.warn(warning);
  if (!host.problems.ok()) return call.fail(fmt::format("{}", fmt::join(host.problems.errors, "\n")));
  if (host.setup.config.data_dir.empty()) return call.fail("Error: the configuration has no data_dir");
  return Adoption(call, std::move(options), std::move(host)).run();
}

}  // namespace agent::adopt
