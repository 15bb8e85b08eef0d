#include "core/drivers/docker/docker.hpp"

#include <algorithm>
#include <expected>
#include <utility>

#include <fmt/format.h>

#include "core/drivers/config.hpp"
#include "core/drivers/docker/containers.hpp"
#include "core/drivers/docker/engine_watch.hpp"
#include "core/drivers/docker/execs.hpp"
#include "core/drivers/docker/older_options.hpp"
#include "core/drivers/docker/sessions.hpp"

namespace core::drivers::docker {
namespace {

constexpr std::string_view usual_endpoint = "unix:///var/run/docker.sock";

std::expected<PluginConfig, std::string> read_plugin(const Setup& setup) {
  auto config = read_config<PluginConfig>(setup.plugin.is_null() ? boost::json::value(from_options(setup.options))
                                                                 : setup.plugin);
  if (!config) return config;
  if (config->gc.dangling_containers.creation_grace < 1min)
    return std::unexpected("creation_grace is less than minimum, 1m0s");
  if (config->pull_activity_timeout < 1min) return std::unexpected("pull_activity_timeout is less than minimum, 1m0s");
  return config;
}

class Docker final : public Driver {
 public:
  explicit Docker(const Setup& setup)
      : read_(read_plugin(setup)),
        config_(read_.value_or(PluginConfig{})),
        images_(api_, config_, programs_),
        removals_(api_, config_, setup.alloc_dir),
        containers_(api_, config_, images_, removals_, programs_),
        engine_(api_, config_),
        execs_(api_),
        sessions_(api_) {}

  void begin(Now now, const world::HostFingerprinted& host, Out& out) override;
  void start(Now now, TaskOrder order, Out& out) override;
  void recover(Now now, const world::TaskKey& key, const world::TaskHandle& handle, const LogLimits& logs,
               Out& out) override {
    Turn turn{now, out};
    containers_.recover(turn, key, handle, logs);
  }
  void signal(Now now, const world::TaskKey& key, const std::string& signal, Out& out) override {
    Turn turn{now, out};
    containers_.signal(turn, key, signal);
  }
  void kill(Now now, const world::TaskKey& key, Out& out) override {
    Turn turn{now, out};
    containers_.kill(turn, key);
  }
  void run(Now now, world::RunProgram program, Out& out) override {
    Turn turn{now, out};
    const std::string container = program.inside ? containers_.running(*program.inside) : "";
    if (container.empty())
      out.news.emplace_back(world::ProgramRan{.token = program.token, .error = "the task does not run"});
    else
      execs_.run(turn, container, std::move(program));
  }
  void open_session(Now now, const world::OpenSession& session, Out& out) override {
    Turn turn{now, out};
    const std::string container = containers_.running(session.inside);
    if (container.empty())
      out.news.emplace_back(world::SessionEnded{session.session, 0, "the task does not run"});
    else
      sessions_.open(turn, container, session);
  }
  void tell_session(Now now, const SessionWord& word, Out& out) override {
    Turn turn{now, out};
    sessions_.tell(turn, word);
  }
  void measure(Now now, const world::MeasureTask& what, Out& out) override {
    Turn turn{now, out};
    const std::string container = containers_.running(what.key);
    if (container.empty())
      out.news.emplace_back(world::TaskMeasured{.token = what.token, .error = "the task does not run"});
    else
      sessions_.measure(turn, container, what);
  }
  void forget(Now now, const world::TaskKey& key, Out& out) override {
    Turn turn{now, out};
    containers_.forget(turn, key);
  }
  void hold_network(Now now, const NetworkOrder& order, Out& out) override;
  void release_network(Now now, const std::string& alloc_id, Out& out) override {
    Turn turn{now, out};
    containers_.release_network(turn, alloc_id);
  }
  void handle(Now now, const world::EngineAnswered& event, Out& out) override;
  void handle(Now now, const world::ProgramRan& event, Out& out) override {
    Turn turn{now, out};
    programs_.handle(turn, event);
    settle(turn);
  }
  void wake(Now now, Out& out) override;
  Instant deadline() const override {
    return std::min(
        {images_.deadline(), containers_.deadline(), removals_.deadline(), engine_.deadline(), execs_.deadline()});
  }

 private:
  std::expected<Containers::Plan, Refused> plan(const TaskOrder& order) const;
  std::expected<Images::Wish, std::string> network_image() const;
  // What one part has learnt and another waits for.
  void settle(Turn& turn) {
    for (const Images::Result& result : images_.take_results()) containers_.on_image(turn, result);
  }

