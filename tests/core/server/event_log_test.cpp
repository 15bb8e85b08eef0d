#include "core/server/requests/event_log.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

#include "tests/core/scheduler/world.hpp"

namespace tests {
namespace {

TEST(EventLogSize, OldCommandsLoseTheirRowsWhenTheNewOnesHaveTooMany) {
  World world;
  world.add_nodes(1);
  world.run(make_job("job", 1));
  const state::Touched row{state::Table::allocs, world.live("job").at(0)->id};
  core::server::EventLog log;
  const auto sizes_after = [&](std::size_t rows) {
    state::Applied result;
    result.touched.assign(rows, row);
    log.applied(++world.index, state::UpdateAllocsFromClient{}, result, world.state);
    std::vector<std::size_t> sizes;
    for (const core::server::Changes& changes : log.changes()) sizes.push_back(changes.rows.size());
    return sizes;
  };
  using Sizes = std::vector<std::size_t>;
  EXPECT_EQ(sizes_after(1), Sizes{1});
  EXPECT_EQ(sizes_after(32'767), (Sizes{1, 32'767}));
  EXPECT_EQ(sizes_after(1), (Sizes{0, 32'767, 1}));
  EXPECT_EQ(sizes_after(40'000), (Sizes{0, 0, 0, 40'000})) << "the newest command is always whole";
}

}  // namespace
}  // namespace tests
