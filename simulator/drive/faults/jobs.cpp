// Jobs from real job files, by way of the operators' API.
#include <utility>

#include <fmt/format.h>
#include <boost/json.hpp>

#include "simulator/drive/faults/director.hpp"
#include "simulator/scenario/job_files.hpp"
#include "simulator/scenario/lacks.hpp"

namespace simulator {

namespace json = boost::json;

std::string registration(const std::string& parsed, const std::string& id, const std::string& region,
                         std::optional<std::uint64_t> count, std::optional<std::uint64_t> memory_mb) {
  boost::system::error_code error;
  json::value job = json::parse(parsed, error);
  if (error || !job.is_object()) return "";
  json::object& fields = job.as_object();
  if (!region.empty()) fields["Region"] = region;
  if (!id.empty()) {
    fields["ID"] = id;
    fields["Name"] = id;
  }
  if (json::value* groups = fields.if_contains("TaskGroups"); groups != nullptr && groups->is_array()) {
    for (json::value& group : groups->as_array()) {
      if (!group.is_object()) continue;
      if (count) group.as_object()["Count"] = *count;
      json::value* tasks = group.as_object().if_contains("Tasks");
      if (!memory_mb || tasks == nullptr || !tasks->is_array()) continue;
      for (json::value& task : tasks->as_array()) {
        json::value* resources = task.is_object() ? task.as_object().if_contains("Resources") : nullptr;
        if (resources != nullptr && resources->is_object()) resources->as_object()["MemoryMB"] = *memory_mb;
      }
    }
  }
  return json::serialize(json::object{{"Job", std::move(job)}});
}

void Director::act(const Doing&, const RunJob& run) {
  submitted_.try_emplace(run.file, "no server answered");
  std::string id = run.id;
  if (id.ends_with('*')) id = fmt::format("{}{}", id.substr(0, id.size() - 1), last_job_);
  const auto count = run.count ? std::optional(draw(rng_, *run.count)) : std::nullopt;
  const auto memory = run.memory_mb ? std::optional(draw(rng_, *run.memory_mb)) : std::nullopt;
  if (!run.is_self_contained) {
    Files files(scenario_.files);
    return register_job(
        run, registration(read_job_json(run, files, last_job_), id, cluster_.region_name(run.region), count, memory));
  }
  if (const auto known = parsed_.find(run.file); known != parsed_.end()) {
    std::string& body = registrations_[{&run, count, memory}];
    if (body.empty() || id != run.id)
      body = registration(known->second, id, cluster_.region_name(run.region), count, memory);
    return register_job(run, body);
  }
  const json::object body{{"JobHCL", scenario_.files.at(run.file)}, {"Canonicalize", true}};
  operator_.request(
      "POST", "/v1/jobs/parse", json::serialize(body),
      [this, &run, id, count, memory](const Operator::Answer& answer) {
        if (answer.status == 0) return tell(fmt::format("no server responded to the request to run {}", run.file));
        if (answer.status != 200) {
          refuse(run, answer.body);
          return;
        }
        parsed_[run.file] = answer.body;
        register_job(run, registration(answer.body, id, cluster_.region_name(run.region), count, memory));
      },
      cluster_.region(run.region));
}

void Director::refuse(const RunJob& run, const std::string& why) {
  scenario_error_ = fmt::format("{}:{}: the agent rejected the job \"{}\": {}", scenario_.line_of(run.place),
                                run.place.column, run.file, why.substr(0, why.find_last_not_of('\n') + 1));
  if (run.job) scenario_error_ += advice(scenario_, *run.job);
  has_rejected_job_ = true;
}

void Director::register_job(const RunJob& run, const std::string& body) {
  if (!contents_.empty()) {
    after_contents_.emplace_back([this, &run, body] { register_job(run, body); });
    return;
  }
  const auto done = [this, &run](const Operator::Answer& answer) {
    if (answer.status == 0) return tell(fmt::format("no server responded to the request to run {}", run.file));
    if (answer.status != 200) return refuse(run, answer.body);
    submitted_.at(run.file).clear();
  };
  const auto failed = [this, &run](const Operator::Answer& answer) {
    std::string& why = submitted_.at(run.file);
    if (!why.empty()) why = fmt::format("{} ({})", answer.body.substr(0, answer.body.find('\n')), answer.status);
  };
  operator_.request("PUT", "/v1/jobs", body, done, cluster_.region(run.region), failed);
}

void Director::act(const Doing&, const StopJob& stop) {
  operator_.request(
      "DELETE", fmt::format("/v1/job/{}{}", stop.id, stop.purge ? "?purge=true" : ""), "", [](const auto&) {},
      cluster_.region(stop.region));
}

void Director::act(const Doing& doing, const Drain& drain) {
  std::vector<NodeId> who = those_up(drain.who);
  std::erase_if(who, [&](NodeId node) {
    const core::agent::Agent* const agent = cluster_.agent(node);
    return agent == nullptr || agent->client() == nullptr;
  });
  if (who.empty()) return;
  tell(fmt::format("{} {} asked to drain", names(who), who.size() == 1 ? "is" : "are"));
  const json::object spec{{"Deadline", draw(rng_, drain.deadline).count()}};
  std::vector<std::string> ids;
  for (const NodeId node : who) {
    ids.push_back(cluster_.agent(node)->client()->node().id);
    drained_[ids.back()] = cluster_.region_of(node);
    ask_drain(ids.back(), json::serialize(json::object{{"DrainSpec", spec}}));
  }
  undo(doing, [this, ids = std::move(ids)] {
    for (const std::string& id : ids) end_drain(id);
  });
}

void Director::act(const Doing& doing, const RebalanceJobs& rebalance) {
  const bool is_for_all = rebalance.job == "all";
  tell(fmt::format("an operator rebalances {}", is_for_all ? "all jobs" : rebalance.job));
  const std::string path = "/v1/operator/rebalance";
  json::object body;
  if (!is_for_all) body["Jobs"].emplace_array().emplace_back(rebalance.job);
  operator_.request(
      "PUT", path + (is_for_all ? "?namespace=*" : ""), json::serialize(body), [](const auto&) {}, cluster_.region(""));
  undo(doing, [this, path] { operator_.request("DELETE", path, "", [](const auto&) {}, cluster_.region("")); });
}

void Director::end_drain(const std::string& node_id) {
  ask_drain(node_id, json::serialize(json::object{{"DrainSpec", nullptr}, {"MarkEligible", true}}));
}

void Director::ask_drain(const std::string& node_id, const std::string& body) {
  operator_.request("PUT", fmt::format("/v1/node/{}/drain", node_id), body, [](const auto&) {}, drained_.at(node_id));
}

}  // namespace simulator
