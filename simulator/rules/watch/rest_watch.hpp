// Connects REST (rules/rest) to one region of a simulated cluster.
#pragma once

#include <cstddef>
#include <memory>

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

std::unique_ptr<Rule> make_rest(std::size_t region);

}  // namespace simulator::checkers
