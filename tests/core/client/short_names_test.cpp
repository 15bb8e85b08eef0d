// The names and the addresses of services. tests/e2e/networking/private_services_test.py tries the rules in the kernel.
#include "core/client/dns/short_names.hpp"

#include <gtest/gtest.h>

#include "core/client/dns/answers.hpp"

namespace core::client {
namespace {

DnsName short_name_in(std::vector<std::string> labels, const std::string& job = "shop") {
  return queried_dns_name({.labels = std::move(labels)}, {}, "own", {.job = job});
}

// Running programs keep these addresses across an upgrade of the agent.
TEST(ShortNames, AnAddressNeverChanges) { EXPECT_EQ(address_of_service({"default", "db"}).ip_text(), "249.80.15.48"); }

TEST(ShortNames, TakeNoNameAway) {
  EXPECT_TRUE(short_name_in({"db", "VIRTUAL", "nomad"}).is_short);
  EXPECT_EQ(short_name_in({"db", "virtual", "other", "nomad"}).namespace_, "other");
  EXPECT_EQ(short_name_in({"my_db", "virtual", "nomad"}).service, "my-db");
  EXPECT_TRUE(short_name_in({"db"}).is_bare);
  EXPECT_EQ(short_name_in({"my_db"}).service, "my-db");
  EXPECT_EQ(short_name_in({"db", "service", "virtual", "nomad"}).namespace_, "virtual");
  EXPECT_EQ(short_name_in({"blue", "virtual", "service", "nomad"}).service, "virtual");
  EXPECT_EQ(short_name_in({"example", "com", "virtual", "nomad"}).kind, DnsName::Kind::missing);
  EXPECT_EQ(short_name_in({"db"}, "").kind, DnsName::Kind::outside);
  EXPECT_EQ(short_name_in({"db", "virtual", "nomad"}, "").kind, DnsName::Kind::missing);
}

TEST(ShortNames, NoLabelReachesAScript) {
  EXPECT_EQ(short_name_in({"db\nflush ruleset"}).kind, DnsName::Kind::outside);
  EXPECT_FALSE(short_name_in({"db;", "virtual", "nomad"}).is_short);
  EXPECT_FALSE(short_name_in({"db", "virtual", "a b", "nomad"}).is_short);
  // A task with NET_ADMIN can name its own chains.
  EXPECT_EQ(services_with_rules("chain service/a/b {\nchain service/a/b;c {\nchain udp-service/a/b {"),
            (std::vector<ShortName>{{"a", "b"}}));
}

TEST(ShortNames, ACallerWithoutRulesIsNotSentToAnotherServicesPort) {
  const DnsInstance dynamic{.address = dns_address("10.0.0.1", 20'000), .usual_ports = {5432}};
  const DnsInstance fixed{.address = dns_address("10.0.0.2", 5432), .usual_ports = {5432}};
  EXPECT_EQ(direct_instances({&dynamic, &fixed}), std::vector{&fixed});
}

}  // namespace
}  // namespace core::client
