#include "core/parts/hooks.hpp"

#include <gtest/gtest.h>

namespace core::parts::hooks_test {

struct Turn {};
struct Event {};

struct Plain {};
struct Correct {
  void on(Turn&, const Event&);
  void wake(Turn&);
  Instant deadline() const;
};

TEST(Hooks, AreOptional) {
  EXPECT_TRUE((ValidTimerHooks<Plain, Turn> && ValidEventHook<Plain, Turn, Event>));
  EXPECT_TRUE((ValidTimerHooks<Correct, Turn> && ValidEventHook<Correct, Turn, Event>));
}

struct MisspeltWake {
  void awake(Turn&);
  Instant deadline() const;
};
struct MisspeltDeadline {
  void wake(Turn&);
  Instant dead_line() const;
};
class Private {
  void wake(Turn&);
  Instant deadline() const;
};

TEST(Hooks, AMisspeltOrPrivateTimerHookIsInvalid) {
  EXPECT_FALSE((ValidTimerHooks<MisspeltWake, Turn>));
  EXPECT_FALSE((ValidTimerHooks<MisspeltDeadline, Turn>));
  EXPECT_FALSE((ValidTimerHooks<Private, Turn>));
}

struct WithoutConst {
  void on(Turn&, Event&);
  void wake(Turn&);
  Instant deadline();
};
struct WithoutTurn {
  void on(const Event&);
  void wake();
  Instant deadline() const;
};

TEST(Hooks, AWronglyTypedHookIsInvalid) {
  EXPECT_FALSE((ValidTimerHooks<WithoutConst, Turn>));
  EXPECT_FALSE((ValidTimerHooks<WithoutTurn, Turn>));
  EXPECT_FALSE((ValidEventHook<WithoutConst, Turn, Event>));
  EXPECT_FALSE((ValidEventHook<WithoutTurn, Turn, Event>));
}

}  // namespace core::parts::hooks_test
