// The model of jobs: versions, tags, stability, scaling and dispatch. The users' jobs are batch jobs with one group
// that no node can run, so only the users change what the model compares.
//
// A job's row is its current version, with two notes, newest first: `_versions` and `_events` (of scaling).
#include <algorithm>

#include "simulator/rules/api/model.hpp"

namespace simulator::api_model {
namespace {

/// A job while a handler changes it.
class JobEdit {
 public:
  explicit JobEdit(Attempt& attempt)
      : versions(items_at(attempt.stored(), "_versions")),
        events(items_at(attempt.stored(), "_events")),
        attempt_(attempt) {}

  json::array versions;  // those that the server has dropped have the note `_dropped`
  json::array events;

  json::value* find_version(std::uint64_t number) {
    return number < versions.size() ? &versions[versions.size() - 1 - number] : nullptr;
  }
  static bool is_kept(const json::value* version) { return version != nullptr && at(*version, "_dropped").is_null(); }

  /// Adds a version unless it equals the current one.
  void add_version(json::value job) {
    const auto is_same = [&](std::string_view field) { return at(job, field) == at(versions[0], field); };
    if (!versions.empty() && is_same("Meta") && is_same("TaskGroups") && is_same("Stop")) return;
    json::object& fields = job.as_object();
    fields.erase("_dropped");
    fields["Version"] = versions.size();
    fields["Stable"] = false;
    fields["VersionTag"] = nullptr;
    fields["CreateIndex"] = versions.empty() ? attempt_.index() : at(versions[0], "CreateIndex");
    fields["JobModifyIndex"] = attempt_.index();
    versions.insert(versions.begin(), std::move(job));
    attempt_.event_type = attempt_.call.exchange.method == "DELETE" ? "JobDeregistered" : "JobRegistered";
    drop_oldest();
  }

  /// Six versions without a tag are kept, including the latest stable one.
  void drop_oldest() {
    constexpr std::size_t kept = 6;
    std::vector<json::value*> untagged;
    for (json::value& version : versions)
      if (is_kept(&version) && at(version, "VersionTag").is_null()) untagged.push_back(&version);
    if (untagged.size() <= kept) return;
    const auto stable =
        std::ranges::find_if(untagged, [](const json::value* one) { return at(*one, "Stable") == true; });
    untagged[stable == untagged.begin() + kept ? kept - 1 : kept]->as_object()["_dropped"] = true;
  }

  Expected store() {
    json::object row = versions[0].as_object();
    row["_versions"] = versions;
    row["_events"] = events;
    attempt_.put(attempt_.call.id, std::move(row));
    return {200, json::object{{"Index", attempt_.index()}, {"KnownLeader", any_value}}};
  }

  Expected store_registration() {
    Expected out = store();
    out.body.as_object()["JobModifyIndex"] = at(versions[0], "JobModifyIndex");
    return out;
  }

