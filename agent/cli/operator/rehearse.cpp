// `nomad operator rehearse` runs nomad-sim, so that the agent binary does not have to include the simulator.
#include "agent/cli/operator/rehearse.hpp"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "agent/cli/connections/connections.hpp"

namespace agent::cli {
namespace {

constexpr int rehearsal_error = 2;

struct RehearseFlag {
  const char* name;
  const char* value;  // name of the value in the help text; empty for a boolean flag
  const char* help;
};

constexpr std::array rehearse_flags{
    RehearseFlag{"from", "source", "Snapshot archive or agent address to copy the cluster from. Defaults to -address."},
    RehearseFlag{"kill", "nodes",
                 "Simulate a power failure of the matching machines. Accepts a name, an ID, a datacenter, \"leader\", "
                 "or KEY=VALUE such as meta.rack=r3."},
    RehearseFlag{"drain", "nodes", "Drain these nodes."},
    RehearseFlag{"deadline", "duration", "Drain deadline. Default 1h."},
    RehearseFlag{"partition", "sides",
                 "Partition the network into these sides, such as 'dc1 | dc2' or 'meta.rack=r3 | rest'."},
    RehearseFlag{"run", "file", "Submit this job file."},
    RehearseFlag{"fails", "", "Simulate a bad update: tasks of the preceding -run fail on every start."},
    RehearseFlag{"var", "name=value", "Set a job file variable."},
    RehearseFlag{"var-file", "file", "Read job file variables from this file."},
    RehearseFlag{"add", "count", "Add this number of nodes."},
    RehearseFlag{"like", "node", "Node to copy for the preceding -add."},
    RehearseFlag{"survey", "", "Simulate the loss of each node, server, rack and datacenter, and rank them by impact."},
    RehearseFlag{"baseline", "file",
                 "Fail if the cluster is weaker than in this file, the output of an earlier -survey -json."},
    RehearseFlag{"remedies", "count", "Number of weak spots for which a survey rehearses a remedy. Default 20."},
    RehearseFlag{"exhaustive", "", "Make a survey also simulate losses that are like one it has simulated."},
    RehearseFlag{"rack", "key", "Node metadata key that identifies the rack. Default rack."},
    RehearseFlag{"for", "duration", "Simulated duration. Default 10m, or more for a long scenario."},
    RehearseFlag{"seeds", "count", "Number of runs with different seeds, used to estimate probabilities. Default 1."},
    RehearseFlag{"seed", "number", "The seed of the first run. Default 1."},
    RehearseFlag{"expect", "what",
                 "Expectation to check: leader, room, counts, recovered, 'recovered within 2m', deployed, data, "
                 "no-preemption, 'JOB >= N', or 'JOB.* >= N'."},
    RehearseFlag{"json", "", "Print the result as JSON."},
    RehearseFlag{"html", "file", "Also write an HTML report to this file."},
    RehearseFlag{"verbose", "", "Print all rows of long tables."}};

// Returns the environment for nomad-sim, including the connection settings. The token is passed this way because other
// users can read command-line arguments.
std::vector<std::string> simulator_environment(Call& call) {
  std::map<std::string, std::string> variables = variables_of(call.io(), call.api().options());
  variables.insert(call.io().environment.begin(), call.io().environment.end());
  std::vector<std::string> out;
  for (const auto& [name, value] : variables) out.push_back(fmt::format("{}={}", name, value));
  return out;
}

std::vector<char*> null_terminated(std::vector<std::string>& texts) {
  std::vector<char*> out;
  for (std::string& text : texts) out.push_back(text.data());
  out.push_back(nullptr);
  return out;
}

}  // namespace

void RehearseFlags::add_to(config::Flags& flags) {
  for (const RehearseFlag& flag : rehearse_flags)
    flags.add(flag.name, flag.value, flag.help,
              [this, &flag](std::string_view value) -> std::expected<void, std::string> {
                if (*flag.value == '\0') {
                  const auto on = config::parse_bool(value);
                  if (!on) return std::unexpected("parse error");
                  value = *on ? "true" : "false";
                }
                given.emplace_back(flag.name, value);
                return {};
              });
}

int operator_rehearse(Call& call) {
  RehearseFlags flags;
  flags.add_to(call.flags);
  // Exit code 1 is reserved for failed expectations.
  if (!call.parse()) return call.exit() == 0 ? 0 : rehearsal_error;
  if (!call.io().runs_programs) {
    call.error("Error rehearsing: running external programs is disabled");
    return rehearsal_error;
  }
  std::vector<std::string> words{"nomad-sim", "rehearse"};
  for (const auto& [name, value] : flags.given) words.push_back(fmt::format("-{}={}", name, value));
  words.emplace_back("--");
  words.insert(words.end(), call.args.begin(), call.args.end());
  for (const auto& [name, value] : flags.given)
    if (name == "from" && value.contains("://")) Connections(call.io()).redirect(call.api().options(), value);
  std::vector<std::string> environment = simulator_environment(call);
  std::error_code ignored;
  const std::filesystem::path folder = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
  if (!folder.empty())
    ::execve((folder / "nomad-sim").c_str(), null_terminated(words).data(), null_terminated(environment).data());
  ::execvpe("nomad-sim", null_terminated(words).data(), null_terminated(environment).data());
  call.error(fmt::format(
      "Error rehearsing: cannot run nomad-sim from {} or from the PATH: {}. It comes in the same package as nomad.",
      folder.string(), std::strerror(errno)));
  return rehearsal_error;
}

}  // namespace agent::cli
