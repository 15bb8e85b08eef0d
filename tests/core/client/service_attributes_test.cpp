// Tests the node's Consul and Vault attributes after an agent restart during an outage.
#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace core;

/// A client with Consul and two Vault clusters.
struct BesideServices : Rig {
  explicit BesideServices(const client::Config& config = with_services()) : Rig(config) {}

  static client::Config with_services() {
    client::Config config = default_config();
    config.consul.emplace();
    config.vaults["default"].url = config.vaults["infra"].url = "http://vault";
    return config;
  }
  void start_services(const std::string& version) {
    http_answers_.clear();
    http_bodies_["/v1/agent/self"] = R"({"Config": {"NodeName": "box", "Version": ")" + version + "\"}}";
    http_bodies_["/v1/agent/services"] = http_bodies_["/v1/agent/checks"] = "{}";
    http_bodies_["/v1/sys/seal-status"] = R"({"version": ")" + version + "\"}";
    run(2min);
  }
  void start_system_job() {
    start_services("1.20.0");
    place("a1", job_of({task("t")}, "system"));
    run(5s);
  }
  /// Returns the node of the first registration.
  model::Node restart_during_outage() {
    crash();
    forget_history();
    http_answers_["/v1/agent/self"] = http_answers_["/v1/sys/seal-status"] = 503;
    boot();
    run(30s);
    return *calls<wire::rpc::NodeRegister>().at(0).second.node;
  }
};

std::string service_versions(const model::Node& node) {
  std::string out;
  for (const char* const name : {"consul.version", "vault.version", "vault.infra.version"}) {
    const auto found = node.attributes.find(name);
    out += (out.empty() ? "" : " ") + (found == node.attributes.end() ? "-" : found->second);
  }
  return out;
}

TEST(ServiceAttributes, SurviveAgentRestartsUntilAProbeReplacesThem) {
  BesideServices rig;
  rig.start_system_job();
  const model::Node before = rig.client_->node();
  for (int restart = 0; restart < 2; ++restart) {
    const model::Node after = rig.restart_during_outage();
    EXPECT_EQ(service_versions(after), "1.20.0 1.20.0 1.20.0");
    EXPECT_TRUE(after.attributes == before.attributes);
    EXPECT_TRUE(after.links == before.links);
  }
  rig.start_services("1.21.0");
  EXPECT_EQ(service_versions(rig.restart_during_outage()), "1.21.0 1.21.0 1.21.0");
}

TEST(ServiceAttributes, AreSavedOnceTheDiskWorksAgain) {
  BesideServices rig;
  rig.run(2s);
  rig.disk_error_ = "no space left on device";
  rig.start_services("1.20.0");
  rig.disk_error_.clear();
  rig.start_system_job();
  EXPECT_EQ(service_versions(rig.restart_during_outage()), "1.20.0 1.20.0 1.20.0");
}

TEST(ServiceAttributes, AreDroppedAfterADrainOrAReboot) {
  for (const bool reboots : {false, true}) {
    BesideServices rig;
    rig.start_system_job();
    if (reboots)
      rig.boot_id_ = "second boot";
    else
      rig.stop("a1");
    rig.run(30s);
    EXPECT_EQ(service_versions(rig.restart_during_outage()), "- - -");
    rig.place("a2");
    rig.run(5s);
    EXPECT_EQ(service_versions(rig.restart_during_outage()), "- - -");
  }
}

TEST(ServiceAttributes, AreDroppedWithTheirConfiguration) {
  BesideServices first;
  first.start_system_job();
  client::Config config = BesideServices::with_services();
  config.consul.reset();
  config.vaults.erase("default");
  BesideServices second(config);
  second.disk_ = first.disk_;
  EXPECT_EQ(service_versions(second.restart_during_outage()), "- - 1.20.0");
}

}  // namespace
}  // namespace tests
