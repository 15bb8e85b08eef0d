// Translates a Compose project into job files and volume files: one job for each service.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "agent/cli/compose/project.hpp"

namespace agent::cli::compose {

struct JobFile {
  std::string name, text;
  Variables secrets;                      // the items of the variable nomad/jobs/NAME
  std::vector<std::string> dependencies;  // names of jobs
  bool is_batch = false, has_ports = false;
};

struct VolumeFile {
  std::string name, text;  // no text: it is external, and must exist
  std::string company;     // volumes with the same value must be on one node
};

struct Conversion {
  std::string name_space;
  std::vector<JobFile> jobs;  // each after its dependencies
  std::vector<VolumeFile> volumes;
};

/// Adds to the project's findings. The jobs name the project's files relative to the directory `out`.
Conversion convert(const Streams& io, Project& project, const Options& options, const std::filesystem::path& out);

}  // namespace agent::cli::compose
