#include "core/client/network/alloc_network.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/base/backoff.hpp"
#include "core/client/network/cni_host.hpp"
#include "core/client/network/packet_rules.hpp"

namespace core::client {
namespace {

constexpr int max_tries = 3;  // retry as Nomad does, because concurrent plugin runs can conflict
constexpr Duration try_again = 1s;
constexpr Duration poll_interval = 100ms;  // how often to check whether the node's first network is ready
constexpr int max_removals = 10;           // with the back-off, about 100 seconds
constexpr base::Backoff removal_backoff{100ms};

world::RunProgram network_tool(std::vector<std::string> argv, std::string input = {}) {
  return {.token = {},
          .argv = std::move(argv),
          .env = {},
          .input = std::move(input),
          .inside = {},
          .timeout = 30s,
          .output_limit = 4096};
}

std::string error_of_tool(const world::ProgramRan& ran) {
  return !ran.error.empty() ? ran.error : ran.exit_code != 0 ? ran.errors : "";
}

// The plugins' rules allow outbound traffic and replies. This rule allows inbound connections.
world::RunProgram allow_traffic(const AllocNetwork::Plan& plan) {
  constexpr const char* script = R"(chain=$1 bridge=$2
allow() {
  $1 -w -n -L "$chain" >/dev/null 2>&1 || $1 -w -N "$chain" || exit
  $1 -w -C "$chain" -o "$bridge" -d "$2" -j ACCEPT 2>/dev/null || $1 -w -A "$chain" -o "$bridge" -d "$2" -j ACCEPT || exit
}
allow iptables "$3"
[ -z "$4" ] || allow ip6tables "$4")";
  return network_tool({"sh", "-c", script, "sh", admin_chain, plan.bridge, plan.subnet, plan.subnet_ipv6});
}

// Bind-mounts the network namespace that a driver holds in place of the empty namespace at `path`, so that tasks of
// other drivers can join it. If the process has exited, `path` is removed, because CNI plugins refuse to clean up when
// the path exists but is not a namespace.
world::RunProgram take_over(const drivers::NetworkHeld& held, const std::string& path) {
  constexpr const char* script = R"(umount "$2" || exit
mount --bind "$1" "$2" || { rm -f "$2"; exit 1; })";
  return network_tool(
      {"sh", "-c", script, "sh", held.path.empty() ? fmt::format("/proc/{}/ns/net", held.pid) : held.path, path});
}

}  // namespace

AllocNetwork::AllocNetwork(Calls& calls, CniHost& cni, std::string alloc_id, const std::optional<StoredNetwork>& stored)
    : cni_(cni), calls_(calls), alloc_id_(std::move(alloc_id)) {
  if (!stored) return;
  config_ = stored->config;
  if (auto network = parse_cni_network(stored->config)) network_ = std::move(*network);
  attachment_ = {.alloc_id = alloc_id_,
                 .network_namespace = stored->path,
                 .port_mappings = {},
                 .args = {},
                 .result = stored->result};
  state_ = Broken{};
  if (stored->is_up) state_ = Up{};
  wanted_ = stored->is_up;
  is_clean_ = false;  // the previous agent process may have started the teardown
  hold_ = awaits_holder_ = stored->is_up;
}

std::optional<StoredNetwork> AllocNetwork::stored() const {
  if (is<Absent>() || is<Resting>()) return std::nullopt;
  return StoredNetwork{config_, attachment_.network_namespace, attachment_.result, is<Up>()};
}

std::optional<model::AllocNetworkStatus> AllocNetwork::status() const {
  auto status = cni_status(attachment_.result);
  return status ? std::optional(std::move(*status)) : std::nullopt;
}

void AllocNetwork::log(Turn& turn, world::LogLevel level, std::string message, const std::string& error) const {
  turn.out.push_back(
      world::Logged{level, "client.alloc_runner", std::move(message), {{"alloc_id", alloc_id_}, {"error", error}}});
}

template <class Answer, class Effect, class Then>
void AllocNetwork::ask(Turn& turn, Effect effect, const std::string& what, Then then) {
  check(!calls_.has_open() && (is<Creating>() || is<Removing>()), "a network that is changing has one call at a time");
  send<Answer>(turn, calls_, std::move(effect), what + " of allocation " + alloc_id_,
               [this, then = std::move(then)](Turn& next, const Answer& answer) {
                 then(next, answer);
                 next.tell(AllocProgressed{alloc_id_});
               });
}

