// Tests host names, addresses and file ownership for each driver in each network mode.
// tests/e2e/drivers/drivers_alike_test.py checks the same from inside real tasks.
#include <gtest/gtest.h>

#include <boost/json/parse.hpp>

#include "core/client/alloc/folder_access.hpp"
#include "core/client/network/names.hpp"
#include "core/client/services/check_address.hpp"
#include "core/client/services/consul_services.hpp"
#include "core/client/task/interpolation.hpp"
#include "core/client/task/placement.hpp"

namespace tests {
namespace {

using namespace core;
using namespace core::client;

struct PlacedTask {
  PlacedTask(std::string_view driver, const std::string& mode, const std::string& config = "{}") {
    task().name = "t";
    task().driver = driver;
    task().config = boost::json::parse(config);
    network().mode = mode;
    alloc.id = "013d598a-b28f-452a-a784-e2ca1668756f";
    alloc.name = "web.front[3]";
    alloc.job = job;
    alloc.allocated_resources.shared.ports = {{"http", 30014, 8080, "10.0.0.9"}, {"admin", 30015, 0, "10.0.0.9"}};
    if (mode == "bridge" || mode.starts_with("cni/")) alloc.network_status = {"eth0", "172.26.64.2", "fd00::2", {}};
    node.attributes = {{"unique.hostname", "worker"}, {"driver.docker.bridge_ip", "172.17.0.1"}};
  }
  model::TaskGroup& group() { return job->task_groups.empty() ? job->task_groups.emplace_back() : job->task_groups[0]; }
  model::Task& task() { return group().tasks.empty() ? group().tasks.emplace_back() : group().tasks[0]; }
  model::NetworkResource& network() {
    return group().networks.empty() ? group().networks.emplace_back() : group().networks[0];
  }
  TaskPlace place() {
    return {.alloc = alloc,
            .group = group(),
            .task = task(),
            .node = node,
            .region = "global",
            .alloc_dir = "/a",
            .handle = &handle};
  }
  drivers::NetworkOptions options() { return network_options(place(), TaskEnv(place())); }
  std::string hosts() {
    const auto file = hosts_file(place(), options());
    return file ? file->value_or("(none)") : file.error();
  }
  std::string resolver() {
    const auto dns = dns_of(place(), TaskEnv(place()), options());
    return dns ? resolv_conf(*dns, parse_resolv_conf("nameserver 10.0.0.53\nsearch home\n")) : "(none)";
  }
  std::string address(const std::string& mode, const std::string& label = "http") {
    const auto reached = service_address(place(), "", mode, label);
    return reached ? reached->text() : reached.error();
  }

