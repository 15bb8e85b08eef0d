// Routes each task to the Socket that its job selects, and merges the events of all sockets.
#include "core/drivers/podman/podman.hpp"

#include <algorithm>
#include <expected>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/function_ref.hpp"
#include "core/drivers/config.hpp"
#include "core/drivers/podman/socket.hpp"

namespace core::drivers::podman {
namespace {

// Parses the plugin configuration. The result has at least one socket, with the default first. An empty path means the
// standard Podman socket of the agent's user.
std::expected<PluginConfig, std::string> read_plugin(const Setup& setup) {
  auto config = read_config<PluginConfig>(setup.plugin);
  if (!config) return config;
  std::vector<SocketConfig>& sockets = config->socket;
  if (!sockets.empty() && !config->socket_path.empty())
    return std::unexpected("socket blocks and socket_path cannot be used together");
  std::set<std::string> names;
  for (SocketConfig& socket : sockets) {
    if (socket.name.empty()) socket.name = "default";
    if (socket.socket_path.empty())
      return std::unexpected(fmt::format("socket \"{}\" has no socket_path", socket.name));
    if (!names.insert(socket.name).second)
      return std::unexpected(fmt::format("two sockets are named \"{}\"", socket.name));
  }
  if (sockets.empty()) sockets.push_back({.socket_path = config->socket_path});
  if (const auto named = std::ranges::find(sockets, "default", &SocketConfig::name); named != sockets.end())
    std::rotate(sockets.begin(), named, named + 1);
  for (const std::string& server : config->dns_servers)
    if (!engine::is_address(server))
      return std::unexpected(fmt::format("invalid address \"{}\" in dns_servers", server));
  return config;
}

// Returns the socket name in a task's `config`. An invalid `config` selects the default socket, which then rejects the
// task.
std::string socket_name(const boost::json::value& config) {
  return read_config<TaskConfig>(config).value_or(TaskConfig{}).socket;
}

class Podman final : public Driver {
 public:
  explicit Podman(const Setup& setup) : config_(read_plugin(setup)) {
    if (!config_) return;
    for (const SocketConfig& socket : config_->socket)
      sockets_.push_back(std::make_unique<Socket>(socket, *config_, setup.alloc_dir, sockets_));
    found_.resize(sockets_.size());
  }

  std::vector<world::Probe> probes() const override;
  void begin(Now now, const world::HostFingerprinted& host, Out& out) override;
  bool is_away(const boost::json::value& config) const override {
    const auto named = find_socket(config);
    return named != sockets_.end() && (*named)->is_away(config);
  }
  void prefetch(Now now, const TaskOrder& order, Out& out) override;
  void start(Now now, TaskOrder order, Out& out) override;
  void recover(Now now, const world::TaskKey& key, const world::TaskHandle& handle, const LogLimits& logs,
               Out& out) override;
  void signal(Now now, const world::TaskKey& key, const std::string& signal, Out& out) override {
    use_each(now, places_of(key), out, [&](Socket& socket, Out& own) { socket.signal(now, key, signal, own); });
  }
  void kill(Now now, const world::TaskKey& key, Out& out) override {
    use_each(now, places_of(key), out, [&](Socket& socket, Out& own) { socket.kill(now, key, own); });
  }
  void adjust(Now now, world::AdjustTask wanted, Out& out) override {
    use_each(now, places_of(wanted.key), out, [&](Socket& socket, Out& own) { socket.adjust(now, wanted, own); });
  }
  void test_port(Now now, const world::TaskKey& key, std::int32_t port, Out& out) override {
    use_each(now, places_of(key), out, [&](Socket& socket, Out& own) { socket.test_port(now, key, port, own); });
  }
  void forget(Now now, const world::TaskKey& key, Out& out) override {
    use_each(now, places_of(key), out, [&](Socket& socket, Out& own) { socket.forget(now, key, own); });
    places_.erase(key);
  }
  void run(Now now, world::RunProgram program, Out& out) override {
    if (sockets_.empty()) return Driver::run(now, std::move(program), out);
    Socket& socket = socket_of(program.inside.value_or(world::TaskKey{}));
    socket.run(now, std::move(program), out);
  }
  void open_session(Now now, const world::OpenSession& session, Out& out) override {
    if (sockets_.empty()) return Driver::open_session(now, session, out);
    socket_of(session.inside).open_session(now, session, out);
  }
  void tell_session(Now now, const SessionWord& word, Out& out) override {
    for (const auto& socket : sockets_) socket->tell_session(now, word, out);
  }
  void measure(Now now, const world::MeasureTask& what, Out& out) override {
    if (sockets_.empty()) return Driver::measure(now, what, out);
    socket_of(what.key).measure(now, what, out);
  }
  using Driver::handle;
  void handle(Now now, const world::EngineAnswered& event, Out& out) override {
    use(now, engine::engine_of(event.call.value), out,
        [&](Socket& socket, Out& own) { socket.handle(now, event, own); });
  }
  void handle(Now now, const world::ProgramRan& event, Out& out) override {
    use(now, engine::engine_of(event.token.value), out,
        [&](Socket& socket, Out& own) { socket.handle(now, event, own); });
  }
  void wake(Now now, Out& out) override {
    use_each(now, everywhere(), out, [&](Socket& socket, Out& own) { socket.wake(now, own); });
  }
  Instant deadline() const override {
    Instant next = Instant::never();
    for (const auto& socket : sockets_) next = std::min(next, socket->deadline());
    return next;
  }