  std::expected<PluginConfig, std::string> read_;
  PluginConfig config_;
  HostFacts host_;
  std::string infra_image_;
  Api api_;
  Programs programs_;
  Images images_;
  Removals removals_;
  Containers containers_;
  EngineWatch engine_;
  Execs execs_;
  Sessions sessions_;
};

void Docker::begin(Now now, const world::HostFingerprinted& host, Out& out) {
  if (!read_) {
    out.news.emplace_back(Found{.driver = "docker",
                                .detected = false,
                                .healthy = false,
                                .health_description = read_.error(),
                                .attributes = {}});
    return;
  }
  const auto cgroups = host.attributes.find("unique.cgroup.version");
  host_ = {.cpu_mhz = host.cpu_mhz,
           .cpu_cores = host.cpu_cores,
           .cgroup_v1 = cgroups != host.attributes.end() && cgroups->second == "v1"};
  const auto arch = host.attributes.find("cpu.arch");
  infra_image_ = config_.infra_image;
  if (infra_image_.starts_with("https://")) infra_image_.erase(0, 8);
  if (infra_image_.empty())
    infra_image_ = fmt::format("registry.k8s.io/pause-{}:3.3", arch == host.attributes.end() ? "amd64" : arch->second);
  const auto environment = host.environment.find("DOCKER_HOST");
  api_.set_endpoint(!config_.endpoint.empty()               ? config_.endpoint
                    : environment != host.environment.end() ? environment->second
                                                            : std::string(usual_endpoint));
  Turn turn{now, out};
  engine_.begin(turn);
}

std::expected<Containers::Plan, Refused> Docker::plan(const TaskOrder& order) const {
  const auto refuse = [](std::string why, bool invalid = false) {
    return std::unexpected(Refused{.error = std::move(why), .recoverable = false, .invalid = invalid});
  };
  if (!read_) return refuse(read_.error());
  auto config = read_config<TaskConfig>(order.config);
  if (!config) return refuse(config.error(), true);
  if (!config->image) return refuse(missing_argument("image"), true);
  std::string written = *config->image;
  if (written.starts_with("https://")) written.erase(0, 8);
  if (written.empty()) return refuse("image name required for docker driver");
  const auto name = ImageName::parse(written);
  if (!name)
    return refuse(
        fmt::format("unable to create local docker image \"{}\": does not match registry specification", written));

  auto creation = make_creation(order, *config, config_, host_);
  if (!creation)
    return refuse(
        fmt::format("Failed to create container configuration for image \"{}\": {}", written, creation.error()));
  Containers::Plan plan;
  plan.key = order.key;
  plan.image = {.name = *name,
                .fresh = config->force_pull,
                .archive = "",
                .login = config->auth,
                .login_may_fail = config->auth_soft_fail,
                .pull_timeout = config->image_pull_timeout.value_or(config_.image_pull_timeout)};
  if (!config->load.empty()) {
    plan.image.archive = clean_path(fmt::format("{}/local/{}", order.task.name, config->load));
    if (!plan.image.archive.starts_with(order.task.name + '/'))
      return refuse(fmt::format("unable to open image archive: \"{}\" leads out of the task's folder", config->load));
  }
  if (creation->group_network) {
    const auto network = network_image();
    if (!network) return refuse(network.error());
    plan.network_image = *network;
  }
  plan.creation = std::move(*creation);
  plan.logs = order.logs;
  plan.tty = config->tty;
  plan.exists_attempts =
      config->container_exists_attempts > 0 ? config->container_exists_attempts : config_.container_exists_attempts;
  return plan;
}

std::expected<Images::Wish, std::string> Docker::network_image() const {
  const auto name = ImageName::parse(infra_image_);
  if (!name) return std::unexpected(fmt::format("infra_image \"{}\" names no image", infra_image_));
  return Images::Wish{.name = *name, .archive = "", .login = {}, .pull_timeout = config_.infra_image_pull_timeout};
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
  Turn turn{now, out};
  containers_.hold_network(turn, std::move(plan));
  settle(turn);
}

void Docker::start(Now now, TaskOrder order, Out& out) {
  auto ready = plan(order);
  if (!ready) {
    out.news.emplace_back(NotStarted{order.key, std::move(ready.error())});
    return;
  }
  Turn turn{now, out};
  containers_.start(turn, std::move(*ready));
  settle(turn);
}

void Docker::handle(Now now, const world::EngineAnswered& event, Out& out) {
  Turn turn{now, out};
  api_.heard(event);
  const bool was_up = engine_.is_up();
  if (engine_.handle(turn, event)) {
    if (engine_.is_up() && !was_up) containers_.on_engine_up(turn);
  } else if (!images_.handle(turn, event) && !containers_.handle(turn, event) && !execs_.handle(turn, event) &&
             !sessions_.handle(turn, event)) {
    removals_.handle(turn, event, [this] { return containers_.known(); });
  }
  settle(turn);
}

void Docker::wake(Now now, Out& out) {
  Turn turn{now, out};
  if (engine_.deadline() <= now.instant) engine_.wake(turn);
  images_.wake(turn);
  containers_.wake(turn);
  execs_.wake(turn);
  removals_.wake(turn, engine_.is_up());
  settle(turn);
}

}  // namespace

std::unique_ptr<Driver> make(const Setup& setup) { return std::make_unique<Docker>(setup); }

NetworkOptions network_options(const boost::json::value& config) {
  const auto read = read_config<TaskConfig>(config);
  if (!read) return {};
  return {.leaves_group_network = !read->network_mode.empty(),
          .hostname = read->hostname,
          .extra_hosts = read->extra_hosts,
          .dns = {read->dns_servers, read->dns_search_domains, read->dns_options},
          .port_map = read->port_map,
          .advertises_ipv6 = read->advertise_ipv6_address};
}

}  // namespace core::drivers::docker
