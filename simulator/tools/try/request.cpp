#include "simulator/tools/try/request.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "agent/cli/files.hpp"
#include "core/base/nearest.hpp"
#include "core/drivers/driver.hpp"
#include "core/jobspec/jobspec.hpp"
#include "core/jobspec/support.hpp"
#include "simulator/scenario/files.hpp"
#include "simulator/scenario/needs/draft.hpp"
#include "simulator/scenario/needs/job_traits.hpp"
#include "simulator/tools/try/devices.hpp"
#include "simulator/tools/try/substitutes.hpp"

namespace simulator::trial {
namespace {

namespace cli = agent::cli;
namespace fs = std::filesystem;
namespace json = boost::json;
namespace model = core::model;
using core::jobspec::VariableInput;

constexpr std::string_view variable_prefix = "NOMAD_VAR_";

std::unexpected<Refusal> invalid_input(std::string reason) {
  return std::unexpected(Refusal{Refusal::Kind::invalid, std::move(reason)});
}

// Standard input and pipes can be read only once, but the job is read several times.
void remember_input(cli::Streams& io, const std::string& path) {
  std::error_code ignored;
  if (path == "-") {
    io.read_all = [bytes = io.read_all()] { return bytes; };
  } else if (fs::is_fifo(path, ignored)) {
    io.read_file = [path, bytes = cli::read_file(io, path, cli::max_input_bytes)](const std::string& wanted) {
      return wanted == path ? bytes : cli::read_file({}, wanted, cli::max_input_bytes);
    };
  }
}

// The format is recognised by content, because --json selects the output format.
std::expected<json::value, std::string> read_any_format(cli::Call& call, cli::JobFileFlags& flags,
                                                        json::value& source) {
  flags.json = false;
  auto job = cli::read_job(call, call.args[0], flags, &source);
  if (job) return job;
  const auto document = cli::parse_json_file(cli::text(source, "Source"));
  flags.json = document && (cli::at(*document, "Job").is_object() || cli::has(*document, "TaskGroups"));
  return flags.json ? cli::read_job(call, call.args[0], flags, &source) : job;
}

// Returns an error if a task's driver is unknown and nearly that of a built-in driver. "exec2" is a real plugin.
std::string misspelt_driver(const model::Job& job) {
  std::vector<std::string_view> known;
  for (const core::drivers::Row& row : core::drivers::rows()) known.push_back(row.name);
  for (const model::TaskGroup& group : job.task_groups) {
    for (const model::Task& task : group.tasks) {
      if (core::drivers::find_row(task.driver) != nullptr || task.driver == "exec2") continue;
      if (const std::string near = core::base::nearest(task.driver, known); !near.empty())
        return fmt::format(
            R"(task "{}" has the unknown driver "{}" (did you mean {}?); for a plugin, add --substitute)", task.name,
            task.driver, near);
    }
  }
  return "";
}

void drop_nulls(json::value& value) {
  if (json::array* const list = value.if_array())
    for (json::value& item : *list) drop_nulls(item);
  if (!value.is_object()) return;
  json::object kept;
  for (auto& field : value.get_object()) {
    if (field.key() != "Config") drop_nulls(field.value());
    if (!field.value().is_null()) kept[field.key()] = std::move(field.value());
  }
  value = std::move(kept);
}

std::expected<model::Job, std::string> valid_job(const json::value& written, const cli::ApiOptions& options) {
  auto job = core::jobspec::job_from_json(written.as_object());
  if (!job) return job;
  core::jobspec::canonicalize(*job, options.region, options.name_space);
  if (std::string why = core::jobspec::refused_here(*job); !why.empty()) return std::unexpected(std::move(why));
  const core::jobspec::Validation found = core::jobspec::validate(*job);
  return found.ok() ? std::move(job) : std::unexpected(found.error_text());
}

std::string relative_to_scenario(const std::string& path, const Request& request) {
  const fs::path folder = fs::path(request.scenario_file).parent_path();
  std::error_code error;
  if (folder.empty() || fs::path(path).is_absolute()) return path;
  const fs::path relative = fs::relative(fs::absolute(path, error).parent_path(), folder, error);
  return (relative / fs::path(path).filename()).lexically_normal().string();
}

bool is_readable_by_scenarios(const std::string& path) {
  std::error_code error;
  return fs::is_regular_file(path, error) && fs::file_size(path, error) <= Files::max_bytes &&
         !path.starts_with("/dev/");
}

// Makes `run` name the user's own files, so that the scenario follows their changes. Returns false if the keys of `run`
// cannot express the command line.
bool refer_to_files(cli::Call& call, const cli::JobFileFlags& flags, Request& request) {
  const std::string& path = call.args[0];
  if (!flags.strict || !is_readable_by_scenarios(path)) return false;
  json::object variables;
  json::array variable_files;
  for (const VariableInput& input : flags.variables) {
    if (input.from == VariableInput::From::flag) continue;
    if (!is_readable_by_scenarios(input.name)) return false;
    variable_files.emplace_back(relative_to_scenario(input.name, request));
  }
  for (const auto& [name, value] : call.io().environment) {
    if (flags.json || !name.starts_with(variable_prefix)) continue;
    // The environment may have variables that the job does not declare, but `vars` may not.
    cli::JobFileFlags with_it = flags;
    with_it.variables.push_back({VariableInput::From::flag, name.substr(variable_prefix.size()), value});
    if (!cli::read_job(call, path, with_it)) continue;
    if (!variable_files.empty()) return false;  // they override the environment, but not `vars`
    variables[with_it.variables.back().name] = value;
  }
  for (const VariableInput& input : flags.variables)
    if (input.from == VariableInput::From::flag) variables[input.name] = input.text;
  request.run["run"] = relative_to_scenario(path, request);
  if (flags.json) request.run["json"] = true;
  if (!flags.json && !variables.empty()) request.run["vars"] = std::move(variables);
  if (!flags.json && !variable_files.empty()) request.run["var_files"] = std::move(variable_files);
  return true;
}

void include_in_scenario(json::value written, Request& request) {
  constexpr const char* name = "tried-job.json";
  drop_nulls(written);
  request.files[name] = json::serialize(written) + '\n';
  request.run = {{"run", name}, {"json", true}};
}

// A job that an autoscaler starts from zero would otherwise prove nothing.
void raise_zero_counts(Request& request) {
  std::vector<model::TaskGroup>& groups = request.job.task_groups;
  if (std::ranges::any_of(groups, [](const model::TaskGroup& group) { return count_of(group) > 0; })) return;
  for (model::TaskGroup& group : groups) group.count = 1;
  request.run["count"] = 1;
  request.assumptions.emplace_back("Every group has count = 0, and is played with count = 1");
}

std::expected<void, Refusal> choose_devices(const TryFlags& flags, Request& request) {
  for (const std::string& option : flags.devices) {
    auto group = parse_device_option(option);
    if (!group) return invalid_input(group.error());
    const auto is_same = [&](const model::NodeDeviceGroup& other) {
      return other.vendor == group->vendor && other.name == group->name;
    };
    if (std::ranges::any_of(request.devices, is_same))
      return invalid_input("--device names the model " + group->name + " twice");
    request.devices.push_back(std::move(*group));
  }
  if (!request.devices.empty()) return {};
  auto devices = fitting_devices(request.job);
  if (!devices) return std::unexpected(std::move(devices.error()));
  request.devices = std::move(*devices);
  return {};
}

}  // namespace

void TryFlags::add_own(agent::config::Flags& flags) {
  flags
      .add("accept-single-instance", accepts_single_instance,
           "Only warn about the outage of a group with count = 1 while it is replaced or its node is away.")
      .add("device", devices,
           "Give each client these devices, in place of made-up ones: VENDOR/TYPE/MODEL, then optionally ,count=N and "
           "attributes such as ,memory=16GiB. May be repeated.",
           "devices")
      .add("json", json, "Print the result as JSON. The format of the job file is detected.")
      .add("scenario", scenario_file, "Write the scenario to this file. - prints it, with the result on stderr.",
           "file")
      .add("seed", seed, "The seed of the run. Default 1.")
      .add("start-time", start_time, "Time from a task's start until it answers requests and checks. Default 3s.")
      .add("substitute", substitute, "Play external drivers as raw_exec, and leave devices out.")
      .add("verbose", verbose, "Also print the assumptions and the events of the run.");
}

void TryFlags::add_those_of_job_run(agent::config::Flags& flags) {
  const auto ignore = [](std::string_view) { return std::expected<void, std::string>(); };
  job_file.add_to(flags);
  for (const char* const name : {"detach", "policy-override", "preserve-counts", "preserve-resources"})
    flags.add(name, "", "Has no effect.", ignore);
  for (const char* const name : {"check-index", "eval-priority"}) flags.add(name, "value", "Has no effect.", ignore);
}

std::expected<Request, Refusal> read_request(cli::Call& call, const TryFlags& flags) {
  if (flags.seed < 0) return invalid_input("--seed must not be negative");
  if (flags.start_time < core::Duration{} || flags.start_time > std::chrono::hours(1))
    return invalid_input("--start-time must be from 0s to 1h");
  remember_input(call.io(), call.args[0]);
  cli::JobFileFlags job_file = flags.job_file;
  json::value source;
  auto written = read_any_format(call, job_file, source);
  if (!written) return invalid_input(written.error());
  auto job = valid_job(*written, call.api().options());
  if (!job) return invalid_input("the job is invalid: " + job.error());
  if (const std::string typo = misspelt_driver(*job); !typo.empty() && !flags.substitute) return invalid_input(typo);
  for (const core::model::TaskGroup& group : job->task_groups)
    if (!is_batch(*job) && !core::jobspec::has_main_task(group))
      return std::unexpected(Refusal{
          Refusal::Kind::unsupported,
          fmt::format("group \"{}\" has no main task, so it cannot stay up; remove the lifecycle block of one task",
                      group.name)});
  Substitutes changes = flags.substitute ? remove_plugins(*job, *written) : replace_external_configs(*job, *written);
  if (job->dependencies && written->as_object().erase("Dependencies") > 0)
    changes.assumptions.emplace_back("The job's dependencies are met");
  const bool is_changed = !changes.assumptions.empty();
  if (is_changed) job = valid_job(*written, call.api().options());
  if (!job) return invalid_input("the job is invalid with its substitutes: " + job.error());

  Request out{.job = std::move(*job),
              .assumptions = std::move(changes.assumptions),
              .seed = static_cast<std::uint64_t>(flags.seed),
              .start_time = flags.start_time,
              .doubts = std::move(changes.doubts),
              .drivers = std::move(changes.drivers)};
  out.scenario_file = flags.scenario_file.empty() || flags.scenario_file == "-" ? "try.yaml" : flags.scenario_file;
  if (is_changed || !refer_to_files(call, job_file, out)) include_in_scenario(*written, out);
  if (out.job.namespace_ != "default" && cli::text(*written, "Namespace").empty())
    out.run["namespace"] = out.job.namespace_;
  if (out.job.region != "global") out.run["region"] = out.job.region;
  raise_zero_counts(out);
  if (auto chosen = choose_devices(flags, out); !chosen) return std::unexpected(std::move(chosen.error()));
  return out;
}

}  // namespace simulator::trial
