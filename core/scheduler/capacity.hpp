// Whether allocations fit a node: the rule of the plan applier.
//
// An allocation that was told to stop is "stopping" until its client reports its end, or it is lost. It holds its
// processor time, memory, disk, ports, cores and devices until then. Only the plan that stops it may give them to
// another allocation, which then waits on the client.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "core/model/allocation.hpp"
#include "core/model/capacity.hpp"

namespace core::scheduler {

using model::Capacity;
using model::capacity_of;
using model::exhausted_dimension;
using model::used_by;

inline bool is_stopping(const model::Allocation& alloc) { return alloc.server_terminal() && !alloc.client_terminal(); }

/// Tells what is exhausted if those of `allocs` that are to run were all on the node: "cpu", "cores", "memory", "disk",
/// "max allocation exceeded", "reserved port collision ..." or "device oversubscribed". Empty: they fit.
std::optional<std::string> fits(const model::Node& node, std::span<const model::Allocation* const> allocs);

/// The same for `added`, beside all of `others` that have not ended. Two of `others` may share a port, core or device:
/// one is stopping, and the other waits for it.
std::optional<std::string> fits_beside(const model::Node& node, std::span<const model::Allocation* const> added,
                                       std::span<const model::Allocation* const> others);

}  // namespace core::scheduler
