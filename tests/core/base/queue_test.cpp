// Compares Queue with std::deque.
#include "core/base/queue.hpp"

#include <deque>
#include <vector>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace core::base {
namespace {

RC_GTEST_PROP(Queue, AgreesWithADeque, (const std::vector<bool>& pushes)) {
  Queue<int> queue;
  std::deque<int> model;
  int next = 0;
  for (const bool is_push : pushes) {
    if (is_push || model.empty()) {
      model.push_back(++next);
      queue.push(int{next});
    } else {
      RC_ASSERT(queue.take() == model.front());
      model.pop_front();
    }
    RC_ASSERT(queue.empty() == model.empty());
  }
}

TEST(Queue, GivesTheRoomOfABurstBack) {
  Queue<int> queue;
  queue.back_end().resize(10'000);
  while (!queue.empty()) queue.take();
  EXPECT_EQ(queue.back_end().capacity(), 0U);
}

}  // namespace
}  // namespace core::base
