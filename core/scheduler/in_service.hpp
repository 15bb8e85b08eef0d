// What a deployment needs of an allocation (core/model/running.hpp lists the words). A job can ask that its updates
// ignore some or all of its checks.
#pragma once

#include "core/model/allocation.hpp"

namespace core::scheduler {

/// Whether a check does not pass, unless it flaps, or `update.health_check` or its `on_update` ignores it.
bool fails_update_checks(const model::Allocation& alloc);
/// Whether the allocation serves, apart from ignored checks, and is not about to restart. Its node is not considered.
bool is_available(const model::Allocation& alloc);

/// For programs of earlier releases. Use is_available().
bool is_in_service(const model::Allocation& alloc);

}  // namespace core::scheduler
