// Tests a reconciler's `decide` with a table: each row changes the same starting state, and names what a new leader
// then decides.
#pragma once

#include <functional>
#include <initializer_list>
#include <string>

#include <gtest/gtest.h>

#include "core/server/leader/reconciler.hpp"
#include "tests/core/server/duty_bench.hpp"

namespace tests {

/// A few words for each command, call and computation.
std::string words_of(const core::server::Decision& decision);

struct DecisionRow {
  const char* state;
  std::function<void()> change;  // may be empty
  const char* decision;          // words_of() each key that acts, with "; " between them
};

template <class Duty>
void expect_decisions(World& world, std::initializer_list<DecisionRow> rows,
                      const std::function<void(DutyBench<Duty>&)>& configure = {}) {
  const World start = world;
  for (const DecisionRow& row : rows) {
    SCOPED_TRACE(row.state);
    if (row.change) row.change();
    DutyBench<Duty> fresh;
    fresh.world = world;
    if (configure) configure(fresh);
    std::string words;
    for (const auto& [key, decision] : fresh.duty.undecided(fresh.now()))
      words += (words.empty() ? "" : "; ") + words_of(decision);
    EXPECT_EQ(words, row.decision);
    world = start;
  }
}

}  // namespace tests
