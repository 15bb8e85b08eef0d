// Runs one history: builds its cluster, executes its steps, and checks the promises until every short deadline has
// passed.
#include <algorithm>
#include <deque>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "core/state/watch.hpp"
#include "simulator/drive/generated/stalls.hpp"
#include "simulator/drive/generated/steps.hpp"
#include "simulator/rules/rest/rest.hpp"
#include "simulator/worlds/leader/changes_text.hpp"
#include "simulator/worlds/leader/history.hpp"
#include "simulator/worlds/leader/model_client.hpp"
#include "simulator/worlds/leader/model_node.hpp"
#include "simulator/worlds/leader/model_plugins.hpp"
#include "simulator/worlds/leader/model_volumes.hpp"

namespace simulator::quick {
namespace {

using namespace std::chrono_literals;
using generated::Dice;

constexpr core::Duration look_interval = 4s;
constexpr core::Duration rest_interval = 500ms;
constexpr core::Duration aftermath = 80s;  // how long checking continues after the last step
constexpr std::uint64_t max_events = 2'000'000;

struct Setup {
  std::size_t nodes = 0;
  std::size_t jobs = 0;
  core::Duration slowness{};
  bool collects_soon = false;
  bool nodes_differ = false;
  std::uint64_t seed = 0;

  explicit Setup(io_sim::Stream stream) {
    const auto reader = [&](std::uint64_t bound) { return stream.below(bound); };
    Dice dice(reader);
    nodes = dice.one_of<std::size_t>({3, 2, 4, 5, 3, 4, 7});
    jobs = 1 + dice.below(3);
    slowness = dice.one_of<core::Duration>({2ms, 2ms, 30ms, 150ms});
    collects_soon = dice.chance(35);
    seed = dice.below(std::size_t{1} << 32);
    nodes_differ = dice.chance(65);
  }

  core::server::Config config() const {
    core::server::Config out;
    out.heartbeats = {.min_ttl = 6s, .grace = 2s, .failover_ttl = 14s};
    out.schedulers.count = 2;
    if (collects_soon)
      out.garbage = {.interval = 10s, .jobs = 30s, .evals = 15s, .batch_evals = 15s, .deployments = 15s, .nodes = 30s};
    return out;
  }

  promises::Terms terms() const {
    const core::server::GarbageConfig garbage = config().garbage;
    return {.clock_error = 1s,
            .decision_age = 100ms + 20 * slowness,
            .patience = 20s,
            .silence = 14s,
            .collection_interval = garbage.interval,
            .job_threshold = garbage.jobs,
            .eval_threshold = garbage.evals,
            .node_threshold = garbage.nodes};
  }
};

// Some histories concentrate on situations that arbitrary jobs seldom reach.
void draw_focus(io_sim::Stream stream, generated::Mix& mix) {
  const auto reader = [&](std::uint64_t bound) { return stream.below(bound); };
  Dice dice(reader);
  if (!mix.types.empty() || !dice.chance(25)) return;
  const bool has_volumes = dice.chance(45);
  if (has_volumes) mix.with.emplace_back("sticky_volumes");
  if (has_volumes && dice.chance(30)) return;
  mix.with.emplace_back("crowding");
  if (!has_volumes && dice.chance(60)) mix.jobs = 3;
}

// Checks fail in some histories. Half of those have one service, and mostly steps that take its instances away.
void draw_health(io_sim::Stream stream, generated::Mix& mix) {
  const std::uint64_t kind = stream.below(8);
  if (kind >= 6) mix.with.emplace_back("health");
  if (kind < 7 || !mix.types.empty()) return;
  mix.types = {"service"};
  mix.jobs = 1;
  for (const char* const step : {"stop", "purge", "collect", "lock", "preemption", "relabel", "pause", "fail"})
    mix.without.emplace_back(step);
}

// Some histories have one service whose instances cannot always come back, and only steps that take instances away.
bool draw_tight_fit(io_sim::Stream stream, generated::Mix& mix) {
  if (stream.below(10) < 9 || !mix.types.empty() || std::ranges::count(mix.without, "tight_fits") > 0) return false;
  mix.with.emplace_back("tight_fits");
  mix.types = {"service"};
  mix.jobs = 1;
  for (const char* const step : {"stop", "purge", "lock", "preemption", "relabel", "scale", "revert"})
    mix.without.emplace_back(step);
  return true;
}

// In some histories the nodes have devices, and in half of those an external driver is used and plugins fail.
void draw_plugins(io_sim::Stream stream, generated::Mix& mix) {
  const std::uint64_t kind = stream.below(12);
  if (kind < 10 || std::ranges::count(mix.without, "devices") != 0) return;
  mix.with.emplace_back("devices");
  mix.jobs = std::max<std::size_t>(mix.jobs, 2);
  for (const char* const step : {"lock", "relabel", "exclude", "collect"}) mix.without.emplace_back(step);
  if (kind < 11) return;
  mix.with.emplace_back("plugin_faults");
  mix.drivers = {"raw_exec", external_driver};
}

class Play final : private promises::Hosts {
 public:
  Play(io_sim::Choices& choices, std::size_t max_steps, generated::Mix mix, Telling telling)
      : steps_(worlds::draw_steps(choices, max_steps)),
        setup_(choices.stream("cluster")),
        config_(setup_.config()),
        mix_(std::move(mix)),
        telling_(telling),
        rng_(setup_.seed),
        promises_(setup_.terms(), *this),
        leader_(agenda_, config_, rng_.fork(), setup_.slowness,
                [this](const auto& command, const auto& result) { applied(command, result); }) {
    if (choices.stream("handovers").below(4) == 3) mix_.with.emplace_back("handovers");
    if (choices.stream("rebalance").below(6) == 5) mix_.with.emplace_back("rebalance");
    if (choices.stream("shapes").below(4) == 3) mix_.with.emplace_back("shapes");
    mix_.jobs = setup_.jobs;
    draw_plugins(choices.stream("focus", "plugins"), mix_);
    if (mix_.has("gates")) {
      mix_.jobs = 4;
    } else if (!mix_.has("waiting") && !draw_tight_fit(choices.stream("focus", "tight_fit"), mix_)) {
      draw_health(choices.stream("focus", "health"), mix_);
      draw_focus(choices.stream("focus"), mix_);
    }
    if (mix_.has("stalls")) stall_ = choices.stream("focus", "stall").below(generated::stall_count());
    const bool has_fixed_jobs = std::ranges::any_of(std::array{"stalls", "tight_fits", "crowding", "waiting"},
                                                    [&](const char* one) { return mix_.has(one); });
    const bool allows_chores = !has_fixed_jobs && std::ranges::count(mix_.without, "chores") == 0;
    if (allows_chores && choices.stream("focus", "chores").below(2) == 1) mix_.with.emplace_back("chores");
    for (std::size_t i = 0; i < setup_.nodes; ++i) {
      core::model::Node node = plain_node(i);
      if (setup_.nodes_differ) tell(fmt::format("{}: {}", node.name, vary(node, rng_)));
      if (mix_.has("devices")) tell(fmt::format("{}: {}", node.name, add_plugins(node, rng_)));
      if ((mix_.has("gates") || mix_.has("waiting")) && i == 1) node.node_pool = "other";
      clients_.emplace_back(agenda_, leader_, std::move(node), rng_.fork());
    }
  }

