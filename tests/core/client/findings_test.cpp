// A task's findings (core/model/task_findings.hpp) outlast its other events.
#include <gtest/gtest.h>

#include "core/client/task/task_event.hpp"
#include "core/model/task_findings.hpp"

namespace core::client {
namespace {

model::TaskEvent closed_port(const char* port) {
  return task_event::driver_message("", {{model::event_detail::closed_port, port}});
}

void restart_often(model::TaskState& state) {
  for (std::size_t i = 0; i < 2 * task_event::kept; ++i) task_event::append(state, task_event::started());
}

TEST(TaskFindings, AFindingIsKeptUntilItIsWithdrawn) {
  model::TaskState state;
  EXPECT_TRUE(task_event::is_known_finding(state, closed_port("")));
  task_event::append(state, closed_port("80"));
  task_event::append(state, closed_port("81"));
  restart_often(state);
  EXPECT_EQ(state.events.size(), task_event::kept);
  EXPECT_EQ(state.events[1].type, "Started");
  EXPECT_TRUE(task_event::is_known_finding(state, closed_port("81")));
  EXPECT_FALSE(task_event::is_known_finding(state, closed_port("80")));
  EXPECT_FALSE(task_event::is_known_finding(state, closed_port("")));

  task_event::append(state, closed_port(""));
  EXPECT_TRUE(model::open_findings(state).empty());
  restart_often(state);
  EXPECT_EQ(state.events[0].type, "Started");
}

}  // namespace
}  // namespace core::client
