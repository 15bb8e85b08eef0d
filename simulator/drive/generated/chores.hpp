// The feature `chores`: an operator's less common requests, and job files in less common forms.
#pragma once

#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

/// Returns a chore for some steps.
Drawn do_chore(Scene& scene);

}  // namespace simulator::generated
