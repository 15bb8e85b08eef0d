// Tests the servers' job mutation and validation for Consul. tests/e2e/networking/connect_test.py compares whole jobs
// with Nomad's.
#include <gtest/gtest.h>

#include "core/describe/json.hpp"
#include "core/jobspec/connect.hpp"
#include "core/jobspec/consul.hpp"
#include "core/jobspec/nomad_form.hpp"
#include "tests/core/jobspec/support.hpp"

namespace tests {
namespace {

using namespace core;
using Texts = std::vector<std::string>;

const std::string in_bridge = "network { mode = \"bridge\" }\n";

std::string mesh_service(const std::string& connect, const std::string& more = "", const std::string& name = "api") {
  return "service {\nname = \"" + name + "\"\nport = \"80\"\n" + more + "\nconnect {\n" + connect + "\n}\n}\n";
}

model::Job as_stored(model::Job job, bool has_identities = false) {
  jobspec::ConsulIdentities identities;
  if (has_identities) identities.service = identities.task = model::WorkloadIdentity{.audience = {"consul.io"}};
  jobspec::canonicalize(job);
  jobspec::add_proxies(job);
  jobspec::add_consul_identities(job, identities);
  jobspec::add_implied_constraints(job);
  return job;
}

model::TaskGroup stored_group(const std::string& group, const std::string& task = "", bool has_identities = false) {
  return as_stored(parse_good(small_job("", group, task)), has_identities).task_groups.at(0);
}

Texts constraints_of(const model::TaskGroup& group) {
  Texts out;
  for (const model::Constraint& one : group.constraints) out.push_back(one.l_target + ' ' + one.r_target);
  return out;
}

TEST(ConnectTasks, ASidecarGetsATaskAndAPort) {
  const model::TaskGroup group = stored_group(in_bridge + mesh_service("sidecar_service {}"));
  const model::Task& proxy = group.tasks.at(1);
  EXPECT_EQ(proxy.name, "connect-proxy-api");
  EXPECT_EQ(proxy.kind, "connect-proxy:api");
  EXPECT_EQ(proxy.driver, "docker");
  EXPECT_TRUE(proxy.lifecycle->sidecar);
  EXPECT_EQ(group.networks.at(0).dynamic_ports.at(0).label, "connect-proxy-api");
}

TEST(ConnectTasks, ASidecarUsesPodmanWhereOnlyThatIsUsed) {
  const std::string podman = in_bridge + mesh_service("sidecar_service {}") + "task \"p\" { driver = \"podman\" }\n";
  EXPECT_EQ(stored_group(podman).tasks.back().driver, "podman");
  EXPECT_EQ(stored_group(podman + "task \"d\" { driver = \"docker\" }").tasks.back().driver, "docker");
}

TEST(ConnectTasks, ASidecarWhoseNameIsTakenGetsTheSameSuffixEachTime) {
  const std::string group =
      in_bridge + mesh_service("sidecar_service {}") + "task \"connect-proxy-api\" { driver = \"exec\" }";
  EXPECT_TRUE(stored_group(group).tasks.back().name.starts_with("connect-proxy-api-"));
  EXPECT_EQ(stored_group(group).tasks.back().name, stored_group(group).tasks.back().name);
}

TEST(ConnectTasks, AStoredJobIsCompleteAndHasOneFormOnBothSidesOfAMove) {
  for (const std::string name : {"edge", "forms", "ledger", "report", "search", "shop"}) {
    SCOPED_TRACE(name);
    const model::Job job = as_stored(parse_good(read_source("tests/e2e/connect/" + name + ".nomad.hcl")), true);
    EXPECT_EQ(jobspec::validate(job).error_text(), "");
    EXPECT_EQ(describe::to_json(as_stored(job, true)), describe::to_json(job));
    EXPECT_EQ(describe::to_json(jobspec::in_own_form(jobspec::in_nomad_form(job))),
              describe::to_json(jobspec::in_own_form(job)));
  }
}

TEST(ConnectTasks, RefusesWhatCannotWork) {
  const std::string sidecar = "sidecar_service {}";
  const std::string upstream = "upstreams {\ndestination_name = \"db\"\nlocal_bind_port = 1\n}\n";
  const std::string timing = "interval = \"5s\"\ntimeout = \"1s\"\n";
  const std::string exposed = "check {\ntype = \"http\"\npath = \"/\"\nexpose = true\n" + timing + "}";
  const auto proxy = [](const std::string& text) { return "sidecar_service {\nproxy {\n" + text + "\n}\n}"; };
  const std::pair<std::string, std::string> cases[] = {
      {mesh_service(sidecar), "must have exactly one network"},
      {"network { mode = \"host\" }\n" + mesh_service(sidecar), "uses network mode \"host\""},
      {in_bridge + mesh_service(sidecar, "", "Api"), "must not contain uppercase"},
      {in_bridge + mesh_service(sidecar, "check {\ntype = \"tcp\"\n" + timing + "}"), "tcp checks are not valid"},
      {in_bridge + mesh_service(proxy(upstream + upstream)), "using same address for upstreams"},
      {in_bridge + mesh_service("native = true", exposed), "requires use of sidecar_proxy"},
      {in_bridge + mesh_service("native = true", "task = \"other\""), "task other named by Consul Connect Native"},
      {in_bridge + mesh_service("gateway {}"), "One Consul Gateway Configuration must be set"},
      {in_bridge + mesh_service("gateway {\ningress {}\n}"), "requires at least one listener"},
      {in_bridge + mesh_service(proxy("transparent_proxy { uid = \"root\" }")), "invalid user ID \"root\""},
      {in_bridge + mesh_service(proxy("transparent_proxy { exclude_outbound_cidrs = [\"10.0.0.0/33\"] }")),
       "as network prefix"},
      {in_bridge + mesh_service(proxy("transparent_proxy {}")) + mesh_service(sidecar, "", "other"),
       "only one connect block"}};
  for (const auto& [group, error] : cases) {
    const std::string errors = jobspec::validate(as_stored(parse_good(small_job("", group)))).error_text();
    EXPECT_TRUE(errors.contains(error)) << group << errors;
  }
}

TEST(ConsulIdentities, GoToConsulsServicesAndToTasksWithABlock) {
  const model::TaskGroup group =
      stored_group("service {\nname = \"web\"\nport = \"80\"\n}", "consul {}\nservice { name = \"admin\" }", true);
  EXPECT_EQ(group.services.at(0).identity->name, "consul-service_web-80");
  EXPECT_EQ(group.tasks.at(0).services.at(0).identity->name, "consul-service_t-admin-");
  EXPECT_EQ(group.tasks.at(0).identities.at(0).name, "consul_default");

  const model::TaskGroup other = stored_group("service { provider = \"nomad\" }", "", true);
  EXPECT_FALSE(other.services.at(0).identity);
  EXPECT_TRUE(other.tasks.at(0).identities.empty());
}

TEST(ConsulConstraints, OnlyAGroupThatNeedsConsulWaitsForOne) {
  EXPECT_EQ(constraints_of(stored_group("service {}")), Texts{"${attr.consul.version} >= 1.7.0"});
  EXPECT_EQ(constraints_of(stored_group("service {}", "", true)),
            (Texts{"${attr.consul.version} >= 1.8.0", "${attr.nomad.version} >= 1.7.0-a"}));
}

// A stored job gets identities when the output of `job inspect` is registered again after identities were configured on
// the servers.
TEST(ConsulConstraints, AreNotDoubledWhenAStoredJobGetsIdentities) {
  const model::Job job = parse_good(small_job("", "service {}", "vault {}"));
  EXPECT_EQ(constraints_of(as_stored(as_stored(job), true).task_groups.at(0)),
            constraints_of(as_stored(job, true).task_groups.at(0)));
}

TEST(ConsulConstraints, HaveNomadsOrderBesideSecretsAndVault) {
  const std::string task = "vault {}\nsecret \"s\" {\nprovider = \"nomad\"\npath = \"a\"\n}";
  EXPECT_EQ(
      constraints_of(stored_group("consul { partition = \"p\" }\nservice {}", task, true)),
      (Texts{"${attr.consul.partition} p", "${attr.vault.version} >= 0.6.1", "${attr.plugins.secrets.nomad.version} ",
             "${attr.consul.version} >= 1.8.0", "${attr.nomad.version} >= 1.7.0-a"}));
}

}  // namespace
}  // namespace tests
