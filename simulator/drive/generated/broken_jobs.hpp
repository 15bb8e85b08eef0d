// The feature `broken_jobs`: jobs with exactly one known defect, or with none. Each job's metadata says what the
// servers' diagnosis must find, and the rule DIAGNOSIS (rules/cluster/diagnosis.hpp) reads it there.
//
// No other step changes these jobs, but the nodes that they run on fail like all others.
#pragma once

#include <string_view>

#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

/// No registry has an image whose name contains this.
inline constexpr std::string_view missing_image = "no-such-image";

/// Runs a broken job, updates a sound one to a broken version, or dispatches or purges a parameterized one.
Drawn break_job(Scene& scene);

}  // namespace simulator::generated
