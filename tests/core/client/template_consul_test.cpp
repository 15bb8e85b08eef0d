// Tests templates that watch Consul: deleted keys, and watches that stop when no longer used.
#include <gtest/gtest.h>
#include <malloc.h>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/base64.hpp"
#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;
namespace json = boost::json;

// A client with one template, and a Consul that blocks a query until its index changes or a minute passes.
class FollowingConsul : public Rig {
 public:
  explicit FollowingConsul(const std::string& text) : Rig(with_consul()) {
    ttl_ = 24h;
    intercept_ = [this](const world::Effect& effect) { return takes(effect); };
    model::Template one;
    one.embedded_tmpl = text;
    one.dest_path = "local/out";
    one.change_mode = "noop";
    model::Task task = Rig::task("t");
    task.templates = {one};
    run(2s);
    place("a1", Rig::job_of({task}));
  }

  void pass(Duration time, Duration slice = 1s) {
    for (Duration passed{}; passed < time; passed += slice) {
      for (const auto& [token, query] : std::map(open))
        if (query.index != index || now_.instant - query.since >= 58s) answer(token, query.path);
      run(slice);
    }
  }
  std::string text() { return files_[{"a1", "t/local/out"}]; }

  struct Query {
    std::string path;
    std::uint64_t index;
    Instant since;
  };
  std::map<world::WorkToken, Query> open;  // each pending query holds one connection
  std::map<std::string, std::string> keys;
  std::set<std::string> services;
  std::uint64_t index = 1;

 private:
  static client::Config with_consul() {
    client::Config config = default_config();
    config.consul.emplace();
    return config;
  }

  bool takes(const world::Effect& effect) {
    if (const auto* const end = core::base::get_if<world::EndWork>(&effect)) return open.erase(end->token) > 0;
    const auto* const call = core::base::get_if<world::CallHttp>(&effect);
    if (call == nullptr || !call->url.contains("index=")) return false;
    const std::size_t path = call->url.find("/v1/");
    open[call->token] = {call->url.substr(path, call->url.find('?') - path),
                         std::stoull(call->url.substr(call->url.find("index=") + 6)), now_.instant};
    return true;
  }

  void answer(world::WorkToken token, const std::string& path) {
    if (open.erase(token) == 0) return;
    namespace json = boost::json;
    const std::string name = path.substr(path.rfind('/') + 1);
    json::value body;
    if (path == "/v1/catalog/services") {
      body.emplace_object();
      for (const std::string& one : services) body.get_object()[one] = json::array();
    } else if (path.starts_with("/v1/health/")) {
      body.emplace_array();
      if (services.contains(name))
        body.get_array().push_back(json::object{{"Service", json::object{{"Service", name}}}});
    } else if (keys.contains(name)) {
      body.emplace_array().push_back(json::object{{"Value", base::to_base64(keys.at(name))}, {"ModifyIndex", index}});
    }
    tell(world::HttpAnswered{.token = token,
                             .status = std::uint16_t(body.is_null() ? 404 : 200),
                             .headers = {{"x-consul-index", std::to_string(index)}},
                             .body = json::serialize(body)});
  }
};

TEST(ConsulTemplates, KeepTheLastValueOfADeletedKey) {
  FollowingConsul rig(R"({{ key "a" }} {{ key "b" }} {{ keyOrDefault "a" "none" }} {{ keyExists "a" }})");
  rig.keys = {{"a", "1"}, {"b", "1"}};
  rig.pass(10s);
  EXPECT_EQ(rig.text(), "1 1 1 true");
  EXPECT_EQ(rig.open.size(), 2U);
  rig.keys = {{"b", "2"}};
  ++rig.index;
  rig.pass(10s);
  EXPECT_EQ(rig.text(), "1 2 none false");
}

TEST(ConsulTemplates, AreNotRenderedForAKeyThatIsSetToItsValue) {
  FollowingConsul rig(R"({{ key "a" }} {{ timestamp }})");
  rig.keys = {{"a", "1"}};
  rig.pass(10s);
  const std::string before = rig.text();
  ASSERT_TRUE(before.starts_with("1 2023"));
  ++rig.index;
  rig.pass(10s);
  EXPECT_EQ(rig.text(), before);
}

TEST(ConsulTemplates, AskNothingForAnEmptyArgument) {
  FollowingConsul rig(
      R"({{ tree "" }}{{ ls "" }}{{ service "" }}{{ key "" }}{{ keyOrDefault "" "x" }}{{ keyExists "" }})");
  rig.run(5s);
  EXPECT_EQ(rig.text(), "[][][]xfalse");
  EXPECT_TRUE(rig.open.empty());
}

TEST(ConsulTemplates, FailOverAMisspeltFilter) {
  FollowingConsul rig(R"({{ service "web|pasing" }})");
  rig.pass(10s);
  EXPECT_EQ(rig.told("a1").client_status, model::ClientStatus::failed);
}

TEST(ConsulTemplates, EndTheirWatchesWithTheTask) {
  FollowingConsul rig(R"({{ keyOrDefault "a" "x" }})");
  rig.pass(10s);
  ASSERT_EQ(rig.open.size(), 1U);
  rig.stop("a1");
  rig.run(10s);
  EXPECT_TRUE(rig.open.empty());
}

TEST(ConsulTemplates, StayFlatWhileAThousandServicesComeAndGoForAWeek) {
  constexpr std::size_t services = 1000, at_once = 2;
  const auto name = [](std::size_t number) { return fmt::format("s{:04}", number); };
  FollowingConsul rig("{{ range services }}{{ range service .Name }}{{ .Name }} {{ end }}{{ end }}");
  std::size_t early_waits = 0, early_bytes = 0;
  for (std::size_t number = 0; number < services; ++number) {
    rig.services.insert(name(number));
    if (number >= at_once) rig.services.erase(name(number - at_once));
    ++rig.index;
    rig.pass(11min, 1min);  // 1,000 rounds cover more than a week
    rig.forget_history();
    if (number < at_once) continue;
    ASSERT_EQ(rig.text(), name(number - 1) + ' ' + name(number) + ' ');
    ASSERT_EQ(rig.open.size(), 1 + at_once);
    if (number == services / 10) {
      early_waits = rig.client_->waits().size();
      early_bytes = mallinfo2().uordblks;
    }
  }
  EXPECT_LE(rig.client_->waits().size(), early_waits + 2);  // a heartbeat and an update may be in flight
  // A leak of 900 watches, at 100 bytes or more each, would exceed this allowance.
  EXPECT_LE(mallinfo2().uordblks, early_bytes + 32'000);
}

}  // namespace
}  // namespace tests
