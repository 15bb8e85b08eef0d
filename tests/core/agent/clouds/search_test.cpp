// Tests cloud auto-join with canned responses. tests/e2e/clusters/cloud_join_test.py covers each provider's full
// exchange.
#include "core/agent/discovery/clouds/search.hpp"

#include <gtest/gtest.h>

#include "core/agent/discovery/clouds/xml.hpp"

namespace core::agent::clouds {
namespace {

constexpr WallTime noon{1'795'694'400'123'456'789};  // 2026-11-26T12:00:00.123456789Z

class SearchTest : public testing::Test {
 protected:
  void begin(const std::string& query, const Environment& environment = {}) {
    action = search.emplace(query, environment).begin(noon);
  }
  const world::CallHttp& call() const { return std::get<world::CallHttp>(action); }
  /// Responds to the pending request and returns its method and URL.
  std::string answer(const std::string& body, std::uint16_t status = 200) {
    std::string asked = call().method + ' ' + call().url;
    EXPECT_GT(call().timeout, Duration{});
    action = search->on(noon, world::HttpAnswered{.status = status, .body = body});
    return asked;
  }
  std::string found() const {
    const auto& result = std::get<Search::Found>(action);
    std::string text = result.error;
    for (const Address& address : result.addresses) text += address.text() + ' ';
    return text;
  }
  static std::string instances(const std::string& address, const std::string& more = "") {
    return "<DescribeInstancesResponse><reservationSet><item><instancesSet><item><privateIpAddress>" + address +
           "</privateIpAddress></item></instancesSet></item></reservationSet>" + more + "</DescribeInstancesResponse>";
  }

