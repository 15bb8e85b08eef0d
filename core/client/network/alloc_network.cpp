#include "core/client/network/alloc_network.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/client/network/cni_host.hpp"

namespace core::client {
namespace {

constexpr int max_tries = 3;  // retry as Nomad does, because concurrent plugin runs can conflict
constexpr Duration try_again = 1s;
constexpr Duration poll_interval = 100ms;  // how often to check whether the node's first network is ready
constexpr Duration rules_timeout = 30s;
constexpr std::uint64_t rules_output = 4096;

// The plugins' rules allow outbound traffic and replies. This rule allows inbound connections.
world::RunProgram allow_traffic(const AllocNetwork::Plan& plan) {
  constexpr const char* script = R"(chain=$1 bridge=$2
allow() {
  $1 -w -n -L "$chain" >/dev/null 2>&1 || $1 -w -N "$chain" || exit
  $1 -w -C "$chain" -o "$bridge" -d "$2" -j ACCEPT 2>/dev/null || $1 -w -A "$chain" -o "$bridge" -d "$2" -j ACCEPT || exit
}
allow iptables "$3"
[ -z "$4" ] || allow ip6tables "$4")";
  return {.token = {},
          .argv = {"sh", "-c", script, "sh", admin_chain, plan.bridge, plan.subnet, plan.subnet_ipv6},
          .env = {},
          .input = {},
          .inside = {},
          .timeout = rules_timeout,
          .output_limit = rules_output};
}

// Bind-mounts the network namespace that a driver holds in place of the empty namespace at `path`, so that tasks of
// other drivers can join it. If the process has exited, `path` is removed, because CNI plugins refuse to clean up when
// the path exists but is not a namespace.
world::RunProgram take_over(const drivers::NetworkHeld& held, const std::string& path) {
  constexpr const char* script = R"(umount "$2" || exit
mount --bind "$1" "$2" || { rm -f "$2"; exit 1; })";
  return {.token = {},
          .argv = {"sh", "-c", script, "sh", held.path.empty() ? fmt::format("/proc/{}/ns/net", held.pid) : held.path,
                   path},
          .env = {},
          .input = {},
          .inside = {},
          .timeout = rules_timeout,
          .output_limit = rules_output};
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
  phase_ = stored->is_up ? Phase::up : Phase::left;
  wanted_ = stored->is_up;
  is_clean_ = false;  // the previous agent process may have started the teardown
  hold_ = awaits_holder_ = stored->is_up;
}

std::optional<StoredNetwork> AllocNetwork::stored() const {
  if (phase_ == Phase::none || phase_ == Phase::resting) return std::nullopt;
  return StoredNetwork{config_, attachment_.network_namespace, attachment_.result, phase_ == Phase::up};
}

std::optional<model::AllocNetworkStatus> AllocNetwork::status() const {
  auto status = cni_status(attachment_.result);
  return status ? std::optional(std::move(*status)) : std::nullopt;
}

void AllocNetwork::log(Turn& turn, world::LogLevel level, std::string message, const std::string& error) const {
  turn.out.push_back(
      world::Logged{level, "client.alloc_runner", std::move(message), {{"alloc_id", alloc_id_}, {"error", error}}});
}

void AllocNetwork::run(Turn& turn, world::RunProgram program, Phase phase) {
  check(!calls_.has_open(), "at most one operation per network is in progress");
  phase_ = phase;
  program.env["PATH"] = cni_.program_path();
  std::string what = fmt::format("{} to change the network of allocation {}", program.argv.front(), alloc_id_);
  send<world::ProgramRan>(turn, calls_, std::move(program), std::move(what),
                          [this](Turn& next, const world::ProgramRan& ran) {
                            program_ran(next, ran);
                            next.tell(AllocProgressed{alloc_id_});
                          });
}

void AllocNetwork::make(Turn& turn, const Plan& plan) {
  if (!cni_.judged() || (phase_ != Phase::none && phase_ != Phase::left)) return;
  wanted_ = true;
  plan_ = plan;
  tries_ = 0;
  first_error_.clear();
  if (phase_ == Phase::left)
    begin_removal(turn);  // the network is recreated afterwards
  else
    begin(turn);
}

