// Brings a cluster in line with a converted project. All is read and checked before the first write, and a run that
// was cut off can be repeated.
//
// The variable `compose/project` says which project the namespace belongs to. The item `_revision` of a job's variable
// counts its changes. The job's `meta` repeats it, so a new password is an update.
#include <algorithm>

#include <fmt/format.h>

#include "agent/cli/compose/commands.hpp"
#include "agent/cli/jobs/job_versions.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/jobs/plan_format.hpp"
#include "agent/cli/jobs/problem_format.hpp"
#include "agent/cli/variables/var_spec.hpp"
#include "agent/cli/volumes/spec.hpp"
#include "core/base/text.hpp"
#include "core/model/private_services.hpp"

namespace agent::cli::compose {
namespace {

constexpr const char *project_key = "compose_project", *revision_key = "_revision";
constexpr std::size_t max_nodes_asked = 10;

class Deployer {
 public:
  Deployer(Call& call, Release release) : call_(call), release_(std::move(release)) {
    call.api().options().name_space = release_.name_space;
  }

  // Reads the cluster, and decides what each job needs. Returns false after an error.
  bool survey() {
    has_namespace_ = !get("/v1/namespace/" + url_escaped(release_.name_space)).is_null();
    record_ = read_variable("compose/project");
    const std::string owner = record_.items["name"], directory = record_.items["directory"];
    if (!owner.empty() && (owner != release_.project || (directory != release_.directory && !release_.is_confirmed)))
      fail(
          fmt::format("The namespace {} belongs to the project {}{}. Give another project its own name with -project. "
                      "If this is the same one, use -project {}",
                      release_.name_space, owner, directory.empty() ? "" : " in " + directory, owner));
    check_nodes();
    for (Release::Job& job : release_.jobs) steps_.push_back(survey(job));
    if (has_namespace_) volumes_ = get("/v1/volumes", {{"type", "host"}});
    for (const VolumeFile& volume : release_.volumes)
      if (volume.text.empty() && find_volume(volume.name).is_null())
        fail(fmt::format("The external volume {} is not in the namespace {}. Use nomad volume register", volume.name,
                         release_.name_space));
    return !has_failed_;
  }

  int plan() {
    for (const VolumeFile& volume : release_.volumes)
      if (find_volume(volume.name).is_null()) call_.output(fmt::format("Volume {}: new", volume.name));
    report(true);
    return std::ranges::all_of(steps_, [](const Step& step) { return step.action == Action::none; }) ? 0 : 1;
  }

  int run(bool detach, bool verbose) {
    if (!has_namespace_)
      put("/v1/namespace", boost::json::object{{"Name", release_.name_space}, {"Description", "Compose project"}});
    if (set_items(record_, {{"name", release_.project}, {"directory", release_.directory}})) write_variable(record_);
    for (const VolumeFile& volume : release_.volumes) create_volume(volume);
    if (!has_failed_) report(false);
    // The servers would take a database's old version for serving, so a job is submitted once its dependencies are up.
    std::set<std::string> up;
    // A one-off job that nothing waits for may run for long, and must not hold up the others.
    std::ranges::stable_partition(steps_, [&](const Step& step) {
      return !step.job->file.is_batch || std::ranges::any_of(release_.jobs, [&](const Release::Job& other) {
        return std::ranges::count(other.file.dependencies, step.job->file.name) > 0;
      });
    });
    for (const Step& step : steps_) {
      for (Step& ready : steps_)
        if (std::ranges::all_of(ready.job->file.dependencies, [&](const auto& name) { return up.contains(name); }))
          submit(ready);
      const std::string& name = *up.insert(step.job->file.name).first;
      if (has_failed_ || detach || step.action == Action::none) continue;
      call_.output(call_.paint().bold("\nWaiting for job " + name + (step.job->file.is_batch ? " to end" : "")));
      const int code = step.action == Action::watch
                           ? (monitor_deployment(call_, text(step.answer, "ID"), verbose) ? 0 : 1)
                           : monitor_submission(call_, step.answer, step.job->file.is_batch, verbose);
      if (code == 0) continue;
      call_.error(
          fmt::format("Job {0} is not up, and the jobs that depend on it were not submitted. See: nomad job status "
                      "-namespace {1} {0}",
                      name, release_.name_space));
      return code;
    }
    return has_failed_ ? 1 : detach ? 0 : conclude();
  }

 private:
  enum class Action : std::uint8_t { none, submit, retry, redeploy, watch };
  struct Step {
    Release::Job* job;
    std::string path, outcome = "unchanged";
    Action action = Action::none;
    std::optional<VarSpec> variable{};  // if it changes
    Json diff{}, answer{};
    bool is_submitted = false;
  };

