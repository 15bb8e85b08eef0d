// What a client reports of one allocation.
#pragma once

#include "core/client/alloc/alloc_runner.hpp"

namespace core::client {

/// Returns the allocation's current status, without the fields that the servers already have.
model::Allocation report_of(const AllocRunner& runner);

/// Whether the servers' copy of the allocation has all that report_of() returns.
bool has_current_report(const model::Allocation& stored, const AllocRunner& runner);

}  // namespace core::client