void AllocNetwork::run(Turn& turn, world::RunProgram program,
                       std::function<void(Turn&, const world::ProgramRan&)> then) {
  program.env["PATH"] = cni_.program_path();
  const std::string what = program.argv.front() + " to change the network";
  ask<world::ProgramRan>(turn, std::move(program), what, std::move(then));
}

void AllocNetwork::make(Turn& turn, const Plan& plan) {
  if (!cni_.judged() || (!is<Absent>() && !is<Broken>())) return;
  wanted_ = true;
  plan_ = plan;
  tries_ = 0;
  first_error_.clear();
  if (is<Broken>())
    begin_removal(turn);  // the network is recreated afterwards
  else
    begin(turn);
}

void AllocNetwork::begin(Turn& turn) {
  if (!cni_.may_make(alloc_id_)) {
    state_ = Resting{turn.now.instant + poll_interval};
    return;
  }
  ++tries_;
  config_ = plan_.config;
  attachment_ = {.alloc_id = alloc_id_,
                 .network_namespace = {},
                 .port_mappings = plan_.port_mappings,
                 .args = plan_.args,
                 .result = {}};
  network_ = {};
  if (!plan_.config.empty()) {
    auto network = parse_cni_network(plan_.config);
    if (!network) return failed(turn, "failed to load CNI config: " + network.error());
    network_ = std::move(*network);
  }
  is_clean_ = true;
  state_ = Recording{};
  changed_ = true;
}

void AllocNetwork::persisted(Turn& turn) {
  if (is<Closing>()) return begin_removal(turn);
  if (!is<Recording>()) return;
  if (!wanted_) {
    state_ = Absent{};
    changed_ = true;
    cni_.made(alloc_id_, false);
    return;
  }
  state_ = Creating{};
  const auto then = [this](Turn& next, const world::NetworkNamespaceMade& made) {
    attachment_.network_namespace = made.path;
    if (!made.error.empty()) return failed(next, made.error);
    if (!wanted_ || !plan_.is_held) return fill(next);
    state_ = Holding{};
    hold_ = true;
  };
  ask<world::NetworkNamespaceMade>(turn, world::MakeNetworkNamespace{{}, alloc_id_},
                                   "the host to create the network namespace", then);
}

void AllocNetwork::lose(Turn& turn, const std::string& why) {
  check(is<Up>(), "only a network that is up can be lost");
  log(turn, world::LogLevel::warn, "allocation network was lost", why);
  state_ = Broken{};
  changed_ = true;
}

void AllocNetwork::held(Turn& turn, const drivers::NetworkHeld& held) {
  awaits_holder_ = false;
  if (is<Up>() && (held.is_new || !held.error.empty()))
    lose(turn, held.error.empty() ? "the container that held the network namespace has exited" : held.error);
  if (!is<Holding>()) return;
  if (!held.error.empty()) return failed(turn, "failed to create network for alloc: " + held.error);
  state_ = Creating{};
  run(turn, take_over(held, attachment_.network_namespace), [this](Turn& next, const world::ProgramRan& ran) {
    if (error_of_tool(ran).empty()) return fill(next);
    failed(next, "failed to create network for alloc: " + error_of_tool(ran));
  });
}

void AllocNetwork::fill(Turn& turn) {
  if (!wanted_ || plan_.bridge.empty()) return add(turn, 0);
  run(turn, allow_traffic(plan_), [this](Turn& next, const world::ProgramRan& ran) {
    if (error_of_tool(ran).empty()) return add(next, 0);
    failed(next, "failed to initialize table forwarding rules: " + error_of_tool(ran));
  });
}

void AllocNetwork::add(Turn& turn, std::size_t plugin) {
  if (!wanted_) return begin_removal(turn);
  if (plugin == network_.plugins.size()) {
    state_ = Up{};
    changed_ = true;
    cni_.made(alloc_id_, true);
    return;
  }
  const std::string type = network_.type(plugin);
  const std::string file = cni_.plugin(type);
  if (file.empty())
    return failed(turn, fmt::format("failed to find plugin \"{}\" in path [{}]", type, cni_.search_path()));
  const auto then = [this, plugin, type](Turn& next, const world::ProgramRan& ran) {
    auto result = cni_answer(CniCommand::add, type, ran);
    if (!result) return failed(next, std::move(result.error()));
    attachment_.result = std::move(*result);
    if (plugin + 1 == network_.plugins.size()) {
      if (!plan_.name_server.empty()) attachment_.result = with_name_server(attachment_.result, plan_.name_server);
      if (const auto status = cni_status(attachment_.result); !status) return failed(next, status.error());
    }
    add(next, plugin + 1);
  };
  run(turn, cni_call(CniCommand::add, network_, plugin, attachment_, file, cni_.search_path()), then);
}

