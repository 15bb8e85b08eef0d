// The servers' one definition of "serving": the main tasks run, the node is reachable, and the checks pass.
// An allocation is judged by all checks without `on_update = "ignore"`, and a service by all of its own.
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

/// Whether the check has `on_update = "ignore"`.
bool is_ignored(const Allocation& alloc, const UnhealthyCheck& check);
/// Whether a check fails or is pending that is neither ignored nor flapping.
bool fails_steadily(const Allocation& alloc);

/// Whether discovery names an instance of a service, if its node is reachable.
enum class Listing { listed, last_resort, unlisted };
Listing listing_of(const Allocation& alloc, const ServiceInstance& instance);
/// Like listing_of(), but by the client's last report alone, whatever the servers have made of the allocation since.
Listing reported_listing_of(const Allocation& alloc, const ServiceInstance& instance);
/// Whether the instance's service has `only_serving`.
bool is_only_serving(const Allocation& alloc, const ServiceInstance& instance);

/// Names a check for people. One without a name of its own has a name that only repeats its service.
std::string check_words(const std::string& check, const std::string& service);

inline bool is_lost_or_unknown(const Allocation& alloc) {
  return alloc.client_status == ClientStatus::lost || alloc.client_status == ClientStatus::unknown;
}

}  // namespace core::model
