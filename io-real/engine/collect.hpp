// The log collector, a process that writes a container's output to its task's log files. It is the agent binary run
// with `__collect`. It has its own session, blocks all signals and outlives the agent.
//
// It follows the logs through the engine's API. After an engine outage or a killed collector, it resumes at the end of
// the files (journal.hpp). It exits when the output ends or the engine stays unreachable.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

namespace io_real::engine {

inline constexpr const char* collect_argument = "__collect";

struct CollectSpec {
  std::string alloc_id;  // `alloc_id` and `task` identify the process in `ps`
  std::string task;
  std::string endpoint;
  std::string container;
  bool tty = false;
  std::string log_folder;
  std::uint32_t max_files = 10;
  std::uint64_t max_file_bytes = 10 * 1024 * 1024;
  std::string journal;  // path of the journal file
  /// How to connect to a TCP endpoint: "plain", "tls" or "tls-unverified".
  std::string transport = "plain";
  std::string ca_file{};
  std::string cert_file{};
  std::string key_file{};

  friend bool operator==(const CollectSpec&, const CollectSpec&) = default;
};
/// Converts a spec to and from the arguments after `__collect`.
std::vector<std::string> to_arguments(const CollectSpec& spec);
std::expected<CollectSpec, std::string> from_arguments(const std::vector<std::string>& arguments);

/// A program that creates an Engine must call this at the start of main() if argv[1] is `__collect`, and return its
/// result.
int collect_main(int argc, char** argv);

}  // namespace io_real::engine
