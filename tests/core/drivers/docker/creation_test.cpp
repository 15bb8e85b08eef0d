// Tests how task configuration maps to container settings, and which values are rejected.
#include <gtest/gtest.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/describe/json.hpp"
#include "tests/core/drivers/docker/rig.hpp"

namespace tests {
namespace {

namespace json = boost::json;

constexpr std::string_view folder = "/data/alloc/8a7f1c2e-0000-4000-8000-000000000001";

std::string error_of(const DockerRig& rig) {
  for (const auto& news : rig.news)
    if (const auto* refused = core::base::get_if<core::drivers::NotStarted>(&news)) return refused->why.error;
  return "";
}

json::value creation_of(DockerRig& rig, const DockerJob& job) {
  rig.start(job);
  rig.pass(std::chrono::seconds(10));
  EXPECT_EQ(error_of(rig), "");
  return rig.last_creation.empty() ? json::value{} : json::parse(rig.last_creation);
}

json::value creation_of(const std::string& config, json::value plugin = nullptr) {
  DockerRig rig(std::move(plugin));
  return creation_of(rig, DockerJob("web", json::parse(config)));
}

std::string at(const json::value& value, std::string_view pointer) {
  boost::system::error_code error;
  const json::value* const found = value.find_pointer(pointer, error);
  return found ? json::serialize(*found) : "nothing";
}

struct Case {
  std::string name;
  std::string config;
  std::string pointer;
  std::string value;
};
class Creations : public testing::TestWithParam<Case> {};

TEST_P(Creations, HaveWhatTheJobSays) {
  const auto& [name, config, pointer, value] = GetParam();
  EXPECT_EQ(at(creation_of(R"({"image":"redis:7",)" + config + "}"), pointer), value);
}
INSTANTIATE_TEST_SUITE_P(
    Docker, Creations,
    testing::Values(Case{"Command", R"("command":"sh","args":["-c","true"])", "/Cmd", R"(["sh","-c","true"])"},
                    Case{"ArgsOnly", R"("args":["-v"])", "/Cmd", R"(["-v"])"},
                    Case{"Entrypoint", R"("entrypoint":["/bin/sh"])", "/Entrypoint", R"(["/bin/sh"])"},
                    Case{"Labels", R"("labels":[{"a":"b"},{"c":1}])", "/Labels/c", R"("1")"},
                    Case{"AllocLabel", R"("tty":true)", "/Labels/com.hashicorp.nomad.alloc_id",
                         R"("8a7f1c2e-0000-4000-8000-000000000001")"},
                    Case{"Ulimit", R"("ulimit":{"nofile":"2048:4096"})", "/HostConfig/Ulimits",
                         R"([{"Name":"nofile","Soft":2048,"Hard":4096}])"},
                    Case{"Tmpfs", R"("mount":{"type":"tmpfs","target":"/t","tmpfs_options":{"size":1000}})",
                         "/HostConfig/Mounts/0/TmpfsOptions/SizeBytes", "1000"},
                    Case{"Volume", R"("volumes":["local/app.conf:/etc/app.conf:ro"])", "/HostConfig/Binds/3",
                         "\"" + std::string(folder) + R"(/web/local/app.conf:/etc/app.conf:ro")"},
                    Case{"OwnFolders", R"("tty":true)", "/HostConfig/Binds/1",
                         "\"" + std::string(folder) + R"(/web/local:/local")"},
                    Case{"Network", R"("network_mode":"host")", "/HostConfig/NetworkMode", R"("host")"},
                    Case{"Aliases", R"("network_mode":"mine","network_aliases":["a"])",
                         "/NetworkingConfig/EndpointsConfig/mine/Aliases", R"(["a"])"},
                    Case{"Memory", R"("memory_hard_limit":128)", "/HostConfig/Memory", "134217728"},
                    Case{"Reservation", R"("memory_hard_limit":128)", "/HostConfig/MemoryReservation", "67108864"},
                    Case{"Quota", R"("cpu_hard_limit":true)", "/HostConfig/CpuQuota", "10000"},
                    Case{"Capabilities", R"("cap_drop":["ALL"],"cap_add":["CAP_CHOWN"])", "/HostConfig/CapDrop",
                         R"(["all"])"},
                    Case{"RawSockets", R"("tty":true)", "/HostConfig/CapDrop", R"(["net_raw"])"},
                    Case{"Device", R"("devices":[{"host_path":"/dev/fuse"}])",
                         "/HostConfig/Devices/0/CgroupPermissions", R"("rwm")"},
                    Case{"Logging", R"("tty":true)", "/HostConfig/LogConfig/Config/max-size", R"("2m")"},
                    Case{"Syslog", R"("logging":{"driver":"syslog","config":[{"tag":"x"}]})", "/HostConfig/LogConfig",
                         R"({"Type":"syslog","Config":{"tag":"x"}})"},
                    Case{"NoHealthchecks", R"("healthchecks":{"disable":true})", "/Healthcheck/Test", R"(["NONE"])"},
                    Case{"Environment", R"("tty":true)", "/Env", R"(["NOMAD_TASK_DIR=/local"])"},
                    Case{"OlderScheme", R"("tty":true,"image":"https://redis:7")", "/Image", R"("redis:7")"}),
    [](const auto& each) { return each.param.name; });

struct Refusal {
  std::string name;
  std::string config;
  std::string error;  // suffix of the error message
};
class Refusals : public testing::TestWithParam<Refusal> {};

TEST_P(Refusals, NameTheCause) {
  DockerRig rig;
  rig.start(DockerJob("web", json::parse(GetParam().config)));
  EXPECT_TRUE(error_of(rig).ends_with(GetParam().error)) << error_of(rig);
  EXPECT_EQ(rig.driver().deadline(), core::Instant::never());
}
INSTANTIATE_TEST_SUITE_P(
    Docker, Refusals,
    testing::Values(
        Refusal{"NoImage", "{}",
                R"(Missing required argument: The argument "image" is required, but no definition was found.)"},
        Refusal{"UnknownKey", R"({"image":"a","imgae":"b"})", R"(No argument or block type is named "imgae".)"},
        Refusal{"BadImage", R"({"image":"a b"})", R"(image "a b": does not match registry specification)"},
        Refusal{"Privileged", R"({"image":"a","privileged":true})",
                "Docker privileged mode is disabled on this Nomad agent"},
        Refusal{"HostPath", R"({"image":"a","volumes":["/etc:/x"]})",
                R"(volumes are not enabled; cannot mount host path: "/etc:/x")"},
        Refusal{"PathOutOfFolder", R"({"image":"a","volumes":["../../other/alloc:/x"]})",
                R"(volumes are not enabled; cannot mount host path: "../../other/alloc:/x")"},
        Refusal{"BindMount", R"({"image":"a","mount":{"type":"bind","source":"/etc","target":"/x"}})",
                R"(volumes are not enabled; cannot mount host path: "/etc")"},
        Refusal{"NamedVolume", R"({"image":"a","mount":{"source":"v","target":"/x"}})",
                R"(volumes are not enabled; cannot mount volume: "v")"},
        Refusal{"VolumeDriver", R"({"image":"a","volume_driver":"pxd"})",
                R"(volumes are not enabled; cannot use volume driver "pxd")"},
        Refusal{"Capability", R"({"image":"a","cap_add":["net_admin","sys_time"]})",
                "driver does not allow the following capabilities: net_admin, sys_time"},
        Refusal{"HostPid", R"({"image":"a","pid_mode":"host"})", R"(cannot apply "pid_mode" configuration)"},
        Refusal{"Runtime", R"({"image":"a","runtime":"kata"})", R"(requested runtime "kata" is not allowed)"},
        Refusal{"Port", R"({"image":"a","ports":["http"]})", R"(Port "http" not found, check network block)"},
        Refusal{"PortMap", R"({"image":"a","port_map":{"http":80}})",
                "Trying to map ports but no network interface is available"},
        Refusal{"Ulimit", R"({"image":"a","ulimit":{"nofile":"many"}})", "Malformed soft ulimit nofile: many"},
        Refusal{"Dns", R"({"image":"a","dns_servers":["dns.example"]})",
                R"(invalid ip address for container dns server: "dns.example")"},
        Refusal{"Space", R"({"image":"a","command":"sh "})", R"(command contains extra white space: "sh ")"},
        Refusal{"Archive", R"({"image":"a","load":"../../../x.tar"})", "is outside the task directory"}),
    [](const auto& each) { return each.param.name; });

TEST(DockerCreation, TellsTheContainersAddressAlsoAfterARestartOfTheAgent) {
  for (const std::string network : {"default", "lan", "host"}) {
    DockerRig rig;
    const DockerJob job("web", json::object{{"image", "a"}, {"network_mode", network}});
    creation_of(rig, job);
    const auto handle = core::base::get<core::world::TaskStarted>(rig.news.back()).handle;
    EXPECT_EQ(handle.address, rig.engine.containers().at(handle.container).address());
    EXPECT_EQ(handle.address.empty(), network == "host");
    EXPECT_EQ(handle.in_named_network, network == "lan");
    rig.restart_agent();
    rig.pass(std::chrono::seconds(1));
    rig.with_driver([&](core::drivers::Driver& driver, core::Now now, core::drivers::Out& out) {
      driver.recover(now, job.key, {}, {}, out);
    });
    rig.pass(std::chrono::seconds(10));
    EXPECT_EQ(core::base::get<core::world::TaskStarted>(rig.news.back()).handle, handle);
  }
}

TEST(DockerCreation, LeavesNamesToTheFilesOfTheClientOrOfTheJob) {
  DockerRig rig;
  const DockerJob job("web", json::parse(R"({"image":"a","extra_hosts":["db:10.0.0.5"],"dns_servers":["1.1.1.1"],
                                            "volumes":["local/own:/etc/resolv.conf:ro"]})"));
  core::drivers::TaskOrder order = job.order();
  order.mounts = {{order.alloc_dir + "/hosts", "/etc/hosts"}, {order.alloc_dir + "/resolv.conf", "/etc/resolv.conf"}};
  rig.with_driver(
      [&](core::drivers::Driver& driver, core::Now now, core::drivers::Out& out) { driver.start(now, order, out); });
  rig.pass(std::chrono::seconds(10));
  const json::value made = json::parse(rig.last_creation);
  EXPECT_EQ(at(made, "/HostConfig/ExtraHosts") + at(made, "/HostConfig/Dns"), "[][]");
  EXPECT_EQ(at(made, "/HostConfig/Mounts/0/Target"), R"("/etc/hosts")");
  EXPECT_EQ(at(made, "/HostConfig/Mounts/1"), "nothing");
}

TEST(DockerCreation, PublishesTheGroupsPorts) {
  DockerRig rig;
  DockerJob job("web", json::parse(R"({"image":"a","ports":["http"]})"));
  job.alloc.allocated_resources.shared.ports = {{"http", 20001, 80, "10.0.0.7"}, {"admin", 20002, 0, "10.0.0.7"}};
  const json::value made = creation_of(rig, job);
  EXPECT_EQ(
      at(made, "/HostConfig/PortBindings"),
      R"({"80/tcp":[{"HostIp":"10.0.0.7","HostPort":"20001"}],"80/udp":[{"HostIp":"10.0.0.7","HostPort":"20001"}]})");
  EXPECT_EQ(at(made, "/ExposedPorts"), R"({"80/tcp":{},"80/udp":{}})");
}

TEST(DockerCreation, MapsThePortsOfOlderJobs) {
  DockerRig rig;
  DockerJob job("web", json::parse(R"({"image":"a","port_map":[{"http":80}]})"));
  core::model::NetworkResource network;
  network.ip = "10.0.0.7";
  network.dynamic_ports = {{"http", 20001, 0, ""}, {"admin", 20002, 0, ""}};
  job.alloc.allocated_resources.tasks["web"].networks = {network};
  const json::value made = creation_of(rig, job);
  EXPECT_EQ(at(made, "/HostConfig/PortBindings/80~1tcp/0/HostPort"), R"("20001")");
  EXPECT_EQ(at(made, "/HostConfig/PortBindings/20002~1tcp/0/HostPort"), R"("20002")");
  EXPECT_EQ(at(made, "/Env"), R"(["NOMAD_PORT_http=80","NOMAD_TASK_DIR=/local"])");
}

TEST(DockerCreation, AllowsWhatThePluginsConfigurationAllows) {
  const json::value plugin = json::parse(
      R"({"allow_privileged":true,"volumes":[{"enabled":true,"selinuxlabel":"z"}],"extra_labels":["job_*"]})");
  const json::value made =
      creation_of(R"({"image":"a","privileged":true,"pid_mode":"host","volumes":["/etc:/x"]})", plugin);
  EXPECT_EQ(at(made, "/HostConfig/Privileged"), "true");
  EXPECT_EQ(at(made, "/HostConfig/PidMode"), R"("host")");
  EXPECT_EQ(at(made, "/HostConfig/Binds/3"), R"("/etc:/x:z")");
  EXPECT_EQ(at(made, "/Labels/com.hashicorp.nomad.job_id"), R"("shop")");
}

TEST(DockerCredentials, OfTheTaskTheFileAndTheHelper) {
  const auto login = [](const std::string& config, const json::value& plugin) {
    DockerRig rig(plugin);
    // The `auth` value is "me:secret" in base64.
    rig.programs["cat -- /auth.json"] =
        R"({"auths":{"quay.io":{"auth":"bWU6c2VjcmV0"}},"credHelpers":{"ecr.aws":"ecr"}})";
    rig.programs["docker-credential-ecr get"] = R"({"Username":"AWS","Secret":"token"})";
    rig.start(DockerJob("web", json::parse(config)));
    rig.pass(std::chrono::seconds(10));
    EXPECT_EQ(error_of(rig), "");
    std::string header;
    for (const auto& request : rig.headers_of_pulls) header = request;
    for (char& c : header) c = c == '-' ? '+' : c == '_' ? '/' : c;
    return core::describe::from_base64(header).value_or("");
  };
  const json::value plugin = json::parse(R"({"auth":{"config":"/auth.json"}})");
  EXPECT_EQ(login(R"({"image":"quay.io/a","auth":{"username":"u","password":"p"}})", plugin),
            R"({"username":"u","password":"p"})");
  EXPECT_EQ(login(R"({"image":"quay.io/a"})", plugin),
            R"({"username":"me","password":"secret","serveraddress":"quay.io"})");
  EXPECT_EQ(login(R"({"image":"ecr.aws/a"})", plugin),
            R"({"username":"AWS","password":"token","serveraddress":"ecr.aws"})");
  EXPECT_EQ(login(R"({"image":"redis"})", plugin), "");
}

TEST(DockerCredentials, ThatCannotBeReadAreToldUnlessTheTaskDoesWithout) {
  const json::value plugin = json::parse(R"({"auth":{"config":"/missing.json"}})");
  DockerRig rig(plugin);
  rig.start(DockerJob("web", json::parse(R"({"image":"redis"})")));
  EXPECT_TRUE(error_of(rig).starts_with("Failed to find docker auth for repo \"redis\"")) << error_of(rig);
  creation_of(R"({"image":"redis","auth_soft_fail":true})", plugin);
}

}  // namespace
}  // namespace tests