  Played run() && {
    tell(fmt::format("{} clients with 1000 MB of memory each{}", setup_.nodes,
                     setup_.collects_soon ? "; garbage is collected early" : ""));
    try {
      look();
      pass(2s);
      for (io_sim::Stream& step : steps_) take_step(step);
      pass(aftermath);
      if (!out_.broken) out_.broken = promises_.broken();
    } catch (const core::base::CheckFailed& failed) {
      out_.broken = promises::Broken{"CHECK", failed.what()};
    }
    if (out_.broken) tell(fmt::format("{}: {}", out_.broken->invariant, out_.broken->what));
    out_.hash = leader_.state().hash();
    out_.steps = steps_.size();
    out_.ended = agenda_.instant();
    return std::move(out_);
  }

 private:
  bool works(const core::model::Node& node) const override {
    return std::ranges::any_of(clients_,
                               [&](const ModelClient& one) { return one.node().id == node.id && one.works(); });
  }
  std::optional<std::vector<promises::Process>> processes() const override { return std::nullopt; }

  void tell(const std::string& text) {
    if (telling_ != Telling::nothing)
      out_.story += fmt::format("{:8.3f}s  {}\n", static_cast<double>(agenda_.instant().ns) / 1e9, text);
  }

  void pass(core::Duration time) {
    const core::Instant end = agenda_.instant() + time;
    while (!has_failed()) {
      const core::Instant wake_at = leader_.deadline();
      look_at_rest(std::min({wake_at, agenda_.next(), end}));
      if (has_failed()) return;
      if (std::min(wake_at, agenda_.next()) > end) return agenda_.pass_until(end);
      core::check(++events_ < max_events, "the servers must become idle between steps");
      if (agenda_.next() <= wake_at) {
        agenda_.do_next();
      } else {
        agenda_.pass_until(wake_at);
        leader_.wake();
      }
    }
  }

  bool has_failed() const { return out_.broken || promises_.broken(); }

  // Nothing happens before `next_event`. The looks are not on the agenda, where they would cost more than REST does.
  void look_at_rest(core::Instant next_event) {
    for (; rest_at_ < next_event && !out_.broken; rest_at_ = rest_at_ + rest_interval) {
      agenda_.pass_until(rest_at_);
      if (auto wrong = rest_.look({.state = leader_.state(),
                                   .config = config_,
                                   .now = agenda_.now(),
                                   .term = leader_.term(),
                                   .level = std::numeric_limits<std::uint32_t>::max(),
                                   .is_idle = leader_.is_idle(),
                                   .calls_others = false}))
        out_.broken = promises::Broken{"REST", std::move(*wrong)};
    }
  }

