// Tests the warnings for configuration keys that have no effect.
#include <gtest/gtest.h>

#include "agent/config/agent_flags.hpp"
#include "agent/config/core_config.hpp"
#include "agent/config/validate.hpp"
#include "agent/config/value_forms.hpp"
#include "core/base/discovery_query.hpp"

namespace agent::config {
namespace {

using Warnings = std::vector<std::string>;

Warnings warnings_of(const std::string& text) {
  FileNotes notes;
  const auto fragment = parse_config("a.hcl", text, notes);
  EXPECT_TRUE(fragment) << fragment.error().text();
  return notes.warnings;
}

TEST(IdleKeys, AreWarnedOfInTheOrderOfTheFile) {
  EXPECT_EQ(warnings_of("rpc { accept_backlog = 1 }\nserver {\n  license_path = \"x\"\n}"),
            (Warnings{"WARNING: a.hcl:1:1: rpc has no effect: this agent uses its own RPC protocol",
                      "WARNING: a.hcl:3:3: server.license_path has no effect: it is a Nomad Enterprise setting"}));
}

TEST(IdleKeys, AreNotWarnedOfWhereTheyAskForWhatIsDone) {
  EXPECT_EQ(warnings_of("disable_update_check = true client { no_host_uuid = \"true\" meta { ui = 1 } }"), Warnings{});
  EXPECT_EQ(warnings_of("client { no_host_uuid = false }").size(), 1U);
}

TEST(IdleKeys, MisspeltOnesGetASuggestion) {
  EXPECT_EQ(
      warnings_of("consul { adress = \"x\" }"),
      Warnings{"WARNING: a.hcl:1:10: consul.adress has no effect: there is no such key; did you mean \"address\"?"});
}

TEST(IdleKeys, FlagsAreWarnedOfToo) {
  const auto setup = load_agent(*parse_agent_flags(Warnings{"-dev", "-log-include-location"}));
  ASSERT_EQ(setup->warnings.size(), 1U);
  EXPECT_TRUE(setup->warnings[0].contains("log_include_location has no effect"));
}

TEST(ConfigProblems, NameThePlaceOfTheirKey) {
  FileNotes notes;
  const auto config = apply(dev_config(), *parse_config("a.hcl", "server {\n  raft_multiplier = 11\n}", notes));
  EXPECT_EQ(with_places(validate(*config), notes.places).errors,
            Warnings{"a.hcl:2:3: raft_multiplier must be between 1 and 10"});
}

TEST(DiscoveryQueries, AreNeverTakenForHostNames) {
  AgentConfig config = dev_config();
  config.client.servers = {"provider=aws secret_access_key=hidden", "10.0.0.1"};
  ASSERT_EQ(validate(config).warnings.size(), 1U);
  EXPECT_FALSE(validate(config).warnings[0].contains("hidden"));
  EXPECT_EQ(core_config(config, {}, "/alloc").client_servers, Warnings{"10.0.0.1"});
}

TEST(DiscoveryQueries, ArePairsWithQuotes) {
  using core::base::DiscoveryQuery;
  const auto query = DiscoveryQuery::parse(" a = \"x \\\" y\"\n provider=aws key=YQ== ");
  ASSERT_TRUE(query) << query.error();
  EXPECT_EQ(query->provider, "aws");
  EXPECT_EQ(query->get("a"), "x \" y");
  EXPECT_EQ(query->get("key"), "YQ==");
  for (const char* const text :
       {"provider=", "provider=a hidden", "provider=a b=\"hidden", "provider=a b=1 b=hidden", "exec= "}) {
    const auto refused = DiscoveryQuery::parse(text);
    ASSERT_FALSE(refused) << text;
    EXPECT_FALSE(refused.error().contains("hidden"));
  }
}

TEST(CoreLists, AreReadAsLinuxWritesThem) {
  EXPECT_EQ(parse_cores("8, 0-2,1"), (std::vector<std::uint16_t>{0, 1, 2, 8}));
  for (const char* const text : {"2-1", "a", "1-", "-1", "70000"}) EXPECT_FALSE(parse_cores(text)) << text;
}

}  // namespace
}  // namespace agent::config
