// What `job convert`, `job run`, `job plan` and `job validate` do with Compose files.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/cli/call.hpp"
#include "agent/cli/compose/convert.hpp"

namespace agent::cli::compose {

void add_flags(config::Flags& flags, Options& options);
/// Whether the command's first argument is a Compose file: one of these flags is given, or its name ends in .yaml or
/// .yml and it holds no job.
bool names_compose_file(Call& call, const Options& options);

/// A converted project, read as the API takes it.
struct Release {
  struct Job {
    JobFile file;
    Json job, submission;
  };
  std::string project, directory;  // no directory: the user has named the project
  bool is_confirmed = false;       // by -project
  std::string name_space;
  std::set<std::string> disabled;  // the jobs of profiles that are not enabled
  std::vector<Job> jobs;
  std::vector<VolumeFile> volumes;
};

/// Converts and validates the files that are the command's arguments, and prints the findings and errors.
std::optional<Release> prepare(Call& call, Options options);

/// Prints what run() would change. Returns 0 if nothing, 1 if something, and 255 on an error.
int plan(Call& call, Release release);
/// Creates what is missing, submits the jobs that have changed and, unless `detach`, monitors them.
int run(Call& call, Release release, bool detach, bool verbose);

}  // namespace agent::cli::compose
