#include "core/drivers/docker/docker.hpp"

#include <algorithm>
#include <expected>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/drivers/config.hpp"
#include "core/drivers/docker/creation.hpp"
#include "core/drivers/docker/older_options.hpp"
#include "core/drivers/engine/engine_driver.hpp"

namespace core::drivers::docker {
namespace {

using engine::Api;
using engine::Containers;
using engine::escaped;
using engine::ImageName;
using engine::ImageWish;
using engine::text_at;

constexpr std::string_view usual_endpoint = "unix:///var/run/docker.sock";

std::expected<PluginConfig, std::string> read_plugin(const Setup& setup) {
  auto config = read_config<PluginConfig>(setup.plugin.is_null() ? boost::json::value(from_options(setup.options))
                                                                 : setup.plugin);
  if (!config) return config;
  if (config->gc.dangling_containers.creation_grace < 1min)
    return std::unexpected("creation_grace is less than minimum, 1m0s");
  if (config->pull_activity_timeout < 1min) return std::unexpected("pull_activity_timeout is less than minimum, 1m0s");
  if (config->tls.cert.empty() != config->tls.key.empty())
    return std::unexpected("tls.cert and tls.key must be set together");
  return config;
}

// Without the plugin's `tls` and `endpoint`, the agent's environment counts as it does for Docker's own client.
std::optional<world::ClientTls> daemon_tls(const PluginConfig& config, const world::HostFingerprinted& host) {
  if (!config.tls.ca.empty() || !config.tls.cert.empty())
    return world::ClientTls{.ca_file = config.tls.ca, .cert_file = config.tls.cert, .key_file = config.tls.key};
  const auto variable = [&](const char* name) {
    const auto found = host.environment.find(name);
    return found != host.environment.end() ? found->second : "";
  };
  const std::string folder = variable("DOCKER_CERT_PATH");
  if (!config.endpoint.empty() || folder.empty()) return std::nullopt;
  return world::ClientTls{.ca_file = folder + "/ca.pem",
                          .cert_file = folder + "/cert.pem",
                          .key_file = folder + "/key.pem",
                          .skip_verify = variable("DOCKER_TLS_VERIFY").empty()};
}

class DockerDialect final : public engine::Dialect {
 public:
  explicit DockerDialect(Duration pull_activity_timeout) : pull_activity_timeout_(pull_activity_timeout) {}

  std::vector<Question> questions(const Api& api) const override {
    return {{api.request("GET", "/info")},
            {api.request("GET", api.is_podman() ? "/networks/podman" : "/networks/bridge")}};
  }
  world::CallEngine inspect_image(const Api& api, std::string_view name) const override {
    return api.request("GET", fmt::format("/images/{}/json", name));
  }
  world::CallEngine pull(const Api& api, const ImageWish& wish) const override {
    world::CallEngine call =
        api.request("POST", fmt::format("/images/create?fromImage={}&tag={}", escaped(wish.name.repository),
                                        escaped(wish.name.digest.empty() ? wish.name.tag : wish.name.digest)));
    call.patience = pull_activity_timeout_;
    return call;
  }
  world::CallEngine load(const Api& api, const ImageWish&) const override {
    return api.request("POST", "/images/load?quiet=1");
  }
  world::CallEngine create(const Api& api, const std::string& name, boost::json::object body,
                           const engine::Image& image) const override {
    body["Image"] = image.name;
    // The label lets a restarted agent garbage collect the image.
    if (image.fetched) body["Labels"].get_object()[engine::fetched_label] = "true";
    return api.request("POST", "/containers/create?name=" + escaped(name), body);
  }
  // Docker recreates its default network each time the daemon starts, so a new network ID means that the daemon
  // restarted. Returns "" for Podman and with live restore, where a restart does not stop containers.
  std::string engine_run(const std::vector<boost::json::value>& facts) const override {
    constexpr std::size_t id_length = 12;
    const bool is_podman = text_at(facts[0], "/Components/0/Name").starts_with("Podman");
    if (is_podman || engine::flag_at(facts[1], "/LiveRestoreEnabled")) return "";
    return text_at(facts[2], "/Id").substr(0, id_length);
  }
  bool has_address(const boost::json::object& body) const override {
    const std::string mode = text_at(body, "/HostConfig/NetworkMode");
    return mode != "host" && mode != "none" && !mode.starts_with("container:");
  }

