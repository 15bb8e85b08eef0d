#include "simulator/worlds/api/history.hpp"

#include "agent/config/core_config.hpp"
#include "simulator/drive/api/users.hpp"

namespace simulator::worlds {
namespace {

using namespace std::chrono_literals;

constexpr const char* dev_agent_ip = "10.0.0.1";

core::agent::Config dev_agent_config() {
  agent::config::AgentConfig config = agent::config::dev_config();
  config.name = "dev";
  config.client.network_interface = "eth0";  // a simulated host has no loopback interface
  config.log_level = "ERROR";
  config.telemetry = {};
  config.acl.enabled = true;
  config.acl.token_min_expiration_ttl = 5s;
  agent::config::Addresses addresses;
  addresses.advertise_http = *core::Address::parse(dev_agent_ip, io_sim::World::http_port);
  addresses.advertise_rpc = *core::Address::parse(dev_agent_ip, io_sim::World::rpc_port);
  addresses.advertise_serf = *core::Address::parse(dev_agent_ip, io_sim::World::serf_port);
  core::agent::Config out = agent::config::core_config(config, addresses, "/var/lib/nomad/alloc");
  out.server->keyring.rsa = false;
  return out;
}

std::optional<api_model::Finding> run_and_judge(io_sim::World& world, api_users::Users& users) {
  constexpr std::size_t max_events = 1'000'000;
  const auto run_while = [&](const auto& condition) {
    while (condition() && world.events() < max_events && world.now() < core::Instant{} + 2h)
      if (!world.step()) return;
  };
  try {
    world.start(0);
    users.begin();
    run_while([&] { return users.has_steps_left(); });
    users.end();
    run_while([&] { return !users.is_finished(); });
  } catch (const std::exception& thrown) {
    return api_model::Finding{"CHECK", thrown.what()};
  }
  if (!users.is_finished()) return api_model::Finding{"HEAL", "the agent does not serve the users' requests"};
  const api_model::Judgement judgement = judge(users.history());
  if (!judgement.is_complete) return api_model::Finding{"WRITES", "no order of the writes was found in time"};
  return judgement.finding;
}

Outcome play_api(io_sim::Choices& choices, std::size_t max_steps, Detail detail) {
  io_sim::Stream setup = choices.stream("agent");
  io_sim::World world(setup.seed(), {});
  world.add_node("dev", dev_agent_ip, {},
                 [](std::uint64_t seed) { return std::make_unique<core::agent::Agent>(dev_agent_config(), seed); });
  api_users::Plan plan{.users = 1 + setup.below(6), .steps = draw_steps(choices, max_steps)};
  plan.max_pause = setup.chance(0.5) ? 5s : 0s;
  Outcome out{.steps = plan.steps.size()};
  api_users::Users users(
      {world, [] { return std::vector<io_sim::NodeId>{0}; }, [] { return false; }}, std::move(plan),
      {.root_secret = "00000001-0000-4000-8000-000000000000", .has_one_agent = true, .max_delay = 300ms}, choices);
  if (const auto finding = run_and_judge(world, users)) out.violation = {finding->rule, world.now(), finding->what};
  out.hash = world.trace_hash();
  out.situations = api_users::situations_in(users.history());
  for (const api_model::Exchange& exchange : users.history().exchanges) {
    ++out.requests;
    out.refused += exchange.status >= 400 ? 1 : 0;
    out.produced += exchange.lines.size();
    if (detail == Detail::everything || (detail == Detail::steps && !exchange.is_final))
      out.story += exchange.text() + "\n";
  }
  return out;
}

}  // namespace

const SmallWorld api_world{.name = "api",
                           .about = "Run random API users against one agent, and compare its responses with a model.",
                           .product = "events",
                           .default_seeds = 300,
                           .default_steps = 250,
                           .play = play_api};

}  // namespace simulator::worlds
