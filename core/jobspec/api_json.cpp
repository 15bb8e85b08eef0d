#include "core/jobspec/api_json.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/stream_parser.hpp>

#include "core/describe/json.hpp"
#include "core/jobspec/connect.hpp"
#include "core/jobspec/policies.hpp"
#include "core/jobspec/reader.hpp"

namespace core::jobspec {
namespace {

namespace json = boost::json;

bool same_name(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  return std::ranges::equal(a, b, {}, lower, lower);
}

// The member by that name, in any case as the API reads them.
json::value* member(json::object& object, std::string_view name) {
  if (auto* exact = object.if_contains(name)) return exact;
  for (auto& item : object)
    if (item.key().size() == name.size() && same_name(item.key(), name)) return &item.value();
  return nullptr;
}

json::object* object_at(json::object& object, std::string_view name) {
  json::value* found = member(object, name);
  return found ? found->if_object() : nullptr;
}

std::string text_at(json::object& object, std::string_view name, std::string_view otherwise) {
  const json::value* found = member(object, name);
  return found && found->is_string() && !found->get_string().empty() ? std::string(found->get_string())
                                                                     : std::string(otherwise);
}

// What the object leaves out, from `defaults`; members are matched in any case.
void complete(json::object& object, const json::object& defaults) {
  for (const auto& [name, value] : defaults) {
    json::value* found = member(object, name);
    if (!found)
      object[name] = value;
    else if (found->is_null())
      *found = value;
  }
}

// The block under `name`, completed; made of the defaults alone when `create`.
void complete_block(json::object& holder, std::string_view name, const json::value& defaults, bool create) {
  json::value* found = member(holder, name);
  if (!found || found->is_null()) {
    if (!create) return;
    if (!found) found = &holder[name];
    *found = defaults;
  } else if (found->is_object() && defaults.is_object()) {  // the reader refuses an outer block that is no object
    complete(found->get_object(), defaults.get_object());
  }
}

template <class Visit>
void for_each_object(json::object& holder, std::string_view name, const Visit& visit) {
  json::value* list = member(holder, name);
  if (!list || !list->is_array()) return;
  for (json::value& item : list->get_array())
    if (item.is_object()) visit(item.get_object());
}

void complete_services(json::object& holder) {
  for_each_object(holder, "Services", [&](json::object& service) {
    const json::value grace = json::object{{"Grace", Duration(1s).count()}};
    complete_block(service, "CheckRestart", grace, false);
    const json::value* const shared = member(service, "CheckRestart");
    const json::value defaults = shared && shared->is_object() ? *shared : grace;
    for_each_object(service, "Checks",
                    [&](json::object& check) { complete_block(check, "CheckRestart", defaults, false); });
  });
}

void complete_task(json::object& task, const json::value& restart) {
  complete_block(task, "RestartPolicy", restart, true);
  for_each_object(task, "Templates", [](json::object& written) {
    complete(written, {{"Splay", Duration(5s).count()}});
    complete_block(written, "ChangeScript", json::object{{"Timeout", Duration(5s).count()}}, false);
  });
  // Cores take the place of a share of cpu.
  if (json::object* resources = object_at(task, "Resources")) {
    const json::value* cores = member(*resources, "Cores");
    if (cores && cores->is_int64() && cores->get_int64() > 0) complete(*resources, {{"CPU", 0}});
  }
  complete_services(task);
}

// The default policies of a job type as JSON.
struct DefaultPolicies {
  explicit DefaultPolicies(std::string_view type) : restart(describe::to_json(default_restart(type))) {
    if (const auto policy = default_reschedule(type)) reschedule = describe::to_json(*policy);
  }

