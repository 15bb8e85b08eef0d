// Tests that the flags of `nomad agent` change the configuration.
#include "agent/config/agent_flags.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "core/describe/compare.hpp"

namespace agent::config {
namespace {

/// Returns the configuration that these arguments produce, or nullopt if they are rejected.
std::optional<AgentConfig> config_with(const std::vector<std::string>& arguments) {
  const auto flags = parse_agent_flags(arguments);
  if (!flags) return std::nullopt;
  const auto setup = load_agent(*flags);
  return setup ? std::optional(setup->config) : std::nullopt;
}

TEST(AgentFlags, EachOneChangesTheConfiguration) {
  // These flags select files and recordings, and do not change a setting.
  const std::set<std::string> others{"config", "record", "record-size", "record-minutes"};
  const AgentConfig without = config_with({}).value();
  AgentFlags unused;
  for (const std::string& name : agent_flags(unused).names()) {
    if (others.contains(name)) continue;
    bool changes = false;
    for (const char* const value : {"true", "false", "7", "7s", "key=value"})
      if (const auto with = config_with({"-" + name + "=" + value})) changes |= !core::describe::equal(*with, without);
    EXPECT_TRUE(changes) << "-" << name << " has no effect";
  }
}

TEST(AgentFlags, EnableAcls) {
  const AgentConfig config = config_with({"-acl-enabled", "-acl-replication-token", "secret"}).value();
  EXPECT_TRUE(config.acl.enabled);
  EXPECT_EQ(config.acl.replication_token, "secret");
}

}  // namespace
}  // namespace agent::config
