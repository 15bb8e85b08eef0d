#include "agent/cli/compose/commands.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <re2/re2.h>

#include "agent/cli/compose/draft.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/jobs/job_file.hpp"
#include "agent/cli/variables/var_spec.hpp"
#include "core/hcl/utf8.hpp"

namespace agent::cli {
namespace compose {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_findings_shown = 500;
constexpr std::size_t max_variable_bytes = 60 << 10;  // of the servers' 64 KiB

// Converts the files into jobs for the directory `out`, or else for the project's own. Prints the findings.
std::optional<Release> converted(Call& call, Options& options, const fs::path& out) {
  options.files = call.args;
  if (const auto flag = std::ranges::find_if(call.args, [](const auto& one) { return one.starts_with('-'); });
      flag != call.args.end())
    return call.usage(fmt::format("Flags must come before the files, and {} does not", *flag)), std::nullopt;
  if (call.names_namespace())
    return call.usage("A project's namespace is its name. Use -project in place of -namespace"), std::nullopt;
  Project project = load(call.io(), options);
  const fs::path first = options.files.front();
  for (const char* const extension : {".override.yaml", ".override.yml"})
    if (const auto other = fs::path(first).replace_extension(extension);
        options.files.size() == 1 && is_file(call.io(), other))
      project.note({.place = {0, 0}}, fmt::format("{} is not read, unless it is a further argument", other.string()));
  const fs::path directory = out.empty() ? project.directory : fs::absolute(out).lexically_normal();
  Conversion conversion = project.has_errors() ? Conversion{} : convert(call.io(), project, options, directory);
  Release release{project.name,
                  project.is_named ? "" : project.directory,
                  !options.project.empty(),
                  conversion.name_space,
                  {},
                  {},
                  std::move(conversion.volumes)};
  for (const std::string& service : project.disabled) release.disabled.insert(sanitized(service, '-', "_"));
  for (JobFile& file : project.has_errors() ? std::span<JobFile>() : conversion.jobs) {
    Json submission;
    auto job = read_job_text(call, file.text, directory / (file.name + ".nomad.hcl"), &submission);
    std::string error = job ? text(validated_alone(*job), "Error") : job.error();
    std::size_t bytes = 0;
    for (const auto& [key, value] : file.secrets) {
      bytes += key.size() + value.size();
      if (error.empty() && bytes > max_variable_bytes)
        error = fmt::format("with {}, its secrets and the files that seem to contain any have more than 60 KiB", key);
    }
    if (!error.empty())
      project.error(project.root["services"][file.name],
                    fmt::format("the job {} is not valid: {}", file.name, trimmed(error)));
    release.jobs.push_back({std::move(file), std::move(job).value_or(Json()), std::move(submission)});
  }
  // Errors come last, where they stay in view.
  std::vector<Finding> findings(project.findings.begin(), project.findings.end());
  std::ranges::stable_sort(findings, {}, &Finding::level);
  for (const Finding& finding : std::span(findings).last(std::min(findings.size(), max_findings_shown)))
    finding.level == Finding::Level::error ? call.error(project.describe(finding))
                                           : call.warn(project.describe(finding));
  if (findings.size() > max_findings_shown)
    call.warn(fmt::format("{} more lines are not shown", findings.size() - max_findings_shown));
  return project.has_errors() ? std::nullopt : std::optional(std::move(release));
}

struct Output {
  fs::path path;
  std::string text, command;
  bool is_secret = false;
};

std::vector<Output> outputs_of(const Release& release, const fs::path& out) {
  std::vector<Output> files;
  const std::string in = " -namespace " + release.name_space;
  for (const VolumeFile& volume : release.volumes)
    if (!volume.text.empty())
      files.push_back({out / (volume.name + ".volume.hcl"), volume.text, "volume create" + in + " "});
  for (const Release::Job& job : release.jobs) {
    const VarSpec variable{
        .namespace_ = release.name_space, .path = "nomad/jobs/" + job.file.name, .items = job.file.secrets};
    if (!variable.items.empty())
      files.push_back({out / "secrets" / (job.file.name + ".nv.json"), pretty(var_body(variable)) + '\n',
                       "var put" + in + " -force -out none @", true});
  }
  if (std::ranges::any_of(files, &Output::is_secret)) files.push_back({out / "secrets" / ".gitignore", "*\n", ""});
  for (const Release::Job& job : release.jobs)
    files.push_back({out / (job.file.name + ".nomad.hcl"), job.file.text, "job run "});
  return files;
}

}  // namespace

void add_flags(config::Flags& flags, Options& options) {
  flags.add("project", options.project, "Compose: the project's name, which is also its namespace.", "name")
      .add("profile", options.profiles, "Compose: enable this profile. Can be repeated.", "name")
      .add("env-file", options.env_files, "Compose: read variables from this file in place of .env. Can be repeated.",
           "path")
      .add("image", options.images, "Compose: run this image for a service, as one with build needs. Can be repeated.",
           "service=image");
}

bool names_compose_file(Call& call, const Options& options) {
  static const RE2 name(R"((?i).*\.ya?ml)"),
      job(R"((?m)^\s*job\s+\S+\s*\{|\A\s*\{\s*"[Jj]ob"|"TaskGroups")", RE2::Latin1);
  if (!call.args.empty() && options != Options{}) return true;
  if (call.args.empty() || call.args[0].contains("://") || !RE2::FullMatch(call.args[0], name)) return false;
  const auto bytes = read_file(call.io(), call.args[0], max_input_bytes);
  return bytes && !RE2::PartialMatch(core::hcl::decode_text(*bytes), job);
}

std::optional<Release> prepare(Call& call, Options options) { return converted(call, options, {}); }

}  // namespace compose

int job_convert(Call& call) {
  compose::Options options;
  std::string out = "jobs";
  bool force = false;
  compose::add_flags(call.flags, options);
  call.flags.add("out", out, "Write into this directory. Default: jobs.", "path")
      .add("force", force, "Overwrite files that differ.");
  if (!call.parse()) return call.exit();
  if (call.args.empty() || out.empty()) return call.usage("This command takes one or more arguments: <path>...");
  const auto release = compose::converted(call, options, out);
  if (!release) return 1;
  const auto files = compose::outputs_of(*release, out);
  for (const compose::Output& file : files)
    if (const auto old = read_file(call.io(), file.path); old && *old != file.text && !force)
      return call.fail(
          fmt::format("{} exists, and differs. Nothing was written. Use -force, or another -out", file.path.string()));
  std::string commands = "nomad namespace apply " + release->name_space;
  for (const compose::Output& file : files) {
    std::error_code ignored;  // writing fails then
    std::filesystem::create_directories(file.path.parent_path(), ignored);
    const auto old = read_file(call.io(), file.path);
    const auto done = old ? write_over(file.path, *old, file.text)
                          : write_new_file(call.io(), file.path, file.text, file.is_secret ? 0600 : 0644);
    if (!done) return call.fail(fmt::format("Error writing {}: {}", file.path.string(), done.error()));
    const std::string path = file.path.string();
    if (!file.command.empty())
      commands +=
          "\nnomad " + file.command + (compose::sanitized(path, ' ', "./_-").contains(' ') ? quoted(path) : path);
  }
  call.warn(fmt::format("Wrote {} files to {}. These commands run them:", files.size(), out));
  call.output(commands);
  return 0;
}

}  // namespace agent::cli
