// An announced problem as the event stream and the `json` format show it.
#pragma once

#include <boost/json/object.hpp>

#include "core/model/announced_problem.hpp"

namespace core::webhook {

boost::json::object announcement_json(const model::AnnouncedProblem& problem);

}  // namespace core::webhook
