#include "core/api/allocs/alloc_health.hpp"

#include <algorithm>

#include "core/api/shape_builder.hpp"
#include "core/api/shapes.hpp"
#include "core/describe/json.hpp"
#include "core/model/serving.hpp"

namespace core::api {
namespace {

const void* serving_member(const void* row, describe::JsonScratch& scratch) {
  const auto& alloc = *static_cast<const model::Allocation*>(row);
  const auto node = static_cast<const state::State*>(scratch.context)->node(alloc.node_id);
  return scratch.hold(describe::to_json(model::serving_of(alloc, node.get())));
}

describe::JsonShape make_alloc_with_health() {
  describe::JsonShape shape = alloc_shape();
  shape.remove("UnhealthyChecks");
  return with_health(std::move(shape));
}

describe::JsonShape make_stub_with_health(bool with_resources, bool with_task_states) {
  return with_health(alloc_stub_shape(with_resources, with_task_states));
}

}  // namespace

describe::JsonShape with_health(describe::JsonShape shape) {
  describe::JsonShape alloc = plain_shape<model::Allocation>();
  shape.add(describe::computed("Serving", describe::tree_shape(), serving_member));
  pick_members(shape, alloc, {"UnhealthyChecks"});
  return shape;
}

const describe::JsonShape& AllocHealth::whole() const {
  return is_wanted_ ? made_once<make_alloc_with_health>() : alloc_shape();
}

const describe::JsonShape& AllocHealth::stub(bool with_resources, bool with_task_states) const {
  return is_wanted_ ? made_once_for<make_stub_with_health>(with_resources, with_task_states)
                    : alloc_stub_shape(with_resources, with_task_states);
}

std::uint64_t AllocHealth::index(std::uint64_t usual) const {
  return is_wanted_ ? std::max(usual, call_.state().table_index(state::Table::nodes)) : usual;
}

std::vector<state::Touched> AllocHealth::watched(std::vector<state::Touched> usual) const {
  if (is_wanted_) usual.push_back(everything(state::Table::nodes));
  return usual;
}

}  // namespace core::api
