// Tests the podman driver: task configuration, rejected values, and multiple sockets and drivers.
#include <gtest/gtest.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "tests/core/drivers/docker/rig.hpp"

namespace tests::podman {
namespace {

namespace json = boost::json;
namespace drivers = core::drivers;
using namespace std::chrono_literals;

constexpr const char* rootless = R"({"socket_path":"unix:///run/user/1000/podman/podman.sock"})";
constexpr const char* two_sockets =
    R"({"socket":[{"name":"app 1","socket_path":"unix:///run/user/7/podman.sock"},{"socket_path":"/run/podman.sock"}]})";

DockerJob job_of(const std::string& words, const std::string& task = "web") {
  json::object config = json::parse('{' + words + '}').as_object();
  config.emplace("image", "redis:7");
  DockerJob job(task, config);
  job.group.tasks.emplace_back().name = "db";
  job.group.tasks.back().driver = "podman";
  return job;
}

struct Rig : DockerRig {
  explicit Rig(const std::string& plugin = "{}", const char* name = "podman") : DockerRig(json::parse(plugin), name) {
    pass(1s);
  }
  void run(const drivers::TaskOrder& order) {
    with_driver([&](drivers::Driver& one, core::Now at, drivers::Out& out) { one.start(at, order, out); });
    pass(10s);
  }
  std::string told() const {
    std::string out;
    for (const auto& one : news) out += text_of(one) + '\n';
    return out;
  }
  std::string requests() const {
    std::string out;
    for (const std::string& one : asked) out += one + '\n';
    return out;
  }
  std::string created(std::string_view pointer) const {
    if (last_creation.empty()) return told();
    const json::value body = json::parse(last_creation);
    boost::system::error_code error;
    const json::value* const found = body.find_pointer(pointer, error);
    return found != nullptr ? json::serialize(*found) : "nothing";
  }
};

TEST(Podman, CreatesWhatTheJobSays) {
  const struct {
    const char* words;
    const char* pointer;
    const char* value;
    const char* plugin = "{}";
  } cases[] = {
      {R"("command":"sh","args":["-c",1])", "/command", R"(["sh","-c","1"])"},
      {R"("entrypoint":"/a b")", "/entrypoint", R"(["/a b"])"},
      {R"("entrypoint":["sleep",5])", "/entrypoint", R"(["sleep","5"])"},
      {"", "/entrypoint", "nothing"},
      {R"("init_path":"/bin/tini")", "/init_path", R"("/bin/tini")"},
      {"", "/log_configuration", R"({"options":{},"driver":"k8s-file","size":104857600})"},
      {R"("logging":{"driver":"journald","options":[{"tag":"a"}]})", "/log_configuration",
       R"({"options":{"tag":"a"},"driver":"journald"})"},
      {R"("logging":{"options":[{"tag":"a"}]})", "/log_configuration/options", "{}"},
      {"", "/log_configuration/driver", R"("journald")", R"({"logging":[{"driver":"journald"}]})"},
      {"", "/log_configuration/driver", "nothing", R"({"disable_log_collection":true})"},
      {R"("memory_swap":"1G")", "/resource_limits/memory", R"({"limit":67108864,"swap":1073741824})"},
      {R"("cpu_hard_limit":true,"cpu_cfs_period":5)", "/resource_limits/cpu",
       R"({"cpus":"","shares":100,"period":1000,"quota":1000})"},
      {"", "/resource_limits/cpu/shares", "nothing", rootless},
      {"", "/cgroup_parent", R"("nomad.slice")"},
      {R"("ulimit":{"memlock":-1})", "/r_limits/0/hard", "18446744073709551615"},
      {"", "/netns/nsmode", R"("bridge")"},
      {"", "/netns/nsmode", R"("slirp4netns")", rootless},
      {R"("socket":"app 1")", "/netns/nsmode", R"("slirp4netns")", two_sockets},
      {"", "/netns/nsmode", R"("bridge")", two_sockets},
      {"", "/netns/nsmode", R"("pasta")",
       R"({"socket_path":"/run/user/1/podman.sock","networking":{"default_rootless_mode":"pasta"}})"},
      {R"("network_mode":"ns:/run/netns/a")", "/netns", R"({"nsmode":"path","value":"/run/netns/a"})"},
      {R"("ipv6_address":"fd00::2","static_ips":["10.88.0.9"])", "/Networks",
       R"({"default":{"static_ips":["fd00::2","10.88.0.9"]}})"},
      {R"("ipc_mode":"container:x")", "/ipcns", R"({"nsmode":"container","value":"x"})"},
      {R"("selinux_opts":["type:a"],"security_opt":["label=disable"])", "/selinux_opts", R"(["type:a","disable"])"},
      {R"("security_opt":["unmask=/a:/b","systempaths=unconfined"])", "/unmask", R"(["/a","/b","ALL"])"},
      {R"("security_opt":["seccomp:/etc/p.json"])", "/seccomp_profile_path", R"("/etc/p.json")"},
      {R"("security_opt":["no-new-privileges:false"])", "/no_new_privileges", "false"},
      {R"("apparmor_profile":"unconfined")", "/apparmor_profile", R"("unconfined")"},
      {R"("userns":"keep-id:uid=200")", "/userns", R"({"nsmode":"keep-id","value":"uid=200"})"},
      {R"("userns":"auto:uidmapping=0:1:2")", "/idmappings/AutoUserNsOpts/AdditionalUIDMappings",
       R"([{"container_id":0,"host_id":1,"size":2}])"},
      {"", "/mounts/1/options", R"(["z"])", R"({"volumes":{"selinuxlabel":"z"}})"},
      {R"("privileged":true)", "/mounts/1/options", "[]", R"({"volumes":{"selinuxlabel":"z"}})"},
      {R"("volumes":["/srv:/srv:ro"])", "/mounts/3/options", R"(["ro"])", R"({"volumes":{"selinuxlabel":"z"}})"},
  };
  for (const auto& one : cases) {
    Rig rig(one.plugin);
    rig.run(job_of(one.words).order());
    EXPECT_EQ(rig.created(one.pointer), one.value) << one.words << ' ' << one.plugin;
  }
}

TEST(Podman, RefusesWithTheCause) {
  const struct {
    const char* words;
    const char* cause;
    const char* plugin = "{}";
  } cases[] = {
      {R"("work_dir":"/a")", "(invalid): failed to parse config: Invalid label"},
      {R"("image":"")", "image name required"},
      {R"("image":"Redis")", "does not match registry specification"},
      {R"("image":"dir:/srv/app")", "unsupported transport dir"},
      {R"("image":"oci-archive:https://files.test/a.tar")", "fetch the file with an artifact block"},
      {R"("image":"oci-archive:../../../a.tar")", "cannot read an image archive from a host path",
       R"({"volumes":{"enabled":false}})"},
      {R"("volumes":["/etc:/host"])", "volumes are not enabled", R"({"volumes":{"enabled":false}})"},
      {R"("volumes":["/data"])", "not <src>:<destination> format"},
      {R"("entrypoint":{"a":1})", "entrypoint must be a list of strings"},
      {R"("logging":{"driver":"syslog"})", R"(invalid logging driver "syslog")"},
      {R"("memory_swap":"512")", R"(invalid memory_swap "512")"},
      {R"("memory_swappiness":101)", "between 0 and 100"},
      {R"("cpu_hard_limit":true,"cpu_cfs_period":1000001)", "invalid value for cpu_cfs_period"},
      {R"("network_mode":"task:nobody")", "the group has no other podman task of that name"},
      {R"("network_mode":"host","ipv4_address":"10.0.0.2")", "static addresses require"},
      {R"("static_ips":["10.0.0"])", "invalid static IP address"},
      {R"("static_mac":"02:00")", "invalid static_mac"},
      {R"("ports":["http"])", R"(Port "http" not found)"},
      {R"("extra_hosts":["db"])", "must be host:ip"},
      {R"("ipc_mode":"host","shm_size":"1m")", "shm_size cannot be used"},
      {R"("ipc_mode":"other")", "invalid ipc_mode"},
      {R"("security_opt":["label"])", "invalid security_opt"},
      {R"("userns":"auto:size=x")", R"(invalid option "size=x")"},
      {R"("userns":"mine")", "unknown userns mode"},
      {R"("socket":"other")", R"(no socket named "other")"},
      {"", "cannot be used together", R"({"socket_path":"/a","socket":{"socket_path":"/b"}})"},
      {"", R"(two sockets are named "default")", R"({"socket":[{"socket_path":"/a"},{"socket_path":"/b"}]})"},
      {"", R"(invalid address "dns" in dns_servers)", R"({"dns_servers":["dns"]})"},
  };
  for (const auto& one : cases) {
    Rig rig(one.plugin);
    rig.run(job_of(one.words).order());
    EXPECT_TRUE(text_of(rig.news.back()).starts_with("not started") && text_of(rig.news.back()).contains(one.cause))
        << one.words << ": " << rig.told();
    EXPECT_FALSE(rig.requests().contains("/images/")) << one.words;
  }
}

TEST(Podman, EitherSettingForbidsWhatReachesTheHost) {
  for (const auto& [plugin, cause] : {std::pair{R"({"allow_privileged":false})", "allow_privileged = false"},
                                      std::pair{R"({"allow_caps":["chown"]})", "allow_caps is not"}}) {
    for (const char* const words :
         {R"("privileged":true)", R"("devices":["/dev/sda"])", R"("volumes":["/etc:/host"])",
          R"("volumes":["../..:/all"])", R"("image":"oci-archive:/srv/a.tar")", R"("init_path":"/etc/shadow")",
          R"("security_opt":["unmask=ALL"])", R"("apparmor_profile":"unconfined")", R"("selinux_opts":["disable"])",
          R"("ipc_mode":"host")", R"("network_mode":"container:db")", R"("userns":"ns:/proc/1/ns/user")",
          R"("logging":{"options":[{"path":"/etc/motd"}]})"}) {
      Rig rig(plugin);
      rig.run(job_of(words).order());
      EXPECT_TRUE(text_of(rig.news.back()).starts_with("not started") && rig.told().contains(cause))
          << words << ": " << rig.told();
    }
    Rig rig(plugin);
    rig.run(job_of(R"("volumes":["local/a:/a"],"security_opt":["no-new-privileges"],"network_mode":"host")").order());
    EXPECT_EQ(rig.engine.running(), 1U) << rig.told();
  }
}

TEST(Podman, GivesOnlyTheCapabilitiesThatAreAllowed) {
  Rig usual;
  usual.run(job_of(R"("cap_add":["SYS_ADMIN"])").order());
  EXPECT_EQ(usual.created("/cap_add") + usual.created("/cap_drop"), R"(["sys_admin"][])");
  Rig rig(R"({"allow_caps":["CAP_CHOWN","net_admin"]})");
  rig.run(job_of(R"("cap_add":["net_admin","SYS_ADMIN"])").order());
  EXPECT_TRUE(rig.told().contains("does not allow the following capabilities: sys_admin")) << rig.told();
  rig.run(job_of(R"("cap_add":["net_admin"])").order());
  EXPECT_TRUE(rig.created("/cap_drop").contains("setuid") && !rig.created("/cap_drop").contains("chown"));
}

TEST(Podman, AsksForTheImageByItsTransport) {
  const std::pair<const char*, const char*> cases[] = {
      {R"("image":"redis")", "pull?reference=redis%3Alatest\n"},
      {R"("image":"docker://redis")", "pull?reference=docker.io%2Flibrary%2Fredis%3Alatest\n"},
      {R"("image":"docker://shop/app:1")", "pull?reference=docker.io%2Fshop%2Fapp%3A1\n"},
      {R"("image":"docker://localhost/app:1")", "pull?reference=localhost%2Fapp%3A1\n"},
      {R"("arch":"arm","variant":"v7","auth":{"tls_verify":false})", "&tlsVerify=false&Arch=arm&Variant=v7\n"},
      {R"("image":"docker-archive:/srv/app.tar:app:1")",
       "load\nGET /v4.0.0/libpod/images/localhost/loaded:latest/json"}};
  for (const auto& [words, request] : cases) {
    Rig rig;
    rig.run(job_of(words).order());
    EXPECT_TRUE(rig.requests().contains(request) && rig.told().contains("\nstarted web"))
        << rig.requests() << rig.told();
  }
}

TEST(Podman, KeepsMoreOutputThanSmallLogFilesHold) {
  DockerJob job = job_of("");
  job.logs.max_files = 1;
  Rig rig;
  rig.run(job.order());
  EXPECT_EQ(rig.created("/log_configuration/size"), "104857600");
}

TEST(Podman, RootlessContainerCannotJoinTheNetworkOfItsGroup) {
  DockerJob job = job_of("");
  job.alloc.allocated_resources.shared.networks.emplace_back().mode = "bridge";
  Rig rig(rootless);
  rig.run(job.order());
  EXPECT_TRUE(rig.told().contains("a rootless container cannot join the network of its group")) << rig.told();
}

TEST(Podman, TaskWaitsForTheOneThatItJoins) {
  Rig rig;
  rig.engine.hooks.image = [](const std::string& name) {
    return name == "slow:1" ? io_sim::ImageLife{.pulls_in = 3min} : io_sim::ImageLife{};
  };
  rig.run(job_of(R"("network_mode":"task:db")").order());
  rig.run(job_of(R"("image":"slow:1")", "db").order());
  rig.pass(2min);
  EXPECT_EQ(rig.engine.running(), 0U) << rig.told();
  rig.pass(2min);
  EXPECT_EQ(rig.engine.running(), 2U) << rig.told();

  Rig alone;
  alone.run(job_of(R"("ipc_mode":"task:db")").order());
  alone.settle();
  EXPECT_EQ(text_of(alone.news.back()),
            R"(not started web (recoverable): cannot join task "db": the task is not running)");
}

TEST(Engines, AFullDiskLeavesTheTaskToItsRestartPolicy) {
  for (const auto& [driver, config] :
       {std::pair{"podman", ""}, std::pair{"docker", ""}, std::pair{"docker", R"("image":"a:1","load":"a.tar")"}}) {
    Rig rig("{}", driver);
    rig.run(job_of("", "db").order());  // pulls the image
    rig.engine.hooks.is_disk_full = [] { return true; };
    rig.run(job_of(config).order());
    const std::string last = text_of(rig.news.back());
    EXPECT_TRUE(last.starts_with("not started web (recoverable)") && last.contains("no space left")) << last;
  }
}

// Both sockets connect to the same simulated engine.
TEST(Podman, TaskIsFoundOnceAndKeptWhereTwoSocketsLeadToOneService) {
  Rig rig(two_sockets);
  const DockerJob job = job_of(R"("socket":"app 1")");
  EXPECT_EQ(core::base::get<drivers::Found>(rig.news.at(0)).attributes.at("driver.podman.app_1.rootless"), "true");
  rig.run(job.order());
  rig.restart_agent();
  rig.pass(1s);
  rig.news.clear();
  rig.with_driver([&](drivers::Driver& driver, core::Now at, drivers::Out& out) {
    driver.recover(at, job.key, {}, {}, out);
    driver.recover(at, {job.key.alloc_id, "gone"}, {}, {}, out);
  });
  rig.settle();
  EXPECT_EQ(rig.told(), "started web container=ccccccccccc1\nlost gone: the container no longer exists\n");
  EXPECT_EQ(rig.engine.running(), 1U);
}

TEST(ContainerDrivers, RemoveOnlyTheirOwnUntrackedContainers) {
  for (const auto& [maker, other] : {std::pair{"podman", "docker"}, std::pair{"docker", "podman"}}) {
    Rig rig("{}", maker);
    rig.run(job_of("").order());
    for (const auto& [name, left] : {std::pair{other, 1U}, std::pair{maker, 0U}}) {
      rig.driver_name = name;
      rig.restart_agent();
      rig.settle();
      EXPECT_EQ(rig.engine.running(), left) << maker << "'s container under " << name;
    }
  }
}

TEST(ContainerDrivers, LabelVolumeMountsForSelinux) {
  const DockerJob job = job_of(R"("volumes":["/srv/a:/a:Z"])");
  drivers::TaskOrder order = job.order();
  order.mounts = {{.source = "/srv/data", .target = "/data", .read_only = true}, {.source = "/srv/b", .target = "/b"}};
  order.selinux_labels = {{"/data", "Z"}};
  const std::string plugin = R"({"volumes":{"enabled":true,"selinuxlabel":"z"}})";
  Rig of_docker(plugin, "docker");
  of_docker.run(order);
  EXPECT_EQ(of_docker.created("/HostConfig/Binds/3"), R"("/srv/a:/a:Z")");
  EXPECT_EQ(of_docker.created("/HostConfig/Binds/4"), R"("/srv/data:/data:ro,rprivate,Z")");
  EXPECT_EQ(of_docker.created("/HostConfig/Mounts/0/Target"), R"("/b")");
  Rig of_podman(plugin);
  of_podman.run(order);
  EXPECT_EQ(of_podman.created("/mounts/4/options"), R"(["ro","rprivate","Z"])");
  EXPECT_EQ(of_podman.created("/mounts/5/options"), R"(["rprivate","z"])");
  order.config.as_object()["privileged"] = true;
  Rig privileged(plugin);
  privileged.run(order);
  EXPECT_EQ(privileged.created("/mounts/4/options"), R"(["ro","rprivate"])");
}

TEST(ContainerDrivers, OnlyPodmanReadsTheLoginOfDockerHubByItsHost) {
  for (const auto& [name, logins] : {std::pair{"podman", 1U}, std::pair{"docker", 0U}}) {
    Rig rig(R"({"auth":{"config":"/etc/auth.json"}})", name);
    rig.programs["cat -- /etc/auth.json"] = R"({"auths":{"docker.io":{"username":"ci","password":"swordfish"}}})";
    rig.run(job_of("").order());
    EXPECT_EQ(rig.engine.running(), 1U) << rig.told();
    EXPECT_EQ(rig.headers_of_pulls.size(), logins) << name;
  }
}

TEST(ContainerDrivers, ALoginWithAnAddressAloneUsesTheFile) {
  Rig rig(R"({"auth":{"config":"/etc/auth.json"}})", "docker");
  rig.programs["cat -- /etc/auth.json"] = R"({"auths":{"https://index.docker.io/v1/":{"auth":"Y2k6c3dvcmRmaXNo"}}})";
  rig.run(job_of(R"("auth":{"server_address":"docker.io"})").order());
  ASSERT_EQ(rig.headers_of_pulls.size(), 1U) << rig.told();
  EXPECT_TRUE(rig.headers_of_pulls[0].starts_with("eyJ1c2VybmFtZSI6ImNpIiwi")) << R"({"username":"ci",")";
}

TEST(ContainerDrivers, AnImageStaysWhileItsTaskWaitsToRestart) {
  Rig rig("{}", "docker");
  rig.lives["web"].runs = 1s;
  const DockerJob job = job_of("");
  rig.run(job.order());
  rig.pass(10min);
  EXPECT_TRUE(rig.requests().contains("DELETE /containers/")) << rig.requests();
  EXPECT_FALSE(rig.requests().contains("DELETE /images/"));
  rig.with_driver([&](drivers::Driver& one, core::Now at, drivers::Out& out) { one.forget(at, job.key, out); });
  rig.pass(10min);
  EXPECT_TRUE(rig.requests().contains("DELETE /images/"));
}

TEST(ContainerDrivers, WaitWithPodmansOwnApi) {
  Rig rig(R"({"endpoint":"unix:///run/podman/podman.sock"})", "docker");
  rig.run(job_of("").order());
  EXPECT_EQ(rig.asked.back(), "POST /v4.0.0/libpod/containers/ccccccccccc1/wait");
}

}  // namespace
}  // namespace tests::podman