  std::shared_ptr<model::Job> job = std::make_shared<model::Job>();
  model::Allocation alloc;
  model::Node node;
  world::TaskHandle handle;
};

void in_each_place(void (*expect)(PlacedTask& placed, const drivers::Row& driver, const std::string& mode)) {
  for (const drivers::Row& driver : drivers::rows())
    for (const std::string mode : {"host", "bridge", "cni/lan", "none"}) {
      SCOPED_TRACE(std::string(driver.name) + " in " + mode);
      PlacedTask placed(driver.name, mode);
      expect(placed, driver, mode);
    }
}

TEST(EachDriver, FindsItsOwnNameInItsHostsFile) {
  in_each_place([](PlacedTask& placed, const drivers::Row& driver, const std::string& mode) {
    const std::string address = mode == "none" ? "127.0.0.1" : "172.26.64.2";
    const std::string unnamed = driver.abilities.files == drivers::Files::image ? "013d598ab28f" : "worker";
    EXPECT_TRUE(placed.hosts().ends_with(mode == "host" ? "(none)" : address + ' ' + unnamed + '\n')) << placed.hosts();
    placed.network().hostname = "shop-${NOMAD_ALLOC_INDEX}";
    EXPECT_EQ(hostname_of(placed.place()), mode == "host" ? "" : "shop-3");
    EXPECT_TRUE(placed.hosts().ends_with(mode == "host" ? "(none)" : address + " shop-3\n")) << placed.hosts();
  });
}

TEST(EachDriver, HasItsEnginesNameForTheHost) {
  in_each_place([](PlacedTask& placed, const drivers::Row& driver, const std::string& mode) {
    placed.node.attributes["unique.network.ip-address"] = "10.0.0.9";
    EXPECT_EQ(placed.hosts().contains("10.0.0.9 host.containers.internal\n"),
              driver.name == "podman" && mode != "host" && mode != "none");
  });
  PlacedTask placed("podman", "bridge", R"({"extra_hosts":["host.containers.internal:10.0.0.1"]})");
  placed.node.attributes["unique.network.ip-address"] = "10.0.0.9";
  EXPECT_FALSE(placed.hosts().contains("10.0.0.9 host.containers.internal")) << "the job's own entry counts";
}

TEST(EachDriver, LetsThoseIntoItsFolderWhoNeedIt) {
  const struct {
    std::vector<std::pair<const char*, const char*>> tasks;  // driver and user
    const char* access;
    const char* private_folders = "false";
  } cases[] = {
      {{{"exec", "root"}, {"java", "daemon"}, {"qemu", ""}}, "nosuid"},
      {{{"exec", ""}}, "nosuid"},
      {{{"qemu", ""}}, ""},
      {{{"docker", "daemon"}}, "nosuid"},
      {{{"podman", ""}}, "nosuid"},
      {{{"raw_exec", "daemon"}, {"raw_exec", "daemon"}}, "daemon daemon "},
      {{{"raw_exec", "daemon"}, {"exec", "root"}}, "daemon nosuid"},
      {{{"raw_exec", "daemon"}, {"qemu", "bin"}}, "daemon bin nosuid"},
      {{{"raw_exec", ""}, {"raw_exec", "root"}}, "any "},
      {{{"raw_exec", ""}, {"exec", "root"}}, "any nosuid"},
      {{{"raw_exec", ""}, {"exec", "root"}}, "nosuid", "true"},
  };
  for (const auto& one : cases) {
    model::TaskGroup group;
    for (const auto& [driver, user] : one.tasks) {
      group.tasks.emplace_back().driver = driver;
      group.tasks.back().user = user;
    }
    const auto access = folder_access(group, {{"driver.raw_exec.private_folders", one.private_folders}});
    std::string text;
    for (const std::string& user : access.users) text += user + ' ';
    EXPECT_EQ(text + (access.any_user ? "any " : "") + (access.nosuid ? "nosuid" : ""), one.access)
        << "case " << &one - cases;
  }
}

TEST(EachDriver, HasTheNameServersOfItsJobBeforeThoseOfThePlugins) {
  in_each_place([](PlacedTask& placed, const drivers::Row&, const std::string&) {
    EXPECT_EQ(placed.resolver(), "(none)");
    if (placed.alloc.network_status) {
      placed.alloc.network_status->dns = model::DnsConfig{{"10.9.0.1"}, {"lan"}, {}};
      EXPECT_EQ(placed.resolver(), "search lan\nnameserver 10.9.0.1\n");
    }
    placed.network().dns = model::DnsConfig{{"${attr.driver.docker.bridge_ip}"}, {}, {"ndots:2\nnameserver x"}};
    EXPECT_EQ(placed.resolver(), "search home\nnameserver 172.17.0.1\noptions ndots:2 nameserver x\n");
  });
}

TEST(EachDriver, IsReachedWhereItsAddressModeSays) {
  in_each_place([](PlacedTask& placed, const drivers::Row&, const std::string&) {
    const bool has_own = placed.alloc.network_status.has_value();
    for (const char* const mode : {"", "auto", "host"}) EXPECT_EQ(placed.address(mode), "10.0.0.9:30014");
    EXPECT_EQ(placed.address("driver"), has_own ? "172.26.64.2:8080" : "10.0.0.9:30014");
    const std::string missing = "cannot use address_mode=\"alloc\": no allocation network status reported";
    EXPECT_EQ(placed.address("alloc", "admin"), has_own ? "172.26.64.2:30015" : missing);
    EXPECT_EQ(placed.address("alloc_ipv6"), has_own ? "[fd00::2]:8080" : missing);
  });
}

TEST(ConsulService, HasTaggedAddressesWithAndWithoutPorts) {
  PlacedTask placed("docker", "host");
  model::Service service;
  service.name = "web";
  service.port_label = "http";
  service.tagged_addresses = {{"a", "192.0.2.1"}, {"b", "[fd00::1]:80"}, {"c", "fd00::1"}, {"d", "lb.example.com:443"}};
  ConsulOffer offer;
  add_consul_services(placed.place(), {service}, "t", "", offer);
  std::string all;
  for (const auto& [name, address] : offer.services.at(0).tagged_addresses)
    all += address.host + ' ' + std::to_string(address.port) + ';';
  EXPECT_EQ(all, "192.0.2.1 30014;fd00::1 80;fd00::1 30014;lb.example.com 443;");
}

TEST(EachDriver, OwnsTheFilesThatOnlyTheirOwnerMayRead) {
  in_each_place([](PlacedTask& placed, const drivers::Row& driver, const std::string&) {
    const auto owner = [&](world::WriteTaskFile file) {
      set_owner(file, placed.task());
      return file.owner;
    };
    EXPECT_EQ(owner({.mode = 0600}), driver.name == "exec" || driver.name == "java" ? "nobody" : "");
    placed.task().user = "shop";
    EXPECT_EQ(owner({.mode = 0500}), "shop");
    EXPECT_EQ(owner({.mode = 0640}), "");
    EXPECT_EQ(owner({.mode = 0600, .uid = 7}), "");
  });
}

TEST(Container, HasItsOptionsInTheFilesOfItsGroupsNetwork) {
  const std::string options = R"("hostname": "db-${NOMAD_ALLOC_INDEX}", "dns_servers": ["1.1.1.1"],
      "extra_hosts": ["nas:10.0.0.7", "six:fd00::7", "host.docker.internal:host-gateway"])";
  PlacedTask joins("docker", "bridge", '{' + options + '}');
  EXPECT_TRUE(joins.hosts().ends_with("172.26.64.2 db-3\n10.0.0.7 nas\nfd00::7 six\n172.17.0.1 host.docker.internal\n"))
      << joins.hosts();
  EXPECT_EQ(joins.resolver(), "search home\nnameserver 1.1.1.1\n");
  PlacedTask leaves("docker", "bridge", '{' + options + R"(, "network_mode": "lan"})");
  EXPECT_EQ(leaves.hosts() + leaves.resolver(), "(none)(none)");
  EXPECT_EQ(PlacedTask("docker", "bridge", R"({"extra_hosts": ["nas"]})").hosts(), "invalid hosts entry \"nas\"");
  EXPECT_EQ(PlacedTask("docker", "bridge", R"({"extra_hosts": ["a:b"]})").hosts(), "invalid IP address \"a:b\"");
}

TEST(Container, HasNoNumberAsItsHostname) {
  PlacedTask placed("docker", "bridge");
  EXPECT_EQ(hostname_of(placed.place()), "013d598ab28f");
  placed.alloc.id = "74698686-2247-4694-af15-cfe660c0d4f6";
  EXPECT_EQ(hostname_of(placed.place()), "a746986862247");
}

TEST(Container, IsListedWithItsOwnAddressInANamedNetworkOrWhenAsked) {
  PlacedTask placed("docker", "host", R"({"port_map": {"old": 81}})");
  placed.handle.address = "172.17.0.2";
  placed.handle.address_ipv6 = "fd01::2";
  EXPECT_EQ(placed.address("auto"), "10.0.0.9:30014");
  EXPECT_EQ(placed.address("driver"), "172.17.0.2:8080");
  EXPECT_EQ(placed.address("driver", "old"), "172.17.0.2:81");
  EXPECT_EQ(placed.address("driver", "443"), "172.17.0.2:443");
  EXPECT_EQ(placed.address("driver", ""), "172.17.0.2");
  placed.handle.in_named_network = true;
  EXPECT_EQ(placed.address("auto"), "172.17.0.2:8080");
  EXPECT_EQ(placed.address("host"), "10.0.0.9:30014");

  model::Service service;
  service.port_label = "http";
  model::ServiceCheck check;
  EXPECT_EQ(check_address(placed.place(), service, check)->text(), "10.0.0.9:30014");
  check.address_mode = "driver";
  EXPECT_EQ(check_address(placed.place(), service, check)->text(), "172.17.0.2:8080");

  placed.handle.in_named_network = false;
  placed.task().config = boost::json::parse(R"({"advertise_ipv6_address": true})");
  EXPECT_EQ(placed.address("auto"), "[fd01::2]:8080");
}

}  // namespace
}  // namespace tests
