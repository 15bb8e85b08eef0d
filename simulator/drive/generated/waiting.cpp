#include "simulator/drive/generated/waiting.hpp"

#include <algorithm>
#include <array>
#include <span>

#include <fmt/format.h>
#include <boost/json/parse.hpp>

#include "core/base/text.hpp"
#include "core/describe/json.hpp"
#include "core/state/runs.hpp"
#include "simulator/drive/generated/behaviour.hpp"
#include "simulator/drive/generated/job_text.hpp"

namespace simulator::generated {
namespace {

namespace json = boost::json;
namespace model = core::model;
using core::state::Ref;

constexpr std::int64_t one_second = 1'000'000'000;
constexpr std::int64_t giant_memory_mb = 64'000;  // more than any node has

// The first job of a theme starts it.
constexpr std::array release_jobs{"gen-migrate", "gen-shop", "gen-alert", "gen-report"};
constexpr std::array periodic_jobs{"gen-extract", "gen-load"};
constexpr std::array line_jobs{"gen-work", "gen-first", "gen-second", "gen-third"};

Ref<model::Job> stored_job(const Scene& scene, const std::string& id) {
  return scene.state.job(scene.mix.name_space, id);
}

Ref<model::Job> update_that_waits(const Scene& scene, const std::string& id) {
  const auto gate = scene.state.row<core::state::JobGates>(core::state::job_key(scene.mix.name_space, id));
  return gate != nullptr && gate->waits() ? gate->update : nullptr;
}

json::object plain_job(const std::string& id, const char* type, json::object env, std::int64_t memory_mb = 30) {
  json::object task{{"Name", "main"},
                    {"Driver", "raw_exec"},
                    {"Config", json::object{{"command", "/bin/true"}}},
                    {"Env", std::move(env)},
                    {"Resources", json::object{{"CPU", 20}, {"MemoryMB", memory_mb}}}};
  json::object group{{"Name", "a"},
                     {"Count", 1},
                     {"RestartPolicy", json::object{{"Attempts", 0}, {"Mode", "fail"}}},
                     {"ReschedulePolicy", json::object{{"Attempts", 0}, {"Unlimited", false}}},
                     {"Tasks", json::array(1, std::move(task))}};
  return {{"ID", id}, {"Type", type}, {"TaskGroups", json::array(1, std::move(group))}};
}

json::object short_batch(Dice& dice, const std::string& id, std::size_t failure_percent, std::int64_t memory_mb = 30) {
  json::object env{{ends_after_name, dice.one_of({"2", "6", "12"})}, {stops_in_name, dice.one_of({"0", "4"})}};
  if (dice.chance(failure_percent)) env[exit_code_name] = "1";
  json::object job = plain_job(id, "batch", std::move(env), memory_mb);
  if (dice.chance(20)) job.at("TaskGroups").at(0).at("Count") = 2;
  return job;
}

void depend_on(Dice& dice, json::object& job, const char* name, const char* status, bool matches) {
  json::object wanted{{"Name", name}, {"Status", status}};
  if (matches) wanted["Match"] = json::array(1, "release");
  job["Dependencies"] = json::object{{"Timeout", dice.one_of({3600, 0, 3600, 25}) * one_second},
                                     {"Jobs", json::array(1, std::move(wanted))}};
}

Step run_file(Scene& scene, const json::object& job) {
  const std::string id(job.at("ID").as_string());
  return submit(scene, fmt::format("run {}: {}", id, text_of(job)), scene.desk.files[id] = job);
}

// --- releases ---

std::int64_t release_of(const Scene& scene, const std::string& id) {
  const auto file = scene.desk.files.find(id);
  if (file == scene.desk.files.end()) return 0;
  const json::value* const meta = file->second.if_contains("Meta");
  const json::value* const release = meta != nullptr ? meta->as_object().if_contains("release") : nullptr;
  return release != nullptr ? core::base::parse_number<std::int64_t>(release->as_string()).value_or(0) : 0;
}

json::object shop_job(Dice& dice) {
  json::object env;
  if (dice.chance(12)) env[fault_name] = fails_to_start_value;
  json::object job = plain_job("gen-shop", "service", std::move(env));
  json::object& group = job.at("TaskGroups").at(0).as_object();
  group["Count"] = dice.one_of({1, 1, 2});
  group["Update"] = json::object{{"MaxParallel", 2},
                                 {"MinHealthyTime", one_second},
                                 {"HealthyDeadline", 10 * one_second},
                                 {"ProgressDeadline", 15 * one_second},
                                 {"AutoRevert", dice.chance(60)}};
  return job;
}

// A job catches up with the newest release, or begins the next one. So either file may arrive first.
json::object next_release(Scene& scene, const std::string& id) {
  Dice& dice = scene.dice;
  const std::int64_t newest = std::max(release_of(scene, "gen-migrate"), release_of(scene, "gen-shop"));
  const bool is_ahead = release_of(scene, id) >= newest;
  json::object job = id == "gen-shop" ? shop_job(dice) : short_batch(dice, id, 20);
  job["Meta"] = json::object{{"release", std::to_string(newest + (is_ahead ? 1 : 0))}};
  const bool matches = !dice.chance(20);
  if (id == "gen-shop") depend_on(dice, job, "gen-migrate", "jobComplete", matches);
  if (id == "gen-alert") depend_on(dice, job, "gen-migrate", "jobFailed", matches);
  if (id != "gen-report") return job;
  const bool follows_shop = dice.chance(40);
  depend_on(dice, job, follows_shop ? "gen-shop" : "gen-alert", follows_shop ? "jobRunning" : "jobComplete", matches);
  return job;
}

// The metadata tells ACCEPTED which index the request has checked.
Step run_with_check(Scene& scene, const model::Job& running, const Ref<model::Job>& update) {
  const std::uint64_t index = (update != nullptr && scene.dice.chance(40) ? *update : running).job_modify_index;
  json::object job = next_release(scene, running.id);
  scene.desk.files[running.id] = job;
  job.at("Meta").as_object()["sim_checked_index"] = std::to_string(index);
  Step step = submit(scene, fmt::format("run {} with -check-index {}: {}", running.id, index, text_of(job)), job);
  std::string& body = core::base::get<Requests>(step.action).front().body;
  json::object checked = json::parse(body).as_object();
  checked.insert({{"EnforceIndex", true}, {"JobModifyIndex", index}});
  body = json::serialize(checked);
  return step;
}

// `job start` sends the stored job back. The query tells ACCEPTED which one it has read.
Step start_as_read(model::Job job) {
  job.stop = false;
  return put("start " + job.id, fmt::format("/v1/job/{}?sim_start={}", job.id, job.job_modify_index),
             {{"Job", core::describe::to_json(job)}});
}

Drawn disturb_shop(Scene& scene, const model::Job& shop) {
  Dice& dice = scene.dice;
  const std::size_t kind = dice.below(10);
  if (shop.stop) return start_as_read(shop);
  if (kind < 3) {
    const std::size_t count = 1 + dice.below(3);
    return put(fmt::format("scale gen-shop.a to {}", count), "/v1/job/gen-shop/scale",
               {{"Count", count}, {"Target", json::object{{"Group", "a"}}}});
  }
  if (kind < 6) return run_with_check(scene, shop, update_that_waits(scene, shop.id));
  if (kind < 8) {
    const std::uint64_t version = dice.below(shop.version + 2);
    return put(fmt::format("revert gen-shop to version {}", version), "/v1/job/gen-shop/revert",
               {{"JobID", shop.id}, {"JobVersion", version}});
  }
  if (kind < 9) return Step{"stop gen-shop", Requests{{"DELETE", "/v1/job/gen-shop"}}};
  return Step{"purge gen-migrate", Requests{{"DELETE", "/v1/job/gen-migrate?purge=true"}}};
}

Drawn release(Scene& scene) {
  Dice& dice = scene.dice;
  const auto shop = stored_job(scene, "gen-shop");
  if (shop != nullptr && dice.chance(shop->stop || update_that_waits(scene, shop->id) != nullptr ? 50 : 20))
    return disturb_shop(scene, *shop);
  if (dice.chance(25)) return run_file(scene, next_release(scene, dice.one_of({"gen-alert", "gen-report"})));
  const std::int64_t lead = release_of(scene, "gen-shop") - release_of(scene, "gen-migrate");
  const bool runs_shop = lead == 0 ? shop != nullptr && dice.chance(70) : lead < 0;
  return run_file(scene, next_release(scene, runs_shop ? "gen-shop" : "gen-migrate"));
}

// --- launches ---

Drawn launch(Scene& scene) {
  Dice& dice = scene.dice;
  const bool has_both = scene.desk.files.contains("gen-load");
  if (has_both && !dice.chance(15)) return std::nullopt;
  const bool is_load = has_both ? dice.chance(50) : scene.desk.files.contains("gen-extract");
  json::object job = short_batch(dice, is_load ? "gen-load" : "gen-extract", is_load ? 0 : 25);
  job["Periodic"] = json::object{{"Spec", dice.one_of({"*/20 * * * * * *", "*/20 * * * * * *", "*/30 * * * * * *"})},
                                 {"MaxConcurrent", dice.one_of({0, 0, 1})}};
  if (is_load) depend_on(dice, job, "gen-extract", dice.one_of({"jobComplete", "jobComplete", "jobFailed"}), false);
  return run_file(scene, job);
}

// --- lines ---

template <class Is>
Ref<model::Job> some_child(Scene& scene, const Is& is) {
  std::vector<Ref<model::Job>> children;
  scene.state.jobs(scene.mix.name_space, "gen-work/", [&](const Ref<model::Job>& child) {
    if (is(*child)) children.push_back(child);
    return true;
  });
  std::ranges::sort(children, {}, &model::Job::create_index);
  return children.empty() ? nullptr : scene.dice.pick(children);
}

Drawn disturb_child(Scene& scene) {
  const std::size_t kind = scene.dice.below(4);
  const auto child = some_child(scene, [&](const model::Job& one) {
    if (kind == 0) return one.status == model::JobStatus::running;
    const auto run = core::state::finished_run(scene.state, one);
    return run && run->result != model::RunResult::succeeded;
  });
  if (child == nullptr) return std::nullopt;
  const std::string path = "/v1/job/" + child->id;
  if (kind == 0) return Step{"purge " + child->id, Requests{{"DELETE", path + "?purge=true"}}};
  if (kind == 1) return put("retry " + child->id, path + "/retry");
  return put(fmt::format("evaluate {}, and force rescheduling", child->id), path + "/evaluate",
             {{"JobID", child->id}, {"EvalOptions", json::object{{"ForceReschedule", true}}}});
}

Drawn join_queue(Scene& scene) {
  const auto node = std::ranges::find_if(scene.nodes, [](const auto& one) { return one->node_pool != "default"; });
  if (node == scene.nodes.end()) return std::nullopt;
  const std::string& name = (*node)->node_pool;
  if (const auto pool = scene.state.row<core::state::NodePools>(name); pool == nullptr || !pool->batch_queue_config)
    return put(fmt::format("give the pool {} a queue", name), "/v1/node/pools",
               {{"Name", name}, {"BatchQueueConfig", json::object{{"Fifo", json::object()}}}});
  const char* const id = scene.dice.pick(std::span(line_jobs).subspan(1));
  const std::int64_t memory_mb = scene.dice.one_of<std::int64_t>({30, 600, giant_memory_mb});
  json::object job = short_batch(scene.dice, id, 0, memory_mb);
  job["NodePool"] = name;
  return run_file(scene, job);
}

Drawn fill_line(Scene& scene) {
  Dice& dice = scene.dice;
  const auto parent = stored_job(scene, "gen-work");
  const std::size_t kind = parent == nullptr || parent->stop ? 0 : dice.below(20);
  if (kind < 3) {
    const std::int64_t memory_mb = dice.chance(25) ? giant_memory_mb : 30;
    json::object job = short_batch(dice, "gen-work", 50, memory_mb);
    // Only a group that may be rescheduled can be forced to.
    if (dice.chance(70))
      job.at("TaskGroups").at(0).at("ReschedulePolicy") = json::object{{"Attempts", 1},
                                                                       {"Interval", 3600 * one_second},
                                                                       {"Delay", 5 * one_second},
                                                                       {"DelayFunction", "constant"},
                                                                       {"Unlimited", false}};
    job["ParameterizedJob"] = json::object{{"MaxConcurrent", dice.one_of({1, 1, 1, 2})}};
    return run_file(scene, job);
  }
  if (kind < 4)
    return Step{"stop gen-work, and cancel its waiting children",
                Requests{{"DELETE", "/v1/job/gen-work?cancel_waiting=true"}}};
  if (Drawn step = kind < 10 ? disturb_child(scene) : kind < 15 ? join_queue(scene) : std::nullopt) return step;
  const std::size_t times = 1 + dice.below(4);
  return Step{fmt::format("dispatch gen-work, {} times concurrently", times),
              Requests(times, {"PUT", "/v1/job/gen-work/dispatch", "{}"})};
}

struct Theme {
  std::span<const char* const> jobs;
  std::size_t weight;
  Drawn (*draw)(Scene&);
};
constexpr std::array themes{Theme{release_jobs, 5, release}, Theme{periodic_jobs, 2, launch},
                            Theme{line_jobs, 4, fill_line}};

}  // namespace

Drawn keep_waiting(Scene& scene) {
  const auto has_begun = [&](const Theme& one) { return scene.desk.files.contains(one.jobs.front()); };
  const bool may_begin = std::ranges::none_of(themes, has_begun) || scene.dice.chance(8);
  const Theme& theme = scene.dice.by_weight(themes, [&](const Theme& one) { return may_begin || has_begun(one); });
  if (Drawn step = has_begun(theme) && scene.dice.chance(20) ? std::nullopt : theme.draw(scene)) return step;
  const char* const id = scene.dice.pick(theme.jobs);
  if (const auto job = stored_job(scene, id); job != nullptr && scene.desk.files.contains(id)) {
    scene.id = id;
    scene.job = job;
  }
  return std::nullopt;
}

}  // namespace simulator::generated
