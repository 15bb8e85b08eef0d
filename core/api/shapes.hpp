// How the API shows the model's values: their JSON, with the fields that Nomad has beside ours, and the stubs
// of lists (http-api.md §11). Answers and filters go by the shapes; the trees are for what embeds a value in another.
#pragma once

#include <string_view>

#include <boost/json/value.hpp>

#include "core/describe/json_shape.hpp"
#include "core/model/evaluation.hpp"
#include "core/model/node.hpp"

namespace core::api {

const describe::JsonShape& job_shape();
const describe::JsonShape& summary_shape();
/// Of a job. Its summary is looked up in the state that is the context; without one it is null.
const describe::JsonShape& job_stub_shape(bool with_meta);

/// Without its secret.
const describe::JsonShape& node_shape();
const describe::JsonShape& node_stub_shape(bool with_resources, bool with_os);

const describe::JsonShape& alloc_shape();
const describe::JsonShape& alloc_stub_shape(bool with_resources, bool with_task_states);

const describe::JsonShape& eval_shape();
const describe::JsonShape& eval_stub_shape();
const describe::JsonShape& deployment_shape();

inline boost::json::value job_json(const model::Job& job) { return describe::to_tree({&job_shape(), &job}); }
inline boost::json::value node_json(const model::Node& node) { return describe::to_tree({&node_shape(), &node}); }
inline boost::json::value eval_json(const model::Evaluation& eval) { return describe::to_tree({&eval_shape(), &eval}); }
inline boost::json::value alloc_json(const model::Allocation& alloc) {
  return describe::to_tree({&alloc_shape(), &alloc});
}
inline boost::json::value alloc_stub(const model::Allocation& alloc, bool with_resources, bool with_task_states) {
  return describe::to_tree({&alloc_stub_shape(with_resources, with_task_states), &alloc});
}

/// An entry of the catalogue of services.
boost::json::value service_json(const model::Allocation& alloc, const model::ServiceInstance& instance,
                                std::string_view datacenter);

}  // namespace core::api
