#include "core/jobspec/jobspec.hpp"

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "core/jobspec/forms.hpp"
#include "core/jobspec/reader.hpp"

namespace core::jobspec {
namespace {

namespace json = boost::json;

// `functions` go before the standard ones.
std::shared_ptr<hcl::EvalContext> root_context(const hcl::Functions* functions, hcl::Budget& budget) {
  static const auto* const standard = new hcl::EvalContext{.functions = new hcl::Functions(hcl::standard_functions())};
  auto root = std::make_shared<hcl::EvalContext>();
  root->parent = standard;
  root->functions = functions;
  root->budget = &budget;
  // As in Nomad, what is no variable is left for the task's own environment.
  root->runtime_roots = {"*"};
  root->variables["var"] = hcl::Value(hcl::Value::Object{});
  root->variables["local"] = hcl::Value(hcl::Value::Object{});
  return root;
}

void add_all(json::object& task, std::string_view name, const json::value& more) {
  json::value& list = task[name];
  if (!list.is_array()) list.emplace_array();
  for (const json::value& item : more.as_array()) list.get_array().push_back(item);
}

// The blocks that tasks get from what is around them: a vault block where they have none, and all secrets.
// Each copy is paid from the budget, and none is made once that is used up.
void give_to_tasks(json::object& group, const json::object& from, hcl::Budget& budget) {
  json::value* tasks = group.if_contains("Tasks");
  if (tasks == nullptr || budget.spent()) return;
  const json::value* vault = from.if_contains("Vault");
  const json::value* secrets = from.if_contains("Secrets");
  constexpr std::uint64_t steps_per_byte = 8;
  const auto bytes = [](const json::value* value) { return value == nullptr ? 0 : json::serialize(*value).size(); };
  if (tasks->get_array().empty() ||
      !budget.spend(steps_per_byte * tasks->get_array().size() * (bytes(vault) + bytes(secrets))))
    return;
  for (json::value& item : tasks->get_array()) {
    json::object& task = item.get_object();
    if (vault != nullptr && !task.contains("Vault")) task["Vault"] = *vault;
    if (secrets != nullptr) add_all(task, "Secrets", *secrets);
  }
}

// Tasks of the job itself become groups, which stand before the others.
void make_groups(json::object& job) {
  const json::value* tasks = job.if_contains("Tasks");
  if (tasks == nullptr) return;
  json::array groups;
  for (const json::value& task : tasks->get_array())
    groups.push_back(json::object{{"Name", task.get_object().at("Name")}, {"Tasks", json::array{task}}});
  if (const json::value* others = job.if_contains("TaskGroups"))
    for (const json::value& group : others->get_array()) groups.push_back(group);
  job["TaskGroups"] = std::move(groups);
  job.erase("Tasks");
}

// Short forms to the API's.
void spread_out(json::object& job, hcl::Budget& budget) {
  make_groups(job);
  if (json::value* groups = job.if_contains("TaskGroups"))
    for (json::value& item : groups->get_array()) {
      json::object& group = item.get_object();
      give_to_tasks(group, group, budget);
      give_to_tasks(group, job, budget);
      group.erase("Vault");
      group.erase("Secrets");
    }
  job.erase("Vault");
  job.erase("Secrets");
}

// The one job block of the file, or null and a diagnostic.
std::optional<hcl::Block> find_job(const hcl::Body& file, hcl::Diagnostics& out) {
  auto jobs = hcl::find_blocks(file, "job", 1, out);
  if (jobs.size() == 1) return std::move(jobs.front());
  if (jobs.size() > 1)
    report_error(
        out, jobs[1].header, "Duplicate job block",
        fmt::format("Only one job block is allowed. Another was defined at {}.", jobs.front().header.describe()));
  else if (!hcl::has_errors(out))
    report_error(out, file.end(), "Missing job block", "A job block is required.");
  return std::nullopt;
}

}  // namespace

std::expected<model::Job, hcl::Diagnostics> parse_job(std::string_view text, std::string_view file,
                                                      const ParseJobOptions& options) {
  hcl::ParseResult parsed = hcl::parse_any(std::string(file), std::string(text));
  hcl::Diagnostics out = std::move(parsed.diagnostics);
  if (hcl::has_errors(out)) return std::unexpected(std::move(out));

  hcl::Budget own;
  const auto root = root_context(options.functions, options.budget != nullptr ? *options.budget : own);

  const hcl::Body& body = *parsed.file.body;
  hcl::report_unknown(body, {{}, {"job", "variable", "variables", "locals"}}, out);
  set_variables(body, options.variables, options.strict, *root, out);
  if (!hcl::has_errors(out)) set_locals(body, *root, out);
  if (hcl::has_errors(out)) return std::unexpected(std::move(out));

  const auto block = find_job(body, out);
  if (!block) return std::unexpected(std::move(out));
  BodyReader reader({job_key_rules(), job_forms()}, out);
  json::object job = reader.read_as<model::Job, JobInherited>(*block->body, root);
  if (hcl::has_errors(out)) return std::unexpected(std::move(out));
  if (!job.contains("ID")) job["ID"] = block->label();
  if (!job.contains("Name")) job["Name"] = json::value(job.at("ID"));  // a copy: [] may move the members
  spread_out(job, *root->budget);
  if (root->budget->spent()) {
    report_error(out, block->header, "Job too large",
                 fmt::format("The vault and secret blocks are too large: copying them to each task exceeds the limit "
                             "of {} evaluation steps per file.",
                             hcl::max_evaluation_steps));
    return std::unexpected(std::move(out));
  }
  if (options.as_written != nullptr) *options.as_written = job;
  auto read = job_from_json(std::move(job));
  if (!read) {
    report_error(out, block->header, "Invalid job", read.error());
    return std::unexpected(std::move(out));
  }
  return std::move(*read);
}

}  // namespace core::jobspec