 private:
  Duration pull_activity_timeout_;
};

// The "latest" tag may point to a newer image by now.
bool may_change(const ImageName& name) { return name.tag == "latest"; }

// `info` is the engine's /info response.
bool is_rootless(const boost::json::value& info) {
  const boost::json::value* const options = engine::value_at(info, "/SecurityOptions");
  return options != nullptr && options->is_array() &&
         std::ranges::count(options->get_array(), boost::json::value("name=rootless")) > 0;
}

// An engine that has not listed its runtimes is left to decide for itself.
bool lacks_runtime(const std::vector<boost::json::value>& facts, const std::string& name) {
  const boost::json::value* const runtimes = facts.size() > 1 ? engine::value_at(facts[1], "/Runtimes") : nullptr;
  return runtimes != nullptr && runtimes->is_object() && !runtimes->get_object().contains(name);
}

class Docker final : public engine::EngineDriver {
 public:
  Docker(const Setup& setup, PluginConfig config, std::string config_error)
      : EngineDriver(std::make_unique<DockerDialect>(config.pull_activity_timeout),
                     {.driver = "docker",
                      .title = "Docker",
                      .service = "docker daemon",
                      .mark = "",
                      .alloc_dir = setup.alloc_dir,
                      .auth = config.auth,
                      .gc = config.gc,
                      .collects_logs = !config.disable_log_collection},
                     0),
        config_(std::move(config)),
        config_error_(std::move(config_error)) {}

  void begin(Now now, const world::HostFingerprinted& host, Out& out) override;
  void prefetch(Now now, const TaskOrder& order, Out& out) override {
    pull_early(now, order.key, images_of(order), out);
  }
  void start(Now now, TaskOrder order, Out& out) override;
  void hold_network(Now now, const NetworkOrder& order, Out& out) override;

 private:
  Found found() const override;
  std::expected<Containers::Plan, Refused> plan_container(const TaskOrder& order) const;
  std::expected<TaskConfig, Refused> config_of(const TaskOrder& order) const;
  std::expected<ImageWish, std::string> task_image(const TaskOrder& order, const TaskConfig& config) const;
  std::expected<std::vector<ImageWish>, Refused> images_of(const TaskOrder& order) const;
  std::expected<ImageWish, std::string> network_image() const;

