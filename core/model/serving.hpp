// The servers' one definition of "serving": the main tasks run, the node is reachable, and the checks pass.
#pragma once

#include "core/model/allocation.hpp"
#include "core/model/node.hpp"

namespace core::model {

/// Whether an allocation serves, or else the first reason why it does not.
enum class Serving { serving, stopped, node_unreachable, tasks_not_running, checks_pending, checks_failing };
BOOST_DESCRIBE_ENUM(Serving, serving, stopped, node_unreachable, tasks_not_running, checks_pending, checks_failing)

/// `node` is the allocation's node, or null if the node no longer exists.
Serving serving_of(const Allocation& alloc, const Node* node);
/// Like serving_of(), but assumes that the node is reachable.
Serving serving_if_reachable(const Allocation& alloc);
bool is_reachable(const Node* node);

inline bool is_serving(const Allocation& alloc, const Node* node) {
  return serving_of(alloc, node) == Serving::serving;
}

}  // namespace core::model
