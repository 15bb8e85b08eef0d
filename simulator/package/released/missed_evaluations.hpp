// The released header core/server/leader/scheduling/missed_evaluations.hpp.
#pragma once

#include "core/server/leader/scheduling/owed_evaluations.hpp"

namespace core::server {
using MissedEvaluations = OwedEvaluations;
}  // namespace core::server
