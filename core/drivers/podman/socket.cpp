#include "core/drivers/podman/socket.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/drivers/config.hpp"
#include "core/drivers/podman/image.hpp"

namespace core::drivers::podman {
namespace {

using engine::Api;
using engine::flag_at;
using engine::text_at;

world::CallEngine posted(const Api& api, std::string_view target, const boost::json::object& body) {
  world::CallEngine call = api.libpod_request("POST", target);
  call.headers["Content-Type"] = "application/json";
  call.body = boost::json::serialize(body);
  return call;
}

// Uses Podman's native libpod API, because its Docker-compatible API resolves all short image names to Docker Hub and
// lacks several container options.
class LibpodDialect final : public engine::Dialect {
 public:
  std::vector<Question> questions(const Api& api) const override {
    return {{api.libpod_request("GET", "/info"), true}};
  }
  world::CallEngine inspect_image(const Api& api, std::string_view name) const override {
    return api.libpod_request("GET", fmt::format("/images/{}/json", name));
  }
  // Pulls have no idle timeout, because Podman sends no progress while it copies a layer.
  world::CallEngine pull(const Api& api, const engine::ImageWish& wish) const override {
    world::CallEngine call = api.libpod_request(
        "POST", fmt::format("/images/pull?reference={}{}", engine::escaped(wish.name.text()), wish.pull_options));
    call.patience = {};
    return call;
  }
  world::CallEngine load(const Api& api, const engine::ImageWish& wish) const override {
    world::CallEngine call = api.libpod_request("POST", "/images/load");
    call.patience = wish.pull_timeout;
    return call;
  }
  world::CallEngine create(const Api& api, const std::string& name, boost::json::object body,
                           const engine::Image& image) const override {
    body["name"] = name;
    body["image"] = image.id;
    return posted(api, "/containers/create", body);
  }
  std::string_view labels_key() const override { return "labels"; }
  world::CallEngine set_cores(const Api& api, const std::string& container, const std::string& cores) const override {
    return posted(api, fmt::format("/containers/{}/update", container),
                  {{"cpu", boost::json::object{{"cpus", cores}}}});
  }
  bool has_address(const boost::json::object& body) const override { return body.contains("Networks"); }
};

engine::Settings settings_of(const PluginConfig& plugin, std::string alloc_dir) {
  return {.driver = "podman",
          .title = "Podman",
          .service = "podman service",
          .mark = "podman",
          .alloc_dir = std::move(alloc_dir),
          .auth = plugin.auth,
          .gc = {.image = false, .container = plugin.gc.container, .dangling_containers = {}},
          .hub_login_by_host = true,
          .collects_logs = !plugin.disable_log_collection,
          .advertises_all_addresses = true,
          .call_timeout = plugin.client_http_timeout};
}

// Converts "unix:/path", which HashiCorp's plugin accepts, to "unix:///path".
std::string endpoint_of(const std::string& path) {
  constexpr std::string_view scheme = "unix:";
  return path.starts_with(scheme) && !path.starts_with("unix://") ? "unix://" + path.substr(scheme.size()) : path;
}

std::expected<TaskConfig, Refused> task_config_of(const TaskOrder& order) {
  auto config = read_config<TaskConfig>(order.config);
  if (config && config->image) return std::move(*config);
  return std::unexpected(Refused{.error = config ? missing_argument("image") : config.error(), .invalid = true});
}

}  // namespace

Socket::Socket(SocketConfig config, const PluginConfig& plugin, std::string alloc_dir, const All& all)
    : EngineDriver(std::make_unique<LibpodDialect>(), settings_of(plugin, std::move(alloc_dir)), all.size()),
      config_(std::move(config)),
      plugin_(plugin),
      all_(all),
      is_default_(all.empty()) {}

void Socket::begin(Now now, const world::HostFingerprinted& host, Out& out) {
  connect(now, host, endpoint_of(config_.socket_path), true, out);
}

Found Socket::found() const {
  std::string part = config_.name;
  std::ranges::replace_if(part, [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0; }, '_');
  const std::string prefix = is_default_ ? "driver.podman." : "driver.podman." + part + '.';
  const auto& facts = watch().facts();
  Found out{.driver = "podman",
            .detected = !facts.empty(),
            .healthy = watch().is_up(),
            .health_description = "",
            .attributes = {{prefix + "health", watch().is_up() ? "healthy" : "unhealthy"}}};
  if (!out.healthy) return out;
  out.attributes[prefix + "defaultPodman"] = is_default_ ? "true" : "false";
  out.attributes[prefix + "socketName"] = config_.name;
  out.attributes[prefix + "version"] = text_at(facts[0], "/Version");
  for (const auto& [name, at] : {std::pair{"capabilities", "/host/security/capabilities"},
                                 {"cgroupVersion", "/host/cgroupVersion"},
                                 {"ociRuntime", "/host/ociRuntime/path"},
                                 {"socket", "/host/remoteSocket/path"}})
    out.attributes[prefix + name] = text_at(facts[1], at);
  for (const auto& [name, at] : {std::pair{"appArmor", "/host/security/apparmorEnabled"},
                                 {"rootless", "/host/security/rootless"},
                                 {"seccompEnabled", "/host/security/seccompEnabled"},
                                 {"selinuxEnabled", "/host/security/selinuxEnabled"}})
    out.attributes[prefix + name] = flag_at(facts[1], at) ? "true" : "false";
  return out;
}

// Includes the containers of all sockets, because two sockets may connect to the same Podman service.
std::set<std::string> Socket::tracked_containers() const {
  std::set<std::string> out;
  for (const auto& socket : all_) out.merge(socket->own_containers());
  return out;
}

ServiceFacts Socket::service() const {
  const boost::json::value& info = watch().facts()[1];
  ServiceFacts out{.rootless = flag_at(info, "/host/security/rootless"),
                   .cgroup_v2 = text_at(info, "/host/cgroupVersion") == "v2",
                   .systemd_cgroups = text_at(info, "/host/cgroupManager") == "systemd"};
  const std::string version = text_at(watch().facts()[0], "/Version");
  std::from_chars(version.data(), version.data() + version.size(), out.major_version);
  return out;
}

std::expected<engine::Containers::Plan, Refused> Socket::plan_container(const TaskOrder& order) const {
  const auto config = task_config_of(order);
  if (!config) return std::unexpected(config.error());
  engine::Containers::Plan plan;
  auto image = image_wish(*config, plugin_, {order, allows_host_paths(plugin_), plan.creation.paths});
  if (!image) return std::unexpected(Refused{.error = image.error()});
  if (watch().facts().empty())
    return std::unexpected(
        Refused{.error = "the podman service at " + config_.socket_path + " has not responded", .recoverable = true});
  auto creation = make_spec(order, *config, plugin_, host_facts(), service());
  if (!creation) return std::unexpected(Refused{.error = creation.error()});
  plan.key = order.key;
  plan.image = std::move(*image);
  plan.creation = std::move(*creation);
  plan.logs = order.logs;
  plan.tty = config->tty;
  plan.cores = engine::cores_of(order.limits);
  return plan;
}

// Unprivileged users usually cannot set a cpuset, so rootless containers may also run on cores that other tasks have
// reserved.
bool Socket::is_rootless() const { return !watch().facts().empty() && service().rootless; }

void Socket::adjust(Now now, world::AdjustTask wanted, Out& out) {
  if (!is_rootless()) EngineDriver::adjust(now, std::move(wanted), out);
}

void Socket::prefetch(Now now, const TaskOrder& order, Out& out) {
  const auto config = task_config_of(order);
  if (!config) return pull_early(now, order.key, std::unexpected(config.error()), out);
  engine::Creation unused;
  const auto image = image_wish(*config, plugin_, {order, allows_host_paths(plugin_), unused.paths});
  if (!image) return pull_early(now, order.key, std::unexpected(Refused{.error = image.error()}), out);
  pull_early(now, order.key, std::vector{*image}, out);
}

void Socket::start(Now now, TaskOrder order, Out& out) {
  if (is_rootless()) order.limits.shared_cores.clear();
  if (auto ready = plan_container(order))
    launch(now, std::move(*ready), out);
  else
    out.news.emplace_back(NotStarted{order.key, std::move(ready.error())});
}

}  // namespace core::drivers::podman
