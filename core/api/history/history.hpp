// The routes for the history of changes and the results of runs (docs/operating/history.md).
#pragma once

#include <vector>

#include "core/api/call.hpp"

namespace core::api {

/// Returns up to `limit` changes of jobs and nodes that the caller may see, newest first. They are valid as long as the
/// call's state.
std::vector<const model::HistoryEntry*> latest_changes(const Call& call, std::size_t limit,
                                                       base::FunctionRef<bool(const model::HistoryEntry&)> is_wanted);
std::string change_text(const model::HistoryEntry& entry);
boost::json::object change_json(const model::HistoryEntry& entry);
boost::json::value author_json(const model::HistoryEntry& entry);

Outcome history_list(Call& call);
Outcome history_start(Call& call);
Outcome job_runs(Call& call);

}  // namespace core::api
