// Finds the rows of a sorted page without visiting all rows. Internal to this folder.
//
// This works if `sort` begins with the create index, and `filter` and `sort_first` read only a row's status, as in the
// web UI's lists. Rows of one state::status_class() are then in creation order, so only the first few of each class can
// be on the page. Those are offered to it, and the others are only counted.
#pragma once

#include <cstdint>
#include <string>
#include "core/api/call.hpp"
#include "core/base/function_ref.hpp"
#include "core/state/shortlists.hpp"

namespace core::api {

/// These complete the page. They return false, and offer nothing, if the request needs a scan.
bool offer_allocs_by_status(const Call& call, Page& page, Page::Shapes shapes);
bool offer_evals_by_status(const Call& call, Page& page, Page::Shapes shapes);

/// Visits the entries whose keys begin with `prefix` and a sortable() index of at most `last`, from the highest down.
/// `newest` is the state's index.
void each_creation_back(const state::Shortlists::Counts& created, const std::string& prefix, std::uint64_t last,
                        std::uint64_t newest, base::FunctionRef<bool(const state::Shortlists::Counts::Entry*)> visit);

}  // namespace core::api