void AllocNetwork::begin(Turn& turn) {
  if (!cni_.may_make(alloc_id_)) {
    phase_ = Phase::resting;
    retry_at_ = turn.now.instant + poll_interval;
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
  plugin_ = 0;
  phase_ = Phase::recording;
  changed_ = true;
}

void AllocNetwork::persisted(Turn& turn) {
  if (phase_ == Phase::closing) return begin_removal(turn);
  if (phase_ != Phase::recording) return;
  if (!wanted_) {
    phase_ = Phase::none;
    changed_ = true;
    cni_.made(alloc_id_, false);
    return;
  }
  phase_ = Phase::making;
  send<world::NetworkNamespaceMade>(turn, calls_, world::MakeNetworkNamespace{{}, alloc_id_},
                                    "the host to create the network namespace of allocation " + alloc_id_,
                                    [this](Turn& next, const world::NetworkNamespaceMade& made) {
                                      namespace_made(next, made);
                                      next.tell(AllocProgressed{alloc_id_});
                                    });
}

void AllocNetwork::lose(Turn& turn, const std::string& why) {
  check(phase_ == Phase::up, "only a network that is up can be lost");
  log(turn, world::LogLevel::warn, "allocation network was lost", why);
  phase_ = Phase::left;
  changed_ = true;
}

void AllocNetwork::held(Turn& turn, const drivers::NetworkHeld& held) {
  awaits_holder_ = false;
  if (phase_ == Phase::up && (held.is_new || !held.error.empty()))
    lose(turn, held.error.empty() ? "the container that held the network namespace has exited" : held.error);
  if (phase_ != Phase::holding) return;
  if (!held.error.empty()) return failed(turn, "failed to create network for alloc: " + held.error);
  run(turn, take_over(held, attachment_.network_namespace), Phase::joining);
}

void AllocNetwork::fill(Turn& turn) {
  if (wanted_ && !plan_.bridge.empty())
    run(turn, allow_traffic(plan_), Phase::allowing);
  else
    add_next(turn);
}

void AllocNetwork::add_next(Turn& turn) {
  if (!wanted_) return begin_removal(turn);
  if (plugin_ == network_.plugins.size()) {
    phase_ = Phase::up;
    changed_ = true;
    cni_.made(alloc_id_, true);
    return;
  }
  const std::string type = network_.type(plugin_);
  const std::string file = cni_.plugin(type);
  if (file.empty())
    return failed(turn, fmt::format("failed to find plugin \"{}\" in path [{}]", type, cni_.search_path()));
  run(turn, cni_call(CniCommand::add, network_, plugin_, attachment_, file, cni_.search_path()), Phase::adding);
}

void AllocNetwork::added(Turn& turn, const world::ProgramRan& ran) {
  auto result = cni_answer(CniCommand::add, network_.type(plugin_), ran);
  if (!result) return failed(turn, std::move(result.error()));
  attachment_.result = std::move(*result);
  ++plugin_;
  if (plugin_ == network_.plugins.size() && !plan_.name_server.empty())
    attachment_.result = with_name_server(attachment_.result, plan_.name_server);
  if (plugin_ == network_.plugins.size())
    if (const auto status = cni_status(attachment_.result); !status) return failed(turn, status.error());
  add_next(turn);
}

void AllocNetwork::failed(Turn& turn, std::string why) {
  log(turn, world::LogLevel::warn, "failed to configure network", why);
  if (first_error_.empty()) first_error_ = std::move(why);
  is_clean_ = false;
  begin_removal(turn);
}

void AllocNetwork::unmade(Turn& turn, const std::string& error) {
  check(phase_ == Phase::unmaking, "the network phase does not change during a host call");
  if (!error.empty() && pause_removal(turn)) return;
  if (!error.empty()) log(turn, world::LogLevel::error, "failed to remove the network namespace", error);
  changed_ = release_ = true;
  cni_.made(alloc_id_, false);
  removals_ = 0;
  phase_ = Phase::none;
  if (!wanted_) return;
  if (tries_ == 0) return begin(turn);
  if (tries_ < max_tries) {
    phase_ = Phase::resting;
    retry_at_ = turn.now.instant + try_again + turn.rng.between(Duration{}, try_again);
    return;
  }
  wanted_ = false;
  failure_ = "failed to configure networking for alloc: failed to configure network: " + first_error_;
}

void AllocNetwork::wake(Turn& turn) {
  if (retry_at_ > turn.now.instant) return;
  retry_at_ = Instant::never();
  if (phase_ == Phase::pausing) begin_removal(turn);
  if (phase_ == Phase::resting) begin(turn);
}

void AllocNetwork::namespace_made(Turn& turn, const world::NetworkNamespaceMade& made) {
  check(phase_ == Phase::making, "the network phase does not change during a host call");
  attachment_.network_namespace = made.path;
  if (!made.error.empty()) {
    failed(turn, made.error);
  } else if (wanted_ && plan_.is_held) {
    phase_ = Phase::holding;
    hold_ = true;
  } else {
    fill(turn);
  }
}

void AllocNetwork::program_ran(Turn& turn, const world::ProgramRan& ran) {
  const std::string trouble = !ran.error.empty() ? ran.error : ran.exit_code != 0 ? ran.errors : "";
  switch (phase_) {
    case Phase::joining:
      return trouble.empty() ? fill(turn) : failed(turn, "failed to create network for alloc: " + trouble);
    case Phase::allowing:
      return trouble.empty() ? add_next(turn) : failed(turn, "failed to initialize table forwarding rules: " + trouble);
    case Phase::adding:
      return added(turn, ran);
    case Phase::listing:
      return listed(turn, ran);
    case Phase::purging:
      if (!trouble.empty()) removal_failed("iptables-restore: " + trouble);
      return delete_next(turn);
    case Phase::deleting:
      if (const auto deleted = cni_answer(CniCommand::del, network_.type(plugin_), ran); !deleted)
        removal_failed(deleted.error());
      return delete_next(turn);
    default:
      check(false, "the network phase does not change while a program runs");
  }
}

}  // namespace core::client