void AllocNetwork::failed(Turn& turn, std::string why) {
  log(turn, world::LogLevel::warn, "failed to configure network", why);
  if (first_error_.empty()) first_error_ = std::move(why);
  is_clean_ = false;
  begin_removal(turn);
}

void AllocNetwork::remove(Turn& turn) {
  wanted_ = false;
  if (!cni_.judged()) return;  // wait until the plugins are detected
  if (is<Broken>() || is<Holding>()) begin_removal(turn);
  if (is<Resting>()) state_ = Absent{};
  if (!is<Up>()) return;
  state_ = Closing{};
  changed_ = true;
}

// After a failure, iptables may have rules that the plugins no longer know of.
void AllocNetwork::begin_removal(Turn& turn, int attempt) {
  state_ = Removing{attempt};
  if (is_clean_ || network_.plugins.empty()) return delete_below(turn, network_.plugins.size());
  const auto purged = [this](Turn& next, const world::ProgramRan& ran) {
    if (!error_of_tool(ran).empty()) removal_failed("iptables-restore: " + error_of_tool(ran));
    delete_below(next, network_.plugins.size());
  };
  run(turn, list_rules(network_.name, alloc_id_), [this, purged](Turn& next, const world::ProgramRan& listed) {
    std::string removal = removal_of_rules(listed.output);
    if (removal.empty()) return delete_below(next, network_.plugins.size());
    run(next, network_tool({"iptables-restore", "--noflush", "-w"}, std::move(removal)), purged);
  });
}

// If one plugin fails, the remaining plugins still run.
void AllocNetwork::delete_below(Turn& turn, std::size_t plugin) {
  while (plugin-- > 0) {
    const auto then = [this, plugin](Turn& next, const world::ProgramRan& ran) {
      if (const auto deleted = cni_answer(CniCommand::del, network_.type(plugin), ran); !deleted)
        removal_failed(deleted.error());
      delete_below(next, plugin);
    };
    if (const std::string file = cni_.plugin(network_.type(plugin)); !file.empty())
      return run(turn, cni_call(CniCommand::del, network_, plugin, attachment_, file, cni_.search_path()), then);
    removal_failed(fmt::format("failed to find plugin \"{}\"", network_.type(plugin)));
  }
  if (retries_removal(turn, std::get<Removing>(state_).error,
                      "failed to cleanup network for allocation, resources may have leaked"))
    return;
  ask<world::NetworkNamespaceRemoved>(turn, world::RemoveNetworkNamespace{{}, alloc_id_},
                                      "the host to remove the network namespace",
                                      [this](Turn& next, const auto& removed) { unmade(next, removed.error); });
}

void AllocNetwork::removal_failed(std::string why) {
  is_clean_ = false;
  if (std::string& first = std::get<Removing>(state_).error; first.empty()) first = std::move(why);
}

bool AllocNetwork::retries_removal(Turn& turn, const std::string& error, const char* message) {
  if (error.empty()) return false;
  auto& removing = std::get<Removing>(state_);
  if (removing.attempt < max_removals)
    removing.retry_at = turn.now.instant + removal_backoff.after(removing.attempt);
  else
    log(turn, world::LogLevel::error, message, error);
  return removing.attempt < max_removals;
}

void AllocNetwork::unmade(Turn& turn, const std::string& error) {
  if (retries_removal(turn, error, "failed to remove the network namespace")) return;
  changed_ = release_ = true;
  cni_.made(alloc_id_, false);
  state_ = Absent{};
  if (!wanted_) return;
  if (tries_ == 0) return begin(turn);
  if (tries_ < max_tries) {
    state_ = Resting{turn.now.instant + try_again + turn.rng.between(Duration{}, try_again)};
    return;
  }
  wanted_ = false;
  failure_ = "failed to configure networking for alloc: failed to configure network: " + first_error_;
}

Instant AllocNetwork::deadline() const {
  if (is<Resting>()) return std::get<Resting>(state_).until;
  return is<Removing>() ? std::get<Removing>(state_).retry_at : Instant::never();
}

void AllocNetwork::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  if (is<Resting>()) return begin(turn);
  begin_removal(turn, std::get<Removing>(state_).attempt + 1);
}

}  // namespace core::client