 private:
  Attempt& attempt_;
};

json::value& group_count(json::value& job) { return job.at("TaskGroups").at(0).at("Count"); }

bool may_mount(Attempt& attempt, const json::value& job) {
  const json::value& volume = at(job, "TaskGroups.0.Volumes.data");
  const char* const needed =
      at(volume, "ReadOnly") == true ? "host_volume:mount-readonly" : "host_volume:mount-readwrite";
  return volume.is_null() || attempt.guard(attempt.has(needed, "", text_at(volume, "Source")));
}

bool namespace_admits(Attempt& attempt, const json::value& job) {
  const json::value& in = attempt.find("namespace  " + attempt.call.namespace_);
  const json::value& driver = at(job, "TaskGroups.0.Tasks.0.Driver");
  const json::array& enabled = items_at(in, "Capabilities.EnabledTaskDrivers");
  return attempt.guard(!in.is_null() && (enabled.empty() || std::ranges::count(enabled, driver) > 0) &&
                       std::ranges::count(items_at(in, "Capabilities.DisabledTaskDrivers"), driver) == 0);
}

bool policy_admits(const json::value& job, std::uint64_t count) {
  const json::value& policy = at(job, "TaskGroups.0.Scaling");
  return policy.is_null() || (count >= number_at(policy, "Min") && count <= number_at(policy, "Max"));
}

bool has_enforced_index(Attempt& attempt) {
  return Attempt::is_current(at(attempt.stored(), "JobModifyIndex"), number_at(attempt.call.body, "JobModifyIndex"),
                             !attempt.call.exchange.response.contains("Enforcing"));
}

Expected register_job(Attempt& attempt) {
  const json::value& body = attempt.call.body;
  json::value job = at(body, "Job");
  if (!accepts_jobs(attempt) || !may_mount(attempt, job)) return {403};
  if (!namespace_admits(attempt, job) || (at(body, "EnforceIndex") == true && !has_enforced_index(attempt)))
    return {500};
  JobEdit edit(attempt);
  job.as_object()["Namespace"] = attempt.call.namespace_;
  job.as_object()["Stop"] = false;
  job.as_object()["_source"] = at(body, "Submission");
  if (at(body, "PreserveCounts") == true && !edit.versions.empty()) group_count(job) = group_count(edit.versions[0]);
  edit.add_version(std::move(job));
  return edit.store_registration();
}

Expected plan_job(Attempt& attempt) {
  if (!namespace_admits(attempt, at(attempt.call.body, "Job"))) return {500};
  const json::value& before = attempt.stored();
  json::object out;
  out["JobModifyIndex"] = before.is_null() ? json::value(0) : at(before, "JobModifyIndex");
  out["Diff"] = json::object{{"ID", attempt.call.id}, {"Type", before.is_null() ? "Added" : "Edited"}};
  return {200, std::move(out)};
}

Expected stop_job(Attempt& attempt) {
  const bool purges = attempt.call.parameter("purge") == "true";
  if (purges && !attempt.guard(attempt.has("namespace:purge-job"))) return {403};
  JobEdit edit(attempt);
  if (edit.versions.empty()) return {200, parsed(R"({"JobModifyIndex":0,"EvalID":""})")};
  if (purges) {
    attempt.erase();
    attempt.event_type = "JobDeregistered";
  } else {
    json::value job = edit.versions[0];
    job.at("Stop") = true;
    edit.add_version(std::move(job));
    edit.store();
  }
  return {200, json::object{{"Index", attempt.index()}, {"JobModifyIndex", attempt.index()}}};
}

Expected revert_job(Attempt& attempt) {
  if (!accepts_jobs(attempt)) return {403};
  JobEdit edit(attempt);
  const json::value* const wanted = edit.find_version(number_at(attempt.call.body, "JobVersion"));
  if (wanted == nullptr || wanted == edit.versions.begin() || !attempt.guard(JobEdit::is_kept(wanted))) return {500};
  const json::value& prior = at(attempt.call.body, "EnforcePriorVersion");
  if (!prior.is_null() && prior != at(edit.versions[0], "Version")) return {500};
  if (!may_mount(attempt, *wanted)) return {403};
  // A registration that preserves counts can store one outside the policy, as in Nomad.
  if (!namespace_admits(attempt, *wanted) || !policy_admits(*wanted, number_at(*wanted, "TaskGroups.0.Count")))
    return {500};
  edit.add_version(*wanted);
  return edit.store_registration();
}

Expected set_stability(Attempt& attempt) {
  JobEdit edit(attempt);
  json::value* const version = edit.find_version(number_at(attempt.call.body, "JobVersion"));
  if (!JobEdit::is_kept(version)) return {500};
  version->at("Stable") = at(attempt.call.body, "Stable");
  return edit.store();
}

json::value* tagged_version(JobEdit& edit) {
  auto* const found =
      std::ranges::find_if(edit.versions, [](const json::value& one) { return !at(one, "VersionTag").is_null(); });
  return found == edit.versions.end() ? nullptr : found;
}

Expected tag_version(Attempt& attempt) {
  JobEdit edit(attempt);
  if (edit.versions.empty()) return {Expected::any_refusal};
  json::value* const version = edit.find_version(number_at(attempt.call.body, "Version"));
  if (!JobEdit::is_kept(version) || (tagged_version(edit) != nullptr && tagged_version(edit) != version)) return {400};
  version->at("VersionTag") = json::object{{"Name", "golden"}, {"Description", at(attempt.call.body, "Description")}};
  return edit.store();
}

Expected untag_version(Attempt& attempt) {
  JobEdit edit(attempt);
  json::value* const version = tagged_version(edit);
  if (version == nullptr) return {attempt.guard(false) ? 200 : Expected::any_refusal};
  version->at("VersionTag") = nullptr;
  edit.drop_oldest();
  return edit.store();
}

Expected scale_job(Attempt& attempt) {
  constexpr std::size_t max_events = 20;
  const json::value& body = attempt.call.body;
  if (!accepts_jobs(attempt)) return {403};
  JobEdit edit(attempt);
  if (edit.versions.empty()) return {404};
  json::value job = edit.versions[0];
  edit.events.insert(edit.events.begin(), json::object{{"Count", at(body, "Count")},
                                                       {"PreviousCount", group_count(job)},
                                                       {"Message", at(body, "Message")},
                                                       {"Error", at(body, "Error") == true},
                                                       {"CreateIndex", attempt.index()}});
  if (edit.events.size() > max_events) edit.events.pop_back();
  if (at(body, "Count").is_null()) return edit.store_registration();
  const std::uint64_t count = number_at(body, "Count");
  if (!policy_admits(job, count)) return {400};
  if (number_at(body, "JobModifyIndex") != 0 && !has_enforced_index(attempt)) return {400};
  group_count(job) = count;
  edit.add_version(std::move(job));
  return edit.store_registration();
}

Expected read_scale(Attempt& attempt) {
  const json::value& job = attempt.stored();
  if (job.is_null()) return {404};
  json::object out{{"JobID", at(job, "ID")},
                   {"Namespace", at(job, "Namespace")},
                   {"JobStopped", at(job, "Stop")},
                   {"JobCreateIndex", at(job, "CreateIndex")}};
  out["TaskGroups"].emplace_object()["work"] = json::object{
      {"Desired", at(job, "TaskGroups.0.Count")}, {"Placed", 0}, {"Running", 0}, {"Events", at(job, "_events")}};
  return {200, std::move(out), std::max(number_at(job, "JobModifyIndex"), number_at(job, "_events.0.CreateIndex"))};
}

Expected list_scaling_policies(Attempt& attempt) {
  const json::value& job = attempt.find(attempt.subject = attempt.key_of(attempt.call.parameter("job")));
  const json::value& policy = at(job, "TaskGroups.0.Scaling");
  json::array out;
  if (!policy.is_null())
    out.push_back(json::object{
        {"Enabled", at(policy, "Enabled") == true && at(job, "Stop") == false},
        {"Target", json::object{{"Namespace", at(job, "Namespace")}, {"Job", at(job, "ID")}, {"Group", "work"}}}});
  return {200, std::move(out)};
}

Expected read_versions(Attempt& attempt) {
  json::array versions;
  for (const json::value& version : items_at(attempt.stored(), "_versions"))
    if (JobEdit::is_kept(&version)) versions.push_back(version);
  if (versions.empty()) return {404};
  const json::array diffs(attempt.call.query.contains("diffs") ? versions.size() - 1 : 0, json::value(any_value));
  return {200, json::object{{"Versions", versions}, {"Diffs", diffs}}, number_at(versions[0], "JobModifyIndex")};
}

Expected read_submission(Attempt& attempt) {
  JobEdit edit(attempt);
  const json::value* const version = edit.find_version(number_in(attempt.call.parameter("version")));
  if (!JobEdit::is_kept(version) || at(*version, "_source").is_null()) return {404};
  // A stop stores no source, and the version that had it may have been dropped.
  if (attempt.call.exchange.status == 404 &&
      !std::ranges::all_of(edit.versions, [](const json::value& one) { return JobEdit::is_kept(&one); })) {
    attempt.subject.clear();  // the model cannot tell when the result changed
    return {404};
  }
  return {200, at(*version, "_source")};
}

Expected read_summary(Attempt& attempt) {
  if (attempt.stored().is_null()) return {404};
  return {200, json::object{{"JobID", attempt.call.id},
                            {"Namespace", attempt.call.namespace_},
                            {"Summary", parsed(R"({"work":{"Running":0,"Starting":0,"Failed":0}})")}}};
}

Expected dispatch_job(Attempt& attempt) {
  const Call& call = attempt.call;
  if (!accepts_jobs(attempt)) return {403};
  const json::value& parent = attempt.find("job " + call.namespace_ + " " + call.id);
  const bool payload_fits =
      at(parent, "ParameterizedJob.Payload") != (at(call.body, "Payload").is_null() ? "required" : "forbidden");
  const bool is_repeat =
      at(call.response, "EvalID") == "";  // the parent may have stopped before the repeat was noticed
  if (!is_repeat && !attempt.guard(at(parent, "Stop") == false && payload_fits)) return {500};
  const std::string token = call.parameter("idempotency_token");
  if (const json::value& child = attempt.find(attempt.key_of(token)); !child.is_null())
    return {200,
            json::object{
                {"DispatchedJobID", at(child, "ID")}, {"JobCreateIndex", at(child, "CreateIndex")}, {"EvalID", ""}}};
  attempt.put(token, json::object{{"ID", call.succeeded() ? text_at(call.response, "DispatchedJobID") : any_value},
                                  {"CreateIndex", attempt.index()},
                                  {"ParentID", call.id},
                                  {"Dispatched", true},
                                  {"Payload", at(call.body, "Payload")},
                                  {"Meta", at(call.body, "Meta")}});
  return {200, json::object{{"JobCreateIndex", attempt.index()}, {"EvalCreateIndex", attempt.index()}}};
}

Expected read_dispatched(Attempt& attempt) {
  for (const Row& child : attempt.scan(attempt.key_of("")))
    if (text_at(*child, "ID").ends_with(attempt.call.id)) return {200, *child};
  return {404};
}

constexpr auto job_write = Route::Effect::write;

constexpr Route job_table[] = {
    {"GET /v1/jobs", "job", "namespace:list-jobs", list_objects},
    {"GET /v1/job/*", "job", "namespace:read-job", read_object},
    {"GET /v1/job/*/versions", "job", "namespace:read-job", read_versions},
    {"GET /v1/job/*/submission", "job", "namespace:read-job", read_submission},
    {"GET /v1/job/*/summary", "job", "namespace:read-job", read_summary},
    {"GET /v1/job/*/scale", "job", "namespace:read-job-scaling", read_scale},
    {"GET /v1/scaling/policies", "job", "namespace:list-scaling-policies", list_scaling_policies},
    {"PUT /v1/job/*/plan", "job", "namespace:plan-job", plan_job},
    {"PUT /v1/job/*", "job", "namespace:register-job", register_job, job_write},
    {"DELETE /v1/job/*", "job", "namespace:deregister-job", stop_job, job_write},
    {"PUT /v1/job/*/revert", "job", "namespace:revert-job", revert_job, job_write},
    {"PUT /v1/job/*/stable", "job", "namespace:stable-job", set_stability, job_write},
    {"PUT /v1/job/*/scale", "job", "namespace:scale-job", scale_job, job_write},
    {"PUT /v1/job/*/versions/golden/tag", "job", "namespace:tag-job-version", tag_version, job_write},
    {"DELETE /v1/job/*/versions/golden/tag", "job", "namespace:tag-job-version", untag_version, job_write},
    {"PUT /v1/job/*/dispatch", "dispatch", "namespace:dispatch-job", dispatch_job, job_write},
    {"GET /v1/job/sim-api-parent/dispatch-*", "dispatch", "namespace:read-job", read_dispatched},
};

}  // namespace

bool accepts_jobs(Attempt& attempt) {
  return attempt.guard(at(attempt.find("setting  scheduler"), "RejectJobRegistration") != true ||
                       attempt.has("management"));
}

std::span<const Route> job_routes() { return job_table; }

}  // namespace simulator::api_model
