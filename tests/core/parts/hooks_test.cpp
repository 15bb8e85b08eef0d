#include "core/parts/hooks.hpp"

#include <gtest/gtest.h>

#include <type_traits>

namespace core::parts::hooks_test {

struct Turn {};
struct Event {};
using Out = std::vector<base::Metric>;

template <class Members>
struct Listed : Members {
  using Hooks = parts::Hooks<Event, Timer, Work, Settle, Metrics>;
};
template <class Members>
struct Unlisted : Members {
  using Hooks = parts::Hooks<>;
};

template <class Part>
constexpr int valid_hooks = ValidHook<Part, Turn, Event> + ValidHook<Part, Turn, Timer> + ValidHook<Part, Turn, Work> +
                            ValidHook<Part, Turn, Settle> + ValidHook<Part, Turn, Metrics>;

struct Plain {};
struct Correct {
  void on(Turn&, const Event&);
  void wake(Turn&);
  Instant deadline() const;
  bool work(Turn&);
  bool settle(Turn&);
  void add_metrics(Now, Out&) const;
};

TEST(Hooks, AreOptionalButMustBeListed) {
  EXPECT_EQ(valid_hooks<Unlisted<Plain>>, 5);
  EXPECT_EQ(valid_hooks<Listed<Correct>>, 5);
  EXPECT_EQ(valid_hooks<Unlisted<Correct>>, 0);
}

struct Misspelt {
  void om(Turn&, const Event&);
  void awake(Turn&);
  Instant deadline() const;
  bool works(Turn&);
  bool setle(Turn&);
  void add_metric(Now, Out&) const;
};
struct MisspeltDeadline {
  void wake(Turn&);
  Instant dead_line() const;
};
class Private : Correct {};

TEST(Hooks, AMisspeltOrPrivateHookIsInvalid) {
  EXPECT_EQ(valid_hooks<Listed<Misspelt>>, 0);
  EXPECT_EQ(valid_hooks<Listed<MisspeltDeadline>>, 0);
  EXPECT_EQ(valid_hooks<Listed<Private>>, 0);
}

struct WrongTypes {
  void on(Turn&, Event&);
  void wake(Turn&);
  Instant deadline();
  void work(Turn&);
  int settle(Turn&);
  void add_metrics(Now, Out) const;
};
struct MissingParameters {
  void on(const Event&);
  void wake();
  Instant deadline() const;
  bool work();
  bool settle();
  void add_metrics(Out&) const;
};

TEST(Hooks, AWronglyTypedHookIsInvalid) {
  EXPECT_EQ(valid_hooks<Listed<WrongTypes>>, 0);
  EXPECT_EQ(valid_hooks<Unlisted<WrongTypes>>, 0);
  EXPECT_EQ(valid_hooks<Listed<MissingParameters>>, 0);
  EXPECT_EQ(valid_hooks<Unlisted<MissingParameters>>, 0);
}

template <class Hook>
struct OnlyTimers : std::is_same<Hook, Timer> {};

TEST(Hooks, AHookThatTheOwnerNeverCallsIsInvalid) {
  EXPECT_TRUE((FitsOwner<Listed<Correct>, Turn, Timer, OnlyTimers>));
  EXPECT_FALSE((FitsOwner<Listed<Correct>, Turn, Work, OnlyTimers>));
  EXPECT_FALSE((FitsOwner<Listed<Correct>, Turn, Event, OnlyTimers>));
}

}  // namespace core::parts::hooks_test
