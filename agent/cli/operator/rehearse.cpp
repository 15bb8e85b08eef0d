// nomad operator rehearse: hands over to nomad-sim, so that the agent's program need not contain the simulator.
#include "agent/cli/operator/rehearse.hpp"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include <fmt/format.h>

#include "agent/cli/call.hpp"

namespace agent::cli {
namespace {

constexpr int rehearsal_error = 2;

struct RehearseFlag {
  const char* name;
  const char* value;  // empty: a switch
  const char* help;
};

constexpr std::array rehearse_flags{
    RehearseFlag{"from", "source", "A snapshot archive, or the address of an agent. Default: as -address."},
    RehearseFlag{"kill", "nodes",
                 "These machines lose power: a name, an ID, a datacenter, leader, or KEY=VALUE such as meta.rack=r3."},
    RehearseFlag{"drain", "nodes", "These nodes are drained."},
    RehearseFlag{"deadline", "duration", "The deadline of drains. Default 1h."},
    RehearseFlag{"partition", "sides",
                 "The network is cut between these sides: 'dc1 | dc2', or 'meta.rack=r3 | rest'."},
    RehearseFlag{"run", "file", "This job file is submitted."},
    RehearseFlag{"fails", "", "The tasks of the -run before it exit with an error at each start: a bad update."},
    RehearseFlag{"var", "name=value", "Sets a variable of the job files."},
    RehearseFlag{"var-file", "file", "Reads variables of the job files from this file."},
    RehearseFlag{"add", "count", "So many new nodes join."},
    RehearseFlag{"like", "node", "The node that those of the -add before it are copies of."},
    RehearseFlag{"survey", "", "Tries the loss of each node, server, rack and datacenter, and ranks the weak spots."},
    RehearseFlag{"rack", "key", "The key of a node's metadata that names its rack. Default rack."},
    RehearseFlag{"for", "duration", "How long the story lasts. Default 10m."},
    RehearseFlag{"seeds", "count", "Plays the story so many times, and gives odds. Default 1."},
    RehearseFlag{"seed", "number", "The seed of the first run. Default 1."},
    RehearseFlag{"expect", "what",
                 "What must hold: leader, room, counts, recovered, 'recovered within 2m', deployed, or 'JOB >= N'."},
    RehearseFlag{"json", "", "Prints the answer as JSON."},
    RehearseFlag{"html", "file", "Also writes the run as a page."},
    RehearseFlag{"verbose", "", "Prints all rows of long tables."}};

// The token goes by the environment, where other users cannot read it.
std::vector<std::string> simulator_environment(Call& call) {
  const ApiOptions& options = call.api().options();
  std::map<std::string, std::string> variables = call.io().environment;
  variables["NOMAD_ADDR"] = options.address;
  variables["NOMAD_REGION"] = options.region;
  variables["NOMAD_NAMESPACE"] = options.name_space;
  variables["NOMAD_TOKEN"] = options.token;
  variables["NOMAD_CACERT"] = options.tls.ca_file;
  variables["NOMAD_CAPATH"] = options.tls.ca_path;
  variables["NOMAD_CLIENT_CERT"] = options.tls.cert_file;
  variables["NOMAD_CLIENT_KEY"] = options.tls.key_file;
  variables["NOMAD_TLS_SERVER_NAME"] = options.tls.server_name;
  variables["NOMAD_SKIP_VERIFY"] = options.tls.skip_verify ? "true" : "false";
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
  // Exit code 1 would tell a pipeline that an expectation failed.
  if (!call.parse()) return call.exit() == 0 ? 0 : rehearsal_error;
  if (!call.io().runs_programs) {
    call.error("Error rehearsing: no program can be started here");
    return rehearsal_error;
  }
  std::vector<std::string> words{"nomad-sim", "rehearse"};
  for (const auto& [name, value] : flags.given) words.push_back(fmt::format("-{}={}", name, value));
  words.emplace_back("--");
  words.insert(words.end(), call.args.begin(), call.args.end());
  std::vector<std::string> environment = simulator_environment(call);
  std::error_code ignored;
  const std::filesystem::path folder = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
  if (!folder.empty())
    ::execve((folder / "nomad-sim").c_str(), null_terminated(words).data(), null_terminated(environment).data());
  ::execvpe("nomad-sim", null_terminated(words).data(), null_terminated(environment).data());
  call.error(
      fmt::format("Error rehearsing: cannot run nomad-sim, neither from {} nor from the PATH: {}. "
                  "It comes in the same package as nomad.",
                  folder.string(), std::strerror(errno)));
  return rehearsal_error;
}

}  // namespace agent::cli
