#include <gtest/gtest.h>

#include "core/server/leader/leadership.hpp"

namespace core::server::duty_hooks_test {

using wire::rpc::NodeLeave;

struct Misspelt : Duty {
  using Hooks = parts::Hooks<NodeLeave>;
  void serves(Now, const Caller&, const NodeLeave&, Effects&);
};
struct WronglyTyped : Duty {
  using Hooks = parts::Hooks<NodeLeave>;
  void serve(Now, const Caller&, NodeLeave&, Effects&);
};
struct Unlisted : Duty {
  void serve(Now, const Caller&, const NodeLeave&, Effects&);
};

TEST(DutyHooks, ADutyServesExactlyTheRequestsThatItLists) {
  EXPECT_TRUE((ValidServeHook<Nodes, NodeLeave> && ValidServeHook<Drains, NodeLeave>));
  EXPECT_FALSE((ValidServeHook<Misspelt, NodeLeave>));
  EXPECT_FALSE((ValidServeHook<WronglyTyped, NodeLeave>));
  EXPECT_FALSE((ValidServeHook<Unlisted, NodeLeave>));
}

}  // namespace core::server::duty_hooks_test