  void look() {
    promises_.look(agenda_.now().wall, !std::exchange(has_new_leader_, false));
    agenda_.after(look_interval, [this] { look(); });
  }

  void applied(const core::state::Command& command, const core::state::Applied& result) {
    ++out_.commands;
    const core::state::State& state = leader_.state();
    out_.placed += state.alloc_count() - std::min(state.alloc_count(), promises_.state().alloc_count());
    if (telling_ == Telling::everything)
      for (const std::string& line : changes_text(promises_.state(), state, result)) tell("    " + line);
    rest_.committed(command, promises_.state());
    promises_.applied(agenda_.now().wall, command, result, state);
    if (std::ranges::find(result.touched, core::state::Table::allocs, &core::state::Touched::table) ==
        result.touched.end())
      return;
    for (ModelClient& client : clients_)
      client.allocs_changed(
          std::ranges::binary_search(result.touched, core::state::watch::node_allocs(client.node().id)));
  }

  void take_step(io_sim::Stream& stream) {
    if (has_failed()) return;
    const auto reader = [&](std::uint64_t bound) { return stream.below(bound); };
    Dice dice(reader);
    const auto pause = dice.one_of<core::Duration>({16s, 16s, 6s, 6s, 2s, 300ms, 0s, 40s});
    auto opening =
        stall_ ? generated::stall_step(*stall_, steps_taken_++, dice, mix_, leader_.state(), desk_) : std::nullopt;
    const generated::Step step =
        opening ? std::move(*opening) : generated::draw_step(dice, mix_, leader_.state(), desk_);
    tell(step.text);
    core::base::visit([this](const auto& action) { carry_out(action); }, step.action);
    pass(pause);
  }

  void carry_out(std::monostate) {}

  void carry_out(const generated::Requests& requests) {
    for (const generated::Request& request : requests) {
      const core::WallTime sent = agenda_.now().wall;
      ++out_.requests;
      promises_.past().asked(sent, request.target);
      if (serve_volume_request(request, leader_, clients_, sent, rng_)) continue;
      core::api::Request http;
      http.method = request.method;
      http.target = request.target;
      http.body = request.body;
      leader_.request(std::move(http), [this, sent, target = request.target](const core::api::Answer& answer) {
        if (answer.status == 200) return promises_.past().granted(sent, target);
        ++out_.refused;
        tell(fmt::format("    refused ({}): {}", answer.status, answer.body.substr(0, 200)));
      });
    }
  }

  ModelClient& client_named(const std::string& name) {
    return *std::ranges::find(clients_, name, [](const ModelClient& one) { return one.node().name; });
  }

  void carry_out(const generated::NodeEvent& event) {
    using Kind = generated::NodeEvent::Kind;
    ModelClient& client = client_named(event.name);
    if (event.kind == Kind::power_loss || event.kind == Kind::shut_down) client.lose_power();
    if (event.kind == Kind::cut) client.cut_off();
    if (event.kind == Kind::back) client.come_back();
    if (event.kind == Kind::replace) client.become_new_node();
    if (event.kind != Kind::leave) return;
    promises_.past().leaving(client.node().id);
    client.leave();
  }

  void carry_out(const generated::EndTask& end) { client_named(end.node_name).crash_task(end.alloc_id); }

  void carry_out(const generated::CheckOutage& outage) {
    client_named(outage.node_name).fail_checks(outage.alloc_id, outage.lasts, outage.flaps_every);
  }

  void carry_out(const generated::Relabel& relabel) {
    client_named(relabel.node_name).relabel(relabel.key, relabel.value);
  }

  void carry_out(const generated::DeviceOutage& outage) {
    play_outage(outage, client_named(outage.node_name), agenda_);
  }
  void carry_out(const generated::PluginOutage& outage) {
    play_outage(outage, client_named(outage.node_name), agenda_);
  }
  void carry_out(const generated::RestartAgent& restart) { client_named(restart.node_name).restart_agent(); }

  void carry_out(generated::NewLeader) {
    has_new_leader_ = true;
    leader_.change_leader();
  }

  std::vector<io_sim::Stream> steps_;
  const Setup setup_;
  const core::server::Config config_;
  generated::Mix mix_;
  const Telling telling_;
  Played out_;
  core::Rng rng_;
  Agenda agenda_;
  promises::Promises promises_;
  checkers::Rest rest_;
  core::Instant rest_at_;  // its next look
  LoneLeader leader_;
  std::deque<ModelClient> clients_;
  generated::Desk desk_;
  std::optional<std::size_t> stall_;  // the opening that the history begins with
  std::size_t steps_taken_ = 0;
  bool has_new_leader_ = true;
  std::uint64_t events_ = 0;
};

}  // namespace

Played play(io_sim::Choices& choices, std::size_t max_steps, const generated::Mix& mix, Telling telling) {
  return Play(choices, max_steps, mix, telling).run();
}

}  // namespace simulator::quick
