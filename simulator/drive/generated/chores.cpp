// Several requests repeat what they ask for in a field named `sim_...`, so that the rules ASKED and TIMERS can compare.
#include "simulator/drive/generated/chores.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include <fmt/format.h>

#include "core/base/text.hpp"

namespace simulator::generated {
namespace {

namespace json = boost::json;
namespace model = core::model;
using core::state::Ref;

// --- job files ---

struct CronForm {
  const char* zone;
  std::array<const char*, 2> specs;
  const char* meaning;  // in the first 25 minutes of 2026, which began on a Thursday: the period and the first second
};
// Where the second expression is for second 3, it must not match.
constexpr std::array cron_forms{
    CronForm{"UTC", {"5,45 * * * * * *", "25 * * * * * *"}, "20+5"},
    CronForm{"Europe/Berlin", {"10-50/20 * 1 1 jan * 2026", "3 * 0,2 * * * *"}, "20+10"},
    CronForm{"America/New_York", {"0/20 * 19 L dec * 2025", "3 * * * * thu-sun *"}, "20+0"},
    CronForm{"Australia/Sydney", {"*/30 * 11 * * thu#1 *", "3 * * * * 4#2,4L *"}, "30+0"},
    CronForm{"America/Los_Angeles", {"15,45 * 16 15 * 3L *", "3 * * 1-30 * ? *"}, "30+15"},
    CronForm{"Asia/Kolkata", {"7/20 30-59 5 1W * * *", "3 * * LW,3W * * *"}, "20+7"},
};

// Moves settings of the first group's block up to the job. Each group keeps those in which it differs.
void move_to_job(json::object& job, const char* in_group, const char* in_job, std::initializer_list<const char*> keys) {
  json::array& groups = job.at("TaskGroups").as_array();
  for (const json::value& group : groups)
    for (const char* const key : keys)
      if (const json::value* const block = group.as_object().if_contains(in_group);
          !block || !block->as_object().contains(key))
        return;
  json::object shared;
  for (const char* const key : keys) {
    const json::value& value = shared[key] = groups[0].at(in_group).at(key);
    for (json::value& group : groups)
      if (group.at(in_group).at(key) == value) group.at(in_group).as_object().erase(key);
  }
  job[in_job] = std::move(shared);
}

// --- requests ---

template <class Is>
Ref<model::Allocation> alloc_for_chore(Scene& scene, const Is& is) {
  std::vector<Ref<model::Allocation>> found;
  scene.state.allocs_of_job(scene.mix.name_space, scene.id, [&](const Ref<model::Allocation>& alloc) {
    if (alloc->serves() && is(*alloc)) found.push_back(alloc);
    return true;
  });
  std::ranges::sort(found, {}, [](const auto& one) { return std::tie(one->create_index, one->name, one->node_name); });
  return found.empty() ? nullptr : scene.dice.pick(found);
}

Drawn retry_run(Scene& scene) {
  std::vector<std::string> ended;
  scene.state.hot_jobs(scene.mix.name_space, scene.id, [&](const Ref<model::Job>& job) {
    if (job->runs_to_completion() && job->status == model::JobStatus::dead && !job->stop) ended.push_back(job->id);
    return true;
  });
  if (ended.empty()) return std::nullopt;
  const std::string& id = scene.dice.pick(ended);
  return put("retry " + id, "/v1/job/" + id + "/retry");
}

Drawn redeploy_job(Scene& scene) {
  if (scene.job->runs_to_completion() || scene.job->stop) return std::nullopt;
  return put("redeploy " + scene.id, "/v1/job/" + scene.id + "/redeploy");
}

Drawn stop_at_once(Scene& scene) {
  if (scene.job->stop) return std::nullopt;
  const char* const query = scene.job->is_periodic() || scene.job->is_parameterized()
                                ? "cancel_waiting=true"
                                : "no_shutdown_delay=true&eval_priority=77";
  return Step{fmt::format("stop {} with {}", scene.id, query),
              Requests{{"DELETE", fmt::format("/v1/job/{}?{}", scene.id, query)}}};
}

Drawn stop_alloc_at_once(Scene& scene) {
  const auto alloc = alloc_for_chore(scene, [](const auto&) { return true; });
  if (alloc == nullptr) return std::nullopt;
  return put(fmt::format("stop allocation {} on {} without its shutdown delay", alloc->name, alloc->node_name),
             "/v1/allocation/" + alloc->id + "/stop?no_shutdown_delay=true");
}

std::uint64_t recent_version(Scene& scene) {
  return scene.job->version - scene.dice.below(std::min<std::size_t>(scene.job->version + 1, 3));
}

Drawn tag_version(Scene& scene) {
  const char* const tag = scene.dice.one_of({"good", "old"});
  const std::string path = fmt::format("/v1/job/{}/versions/{}/tag", scene.id, tag);
  if (scene.dice.chance(20))
    return Step{fmt::format("remove the tag {} of {}", tag, scene.id), Requests{{"DELETE", path}}};
  const std::uint64_t version = recent_version(scene);
  return put(fmt::format("tag version {} of {} as {}", version, scene.id, tag), path,
             {{"Version", version}, {"Description", fmt::format("sim_version {}", version)}});
}

Drawn mark_stable(Scene& scene) {
  const std::uint64_t version = recent_version(scene);
  const bool is_stable = !scene.dice.chance(30);
  return put(fmt::format("mark version {} of {} as {}", version, scene.id, is_stable ? "stable" : "unstable"),
             "/v1/job/" + scene.id + "/stable", {{"JobID", scene.id}, {"JobVersion", version}, {"Stable", is_stable}});
}

Drawn set_health_by_hand(Scene& scene) {
  const auto deployment = scene.state.latest_deployment(scene.mix.name_space, scene.id);
  if (deployment == nullptr || !deployment->active()) return std::nullopt;
  const auto alloc = alloc_for_chore(scene, [&](const auto& one) { return one.deployment_id == deployment->id; });
  if (alloc == nullptr) return std::nullopt;
  return put(fmt::format("mark {} on {} as unhealthy", alloc->name, alloc->node_name),
             "/v1/deployment/allocation-health/" + deployment->id,
             {{"DeploymentID", deployment->id}, {"UnhealthyAllocationIDs", json::array(1, json::value(alloc->id))}});
}

// An autoscaler may exceed the policy, or send more reports than the servers keep.
Drawn autoscale(Scene& scene) {
  if (scene.job->is_per_node()) return std::nullopt;
  const model::TaskGroup& group = scene.dice.pick(scene.job->task_groups);
  json::object body{{"Target", json::object{{"Group", group.name}}}};
  const std::string path = "/v1/job/" + scene.id + "/scale";
  if (scene.dice.chance(20))
    return Step{fmt::format("report 22 scaling events of {}.{}", scene.id, group.name),
                Requests(22, {"PUT", path, json::serialize(body)})};
  const std::size_t count = group.scaling && scene.dice.chance(50) ? 6 : scene.dice.below(5);
  body["Count"] = count;
  body["Message"] = fmt::format("sim_count {}", count);
  return put(fmt::format("scale {}.{} to {}", scene.id, group.name, count), path, body);
}

// The servers keep fewer versions than this makes.
Drawn submit_often(Scene& scene) {
  const auto file = scene.desk.files.find(scene.id);
  if (file == scene.desk.files.end()) return std::nullopt;
  Requests requests;
  for (int number = 0; number < 6; ++number) {
    json::object job = file->second;
    job["Priority"] = scene.job->priority - 1 + number % 2 * 2;
    requests.push_back(std::get<Requests>(submit(scene, "", std::move(job)).action).front());
  }
  return Step{"submit six versions of " + scene.id, std::move(requests)};
}

Drawn dispatch_urgently(Scene& scene) {
  if (!scene.job->is_parameterized() || scene.job->stop) return std::nullopt;
  const int priority = scene.dice.one_of({90, 30});
  return put(fmt::format("dispatch {} with priority {}", scene.id, priority), "/v1/job/" + scene.id + "/dispatch",
             {{"Priority", priority},
              {"IdPrefixTemplate", "urgent"},
              {"Payload", "aGVsbG8="},
              {"Meta", json::object{{"sim_priority", std::to_string(priority)}}}});
}

// A few updates are repeated more often than a node's history has room for.
Drawn update_drain(Scene& scene) {
  Nodes draining;
  std::ranges::copy_if(scene.nodes, std::back_inserter(draining),
                       [](const auto& one) { return one->drain_strategy.has_value(); });
  const model::Node& node = *scene.dice.pick(draining.empty() ? scene.nodes : draining);
  const std::int64_t deadline = scene.dice.one_of({3600, 20, 5, -1});
  const bool spares_system = scene.dice.chance(30);
  const std::size_t times = deadline == 3600 && scene.dice.chance(25) ? 52 : 1;
  const json::object body{
      {"DrainSpec", json::object{{"Deadline", deadline * 1'000'000'000}, {"IgnoreSystemJobs", spares_system}}},
      {"Meta", json::object{{"sim_drain", fmt::format("{} {}", deadline, spares_system)}}}};
  return Step{fmt::format("drain {} with a deadline of {}s{}{}", node.name, deadline,
                          spares_system ? ", ignoring system jobs" : "", times > 1 ? ", many times" : ""),
              Requests(times, {"PUT", "/v1/node/" + node.id + "/drain", json::serialize(body)})};
}

Drawn move_to_own_pool(Scene& scene) {
  const auto node = std::ranges::find_if(scene.nodes, [](const auto& one) { return one->node_pool != "default"; });
  const auto file = scene.desk.files.find(scene.id);
  if (node == scene.nodes.end() || file == scene.desk.files.end()) return std::nullopt;
  const std::string& name = (*node)->node_pool;
  const json::object settings{{"SchedulerAlgorithm", scene.dice.one_of({"spread", "binpack", ""})},
                              {"MemoryOversubscriptionEnabled", scene.dice.chance(60)}};
  const json::object pool{{"Name", name}, {"SchedulerConfiguration", settings}};
  file->second["NodePool"] = name;
  Step step = submit(scene, fmt::format("move {} to the pool {}", scene.id, json::serialize(pool)), file->second);
  Requests& requests = std::get<Requests>(step.action);
  requests.insert(requests.begin(), {"PUT", "/v1/node/pools", json::serialize(pool)});
  return step;
}

struct Chore {
  std::string_view step;  // the kind of step whose exclusion also excludes it
  std::size_t weight;
  Drawn (*draw)(Scene&);
};
constexpr std::array chores{
    Chore{"start", 12, retry_run},        Chore{"revert", 2, redeploy_job},
    Chore{"stop", 2, stop_at_once},       Chore{"stop_alloc", 2, stop_alloc_at_once},
    Chore{"change", 5, tag_version},      Chore{"revert", 3, mark_stable},
    Chore{"fail", 5, set_health_by_hand}, Chore{"scale", 4, autoscale},
    Chore{"change", 3, submit_often},     Chore{"dispatch", 20, dispatch_urgently},
    Chore{"drain", 4, update_drain},      Chore{"relabel", 5, move_to_own_pool},
};

}  // namespace

// The form depends only on the file, so that an unchanged file stays an unchanged job.
json::object submission_of(json::object job) {
  json::object& first = job.at("TaskGroups").at(0).as_object();
  json::object& main = first.at("Tasks").at(0).as_object();
  const json::value* const build = main.at("Env").as_object().if_contains("BUILD");
  const std::size_t form = build != nullptr ? core::base::parse_number<std::size_t>(build->as_string()).value_or(0) : 0;
  if (form % 4 == 1 && first.contains("RestartPolicy")) main["RestartPolicy"] = json::object{{"Delay", 2'000'000'000}};
  if (form % 2 == 1) {
    move_to_job(job, "Update", "Update", {"MaxParallel", "MinHealthyTime", "HealthyDeadline", "ProgressDeadline"});
    move_to_job(job, "Migrate", "Migrate", {"MaxParallel", "MinHealthyTime"});
    move_to_job(job, "ReschedulePolicy", "Reschedule", {"Attempts", "Unlimited"});
  }
  const auto set_meta = [&](const char* key, const char* value) {
    if (!job.contains("Meta")) job["Meta"].emplace_object();
    job.at("Meta").as_object()[key] = value;
  };
  if (job.contains("ParameterizedJob")) {
    json::value& keys = job.at("ParameterizedJob").as_object()["MetaOptional"];
    (keys.is_array() ? keys.get_array() : keys.emplace_array()).emplace_back("sim_priority");
  }
  if (job.contains("Periodic")) {
    const CronForm& cron = cron_forms[form % cron_forms.size()];
    json::object& periodic = job.at("Periodic").as_object();
    periodic.erase("Spec");
    periodic["Specs"] = json::array{cron.specs[0], cron.specs[1]};
    periodic["TimeZone"] = cron.zone;
    set_meta("sim_schedule", cron.meaning);
  }
  json::object source{{"Source", json::serialize(job)}, {"Format", "json"}, {"Variables", "generated"}};
  return {{"Job", std::move(job)}, {"Submission", std::move(source)}};
}

Drawn do_chore(Scene& scene) {
  constexpr int max_tries = 4;
  if (scene.job == nullptr || !scene.dice.chance(22)) return std::nullopt;
  const auto is_allowed = [&](const Chore& one) { return std::ranges::count(scene.mix.without, one.step) == 0; };
  for (int tries = 0; tries < max_tries; ++tries)
    if (Drawn step = scene.dice.by_weight(chores, is_allowed).draw(scene)) return step;
  return std::nullopt;
}

}  // namespace simulator::generated
