// What the functions that generate one kind of step have in common.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include <boost/json/serialize.hpp>

#include "simulator/drive/generated/job_files.hpp"
#include "simulator/drive/generated/steps.hpp"

namespace simulator::generated {

struct Scene {
  Dice& dice;
  const Mix& mix;
  const core::state::State& state;
  Desk& desk;
  const Nodes& nodes;                      // sorted by name
  std::string id;                          // ID of the step's job
  core::state::Ref<core::model::Job> job;  // null if the job is not registered
};
/// A generated step, or nullopt if the cluster has nothing that this kind of step could act on.
using Drawn = std::optional<Step>;

inline Step put(std::string text, std::string target, const boost::json::object& body = {}) {
  return {std::move(text), Requests{{"PUT", std::move(target), boost::json::serialize(body)}}};
}

/// Returns the body that registers the job with its source, in one of the less common forms (chores.cpp).
boost::json::object submission_of(boost::json::object job);

/// Registers the job. The servers overwrite its region with their own, so a copy in its metadata lets REGION compare
/// them.
inline Step submit(const Scene& scene, std::string text, boost::json::object job) {
  if (scene.mix.name_space != "default") job["Namespace"] = scene.mix.name_space;
  if (!scene.mix.region.empty()) {
    job["Region"] = scene.mix.region;
    if (!job.contains("Meta")) job["Meta"].emplace_object();
    job.at("Meta").as_object()["sim_region"] = scene.mix.region;
  }
  if (scene.mix.has("chores")) return put(std::move(text), "/v1/jobs", submission_of(std::move(job)));
  return put(std::move(text), "/v1/jobs", {{"Job", std::move(job)}});
}

}  // namespace simulator::generated
