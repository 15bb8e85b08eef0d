// A job file to the JSON that the API takes.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "agent/cli/call.hpp"
#include "core/jobspec/variables.hpp"

namespace agent::cli {

/// The flags of every command that reads a job file.
struct JobFileFlags {
  bool json = false;                                    // the file is the API's JSON, not HCL
  bool strict = true;                                   // values for variables the file does not declare are errors
  std::vector<core::jobspec::VariableInput> variables;  // -var and -var-file in the order given
  std::string vault_namespace, consul_namespace;        // in place of those that the file names
  std::string repeated;            // the same flags as typed, each with a space behind: `job plan` tells them
  bool without_inherited = false;  // the policies of groups and tasks stay as the file has them: for -output

  /// Variable files are read through `io`, which must outlive `flags`.
  void add_to(config::Flags& flags, const Streams& io);
  /// Variable files are read from the disk.
  void add_to(config::Flags& flags);
};

/// The job in the file at `path` ("-": standard input). The error is what stands behind
/// "Error getting job struct: ". `source`: the file as it is and the flags, for the servers to keep.
std::expected<Json, std::string> read_job(Call& call, const std::string& path, const JobFileFlags& flags,
                                          Json* source = nullptr);
/// The same for a job file that is not on the disk. Its relative paths start at the directory of `path`.
std::expected<Json, std::string> read_job_text(Call& call, std::string text, const std::string& path, Json* source);

/// What `/v1/validate/job` answers of the job, found without an agent: nobody looks at the drivers' configuration.
Json validated_alone(const Json& job);

}  // namespace agent::cli