  std::optional<Search> search;
  Search::Action action;
};

TEST_F(SearchTest, RefusesAnIncompleteQueryWithoutAskingAnybody) {
  for (const auto& [query, error] : std::map<std::string, std::string>{
           {"provider=aws", "discover-aws: tag_key and tag_value are required"},
           {"provider=azure", "discover-azure: subscription_id is required"},
           {"provider=digitalocean tag_name=a", "discover-digitalocean: tag_name and api_token are required"},
           {"provider=gce", "discover-gce: set either tag_value or both label_key and label_value"},
           {"provider=srv domain=a", "discover-srv: service and domain are required"}}) {
    begin(query);
    EXPECT_EQ(found(), error);
  }
}

TEST_F(SearchTest, AwsSignsEachPageWithTheKeysOfTheEnvironment) {
  begin("provider=aws tag_key=role tag_value=server region=eu-west-1",
        {{"AWS_ACCESS_KEY_ID", "KEY"}, {"AWS_SECRET_ACCESS_KEY", "secret"}});
  EXPECT_EQ(call().headers.at("x-amz-date").front(), "20261126T120000Z");
  // The expected signature comes from botocore.
  EXPECT_EQ(call().headers.at("Authorization").front(),
            "AWS4-HMAC-SHA256 Credential=KEY/20261126/eu-west-1/ec2/aws4_request, SignedHeaders=host;x-amz-date, "
            "Signature=93afa24f3e90e0651c9308d3b60c8aa9458ed5e1658c4e1575909c53fd827823");
  EXPECT_EQ(answer(instances("10.0.0.1", "<nextToken>a&amp;b</nextToken>")),
            "POST https://ec2.eu-west-1.amazonaws.com/");
  EXPECT_TRUE(call().body.contains("NextToken=a%26b"));
  answer(instances("10.0.0.2"));
  EXPECT_EQ(found(), "10.0.0.1:0 10.0.0.2:0 ");
}

TEST_F(SearchTest, AwsFallsBackToTheFirstVersionOfTheMetadataService) {
  begin("provider=aws tag_key=role", {{"AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://metadata.test/"}});
  EXPECT_EQ(answer("", 404), "PUT http://metadata.test/latest/api/token");
  EXPECT_TRUE(call().headers.empty());
  EXPECT_EQ(answer("cn-north-1"), "GET http://metadata.test/latest/meta-data/placement/region");
  answer("joiner\nother");
  EXPECT_EQ(answer(R"({"AccessKeyId":"K","SecretAccessKey":"S","Token":"T"})"),
            "GET http://metadata.test/latest/meta-data/iam/security-credentials/joiner");
  EXPECT_EQ(call().headers.at("x-amz-security-token").front(), "T");
  EXPECT_EQ(answer("<a>"), "POST https://ec2.cn-north-1.amazonaws.com.cn/");
  EXPECT_EQ(found(), "discover-aws: the response is not valid XML");
}

TEST_F(SearchTest, AzureSendsItsTokenToNoOtherHost) {
  begin("provider=azure tag_name=role tag_value=server",
        {{"ARM_SUBSCRIPTION_ID", "s"}, {"ARM_TENANT_ID", "t"}, {"AZURE_CLIENT_ID", "c"}, {"ARM_CLIENT_SECRET", "x"}});
  EXPECT_EQ(answer(R"({"access_token":"token"})"), "POST https://login.microsoftonline.com/t/oauth2/token");
  answer(R"({"nextLink":"https://elsewhere.test/list?skip=2"})");
  EXPECT_EQ(answer("{}"),
            "GET https://management.azure.com/subscriptions/s/providers/Microsoft.Network/networkInterfaces?skip=2");
  EXPECT_EQ(found(), "discover-azure: no servers were found");
}

TEST_F(SearchTest, GceReadsTheKeyFileAndSaysWhatIsWrongWithIt) {
  begin("provider=gce project_name=p tag_value=server", {{"GOOGLE_APPLICATION_CREDENTIALS", "/etc/key.json"}});
  EXPECT_EQ(std::get<world::ReadTaskFile>(action).path, "/etc/key.json");
  EXPECT_TRUE(std::get<world::ReadTaskFile>(action).on_host);
  action = search->on(noon, world::TaskFileRead{.bytes = "{"});
  EXPECT_EQ(found(), "discover-gce: /etc/key.json is not a service account key");
}

TEST_F(SearchTest, AnErrorShowsNoArgumentOfTheQuery) {
  begin("provider=digitalocean tag_name=hidden api_token=hidden");
  answer("no\nway\n", 401);
  EXPECT_EQ(found(), "discover-digitalocean: https://api.digitalocean.com/v2/droplets: status 401: no way");
}

TEST_F(SearchTest, GivesUpOnAListWithoutEnd) {
  begin("provider=digitalocean tag_name=a api_token=t");
  int pages = 0;
  for (; std::holds_alternative<world::CallHttp>(action); ++pages) answer(R"({"links":{"pages":{"next":"x"}}})");
  EXPECT_EQ(pages, 1000);
  EXPECT_EQ(found(), "discover-digitalocean: the instance list has too many pages");
}

TEST_F(SearchTest, OneBadWordOfAProgramHidesNoOther) {
  begin("exec=list  -a");
  EXPECT_EQ(std::get<world::RunProgram>(action).argv, (std::vector<std::string>{"list", "-a"}));
  action = search->on(noon, world::ProgramRan{.output = "404 gone.test \"third.test:7\"\r\n10.0.0.1"});
  EXPECT_EQ(std::get<world::ResolveName>(action).name, "gone.test");
  action = search->on(noon, world::NameResolved{.error = "no such host"});
  EXPECT_EQ(std::get<world::ResolveName>(action).name, "third.test");
  action = search->on(noon, world::NameResolved{.addresses = {*Address::parse("10.0.0.3", 0)}});
  EXPECT_EQ(found(), "10.0.0.3:7 10.0.0.1:0 ");
  begin("exec=list");
  action = search->on(noon, world::ProgramRan{.exit_code = 2, .output = "10.0.0.1", .errors = "why\n"});
  EXPECT_EQ(found(), "discover-exec: list exited with code 2: why");
}

TEST_F(SearchTest, SrvKeepsThePortsOfTheRecords) {
  begin("provider=srv service=rpc domain=nomad.test");
  EXPECT_EQ(std::get<world::ResolveName>(action).name, "_rpc._tcp.nomad.test");
  action = search->on(noon, world::NameResolved{.addresses = {*Address::parse("10.0.0.3:7", 0)}});
  EXPECT_EQ(found(), "10.0.0.3:7 ");
}

TEST(CloudXml, GivesTheTextsAtAPathOfAWellFormedDocument) {
  EXPECT_EQ(xml_texts("<?xml?><a x=\"1\"><b>1&lt;<!-- > -->2</b><c><b>no</b></c><b/><b >3</b ></a>\n", "a/b"),
            (std::vector<std::string>{"1<2", "3"}));
  for (const char* broken : {"", "text", "<a>", "<a></b>", "</a>", "<a", "<>", "<ab></b>", "<a></>"})
    EXPECT_FALSE(xml_texts(broken, "a")) << broken;
}

}  // namespace
}  // namespace core::agent::clouds
