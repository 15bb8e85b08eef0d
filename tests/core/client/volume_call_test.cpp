#include "core/wire/rpc/volume_call.hpp"

#include <gtest/gtest.h>

namespace {

TEST(VolumeCall, IsTakenOnlyFromWhoKnowsTheSecretOfTheNode) {
  using core::wire::rpc::unwrap;
  core::model::Node node;
  node.id = "n1";
  node.secret_id = "right";
  std::string body = core::wire::rpc::wrap({.alloc_id = "a1"}, node).body;
  EXPECT_EQ(unwrap(body, node).value().alloc_id, "a1");
  core::model::Node other = node;
  other.secret_id = "other";
  EXPECT_FALSE(unwrap(body, other));
  EXPECT_FALSE(unwrap("", node));
  body.back() = '2';
  EXPECT_FALSE(unwrap(body, node));
}

}  // namespace
