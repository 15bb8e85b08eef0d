// What a client needs to know of a service to route its short name (core/client/dns/short_names.hpp).
#pragma once

#include <string>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/state/state.hpp"

namespace core::api {

/// Adds to the instance's row:
/// - "UsualPorts": the task's own port, and a static one of the host. A dynamic port without `to` has none.
/// - "Via", if the instance has registered an address that only its own machine knows: the "IP:PORT" at which the host
///   publishes it, or "" if it does not. On another machine, that address may be any other container's.
void add_short_name_facts(const model::Allocation& alloc, const model::ServiceInstance& instance,
                          boost::json::object& row);
/// The list for a service of which nothing serves. If it is registered, one row with the "Fallback" 3 says so.
boost::json::array without_serving_instance(const state::State& state, const std::string& namespace_,
                                            const std::string& name);

}  // namespace core::api
