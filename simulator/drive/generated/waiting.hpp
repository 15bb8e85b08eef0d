// The feature `waiting`: a few fixed jobs that wait for each other, and what operators do while they wait.
//
// A run uses one or more of three themes: the releases of a service and its migration, a periodic job that follows
// another, and children in a line. Ordinary steps act on the same jobs.
#pragma once

#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

/// Returns nullopt if an ordinary step should be taken, and may choose the job of that step.
Drawn keep_waiting(Scene& scene);

}  // namespace simulator::generated
