// How an evaluation tells that the leader's own checks have refused its plan.
#pragma once

#include "core/base/phrase.hpp"

namespace core::model {

/// The evaluation's status description. The gap is the check that has failed.
inline constexpr base::Phrase broken_plan{"internal error: {}"};

}  // namespace core::model
