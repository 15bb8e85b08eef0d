// Declares the scenario keys of visitors.
#pragma once

#include "simulator/scenario/describe.hpp"
#include "simulator/scenario/visitors.hpp"

namespace simulator {

void describe(Keys<VisitorPlan>& keys);
void describe(Keys<VisitorExpected>& keys);

}  // namespace simulator