 private:
  using SocketIndexes = std::set<std::size_t>;  // indexes into `sockets_`
  using Use = base::FunctionRef<void(Socket&, Out&)>;

  bool needs_usual_path() const { return config_ && config_->socket.front().socket_path.empty(); }
  Socket::All::const_iterator find_socket(const boost::json::value& config) const;
  SocketIndexes everywhere() const;
  SocketIndexes places_of(const world::TaskKey& key) const;
  Socket& socket_of(const world::TaskKey& key) { return *sockets_[*places_of(key).begin()]; }
  void use(Now now, std::size_t place, Out& out, Use what);
  void use_each(Now now, const SocketIndexes& places, Out& out, Use what);
  /// Returns true if `news` should be forwarded to the client.
  bool sift(Now now, std::size_t place, const News& news, Out& out);
  /// Returns the socket that the task names, and remembers it for the task.
  std::expected<Socket*, Refused> assign_socket(const TaskOrder& order);
  void emit_fingerprint(Out& out) const;

  std::expected<PluginConfig, std::string> config_;
  Socket::All sockets_;                      // empty if the configuration is invalid
  std::vector<std::optional<Found>> found_;  // the last fingerprint of each socket
  /// The sockets that may have each task's container. Task handles do not record the socket, so recovery searches all
  /// sockets.
  std::map<world::TaskKey, SocketIndexes> places_;
};

std::vector<world::Probe> Podman::probes() const {
  if (!needs_usual_path()) return {};
  return {{.name = "podman_user", .argv = {"id", "-u"}}};
}

void Podman::begin(Now now, const world::HostFingerprinted& host, Out& out) {
  const auto log = [&](world::LogLevel level, std::string message) {
    out.world.emplace_back(world::Logged{
        .level = level, .module = "client.driver_mgr.podman", .message = std::move(message), .fields = {}});
  };
  if (!config_) {
    log(world::LogLevel::error, "the driver is disabled: " + config_.error());
    out.news.emplace_back(Found{.driver = "podman", .health_description = config_.error(), .attributes = {}});
    return;
  }
  if (config_->recover_stopped)
    log(world::LogLevel::warn,
        "recover_stopped has no effect: tasks with stopped containers are restarted according to their restart policy");
  if (needs_usual_path()) {
    const auto probe = host.probes.find("podman_user");
    const std::string user = probe == host.probes.end() ? "" : probe->second.output;
    const std::string folder = host.is_root ? "/run" : "/run/user/" + user.substr(0, user.find('\n'));
    sockets_.front()->set_path("unix://" + folder + "/podman/podman.sock");
  }
  use_each(now, everywhere(), out, [&](Socket& socket, Out& own) { socket.begin(now, host, own); });
}

Socket::All::const_iterator Podman::find_socket(const boost::json::value& config) const {
  const std::string name = socket_name(config);
  return name == "default" ? sockets_.begin() : std::ranges::find(sockets_, name, &Socket::name);
}

std::expected<Socket*, Refused> Podman::assign_socket(const TaskOrder& order) {
  const auto named = find_socket(order.config);
  if (named == sockets_.end()) {
    const std::string why =
        config_ ? fmt::format("the podman plugin of this client has no socket named \"{}\"", socket_name(order.config))
                : config_.error();
    return std::unexpected(Refused{.error = why});
  }
  places_[order.key] = {static_cast<std::size_t>(named - sockets_.cbegin())};
  return named->get();
}

void Podman::prefetch(Now now, const TaskOrder& order, Out& out) {
  if (const auto socket = assign_socket(order))
    (*socket)->prefetch(now, order, out);
  else
    out.news.emplace_back(Prefetched{order.key, socket.error()});
}

void Podman::start(Now now, TaskOrder order, Out& out) {
  if (const auto socket = assign_socket(order))
    (*socket)->start(now, std::move(order), out);
  else
    out.news.emplace_back(NotStarted{order.key, socket.error()});
}

void Podman::recover(Now now, const world::TaskKey& key, const world::TaskHandle& handle, const LogLimits& logs,
                     Out& out) {
  if (!config_) {
    out.news.emplace_back(world::TaskLost{key, config_.error()});
    return;
  }
  places_[key] = everywhere();
  use_each(now, everywhere(), out, [&](Socket& socket, Out& own) { socket.recover(now, key, handle, logs, own); });
}

Podman::SocketIndexes Podman::everywhere() const {
  SocketIndexes all;
  for (std::size_t i = 0; i < sockets_.size(); ++i) all.insert(i);
  return all;
}

Podman::SocketIndexes Podman::places_of(const world::TaskKey& key) const {
  const auto found = places_.find(key);
  return found == places_.end() ? everywhere() : found->second;
}

void Podman::use(Now now, std::size_t place, Out& out, Use what) {
  std::vector<News> told;
  Out own{out.world, told};
  what(*sockets_.at(place), own);
  for (News& news : told)
    if (sift(now, place, news, out)) out.news.push_back(std::move(news));
}

void Podman::use_each(Now now, const SocketIndexes& places, Out& out, Use what) {
  for (const std::size_t place : places) use(now, place, out, what);
}

bool Podman::sift(Now now, std::size_t place, const News& news, Out& out) {
  if (const auto* const found = base::get_if<Found>(&news)) {
    found_[place] = *found;
    emit_fingerprint(out);
    return false;
  }
  const auto key_of = [](const auto& what) -> const world::TaskKey* {
    if constexpr (requires { what.key; }) return &what.key;
    return nullptr;
  };
  const world::TaskKey* const key = base::visit(key_of, news);
  const auto search = key == nullptr ? places_.end() : places_.find(*key);
  if (search == places_.end() || search->second.size() == 1) return true;
  SocketIndexes& left = search->second;
  if (base::holds_alternative<Said>(news)) return false;  // drop the message that this socket is unresponsive
  left.erase(place);
  if (base::holds_alternative<world::TaskLost>(news)) return false;
  for (const std::size_t other : std::exchange(left, {place})) sockets_[other]->abandon(now, *key, out);
  return true;
}

// The driver is healthy only if all of its sockets are, because the scheduler does not know which socket a job needs.
void Podman::emit_fingerprint(Out& out) const {
  Found all{.driver = "podman", .health_description = "All Podman sockets are responding.", .attributes = {}};
  Words down;
  for (std::size_t i = 0; i < sockets_.size(); ++i) {
    if (!found_[i]) return;
    all.detected = all.detected || found_[i]->detected;
    all.attributes.insert(found_[i]->attributes.begin(), found_[i]->attributes.end());
    if (!found_[i]->healthy) down.push_back(sockets_[i]->name());
  }
  all.healthy = down.empty();
  if (down.size() == sockets_.size())
    all.health_description = "Cannot connect to any Podman socket.";
  else if (!down.empty())
    all.health_description = fmt::format("Cannot fingerprint certain podman sockets: {}", fmt::join(down, ", "));
  out.news.emplace_back(std::move(all));
}

}  // namespace

std::unique_ptr<Driver> make(const Setup& setup) { return std::make_unique<Podman>(setup); }

NetworkOptions network_options(const boost::json::value& config) {
  const auto read = read_config<TaskConfig>(config);
  if (!read) return {};
  return {.hostname = read->hostname,
          .extra_hosts = read->extra_hosts,
          .port_map = read->port_map,
          .names_of_host = {"host.containers.internal", "host.docker.internal"},
          .network_mode = read->network_mode};
}

}  // namespace core::drivers::podman
