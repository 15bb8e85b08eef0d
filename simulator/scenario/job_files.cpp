#include "simulator/scenario/job_files.hpp"

#include <boost/json/serialize.hpp>

#include "agent/cli/jobs/job_functions.hpp"
#include "core/base/rng.hpp"
#include "core/describe/json.hpp"
#include "core/hcl/utf8.hpp"
#include "core/jobspec/jobspec.hpp"

namespace simulator {
namespace {

// What `abspath` reports as the working directory, so that a run does not depend on where its files are.
constexpr std::string_view simulated_directory = "/scenario/";

std::string resolved_path(const std::filesystem::path& folder, const std::string& path) {
  return (folder / (path.starts_with(simulated_directory) ? path.substr(simulated_directory.size()) : path)).string();
}

std::expected<core::model::Job, std::string> parse_job_file(const RunJob& run, Files& files, std::uint64_t seed) {
  using core::jobspec::VariableInput;
  const std::string text = files.read(run.file).value_or("");
  if (run.json) return core::jobspec::parse_api_json(core::hcl::decode_text(text));
  agent::cli::Streams streams;
  read_from(files, run.folder, seed, streams);
  const core::hcl::Functions functions = agent::cli::job_functions(streams, run.written);
  core::jobspec::ParseJobOptions options{.functions = &functions};
  for (const std::string& name : run.var_files.all)
    options.variables.push_back({VariableInput::From::file, name, streams.read_file(name).value_or("")});
  for (const auto& [name, value] : run.vars) options.variables.push_back({VariableInput::From::flag, name, value});
  auto job = core::jobspec::parse_job(text, run.file, options);
  if (!job) return std::unexpected(core::hcl::one_line(job.error()));
  return std::move(*job);
}

}  // namespace

void read_from(Files& files, const std::filesystem::path& folder, std::uint64_t seed, agent::cli::Streams& streams) {
  streams.read_file = [&files, folder](const std::string& path) -> std::expected<std::string, std::string> {
    auto bytes = files.read(resolved_path(folder, path));
    if (!bytes) return std::unexpected(files.why_not(resolved_path(folder, path), "no such file or directory"));
    return std::move(*bytes);
  };
  streams.list_files = [&files, folder](const std::string& path, const agent::cli::NameFilter& is_wanted) {
    return files.list(resolved_path(folder, path), is_wanted);
  };
  streams.random = [rng = core::Rng(seed)]() mutable { return rng.next(); };
  streams.working_directory = simulated_directory;
}

bool has_job_options(const RunJob& run) {
  return run.json || !run.vars.empty() || !run.var_files.all.empty() || !run.env.empty() || !run.name_space.empty();
}

std::expected<core::model::Job, std::string> read_job(const RunJob& run, Files& files, std::uint64_t seed) {
  auto job = parse_job_file(run, files, seed);
  if (!job) return job;
  if (job->namespace_.empty()) job->namespace_ = run.name_space;
  for (core::model::TaskGroup& group : job->task_groups)
    for (core::model::Task& task : group.tasks)
      for (const auto& [name, value] : run.env) task.env[name] = value;
  return job;
}

std::string read_job_json(const RunJob& run, Files& files, std::uint64_t seed) {
  auto job = read_job(run, files, seed);
  if (!job) return "";
  core::jobspec::canonicalize(*job);
  return boost::json::serialize(core::describe::to_json(*job));
}

}  // namespace simulator
