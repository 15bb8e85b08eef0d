#include "core/wire/rpc/volume_call.hpp"

#include <gtest/gtest.h>

namespace {

TEST(VolumeCall, IsTakenOnlyFromWhoKnowsTheSecretOfTheNode) {
  using core::wire::rpc::unwrap;
  const core::model::Node node{.id = "n1", .secret_id = "right"};
  std::string body = core::wire::rpc::wrap({.alloc_id = "a1"}, node).body;
  EXPECT_EQ(unwrap(body, node).value().alloc_id, "a1");
  EXPECT_FALSE(unwrap(body, {.id = "n1", .secret_id = "other"}));
  EXPECT_FALSE(unwrap("", node));
  body.back() = '2';
  EXPECT_FALSE(unwrap(body, node));
}

}  // namespace