  void fail(const std::string& why) {
    if (!std::exchange(has_failed_, true)) call_.error(why);
  }
  // After an error, these ask nothing more, and return null. So does get() for what does not exist.
  Json get(const std::string& path, const Query& query = {}) {
    auto answer = has_failed_ ? Json() : call_.api().get(path, query);
    if (!answer && answer.error().status != 404) fail(fmt::format("Error reading {}: {}", path, answer.error().text));
    return std::move(answer).value_or(Json());
  }
  Json put(const std::string& path, const Json& body, const Query& query = {}) {
    auto answer = has_failed_ ? Json() : call_.api().put(path, query, &body);
    if (!answer && answer.error().status == 409) fail(path + " has changed meanwhile. Run the command again");
    if (!answer) fail(fmt::format("Error writing {}: {}", path, answer.error().text));
    return std::move(answer).value_or(Json());
  }

  VarSpec read_variable(const std::string& path) {
    const Json stored = has_namespace_ ? get("/v1/var/" + path) : Json();
    VarSpec out{.namespace_ = release_.name_space,
                .path = path,
                .modify_index = static_cast<std::uint64_t>(number(stored, "ModifyIndex")),
                .items = {}};
    for (const auto& [key, value] : members(stored, "Items")) out.items[key] = text(*value);
    return out;
  }
  void write_variable(VarSpec& variable) {
    const Json stored =
        put("/v1/var/" + variable.path, var_body(variable), {{"cas", std::to_string(variable.modify_index)}});
    variable.modify_index = static_cast<std::uint64_t>(number(stored, "ModifyIndex"));
  }
  // Returns whether that has changed any. Other items stay, because the version that still runs may need them.
  static bool set_items(VarSpec& variable, const Variables& items) {
    const Variables before = variable.items;
    for (const auto& [key, value] : items) variable.items[key] = value;
    return variable.items != before;
  }

  // The token may lack the right to read nodes. Placement fails then.
  void check_nodes() {
    if (std::ranges::none_of(release_.jobs, [](const Release::Job& job) { return job.file.has_ports; })) return;
    const Json nodes = call_.api().get("/v1/nodes", {{"filter", R"(Status == "ready")"}}).value_or(Json());
    for (const Json& node : items(nodes).first(std::min(size(nodes), max_nodes_asked)))
      if (const auto whole = call_.api().get("/v1/node/" + url_escaped(text(node, "ID")));
          !whole || has(at(*whole, "Attributes"), core::model::private_services_attribute))
        return;
    if (size(nodes) > 0)
      fail(
          "A Compose project needs clients with private_services, for names and closed ports, and the host network "
          "\"public\". A cluster made by nomad cluster init has both");
  }

  Step survey(Release::Job& job) {
    Step step{&job, "/v1/job/" + url_escaped(job.file.name)};
    Json& meta = job.job.as_object()["Meta"];
    if (!meta.is_object()) meta.emplace_object();
    meta.get_object()[project_key] = release_.project;
    if (!job.file.secrets.empty()) {
      VarSpec variable = read_variable("nomad/jobs/" + job.file.name);
      const std::int64_t revision = core::base::parse_number<std::int64_t>(variable.items[revision_key]).value_or(0);
      if (set_items(variable, job.file.secrets) || revision == 0) {
        variable.items[revision_key] = std::to_string(revision + 1);
        step.variable = variable;
      }
      meta.get_object()["compose_secrets_revision"] = variable.items[revision_key];
    }
    const Json current = has_namespace_ ? get(step.path) : Json();
    if (current.is_object() && text(at(current, "Meta"), project_key) != release_.project)
      fail(
          fmt::format("The job {} in the namespace {} was not run from this project, and is not replaced. Purge it, or "
                      "give the project another name with -project",
                      job.file.name, release_.name_space));
    if (const std::string type = text(job.job, "Type");
        current.is_object() && text(current, "Type") != (type.empty() ? "service" : type))
      fail(
          fmt::format("The job {0} is a {1} job, and a job cannot change its type. First run: nomad job stop -purge "
                      "-namespace {2} {0}",
                      job.file.name, text(current, "Type"), release_.name_space));
    // This also finds what the servers would refuse.
    if (has_namespace_)
      step.diff = at(put(step.path + "/plan", boost::json::object{{"Job", job.job}, {"Diff", true}}), "Diff");
    const auto decide = [&](Action action, const char* outcome) {
      return step.action = action, step.outcome = outcome, step;
    };
    if (current.is_null() || text(step.diff, "Type") != "None")
      return decide(Action::submit, current.is_null() ? "new" : "changed");
    if (get(step.path + "/gate").is_object()) return decide(Action::submit, "submitted again");
    if (job.file.is_batch) {
      const Json run = at(get(step.path + "/runs"), "Run");
      if (text(run, "Result") == "succeeded") return step;
      return run.is_object() ? decide(Action::retry, "runs again, because it did not succeed")
                             : decide(Action::submit, "still runs");
    }
    step.answer = get(step.path + "/deployment");
    const std::string status =
        number(step.answer, "JobVersion") == number(current, "Version") ? text(step.answer, "Status") : "";
    if (status == "failed") return decide(Action::redeploy, "deployed again, because its deployment failed");
    return status == "running" ? decide(Action::watch, "still being deployed") : step;
  }