  json::value update = describe::to_json(default_update());
  json::value migrate = describe::to_json(default_migrate());
  json::value restart;
  json::value reschedule;  // null: none
};

// They are made once, because that takes as long as reading a small job. An unknown type has those of a system job.
const DefaultPolicies& default_policies_of(std::string_view type) {
  static const DefaultPolicies service("service"), batch("batch"), sysbatch("sysbatch"), system("system");
  if (type == "service") return service;
  if (type == "batch") return batch;
  return type == "sysbatch" ? sysbatch : system;
}

// Values that a job gives its groups.
struct Inherited {
  const DefaultPolicies& defaults;
  const json::value* update = nullptr;      // null: none
  const json::value* migrate = nullptr;     // null: only what a group has itself
  const json::value* reschedule = nullptr;  // null: none
};

void complete_group(json::object& group, const Inherited& job) {
  const bool updates = job.update != nullptr && job.update->is_object();
  complete_block(group, "Update", updates ? *job.update : job.defaults.update, updates);
  complete_block(group, "Migrate", job.migrate != nullptr ? *job.migrate : job.defaults.migrate,
                 job.migrate != nullptr);
  if (job.reschedule != nullptr) complete_block(group, "ReschedulePolicy", *job.reschedule, true);
  complete_block(group, "RestartPolicy", job.defaults.restart, true);
  const json::value& restart = *member(group, "RestartPolicy");
  for_each_object(group, "Tasks", [&](json::object& task) { complete_task(task, restart); });
  complete_services(group);
}

// `Reschedule` and `Migrate` of the job are the API client's; a Job keeps them in its groups.
const json::value* take_policy(json::object& job, std::string_view name, const json::value& defaults, bool create) {
  json::value* found = member(job, name);
  if (found == nullptr || !found->is_object()) return create && defaults.is_object() ? &defaults : nullptr;
  if (defaults.is_object()) complete(found->get_object(), defaults.get_object());
  return found;
}

// A block that says nothing: what GET shows of a job without one, and clients send back (Go's UpdateStrategy.Empty).
bool says_nothing(const json::object& block) {
  return std::ranges::all_of(block, [](const auto& item) {
    const json::value& value = item.value();
    return value.is_null() || (value.is_bool() && !value.get_bool()) || (value.is_int64() && value.get_int64() == 0) ||
           (value.is_uint64() && value.get_uint64() == 0) || (value.is_string() && value.get_string().empty());
  });
}

void complete_job(json::object& job) {
  const std::string type = text_at(job, "Type", "service");
  const bool service = type == "service";
  Inherited inherited{default_policies_of(type)};
  json::object* update = object_at(job, "Update");
  // GET shows a block of zeros for a job that has none. A system job's `MaxParallel: 0` alone turns deployments off.
  const bool system = type == "system";
  if (update && says_nothing(*update) && !service && (!system || member(*update, "Stagger") != nullptr)) {
    *member(job, "Update") = nullptr;
    update = nullptr;
  }
  if (update || service || system) {
    complete_block(job, "Update", inherited.defaults.update, true);
    inherited.update = member(job, "Update");
  }
  // The job gets no more members from here on, so pointers to them stay valid.
  inherited.migrate = take_policy(job, "Migrate", inherited.defaults.migrate, service);
  inherited.reschedule = take_policy(job, "Reschedule", inherited.defaults.reschedule, true);
  for_each_object(job, "TaskGroups", [&](json::object& group) { complete_group(group, inherited); });
}

// A task's own identity has a place of its own: the one named "default", or without a name.
void set_default_identity(model::Task& task) {
  const auto found = std::ranges::find_if(task.identities, [](const model::WorkloadIdentity& identity) {
    return identity.name.empty() || identity.name == "default";
  });
  if (found == task.identities.end()) return;
  task.identity = std::move(*found);
  task.identities.erase(found);
}

// "line 2, column 7: ...". The parser stops at the bracket behind a trailing comma; the comma is what has to go.
std::string syntax_error_at(std::string_view text, std::size_t at, std::string why) {
  const std::size_t last = text.substr(0, at).find_last_not_of(" \t\r\n");
  if (at < text.size() && (text[at] == '}' || text[at] == ']') && last != std::string_view::npos && text[last] == ',') {
    at = last;
    why = "JSON does not allow a trailing comma";
  }
  const std::string_view before = text.substr(0, at);
  const std::size_t newline = before.rfind('\n');
  return fmt::format("line {}, column {}: {}", 1 + std::ranges::count(before, '\n'),
                     newline == std::string_view::npos ? before.size() + 1 : before.size() - newline, why);
}

}  // namespace

std::expected<model::Job, std::string> job_from_json(json::object job) {
  if (json::value* wrapped = member(job, "Job")) {
    if (!wrapped->is_object()) return std::unexpected("Job must be specified");
    json::object inner = std::move(wrapped->get_object());
    job = std::move(inner);
  }
  complete_job(job);
  // An unregistered job has no status: "" stands for it (http-api.md, parse).
  if (json::value* status = member(job, "Status"); status && *status == json::value("")) *status = nullptr;
  auto read = describe::from_json<model::Job>(json::value(std::move(job)));
  if (!read) return std::unexpected(read.error().text());
  if (auto done = complete_connect(*read); !done) return std::unexpected(done.error());
  for (model::TaskGroup& group : read->task_groups) {
    for (auto& [name, volume] : group.volumes) volume.name = name;
    for (model::Task& task : group.tasks) set_default_identity(task);
  }
  return std::move(*read);
}

std::expected<model::Job, std::string> parse_api_json(std::string_view text) {
  json::parse_options options;
  options.max_depth = max_json_depth;
  boost::system::error_code error;
  json::stream_parser parser({}, options);
  const std::size_t taken = parser.write(text, error);
  if (!error) parser.finish(error);
  if (error) return std::unexpected("Failed to parse JSON job: " + syntax_error_at(text, taken, error.message()));
  json::value parsed = parser.release();
  if (!parsed.is_object()) return std::unexpected("Failed to parse JSON job: expected an object");
  return job_from_json(std::move(parsed.get_object()));
}

}  // namespace core::jobspec
