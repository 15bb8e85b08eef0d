#include "agent/cli/jobs/job_file.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "agent/cli/files.hpp"
#include "agent/cli/jobs/download.hpp"
#include "agent/cli/jobs/job_functions.hpp"
#include "core/describe/json.hpp"
#include "core/hcl/hcl.hpp"
#include "core/hcl/utf8.hpp"
#include "core/jobspec/jobspec.hpp"
#include "core/jobspec/support.hpp"

namespace agent::cli {
namespace {

using core::jobspec::VariableInput;

std::vector<VariableInput> inputs(Call& call, const JobFileFlags& flags) {
  constexpr std::string_view prefix = "NOMAD_VAR_";
  std::vector<VariableInput> out;
  for (const auto& [name, value] : call.io().environment) {
    if (name.starts_with(prefix)) out.push_back({VariableInput::From::environment, name.substr(prefix.size()), value});
  }
  out.insert(out.end(), flags.variables.begin(), flags.variables.end());
  return out;
}

// Parses a job in the API's JSON format. Errors include a source position, as they do for job files.
std::expected<Json, std::string> read_api_json(const std::string& text, const std::string& name) {
  auto value = parse_json(text);
  if (!value) {
    const auto parsed = core::hcl::parse_json(name, text, {.dialect = core::hcl::Dialect::hcl1});
    if (!parsed.ok()) return std::unexpected("Failed to parse JSON job: " + core::hcl::one_line(parsed.diagnostics));
    // The HCL JSON parser accepts syntax that the API rejects, such as a trailing comma, so get the error message from
    // the API's parser.
    const auto job = core::jobspec::parse_api_json(text);
    return std::unexpected(job ? "Failed to parse JSON job: " + value.error() : job.error());
  }
  const Json& job = has(*value, "Job") ? at(*value, "Job") : *value;
  if (!job.is_object()) return std::unexpected("Failed to parse JSON job: expected an object");
  return job;
}

std::set<std::string> declared_variables(const std::string& job_file) {
  const auto parsed = core::hcl::parse_any("", job_file);
  core::hcl::Diagnostics ignored;
  std::set<std::string> out;
  for (const auto& block : core::hcl::find_blocks(*parsed.file.body, "variable", 1, ignored))
    out.emplace(block.label());
  for (const auto& block : core::hcl::find_blocks(*parsed.file.body, "variables", 0, ignored))
    for (const auto& attribute : block.body->attributes()) out.insert(attribute.name);
  return out;
}

// Rewrites a JSON variable file as HCL, because JSON cannot be joined to another file.
std::string as_attributes(const core::hcl::Body& file) {
  core::hcl::Budget budget;
  core::hcl::Diagnostics ignored;
  std::string out;
  for (const auto& attribute : file.attributes())
    if (const auto value = core::hcl::evaluate(*attribute.value, {.budget = &budget}, ignored))
      out += fmt::format("{} = {}\n", attribute.name, core::hcl::to_hcl(*value));
  return out;
}

// Builds the submission that is stored with the job, from which the job can be parsed again. Like Nomad, it stores
// values from the environment as flags. Unlike Nomad, it leaves out those that the job did not use: one that a file
// overrides would win as a flag, and one that the job does not declare may be another job's secret.
Json source_of(const std::string& bytes, const std::vector<VariableInput>& given, bool is_json) {
  using From = VariableInput::From;
  const bool has_environment = !is_json && std::ranges::count(given, From::environment, &VariableInput::from) > 0;
  const bool has_several_files = std::ranges::count(given, From::file, &VariableInput::from) > 1;
  auto from_environment = has_environment ? declared_variables(bytes) : std::set<std::string>{};
  std::string files;
  for (const VariableInput& input : given) {
    if (input.from != From::file) continue;
    const std::string content = core::hcl::decode_text(input.text);
    const auto parsed = core::hcl::parse_any(input.name, content);
    for (const auto& attribute : parsed.file.body->attributes()) from_environment.erase(attribute.name);
    const auto first = content.find_first_not_of(" \t\r\n");
    const bool is_object = first != std::string::npos && content[first] == '{';
    files += (is_object && has_several_files ? as_attributes(*parsed.file.body) : content) + '\n';
  }
  boost::json::object set;
  for (const VariableInput& input : given)
    if (input.from == From::flag || (input.from == From::environment && from_environment.contains(input.name)))
      set[input.name] = input.text;
  return boost::json::object{{"Source", core::hcl::decode_text(bytes)},
                             {"Format", is_json ? "json" : "hcl2"},
                             {"VariableFlags", std::move(set)},
                             {"Variables", std::move(files)}};
}

bool is_api_json(const std::string& bytes) {
  const auto value = parse_json_file(bytes);
  return value && (at(*value, "Job").is_object() || has(*value, "TaskGroups"));
}

void null_for_empty_texts(Json& block) {
  if (auto* const list = block.if_array())
    for (Json& item : *list) null_for_empty_texts(item);
  if (auto* const fields = block.if_object())
    for (auto& field : *fields)
      if (field.value() == "") field.value() = nullptr;
}

// Replaces empty strings with null, because HashiCorp's servers apply defaults to null fields but treat "" as an
// explicit value.
void leave_defaults_to_servers(Json& job) {
  for (const char* key : {"Region", "Namespace", "NodePool", "Type"})
    if (text(job, key).empty()) job.at(key) = nullptr;
  null_for_empty_texts(job.at("Periodic"));
  for (std::size_t i = 0; i < size(at(job, "TaskGroups")); ++i) {
    auto* const tasks = job.at("TaskGroups").at(i).at("Tasks").if_array();
    if (tasks == nullptr) continue;
    for (Json& task : *tasks)
      for (const char* key : {"Artifacts", "Templates", "Vault", "VolumeMounts"}) null_for_empty_texts(task.at(key));
  }
}

// Removes the policies that groups and tasks inherit from their parents and from the job type. Otherwise, editing the
// job-level policy in the JSON would have no effect.
void remove_inherited_policies(Json& job, const Json& written) {
  const auto remove_unset = [](Json& full, const Json& given, std::initializer_list<std::string_view> keys) {
    for (const std::string_view key : keys) full.as_object()[key] = at(given, key);
  };
  remove_unset(job, written, {"Type", "Priority", "Update", "Migrate", "Reschedule"});
  for (std::size_t i = 0; i < items(written, "TaskGroups").size(); ++i) {
    const Json& given = items(written, "TaskGroups")[i];
    Json& group = job.at("TaskGroups").at(i);
    remove_unset(group, given, {"Update", "Migrate", "ReschedulePolicy", "RestartPolicy"});
    for (std::size_t k = 0; k < items(given, "Tasks").size(); ++k)
      remove_unset(group.at("Tasks").at(k), items(given, "Tasks")[k], {"RestartPolicy"});
  }
}

std::expected<Json, std::string> job_in_text(Call& call, std::string bytes, const std::string& path,
                                             const JobFileFlags& flags, Json* source) {
  const std::string shown = without_password(path);
  if (source != nullptr) *source = source_of(bytes, inputs(call, flags), flags.json);
  const auto name = path == "-" ? std::string("stdin") : is_url(path) ? shown.substr(0, shown.find('?')) : path;
  if (flags.json) return read_api_json(core::hcl::decode_text(std::move(bytes)), name);
  const auto functions = job_functions(call.io(), is_url(path) ? "-" : path);
  boost::json::object written;
  auto job = core::jobspec::parse_job(
      bytes, name,
      {.variables = inputs(call, flags), .strict = flags.strict, .functions = &functions, .as_written = &written});
  if (!job) {
    std::string why = fmt::format("Error parsing job file from {}:\n{}", shown, core::hcl::one_line(job.error()));
    if (is_api_json(bytes)) why += "\nThe file contains a job in the HTTP API's JSON format: use -json to read it";
    if (bytes.starts_with("services:") || bytes.contains("\nservices:"))
      why += "\nThis looks like a Compose file: `nomad job convert` turns it into job files";
    return std::unexpected(std::move(why));
  }
  // Job files support only the "cron" spec type, and HashiCorp's servers require the field to be set.
  if (job->periodic) job->periodic->spec_type = "cron";
  Json out = core::describe::to_json(*job);
  leave_defaults_to_servers(out);
  if (flags.without_inherited) remove_inherited_policies(out, written);
  return out;
}

std::expected<Json, std::string> job_in_file(Call& call, const std::string& path, const JobFileFlags& flags,
                                             Json* source) {
  constexpr std::string_view file_scheme = "file://";
  if (path.starts_with(file_scheme)) return job_in_file(call, path.substr(file_scheme.size()), flags, source);
  const std::string shown = without_password(path);
  std::string bytes;
  if (path == "-") {
    auto read = read_input(call.io(), path);
    if (!read) return std::unexpected("Error getting jobfile: " + read.error());
    bytes = std::move(*read);
  } else if (is_url(path)) {
    auto body = download(call.io(), path);
    if (!body) return std::unexpected(fmt::format("Error getting jobfile from {}: {}", quoted(shown), body.error()));
    bytes = std::move(*body);
  } else {
    auto read = read_file(call.io(), path, max_input_bytes);
    if (!read) {
      return std::unexpected(fmt::format("Error getting jobfile from {}: source path error: stat {}: {}", quoted(path),
                                         path, read.error()));
    }
    bytes = std::move(*read);
  }
  return job_in_text(call, std::move(bytes), path, flags, source);
}

}  // namespace

void JobFileFlags::add_to(config::Flags& flags) {
  static const Streams disk;
  add_to(flags, disk);
}

void JobFileFlags::add_to(config::Flags& flags, const Streams& io) {
  using Taken = std::expected<void, std::string>;
  flags.add("json", json, "Parse the file as HTTP API JSON instead of HCL.");
  flags.add("hcl2-strict", strict, "Reject -var and -var-file values for undeclared variables. Default true.");
  flags.add("vault-namespace", vault_namespace, "Has no effect.", "name");
  flags.add("consul-namespace", consul_namespace, "Has no effect.", "name");
  flags.add("var", "name=value", "Set a job file variable. Can be repeated.", [this](std::string_view given) -> Taken {
    const auto equals = given.find('=');
    if (equals == std::string_view::npos || equals == 0) return std::unexpected("expected name=value");
    variables.push_back(
        {VariableInput::From::flag, std::string(given.substr(0, equals)), std::string(given.substr(equals + 1))});
    repeated += fmt::format("-var={} ", quoted(given));
    return {};
  });
  flags.add("var-file", "path", "Read variable values from this file. Can be repeated.",
            [this, &io](std::string_view given) -> Taken {
              auto bytes = read_file(io, std::string(given), max_input_bytes);
              if (!bytes) return std::unexpected(bytes.error());
              variables.push_back({VariableInput::From::file, std::string(given), std::move(*bytes)});
              repeated += fmt::format("-var-file={} ", quoted(given));
              return {};
            });
}

std::expected<Json, std::string> read_job(Call& call, const std::string& path, const JobFileFlags& flags,
                                          Json* source) {
  auto job = job_in_file(call, path, flags, source);
  if (!job) return job;
  if (!flags.vault_namespace.empty()) job->as_object()["VaultNamespace"] = flags.vault_namespace;
  if (!flags.consul_namespace.empty()) job->as_object()["ConsulNamespace"] = flags.consul_namespace;
  return job;
}

std::expected<Json, std::string> read_job_text(Call& call, std::string text, const std::string& path, Json* source) {
  return job_in_text(call, std::move(text), path, {}, source);
}

Json validated_alone(const Json& job) {
  boost::json::object out{{"DriverConfigValidated", false}};
  auto read = core::jobspec::job_from_json(job.as_object());
  if (!read) {
    out["Error"] = read.error();
    return out;
  }
  core::jobspec::canonicalize(*read);
  core::jobspec::Validation found = core::jobspec::validate(*read);
  if (std::string why = core::jobspec::refused_here(*read); !why.empty()) found.errors.push_back(std::move(why));
  out["Error"] = found.error_text();
  out["Warnings"] = found.warning_text();
  return out;
}

}  // namespace agent::cli
