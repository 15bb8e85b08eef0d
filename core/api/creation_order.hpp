// Finds the rows of a page in creation order without visiting all rows. Internal to this folder.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/api/call.hpp"
#include "core/base/function_ref.hpp"
#include "core/state/shortlists.hpp"

namespace core::api {

/// Whether the request asks for a page of limited size in creation order.
bool wants_page_by_creation(const Call& call);

/// Offers all rows of one job to the page, and returns their number. The state may be gone soon after the call, so pass
/// each row that may be cold with its owner.
using OfferJobRows =
    base::FunctionRef<std::int64_t(const state::State&, std::string_view namespace_, std::string_view job_id)>;
/// Calls `offer` once for each job that may have a row on the page. `created` is the table's index in Shortlists.
void offer_jobs_by_creation(const Call& call, const state::Shortlists::Counts& created, Page& page, OfferJobRows offer);

}  // namespace core::api