  PluginConfig config_;
  std::string config_error_;
  std::string infra_image_;
};

Found Docker::found() const {
  const auto& facts = watch().facts();
  if (!watch().is_up())
    return {.driver = "docker",
            .detected = !facts.empty(),
            .healthy = false,
            .health_description = "Failed to connect to docker daemon",
            .attributes = {}};
  Pairs attributes{{"driver.docker", "1"}, {"driver.docker.version", text_at(facts[0], "/Version")}};
  if (config_.allow_privileged) attributes["driver.docker.privileged.enabled"] = "true";
  if (config_.volumes.enabled) attributes["driver.docker.volumes.enabled"] = "true";
  if (config_.pids_limit > 0) attributes["driver.docker.pids.limit"] = std::to_string(config_.pids_limit);
  if (std::string type = text_at(facts[1], "/OSType"); !type.empty())
    attributes["driver.docker.os_type"] = std::move(type);
  if (const auto* runtimes = engine::value_at(facts[1], "/Runtimes"); runtimes != nullptr && runtimes->is_object()) {
    Words names;
    for (const auto& [name, what] : runtimes->get_object()) names.emplace_back(name);
    std::ranges::sort(names);
    attributes["driver.docker.runtimes"] = fmt::format("{}", fmt::join(names, ","));
  }
  if (std::string ip = text_at(facts[2], "/IPAM/Config/0/Gateway"); !ip.empty())
    attributes["driver.docker.bridge_ip"] = std::move(ip);
  return {.driver = "docker",
          .detected = true,
          .healthy = true,
          .health_description = "Healthy",
          .attributes = std::move(attributes)};
}

void Docker::begin(Now now, const world::HostFingerprinted& host, Out& out) {
  if (!config_error_.empty()) {
    out.news.emplace_back(Found{.driver = "docker",
                                .detected = false,
                                .healthy = false,
                                .health_description = config_error_,
                                .attributes = {}});
    return;
  }
  const auto arch = host.attributes.find("cpu.arch");
  infra_image_ = config_.infra_image;
  if (infra_image_.starts_with("https://")) infra_image_.erase(0, 8);
  if (infra_image_.empty())
    infra_image_ = fmt::format("registry.k8s.io/pause-{}:3.3", arch == host.attributes.end() ? "amd64" : arch->second);
  use_tls(daemon_tls(config_, host));
  const auto environment = host.environment.find("DOCKER_HOST");
  connect(now, host,
          !config_.endpoint.empty()               ? config_.endpoint
          : environment != host.environment.end() ? environment->second
                                                  : std::string(usual_endpoint),
          false, out);
}

std::expected<TaskConfig, Refused> Docker::config_of(const TaskOrder& order) const {
  if (!config_error_.empty()) return std::unexpected(Refused{.error = config_error_});
  auto config = read_config<TaskConfig>(order.config);
  if (!config || !config->image)
    return std::unexpected(Refused{.error = config ? missing_argument("image") : config.error(), .invalid = true});
  if (config->image->starts_with("https://")) config->image->erase(0, 8);
  return std::move(*config);
}

std::expected<ImageWish, std::string> Docker::task_image(const TaskOrder& order, const TaskConfig& config) const {
  const std::string& written = *config.image;
  if (written.empty()) return std::unexpected("image name required for docker driver");
  const auto name = ImageName::parse(written);
  if (!name)
    return std::unexpected(
        fmt::format("unable to create local docker image \"{}\": does not match registry specification", written));
  ImageWish image{.name = *name,
                  .fresh = config.force_pull || may_change(*name),
                  .archive = "",
                  .login = config.auth,
                  .login_may_fail = config.auth_soft_fail,
                  .pull_timeout = config.image_pull_timeout.value_or(config_.image_pull_timeout)};
  if (config.load.empty()) return image;
  image.archive = engine::clean_path(fmt::format("{}/local/{}", order.task.name, config.load));
  if (image.archive.starts_with(order.task.name + '/')) return image;
  return std::unexpected(
      fmt::format("unable to open image archive: \"{}\" is outside the task directory", config.load));
}

std::expected<std::vector<ImageWish>, Refused> Docker::images_of(const TaskOrder& order) const {
  const auto config = config_of(order);
  if (!config) return std::unexpected(config.error());
  const auto image = task_image(order, *config);
  if (!image) return std::unexpected(Refused{.error = image.error()});
  const auto& networks = order.group.networks;
  if (networks.empty() || networks.front().mode.empty() || networks.front().mode == "host" ||
      !config->network_mode.empty())
    return std::vector{*image};
  const auto network = network_image();
  if (!network) return std::unexpected(Refused{.error = network.error()});
  return std::vector{*image, *network};
}

std::expected<Containers::Plan, Refused> Docker::plan_container(const TaskOrder& order) const {
  const auto refuse = [](std::string why) { return std::unexpected(Refused{.error = std::move(why)}); };
  const auto config = config_of(order);
  if (!config) return std::unexpected(config.error());
  auto image = task_image(order, *config);
  if (!image) return refuse(image.error());
  if (needs_gpu_runtime(order) && lacks_runtime(watch().facts(), config_.nvidia_runtime))
    return refuse(fmt::format("requested docker runtime \"{}\" was not found", config_.nvidia_runtime));
  auto creation = make_creation(order, *config, config_, host_facts());
  if (!creation)
    return refuse(
        fmt::format("Failed to create container configuration for image \"{}\": {}", *config->image, creation.error()));
  Containers::Plan plan;
  plan.key = order.key;
  plan.image = std::move(*image);
  if (creation->group_network) {
    const auto network = network_image();
    if (!network) return refuse(network.error());
    plan.network_image = *network;
  }
  plan.creation = std::move(*creation);
  plan.creation.rootless = !watch().facts().empty() && is_rootless(watch().facts()[1]);
  plan.logs = order.logs;
  plan.tty = config->tty;
  plan.cores = engine::cores_of(order.limits);
  plan.exists_attempts =
      config->container_exists_attempts > 0 ? config->container_exists_attempts : config_.container_exists_attempts;
  return plan;
}

std::expected<ImageWish, std::string> Docker::network_image() const {
  const auto name = ImageName::parse(infra_image_);
  if (!name) return std::unexpected(fmt::format("infra_image \"{}\" is not a valid image name", infra_image_));
  return ImageWish{.name = *name, .fresh = may_change(*name), .pull_timeout = config_.infra_image_pull_timeout};
}

void Docker::hold_network(Now now, const NetworkOrder& order, Out& out) {
  const auto image = network_image();
  if (!image) {
    out.news.emplace_back(NetworkHeld{.alloc_id = order.alloc.id, .error = image.error()});
    return;
  }
  Containers::Plan plan;
  plan.key = {order.alloc.id, ""};
  plan.image = *image;
  plan.creation.body = network_holder(order);
  plan.logs.disabled = true;
  launch(now, std::move(plan), out);
}

void Docker::start(Now now, TaskOrder order, Out& out) {
  auto ready = plan_container(order);
  if (!ready) {
    out.news.emplace_back(NotStarted{order.key, std::move(ready.error())});
    return;
  }
  launch(now, std::move(*ready), out);
}

}  // namespace

std::unique_ptr<Driver> make(const Setup& setup) {
  const auto config = read_plugin(setup);
  return std::make_unique<Docker>(setup, config.value_or(PluginConfig{}), config ? "" : config.error());
}

NetworkOptions network_options(const boost::json::value& config) {
  const auto read = read_config<TaskConfig>(config);
  if (!read) return {};
  return {.leaves_group_network = !read->network_mode.empty(),
          .hostname = read->hostname,
          .extra_hosts = read->extra_hosts,
          .dns = {read->dns_servers, read->dns_search_domains, read->dns_options},
          .port_map = read->port_map,
          .advertises_ipv6 = read->advertise_ipv6_address,
          .network_mode = read->network_mode};
}

}  // namespace core::drivers::docker
