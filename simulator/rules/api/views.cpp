// What each read must return, given the lists of a survey.
#include <algorithm>
#include <tuple>

#include "core/base/check.hpp"
#include "simulator/rules/api/filter.hpp"
#include "simulator/rules/api/survey.hpp"

namespace simulator::api_model {
namespace {

constexpr std::string_view alloc_fields =
    "ID EvalID Name Namespace NodeID NodeName JobID TaskGroup DesiredStatus ClientStatus DeploymentStatus "
    "FollowupEvalID NextAllocation CreateIndex ModifyIndex";

struct View {
  std::string_view pattern;
  Expected (*expected)(const Survey&, const Call&, std::string_view kind);
  std::string_view kind{};
};

json::array with_fields(json::array rows, std::string_view fields) {
  for (json::value& row : rows) row = only(row, fields);
  return rows;
}

Expected unordered(const Call& call, std::string_view kind, const json::array& rows) {
  return {200, ordered_like(call.response, kind == "allocation" ? with_fields(rows, alloc_fields) : rows)};
}

json::array selected_rows(const Survey& survey, const Call& call, std::string_view kind) {
  static constexpr std::pair<const char*, const char*> selectors[] = {{"job", "JobID"},
                                                                      {"job_id", "JobID"},
                                                                      {"status", "Status"},
                                                                      {"node_id", "NodeID"},
                                                                      {"node_pool", "NodePool"},
                                                                      {"plugin_id", "PluginID"},
                                                                      {"volume_name", "VolumeName"},
                                                                      {"task_group", "TaskGroupName"}};
  const std::string prefix = call.parameter("prefix");
  json::array out;
  for (const json::value& row : survey.visible(kind, call)) {
    const auto fits = [&](const auto& one) {
      return !call.query.contains(one.first) || call.parameter(one.first) == text_at(row, one.second);
    };
    const std::string id = text_at(row, "ID");
    const json::value& whole = survey.find("whole-" + std::string(kind), id, text_at(row, "Namespace"));
    if ((id.starts_with(prefix) || (kind == "host" && text_at(row, "Name").starts_with(prefix))) &&
        std::ranges::all_of(selectors, fits) && passes_filter(call.parameter("filter"), whole.is_null() ? row : whole))
      out.push_back(row);
  }
  return out;
}

Expected list_view(const Survey& survey, const Call& call, std::string_view kind) {
  json::array rows = selected_rows(survey, call, kind);
  const bool by_creation = has_word("allocation evaluation deployment", kind);
  std::ranges::sort(rows, {}, [&](const json::value& row) {
    return std::tuple(by_creation && !call.query.contains("prefix") ? number_at(row, "CreateIndex") : 0,
                      by_creation ? "" : text_at(row, "Namespace"), text_at(row, "ID"));
  });
  if (call.query.contains("reverse")) std::ranges::reverse(rows);
  if (call.query.contains("per_page")) rows.resize(std::min(rows.size(), number_in(call.parameter("per_page"))));
  std::uint64_t index = 0;
  for (json::value& row : rows) {
    index = std::max(index, number_at(row, "ModifyIndex"));
    if (call.parameter("task_states") == "false") row.as_object()["TaskStates"] = nullptr;
    if (call.query.contains("resources")) continue;
    for (const char* const field : {"AllocatedResources", "NodeResources", "ReservedResources"})
      row.as_object()[field] = nullptr;
  }
  return {200, std::move(rows), index};
}

Expected count_view(const Survey& survey, const Call& call, std::string_view kind) {
  return {200, json::object{{"Count", selected_rows(survey, call, kind).size()}, {"KnownLeader", any_value}}};
}

json::array related_evaluations(const Survey& survey, const json::value& first) {
  json::array found(1, first);
  for (std::size_t i = 0; i < found.size(); ++i)
    for (const char* const link : {"PreviousEval", "NextEval", "BlockedEval"})
      if (const json::value& next = survey.find("evaluation", text_at(found[i], link));
          !next.is_null() && std::ranges::count(found, next) == 0)
        found.push_back(next);
  found.erase(found.begin());
  return with_fields(found, "ID JobID Status TriggeredBy ModifyIndex");
}

Expected single_view(const Survey& survey, const Call& call, std::string_view kind) {
  const json::value& row = survey.find(kind, call.id, has_word("job host csi", kind) ? call.namespace_ : "");
  if (row.is_null()) return {404};
  json::object out = row.as_object();
  for (const char* const only_in_lists : {"JobSummary", "Periodic", "ParameterizedJob", "Address", "Version",
                                          "LastDrain", "JobType", "JobVersion", "CurrentReaders", "CurrentWriters"})
    out.erase(only_in_lists);
  const auto add_list = [&](const char* field, const json::array& rows) {
    out[field] = ordered_like(at(call.response, field), rows);
  };
  if (kind == "allocation") {
    // The whole allocation omits a transition in which nothing is set.
    if (passes_filter("all DesiredTransition as _, flag { flag is nil }", row)) out.erase("DesiredTransition");
    out["Job"] = json::object{{"Type", at(row, "JobType")}, {"Version", at(row, "JobVersion")}};
    out["Resources"] = json::object{{"CPU", at(row, "AllocatedResources.Tasks.work.Cpu.CpuShares")},
                                    {"MemoryMB", at(row, "AllocatedResources.Tasks.work.Memory.MemoryMB")}};
  }
  if (kind == "node") out["SecretID"] = "";
  if (kind == "host") add_list("Allocations", with_fields(survey.users_of(row), alloc_fields));
  if (kind == "csi")
    out["Allocations"] = json::array(number_at(row, "CurrentWriters"), parsed(R"({"TaskGroup":"disk"})"));
  add_list("RelatedEvals", call.query.contains("related") ? related_evaluations(survey, row) : json::array());
  return {200, std::move(out), number_at(row, "ModifyIndex")};
}

Expected job_rows_view(const Survey& survey, const Call& call, std::string_view kind) {
  return unordered(call, kind, survey.where(kind, {{"JobID", call.id}, {"Namespace", call.namespace_}}));
}

Expected allocations_view(const Survey& survey, const Call& call, std::string_view field) {
  return unordered(call, "allocation",
                   passing(survey.visible("allocation", call), std::string(field) + " == " + call.id));
}

Expected latest_deployment_view(const Survey& survey, const Call& call, std::string_view) {
  return {200, survey.job(call).is_null() ? json::value(any_value) : survey.latest_deployment(survey.job(call))};
}

Expected summary_view(const Survey& survey, const Call& call, std::string_view) {
  const json::value& job = survey.find("job", call.id, call.namespace_);
  return job.is_null() ? Expected{404} : Expected{200, at(job, "JobSummary")};
}

Expected pool_view(const Survey& survey, const Call& call, std::string_view kind) {
  const json::array rows = passing(survey.visible(kind, call), call.id == "all" ? "" : "NodePool == " + call.id);
  return unordered(call, kind, with_fields(rows, "ID Namespace Status ModifyIndex"));
}

Expected statuses_view(const Survey& survey, const Call& call, std::string_view) {
  json::array out;
  for (const json::value& job : survey.visible("whole-job", call)) {
    const json::value name = only(job, "ID Namespace");
    if (!text_at(job, "ParentID").empty() && call.parameter("include_children") != "true") continue;
    if (call.body.is_object() && std::ranges::count(items_at(call.body, "Jobs"), name) == 0) continue;
    json::object row =
        only(job, "ID Namespace Name Type NodePool Datacenters Priority Version ModifyIndex ParentID Stop Status");
    row["GroupCountSum"] = sum_of(items_at(job, "TaskGroups"), "Count");
    json::array children;
    for (const json::value& child :
         survey.where("job", {{"ParentID", at(job, "ID")}, {"Namespace", at(job, "Namespace")}}))
      children.push_back(at(child, "Status"));
    row["ChildStatuses"] = std::move(children);
    for (const json::value& shown : items_at(call.response, ""))
      if (difference(name, shown).empty())
        row["Allocs"] = ordered_like(
            at(shown, "Allocs"),
            with_fields(survey.of_job("allocation", job), "ID ClientStatus NodeID JobVersion FollowupEvalID"));
    if (const json::value deployment = survey.latest_deployment(job); !deployment.is_null()) {
      row["LatestDeployment"] = only(deployment, "ID JobVersion Status StatusDescription");
      row["LatestDeployment"].as_object()["IsActive"] = is_active(deployment);
    }
    out.push_back(std::move(row));
  }
  return unordered(call, "job", out);
}

Expected scale_view(const Survey& survey, const Call& call, std::string_view) {
  const json::value& job = survey.job(call);
  if (job.is_null()) return {404};
  const json::array live = passing(survey.of_job("allocation", job),
                                   "DesiredStatus == run and (ClientStatus == running or ClientStatus == pending)");
  json::object group{{"Desired", at(job, "TaskGroups.0.Count")}};
  if (std::ranges::all_of(live, [&](const json::value& one) {
        return number_at(one, "CreateIndex") > number_at(job, "CreateIndex");
      })) {
    group["Placed"] = live.size();
    group["Running"] = passing(live, "ClientStatus == running").size();
    group["Healthy"] = passing(live, "DeploymentStatus.Healthy == true").size();
    group["Unhealthy"] = passing(live, "DeploymentStatus.Healthy == false").size();
  }
  json::object out;
  out["TaskGroups"].emplace_object()[text_at(job, "TaskGroups.0.Name")] = std::move(group);
  return {200, std::move(out)};
}

// Each running allocation of the group "web" has one instance. One that starts or stops may have one.
json::array possible_instances(const Survey& survey, const Call& call) {
  return passing(survey.visible("allocation", call),
                 "TaskGroup == web and (ClientStatus == running or ClientStatus == pending)");
}

bool is_serving(const Call& call, const json::value& alloc) {
  return call.history.has_one_agent &&
         passes_filter("DesiredStatus == run and TaskStates.work.State == running", alloc);
}

Expected services_view(const Survey& survey, const Call& call, std::string_view field) {
  if (field == "JobID" ? survey.job(call).is_null() : field == "ID" && survey.find("allocation", call.id).is_null())
    return {404};
  json::array out;
  for (const json::value& alloc : possible_instances(survey, call)) {
    const bool is_shown = call.exchange.response.contains(text_at(alloc, "ID"));
    if (text_at(alloc, field) != call.id || (!is_shown && !is_serving(call, alloc))) continue;
    json::object instance = only(alloc, "Namespace JobID NodeID");
    instance["AllocID"] = at(alloc, "ID");
    instance["ServiceName"] = "web";
    instance["Tags"] = json::array(1, json::value("http"));
    instance["Datacenter"] = at(survey.find("node", text_at(alloc, "NodeID")), "Datacenter");
    out.push_back(std::move(instance));
  }
  out = ordered_like(call.response, out);
  if (call.query.contains("choose")) out.resize(std::min(out.size(), number_in(call.parameter("choose"))));
  return {200, std::move(out)};
}

Expected service_names_view(const Survey& survey, const Call& call, std::string_view) {
  json::array out;
  for (const std::string in : {"default", "prod"}) {
    const json::array allocs = passing(possible_instances(survey, call), "Namespace == " + in);
    if (std::ranges::any_of(allocs, [&](const json::value& one) {
          return is_serving(call, one) || call.exchange.response.contains(in);
        }))
      out.push_back(
          json::object{{"Namespace", in}, {"Services", parsed(R"([{"ServiceName":"web","Tags":["http"]}])")}});
  }
  return {200, std::move(out)};
}

// The lists do not name an allocation's deployment, but only allocations of its job version can belong to it.
Expected deployment_allocations_view(const Survey& survey, const Call& call, std::string_view kind) {
  const json::value& deployment = survey.find("deployment", call.id);
  json::array out;
  for (const json::value& alloc : survey.where(kind, only(deployment, "Namespace JobID JobVersion")))
    if (call.exchange.response.contains("\"ID\":\"" + text_at(alloc, "ID")) ||
        std::ranges::count(items_at(deployment, "TaskGroups.web.PlacedCanaries"), at(alloc, "ID")) > 0)
      out.push_back(alloc);
  return unordered(call, kind, out);
}

constexpr std::pair<const char*, const char*> search_contexts[] = {
    {"allocs", "allocation"}, {"evals", "evaluation"}, {"deployment", "deployment"}, {"jobs", "job"}, {"nodes", "node"},
    {"host_volumes", "host"}, {"volumes", "csi"}};

bool is_searched(const Call& call, const char* context) {
  return at(call.body, "Context") == "all" || at(call.body, "Context") == context;
}

Expected search_view(const Survey& survey, const Call& call, std::string_view) {
  constexpr std::size_t max_matches = 20;
  json::object matches;
  json::object truncations;
  for (const auto& [context, kind] : search_contexts) {
    json::array ids;
    for (const json::value& row : survey.visible(kind, call))
      if (is_searched(call, context) && text_at(row, "ID").starts_with(text_at(call.body, "Prefix")))
        ids.push_back(at(row, "ID"));
    if (is_searched(call, context)) truncations[context] = ids.size() > max_matches;
    ids = ordered_like(at(at(call.response, "Matches"), context), ids);
    ids.resize(std::min(ids.size(), max_matches));
    matches[context] = std::move(ids);
  }
  return {200, json::object{{"Matches", matches}, {"Truncations", truncations}}};
}

Expected fuzzy_view(const Survey& survey, const Call& call, std::string_view) {
  std::map<std::string, std::vector<Named>> names;
  for (const auto& [context, kind] : search_contexts) {
    if (!has_word("allocs jobs nodes host_volumes", context)) continue;
    std::vector<Named>& of_context = names[context];
    if (!is_searched(call, context)) continue;
    for (const json::value& row : survey.visible(kind, call)) {
      of_context.push_back({text_at(row, "Name"), {text_at(row, "Namespace"), text_at(row, "ID")}});
      std::erase(of_context.back().scope, "");
    }
  }
  for (const json::value& job : is_searched(call, "jobs") ? survey.visible("whole-job", call) : json::array()) {
    const json::value& group = at(job, "TaskGroups.0");
    std::vector<std::string> scope{text_at(job, "Namespace"), text_at(job, "ID")};
    names["groups"].push_back({text_at(group, "Name"), scope});
    scope.push_back(text_at(group, "Name"));
    names["services"].push_back({text_at(group, "Services.0.Name"), scope});
    names["tasks"].push_back({text_at(group, "Tasks.0.Name"), scope});
    scope.push_back(text_at(group, "Tasks.0.Name"));
    names["commands"].push_back({text_at(group, "Tasks.0.Config.command"), scope});
  }
  return fuzzy_matches(call, names);
}

// The operator's invalid jobs are called "invalid".
Expected validation_view(const Survey&, const Call& call, std::string_view) {
  const bool is_valid = at(call.body, "Job.ID") != "invalid";
  const std::size_t errors =
      is_valid ? 0 : std::max<std::size_t>(1, items_at(call.response, "ValidationErrors").size());
  return {200, json::object{{"ValidationErrors", json::array(errors, json::value(any_value))},
                            {"Error", is_valid ? "" : any_value}}};
}

// The job file takes its count from a variable. Defaults are filled in only on request.
Expected parse_view(const Survey&, const Call& call, std::string_view) {
  json::value job = parsed(at(call.body, "Canonicalize") == true
                               ? R"({"Region":"global","Namespace":"default","Type":"service","Status":""})"
                               : R"({"Region":null,"Namespace":null,"Type":null,"Priority":null})");
  json::value group = parsed(R"({"Name":"web","Count":1,"Tasks":[{"Name":"work","Driver":"exec","Leader":false}]})");
  if (const std::string given = text_at(call.body, "Variables"); !given.empty())
    group.at("Count") = number_in(split(given, '=')[1]);
  job.as_object()["ID"] = "parsed";
  job.as_object()["Dispatched"] = false;
  job.as_object()["TaskGroups"] = json::array(1, group);
  return {200, std::move(job)};
}

Expected plan_view(const Survey& survey, const Call& call, std::string_view) {
  // A leader plans without asking a quorum whether it still leads.
  if (!call.history.has_one_agent) return {Expected::not_denied};
  const json::value& job = survey.job(call);
  json::object out{
      {"JobModifyIndex", number_at(job, "JobModifyIndex")}, {"Diff", nullptr}, {"NextPeriodicLaunch", nullptr}};
  if (at(call.body, "Diff") == true) out["Diff"].emplace_object()["Type"] = job.is_null() ? "Added" : "Edited";
  if (survey.where("allocation", {{"JobID", call.id}, {"Namespace", call.namespace_}}).empty() && job.is_null())
    out["Annotations"].emplace_object()["DesiredTGUpdates"].emplace_object()["web"] =
        json::object{{"Place", at(call.body, "Job.TaskGroups.0.Count")}, {"Stop", 0}};
  return {200, std::move(out)};
}

template <auto Expect>
Expected without_kind(const Survey& survey, const Call& call, std::string_view) {
  return Expect(survey, call);
}

constexpr View view_table[] = {
    {"GET /v1/jobs", list_view, "job"},
    {"GET /v1/nodes", list_view, "node"},
    {"GET /v1/allocations", list_view, "allocation"},
    {"GET /v1/evaluations", list_view, "evaluation"},
    {"GET /v1/deployments", list_view, "deployment"},
    {"GET /v1/volumes?type=host", list_view, "host"},
    {"GET /v1/volumes?type=csi", list_view, "csi"},
    {"GET /v1/volumes/claims", list_view, "claim"},
    {"GET /v1/evaluations/count", count_view, "evaluation"},
    {"GET /v1/job/*", single_view, "job"},
    {"GET /v1/node/*", single_view, "node"},
    {"GET /v1/allocation/*", single_view, "allocation"},
    {"GET /v1/evaluation/*", single_view, "evaluation"},
    {"GET /v1/deployment/*", single_view, "deployment"},
    {"GET /v1/volume/host/*", single_view, "host"},
    {"GET /v1/volume/csi/*", single_view, "csi"},
    {"GET /v1/job/*/allocations", job_rows_view, "allocation"},
    {"GET /v1/job/*/evaluations", job_rows_view, "evaluation"},
    {"GET /v1/job/*/deployments", job_rows_view, "deployment"},
    {"GET /v1/job/*/deployment", latest_deployment_view},
    {"GET /v1/job/*/summary", summary_view},
    {"GET /v1/job/*/scale", scale_view},
    {"GET /v1/node/*/allocations", allocations_view, "NodeID"},
    {"GET /v1/evaluation/*/allocations", allocations_view, "EvalID"},
    {"GET /v1/node/pool/*/nodes", pool_view, "node"},
    {"GET /v1/node/pool/*/jobs", pool_view, "job"},
    {"GET /v1/deployment/allocations/*", deployment_allocations_view, "allocation"},
    {"GET /v1/services", service_names_view},
    {"GET /v1/service/*", services_view, "TaskGroup"},
    {"GET /v1/job/*/services", services_view, "JobID"},
    {"GET /v1/allocation/*/services", services_view, "ID"},
    {"GET /v1/jobs/statuses", statuses_view},
    {"PUT /v1/jobs/statuses", statuses_view},
    {"PUT /v1/search", search_view},
    {"PUT /v1/search/fuzzy", fuzzy_view},
    {"PUT /v1/validate/job", validation_view},
    {"PUT /v1/jobs/parse", parse_view},
    {"PUT /v1/job/*/plan", plan_view},
    {"GET /v1/jobs/health", without_kind<expected_health>},
    {"GET /v1/overview", without_kind<expected_overview>},
    {"GET /v1/nodes/topology", without_kind<expected_topology>},
};

}  // namespace

Expected expected_view(const Survey& survey, Call& call) {
  if (call.exchange.is_invalid) return {Expected::any_refusal};
  if (call.match("GET /v1/operator/scheduler/configuration")) return {};
  const View* const view = entry_for<View>(view_table, call);
  core::check(view != nullptr, "each read of a survey has a view");
  return view->expected(survey, call, view->kind);
}

}  // namespace simulator::api_model
