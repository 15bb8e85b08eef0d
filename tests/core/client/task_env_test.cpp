// What a task sees of where it runs: every NOMAD_ variable, and interpolation.
#include <gtest/gtest.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/client/node/node.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/client/task/secret_references.hpp"
#include "core/client/task/task_env.hpp"

namespace tests {
namespace {

using namespace core;
using namespace core::client;

struct Place {
  model::Allocation alloc;
  model::Node node;
  std::shared_ptr<model::Job> job = std::make_shared<model::Job>();

  Place() {
    job->id = "web";
    job->name = "web-name";
    job->parent_id = "parent";
    job->meta = {{"level", "job"}, {"job-only", "1"}};
    job->dispatched = true;
    job->parameterized_job = model::ParameterizedJobConfig{"", {}, {"not_given"}};
    model::TaskGroup group;
    group.name = "front";
    group.meta = {{"level", "group"}};
    model::Task task;
    task.name = "server";
    task.driver = "raw_exec";
    task.meta = {{"level", "task"}, {"where", "${node.datacenter}"}};
    group.tasks = {task};
    job->task_groups = {group};
    alloc.id = "013d598a-b28f-452a-a784-e2ca1668756f";
    alloc.name = "web.front[3]";
    alloc.namespace_ = "default";
    alloc.job = job;
    alloc.task_group = "front";
    auto& had = alloc.allocated_resources.tasks["server"];
    had.cpu = {500, {4, 3, 7}};
    had.memory = {256, 512};
    model::NetworkResource network;
    network.ip = "10.0.0.9";
    network.reserved_ports = {{"admin", 9000, 0, ""}};
    had.networks = {network};
    network.reserved_ports = {};
    network.dynamic_ports = {{"db", 25000, 5432, ""}};
    alloc.allocated_resources.tasks["other"].networks = {network};
    alloc.allocated_resources.shared.ports = {{"http", 30014, 8080, "10.0.0.9"}, {"my-port", 30015, 0, "::1"}};
    node.id = "node-id";
    node.name = "worker";
    node.datacenter = "dc1";
    node.node_class = "big";
    node.node_pool = "default";
    node.attributes = {{"cpu.arch", "amd64"}, {"unique.cgroup.version", "v1"}};
    node.meta = {{"rack", "r7"}, {"a-b", "dash"}};
  }
  model::Task& task() { return job->task_groups[0].tasks[0]; }
  TaskPlace at() { return {alloc, job->task_groups[0], task(), node, "global", "/var/allocs"}; }
};

TEST(TaskEnv, ReadsEscapesOnlyInAConfig) {
  Place place;
  const TaskEnv env(place.at());
  const boost::json::value written = boost::json::parse(
      R"({"$${k}": ["$${NOMAD_DC} ${NOMAD_DC}", "%%{code}%{x}", "$$ $$$${a}$${b}", "${unknown:-x}", "{", "$${secret.a.b}"]})");
  EXPECT_EQ(
      env.interpolate_config(written),
      boost::json::parse(
          R"({"${k}": ["${NOMAD_DC} dc1", "%{code}%{x}", "$$ $$${a}${b}", "${unknown:-x}", "{", "${secret.a.b}"]})"));
  EXPECT_EQ(unknown_secret_in(env, written), "");
  EXPECT_EQ(env.interpolate(std::string_view("$${NOMAD_DC} %%{code}")), "$dc1 %%{code}");
}

TEST(TaskEnv, HasEveryVariableOfNomad) {
  Place place;
  const std::string root = "/var/allocs/013d598a-b28f-452a-a784-e2ca1668756f";
  const std::map<std::string, std::string> expected{
      {"NOMAD_ALLOC_DIR", root + "/alloc"},
      {"NOMAD_TASK_DIR", root + "/server/local"},
      {"NOMAD_SECRETS_DIR", root + "/server/secrets"},
      {"NOMAD_MEMORY_LIMIT", "256"},
      {"NOMAD_MEMORY_MAX_LIMIT", "512"},
      {"NOMAD_CPU_LIMIT", "500"},
      {"NOMAD_CPU_CORES", "3-4,7"},
      {"NOMAD_ALLOC_ID", "013d598a-b28f-452a-a784-e2ca1668756f"},
      {"NOMAD_SHORT_ALLOC_ID", "013d598a"},
      {"NOMAD_ALLOC_NAME", "web.front[3]"},
      {"NOMAD_ALLOC_INDEX", "3"},
      {"NOMAD_TASK_NAME", "server"},
      {"NOMAD_GROUP_NAME", "front"},
      {"NOMAD_JOB_ID", "web"},
      {"NOMAD_JOB_NAME", "web-name"},
      {"NOMAD_JOB_PARENT_ID", "parent"},
      {"NOMAD_DC", "dc1"},
      {"NOMAD_REGION", "global"},
      {"NOMAD_NAMESPACE", "default"},
      {"NOMAD_PARENT_CGROUP", "nomad.slice"},
      {"NOMAD_IP_http", "10.0.0.9"},
      {"NOMAD_PORT_http", "8080"},
      {"NOMAD_ADDR_http", "10.0.0.9:30014"},
      {"NOMAD_HOST_IP_http", "10.0.0.9"},
      {"NOMAD_HOST_PORT_http", "30014"},
      {"NOMAD_HOST_ADDR_http", "10.0.0.9:30014"},
      {"NOMAD_ALLOC_PORT_http", "8080"},
      {"NOMAD_IP_my_port", "::1"},
      {"NOMAD_PORT_my_port", "30015"},
      {"NOMAD_ADDR_my_port", "[::1]:30015"},
      {"NOMAD_HOST_IP_my-port", "::1"},
      {"NOMAD_HOST_PORT_my_port", "30015"},
      {"NOMAD_HOST_ADDR_my-port", "[::1]:30015"},
      {"NOMAD_ALLOC_PORT_my-port", "30015"},
      {"NOMAD_IP_admin", "10.0.0.9"},
      {"NOMAD_IPv4_admin", "10.0.0.9"},
      {"NOMAD_PORT_admin", "9000"},
      {"NOMAD_ADDR_admin", "10.0.0.9:9000"},
      {"NOMAD_HOST_PORT_admin", "9000"},
      {"NOMAD_IP_other_db", "10.0.0.9"},
      {"NOMAD_PORT_other_db", "25000"},
      {"NOMAD_ADDR_other_db", "10.0.0.9:25000"},
      {"NOMAD_META_level", "task"},
      {"NOMAD_META_LEVEL", "task"},
      {"NOMAD_META_where", "dc1"},
      {"NOMAD_META_WHERE", "dc1"},
      {"NOMAD_META_job_only", "1"},
      {"NOMAD_META_JOB_ONLY", "1"},
      {"NOMAD_META_not_given", ""},
      {"NOMAD_META_NOT_GIVEN", ""},
  };
  EXPECT_EQ(TaskEnv(place.at()).variables(), expected);
}

TEST(TaskEnv, HidesASecretThatAMessageQuotes) {
  Place place;
  TaskEnv env(place.at());
  env.set_secrets(place.at(), {{"secret.s.k", R"(pass"word\1)"}});
  EXPECT_EQ(without_secret_values(env, R"(exec: "pass\"word\\1": no pass"word\1)"), R"(exec: "*****": no *****)");
}

TEST(TaskEnv, KeepsVariablesMadeOfSecretsOutOfNomadChecks) {
  Place place;
  place.task().env = {{"KEY", "k=${secret.s.k}"}, {"INDEXED", R"(${secret["s.k"]})"}, {"COLOR", "blue"}};
  const auto path_of = [](const TaskEnv& env, const char* provider) {
    model::Service service;
    service.provider = provider;
    service.checks.emplace_back().path = "/${COLOR}/${KEY}/${INDEXED}";
    return interpolated(env, service).checks.at(0).path;
  };
  TaskEnv env(place.at());
  env.set_secrets(place.at(), {{"secret.s.k", "hunter2"}});
  EXPECT_EQ(path_of(env, "nomad"), "/blue/${KEY}/${INDEXED}");
  EXPECT_EQ(path_of(env, "consul"), "/blue/k=hunter2/hunter2");

  // A restarted agent has the stored variables before it has fetched the secrets again.
  const Variables remembered{{"KEY", "k=hunter2"}, {"INDEXED", "hunter2"}};
  TaskPlace restarted = place.at();
  restarted.remembered = &remembered;
  EXPECT_EQ(path_of(TaskEnv(restarted), "nomad"), "/blue/${KEY}/${INDEXED}");
}

TEST(TaskEnv, InterpolatesWhatItKnowsAndLeavesTheRestAsWritten) {
  Place place;
  place.task().env = {{"COLOR", "blue"}};
  const TaskEnv env(place.at());
  const std::map<std::string, std::string> cases{
      {"${NOMAD_DC}-${NOMAD_JOB_ID}", "dc1-web"},
      {"${env[\"COLOR\"]}", "blue"},
      {"${attr.cpu.arch} ${meta.rack} ${meta[\"a-b\"]}", "amd64 r7 dash"},
      {"${node.unique.id} ${node.unique.name} ${node.datacenter} ${node.region} ${node.class} ${node.pool}",
       "node-id worker dc1 global big default"},
      {"${attr.unknown} $NOMAD_DC ${", "${attr.unknown} $NOMAD_DC ${"},
      {"${x ${NOMAD_DC}", "${x dc1"},
      {"${env[\"]} ${[\"\"]} ${}", "${env[\"]} ${[\"\"]} ${}"},
      {"", ""},
  };
  for (const auto& [text, expected] : cases) EXPECT_EQ(env.interpolate(text), expected) << text;
}

TEST(TaskEnv, InterpolatesAllTextsOfAConfiguration) {
  Place place;
  const boost::json::value config = boost::json::parse(
      R"({"command": "${NOMAD_TASK_DIR}/run", "ports": ["${NOMAD_PORT_http}", 7, true], "x": [{"${NOMAD_DC}": null}]})");
  EXPECT_EQ(boost::json::serialize(TaskEnv(place.at()).interpolate(config)),
            R"({"command":"/var/allocs/013d598a-b28f-452a-a784-e2ca1668756f/server/local/run",)"
            R"("ports":["8080",7,true],"x":[{"dc1":null}]})");
}

TEST(TaskEnv, HasTheHostsEnvironmentWhereTheTaskSeesTheHost) {
  Place place;
  const std::map<std::string, std::string> host{{"PATH", "/bin"}, {"NOMAD_DC", "not this"}};
  place.task().env = {{"PATH", "/opt/x:${PATH}"}};
  TaskPlace at = place.at();
  at.host_env = &host;
  EXPECT_EQ(TaskEnv(at).variables().at("PATH"), "/opt/x:/bin");
  EXPECT_EQ(TaskEnv(at).variables().at("NOMAD_DC"), "dc1");
  at.files = drivers::Files::image;
  EXPECT_EQ(TaskEnv(at).variables().at("PATH"), "/opt/x:${PATH}");
  EXPECT_EQ(TaskEnv(at).variables().at("NOMAD_TASK_DIR"), "/local");
}

TEST(TaskEnv, KeepsDotsInTheNamesOfMeta) {
  Place place;
  place.task().meta = {{"app.my-version", "7"}};
  const TaskEnv env(place.at());
  EXPECT_EQ(env.interpolate(std::string_view("${NOMAD_META_app.my_version} ${node.meta.rack} ${node.attr.cpu.arch}")),
            "7 r7 amd64");
}

TEST(TaskEnv, HasTokensBelowTheEnvBlockAndTemplatesAboveIt) {
  Place place;
  place.task().identity.emplace().env = true;
  place.task().meta = {{"vault", "${VAULT_TOKEN}"}};
  place.task().env = {{"NOMAD_ADDR", "${NOMAD_UNIX_ADDR}"},
                      {"HEADER", "Bearer ${NOMAD_TOKEN}"},
                      {"VAULT_NAMESPACE", "own"},
                      {"SITE", "of the block"},
                      {"COPY", "${SITE}"}};
  TaskPlace at = place.at();
  at.files = drivers::Files::root;
  TaskEnv env(at);
  env.provide(at, {{"NOMAD_TOKEN", "jwt"}});
  env.set("SITE", "of the template");
  env.provide(at, {{"VAULT_TOKEN", "hvs"}, {"VAULT_NAMESPACE", "given"}});
  EXPECT_EQ(env.interpolate(std::string_view("${NOMAD_ADDR}|${HEADER}|${NOMAD_META_vault}|${VAULT_NAMESPACE}|${SITE}")),
            "unix:///secrets/api.sock|Bearer jwt|hvs|own|of the template");
  EXPECT_EQ(env.variables().at("COPY"), "${SITE}");
  at.added = &env.added();
  EXPECT_EQ(TaskEnv(at).variables(), env.variables());
}

TEST(TaskEnv, OfAGroupHasNothingOfItsTasks) {
  Place place;
  place.task().env = {{"COLOR", "blue"}};
  const Variables host{{"PATH", "/bin"}};
  TaskPlace at = place.at();
  at.host_env = &host;
  const TaskEnv env(group_place(at));
  EXPECT_EQ(env.variables().at("NOMAD_META_level"), "group");
  EXPECT_EQ(env.variables().at("NOMAD_ALLOC_DIR"), "/var/allocs/013d598a-b28f-452a-a784-e2ca1668756f");
  EXPECT_EQ(env.variables().at("NOMAD_PORT_http"), "8080");
  EXPECT_EQ(env.variables().at("NOMAD_PORT_server_admin"), "9000");
  for (const char* const name : {"COLOR", "PATH", "NOMAD_TASK_NAME", "NOMAD_TASK_DIR", "NOMAD_MEMORY_LIMIT"})
    EXPECT_FALSE(env.variables().contains(name)) << name;
}

TEST(TaskEnv, FindsPathsWithinTheAllocation) {
  Place place;
  TaskPlace at = place.at();
  at.files = drivers::Files::image;
  const std::string root = "/var/allocs/013d598a-b28f-452a-a784-e2ca1668756f";
  const std::map<std::string, std::optional<std::string>> cases{
      {"local/a.txt", "server/local/a.txt"},
      {"", "server"},
      {"../alloc/x.txt", "alloc/x.txt"},
      {"${NOMAD_ALLOC_DIR}/x", "alloc/x"},
      {"${NOMAD_SECRETS_DIR}/x", "server/secrets/x"},
      {"/local/x", "server/local/x"},
      {"/etc/app.conf", "server/etc/app.conf"},
      {"./local//b/../c", "server/local/c"},
      {"../other/x", std::nullopt},
      {"../../../etc/passwd", std::nullopt},
  };
  for (const auto& [written, expected] : cases) EXPECT_EQ(path_in_alloc(at, written, false), expected) << written;
  EXPECT_EQ(path_in_alloc(at, root + "/server/local/t.tpl", true), "server/local/t.tpl");
  EXPECT_EQ(path_in_alloc(at, "/etc/passwd", true), std::nullopt);
}

TEST(TaskEnv, APathBelowAllocIsTheSharedFolderInATasksOwnRoot) {
  Place place;
  TaskPlace at = place.at();
  EXPECT_EQ(path_in_alloc(at, "alloc/x", false), "server/alloc/x");
  at.files = drivers::Files::root;
  for (const char* const written : {"alloc/x", "/alloc/x", "${NOMAD_TASK_DIR}/../alloc/x"})
    EXPECT_EQ(path_in_alloc(at, written, false), "alloc/x") << written;
  EXPECT_EQ(path_in_alloc(at, "alloc/x", true), "alloc/x");
  EXPECT_EQ(path_in_alloc(at, "allocation", false), "server/allocation");
}

TEST(Node, IsMadeOfTheFingerprint) {
  world::HostFingerprinted host;
  host.hostname = "worker";
  host.attributes = {{"cpu.arch", "amd64"}, {"cpu.totalcompute", "4000"}, {"unique.hostname", "worker"}};
  host.cpu_mhz = 4000;
  host.cpu_cores = 2;
  host.memory_mb = 8000;
  host.disk_mb = 50000;
  host.interfaces = {{"lo", "", 0, {"127.0.0.1/8"}},
                     {"eth0", "02:00:00:00:00:01", 0, {"fe80::1/64", "10.0.0.9/24", "2001:db8::9/64"}}};
  host.default_interface = "eth0";
  Config config;
  config.http_address = "10.0.0.9:4646";
  config.version = "1.6.5";
  config.meta = {{"rack", "r7"}, {"connect.log_level", "debug"}};
  config.reserved_memory_mb = 100;
  model::Node node = make_node(config, "id", "secret", host);
  const std::string without_driver = node.computed_class;
  set_driver(node, {"raw_exec", true, true, "Healthy", {{"driver.raw_exec", "1"}}}, {5});
  EXPECT_NE(node.computed_class, without_driver);
  EXPECT_EQ(node.name, "worker");
  EXPECT_EQ(node.status, model::NodeStatus::initializing);
  EXPECT_EQ(node.attributes.at("driver.raw_exec"), "1");
  EXPECT_EQ(node.attributes.at("nomad.version"), "1.6.5");
  EXPECT_EQ(node.attributes.at("nomad.advertise.address"), "10.0.0.9:4646");
  EXPECT_EQ(node.attributes.at("unique.advertise.address"), "10.0.0.9:4646");
  config.http_address = "10.0.0.10:4646";
  EXPECT_EQ(make_node(config, "other", "secret", host).computed_class, without_driver);
  EXPECT_EQ(node.attributes.at("unique.network.ip-address"), "10.0.0.9");
  EXPECT_EQ(node.meta.at("connect.log_level"), "debug");
  EXPECT_EQ(node.meta.at("connect.proxy_concurrency"), "1");
  EXPECT_EQ(node.drivers.at("raw_exec").attributes.at("driver.raw_exec"), "true");
  EXPECT_TRUE(node.drivers.at("raw_exec").healthy);
  EXPECT_EQ(node.node_resources.cpu.cpu_shares, 4000);
  EXPECT_EQ(node.node_resources.memory.memory_mb, 8000);
  EXPECT_EQ(node.reserved_resources.memory.memory_mb, 100);
  ASSERT_EQ(node.node_resources.networks.size(), 2u) << "link-local addresses are left out";
  EXPECT_EQ(node.node_resources.networks[0].cidr, "10.0.0.9/32");
  EXPECT_EQ(node.node_resources.networks[0].mbits, 1000);
  EXPECT_EQ(node.node_resources.node_networks[0].addresses[1].family, "ipv6");

  config.host_networks = {{"public", {.cidr = "2001:db8::/32, 192.0.2.0/24", .reserved_ports = "80"}},
                          {"local", {.interface = "lo"}},
                          {"elsewhere", {.cidr = "10.1.0.0/16"}}};
  const model::Node named = make_node(config, "id", "secret", host);
  std::vector<std::string> aliases;
  for (const auto& network : named.node_resources.node_networks)
    for (const auto& address : network.addresses) aliases.push_back(address.alias + " " + address.address);
  EXPECT_EQ(aliases, (std::vector<std::string>{"local 127.0.0.1", "default 10.0.0.9", "default 2001:db8::9",
                                               "public 2001:db8::9"}));
  config.host_networks = {{"default", {.cidr = "10.0.0.0/8", .reserved_ports = "22"}}};
  EXPECT_EQ(make_node(config, "id", "secret", host).node_resources.node_networks[0].addresses[0].reserved_ports, "22");

  config.cpu_total_compute_mhz = 1000;
  config.memory_total_mb = 2000;
  const model::Node told = make_node(config, "id", "secret", host);
  EXPECT_EQ(told.node_resources.cpu.cpu_shares, 1000);
  EXPECT_EQ(told.attributes.at("cpu.totalcompute"), "1000");
  EXPECT_EQ(told.node_resources.memory.memory_mb, 2000);
}

TEST(Node, ComputedClassLooksAtWhatIsNotUnique) {
  model::Node node;
  node.datacenter = "dc1";
  node.attributes = {{"cpu.arch", "amd64"}, {"unique.hostname", "a"}};
  const std::string before = computed_class(node);
  EXPECT_TRUE(before.starts_with("v1:"));
  node.id = "x";
  node.attributes["unique.hostname"] = "b";
  node.meta["unique.serial"] = "7";
  EXPECT_EQ(computed_class(node), before);
  for (const auto& change : std::vector<void (*)(model::Node&)>{
           [](model::Node& n) { n.attributes["cpu.arch"] = "arm64"; }, [](model::Node& n) { n.meta["rack"] = "1"; },
           [](model::Node& n) { n.node_class = "big"; }, [](model::Node& n) { n.datacenter = "dc2"; },
           [](model::Node& n) { n.node_pool = "gpu"; }}) {
    model::Node other = node;
    change(other);
    EXPECT_NE(computed_class(other), before);
  }
}

}  // namespace
}  // namespace tests