  const Json& find_volume(const std::string& name) const {
    static const Json none;
    const auto all = items(volumes_);
    const auto found = std::ranges::find(all, name, [](const Json& one) { return text(one, "Name"); });
    return found != all.end() ? *found : none;
  }

  void create_volume(const VolumeFile& file) {
    if (has_failed_ || !find_volume(file.name).is_null()) return;
    auto spec = volumes::read_spec(file.text, file.name);
    if (!spec) return fail(spec.error());
    for (const VolumeFile& other : release_.volumes)
      if (other.company == file.company && !find_volume(other.name).is_null())
        spec->volume.as_object()["NodeID"] = text(find_volume(other.name), "NodeID");
    const Json made = at(put("/v1/volume/host/create", boost::json::object{{"Volume", spec->volume}}), "Volume");
    if (has_failed_) return;
    call_.output(fmt::format("Volume {}: created on node {}", file.name, call_.style().id(text(made, "NodeID"))));
    (volumes_.is_array() ? volumes_.get_array() : volumes_.emplace_array()).push_back(made);
    for (Json volume = made; text(volume, "State") == "pending";)
      volume = get("/v1/volume/host/" + url_escaped(text(made, "ID")),
                   {{"index", std::to_string(number(volume, "ModifyIndex"))}, {"wait", "5s"}});
  }

  void submit(Step& step) {
    if (std::exchange(step.is_submitted, true)) return;
    if (step.variable) write_variable(*step.variable);
    if (step.action == Action::submit)
      step.answer = put("/v1/jobs", boost::json::object{{"Job", step.job->job}, {"Submission", step.job->submission}});
    if (step.action == Action::retry || step.action == Action::redeploy)
      step.answer = put(step.path + (step.action == Action::retry ? "/retry" : "/redeploy"), boost::json::object{});
    if (const std::string warnings = trimmed(text(step.answer, "Warnings")); !warnings.empty()) call_.warn(warnings);
  }

  // Says what happens to each job, and what is no longer in the project.
  void report(bool has_diffs) {
    for (const Step& step : steps_) {
      call_.output(fmt::format("Job {}: {}", step.job->file.name, step.outcome));
      if (has_diffs && step.outcome == "changed")
        call_.output(trimmed(format_job_diff(step.diff, false, call_.paint())));
    }
    const Json jobs = has_namespace_ ? get("/v1/jobs", {{"meta", "true"}}) : Json();
    for (const Json& job : items(jobs)) {
      const std::string id = text(job, "ID");
      if (text(at(job, "Meta"), project_key) != release_.project || text(job, "Status") == "dead" ||
          !text(job, "ParentID").empty() ||
          std::ranges::count(release_.jobs, id, [](const Release::Job& one) { return one.file.name; }) > 0)
        continue;
      call_.warn(fmt::format("Job {0} is {1}, and goes on running. To stop it: nomad job stop -namespace {2} {0}", id,
                             release_.disabled.contains(id) ? "in no enabled profile" : "no longer in the project",
                             release_.name_space));
    }
    for (const Json& volume : items(volumes_))
      if (text(volume, "Name").starts_with(release_.project + '_') &&
          std::ranges::count(release_.volumes, text(volume, "Name"), &VolumeFile::name) == 0)
        call_.warn(
            fmt::format("Volume {} is not in use by these services, and is kept with its data", text(volume, "Name")));
  }

  // Jobs that are deployed can still be of no use, as when another namespace has their host name.
  int conclude() {
    bool is_critical = false;
    const Json rows = call_.api().get("/v1/jobs/health").value_or(Json());
    for (const Json& row : items(rows)) {
      if (items(row, "Problems").empty() ||
          std::ranges::count(release_.jobs, text(row, "ID"), [](const Release::Job& one) { return one.file.name; }) ==
              0)
        continue;
      call_.warn(fmt::format("Job {}:{}", text(row, "ID"), format_job_problems(row, call_.style())));
      for (const Json& problem : items(row, "Problems")) is_critical |= text(problem, "Severity") == "critical";
    }
    if (is_critical)
      return call_.fail(fmt::format("Project {} is deployed, but has the problems above", release_.project));
    call_.output(fmt::format("Project {} is up, in the namespace {}", release_.project, release_.name_space));
    return 0;
  }

  Call& call_;
  Release release_;
  std::vector<Step> steps_;
  VarSpec record_;
  Json volumes_;
  bool has_namespace_ = false, has_failed_ = false;
};

}  // namespace

int plan(Call& call, Release release) {
  Deployer deployer(call, std::move(release));
  return deployer.survey() ? deployer.plan() : 255;
}

int run(Call& call, Release release, bool detach, bool verbose) {
  Deployer deployer(call, std::move(release));
  return deployer.survey() ? deployer.run(detach, verbose) : 1;
}

}  // namespace agent::cli::compose
