#include "core/agent/agent.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/agent/impl.hpp"
#include "core/describe/text.hpp"

namespace core::agent {
namespace {

// The parts number their tokens by themselves; the lowest bits say whose a token is.
constexpr std::uint64_t parts = 4;
constexpr std::uint64_t server_part = 0;
constexpr std::uint64_t client_part = 1;
constexpr std::uint64_t agent_part = 2;

template <class Token>
Token outward(Token token, std::uint64_t part) {
  return {token.value * parts + part};
}
template <class Token>
std::uint64_t part_of(Token token) {
  return token.value % parts;
}
template <class Token>
Token inward(Token token) {
  return {token.value / parts};
}

// Tokens of the effects that a part has just appended.
void translate(world::Effects& effects, std::size_t from, std::uint64_t part) {
  for (std::size_t i = from; i < effects.size(); ++i)
    std::visit(
        [&]<class T>(T& effect) {
          if constexpr (std::same_as<T, world::DiskBatch> || std::same_as<T, world::ReadDirectory> ||
                        std::same_as<T, world::FingerprintHost> || std::same_as<T, world::Compute>)
            effect.token = outward(effect.token, part);
        },
        effects[i]);
}

wire::rpc::Hello hello_of(const Config& config) {
  wire::rpc::Hello hello;
  hello.region = config.region;
  hello.name = config.node_name;
  return hello;
}

}  // namespace

Agent::Agent(Config config, std::uint64_t seed) : impl_(std::make_unique<Impl>(std::move(config), seed)) {}
Agent::~Agent() = default;
void Agent::handle(Now now, const world::Event& event, world::Effects& effects) { impl_->handle(now, event, effects); }
Instant Agent::deadline() const { return impl_->deadline(); }
std::uint64_t Agent::steps_on_loop() const { return impl_->steps_on_loop_; }
const server::Server* Agent::server() const { return impl_->server_ ? &*impl_->server_ : nullptr; }
const client::Client* Agent::client() const { return impl_->client_ ? &*impl_->client_ : nullptr; }

Agent::Impl::Impl(Config config, std::uint64_t seed)
    : config_(std::move(config)),
      rng_(seed),
      transport_(
          {.hello = hello_of(config_), .tls = config_.rpc_tls, .handshake_timeout = config_.rpc_handshake_timeout}),
      certificate_(config_.certificate_ends) {
  // A client beside a server reaches it in-process, whatever addresses it may hear of.
  if (config_.server && config_.client) config_.client->in_process_server = true;
  if (config_.server) server_.emplace(*config_.server, rng_.fork());
  if (config_.client) client_.emplace(*config_.client, rng_.fork());
}

void Agent::Impl::handle(Now now, const world::Event& event, world::Effects& effects) {
  steps_on_loop_ = 0;
  if (exiting_) return;
  const Duration stood_still = leave_out_standstill(now);
  stood_still_ += stood_still;
  now_ = now;
  const std::size_t from = effects.size();
  if (farewell_) {
    go_on_with_farewell(now, event, effects);
    return filter_logs(from, effects);
  }
  if (!std::exchange(started_, true)) start(now, effects);
  if (stood_still > Duration{}) {
    log(effects, world::LogLevel::warn, "agent",
        "this process stood still: nothing that it waited for is taken for late because of it",
        {{"for", describe::duration_text(stood_still)}});
    if (server_) feed_server(now, server::Stalled{stood_still}, effects);
  }
  std::visit(
      [&]<class T>(const T& what) {
        if constexpr (std::same_as<T, world::Woken>) {
          if (server_ && server_->deadline() <= now.instant) feed_server(now, what, effects);
          if (client_ && client_->deadline() <= now.instant) feed_client(now, what, effects);
          std::vector<Transport::Output> out;
          transport_.wake(now, out, effects);
          for (auto& output : out) transport_outputs_.push_back(std::move(output));
          requests_wake(now, effects);
          streams_wake(now, effects);
          events_wake(now, effects);
          usage_wakes(now, effects);
          if (publish_at_ <= now.instant) publish_metrics(now, effects);
          if (auto line = certificate_.wake(now)) effects.push_back(std::move(*line));
          if (retry_join_at_ <= now.instant) retry_join(now, effects);
          if (find_servers_at_ <= now.instant) find_servers(now, effects);
          wake_consul(now, effects);
        } else if constexpr (std::same_as<T, world::DiskBatchDone> || std::same_as<T, world::DirectoryRead>) {
          T mine = what;
          mine.token = inward(what.token);
          if (part_of(what.token) == server_part && server_) feed_server(now, mine, effects);
          if (part_of(what.token) == client_part && client_) feed_client(now, mine, effects);
          if constexpr (std::same_as<T, world::DirectoryRead>)
            if (part_of(what.token) == agent_part) reset_index_read(now, mine, effects);
        } else if constexpr (std::same_as<T, world::HostFingerprinted>) {
          T mine = what;
          mine.token = inward(what.token);
          if (client_) feed_client(now, mine, effects);
        } else if constexpr (std::same_as<T, world::AllocDirMade> || std::same_as<T, world::TaskStarted> ||
                             std::same_as<T, world::TaskStartFailed> || std::same_as<T, world::TaskExited> ||
                             std::same_as<T, world::TaskLost> || std::same_as<T, world::ArtifactFetched> ||
                             std::same_as<T, world::TaskFileWritten> || std::same_as<T, world::TaskFileRead> ||
                             std::same_as<T, world::ProgramRan> || std::same_as<T, world::EngineAnswered> ||
                             std::same_as<T, world::NetworkNamespaceMade> ||
                             std::same_as<T, world::NetworkNamespaceRemoved> || std::same_as<T, world::TcpConnected> ||
                             std::same_as<T, world::TaskSocketFailed>) {
          if (client_) feed_client(now, what, effects);
        } else if constexpr (std::same_as<T, world::HttpAnswered>) {
          if (document_fetched(now, what, effects)) return;
          if (consul_ && consul_->owns(what.token))
            consul_answered(now, what, effects);
          else if (client_)
            feed_client(now, what, effects);
        } else if constexpr (std::same_as<T, world::Computed>) {
          const T mine{inward(what.token)};
          if (part_of(what.token) == server_part && server_) feed_server(now, mine, effects);
          if (part_of(what.token) == client_part && client_) feed_client(now, mine, effects);
          if (part_of(what.token) == agent_part) computed(now, mine.token, effects);
        } else if constexpr (std::same_as<T, world::LoopWasSlow>) {
          loop_was_slow(now, what, effects);
        } else if constexpr (std::same_as<T, world::NameResolved>) {
          name_resolved(now, what, effects);
        } else if constexpr (std::same_as<T, world::SessionOutput>) {
          session_says(what, effects);
        } else if constexpr (std::same_as<T, world::SessionEnded>) {
          session_ended(what, effects);
        } else if constexpr (std::same_as<T, world::ApiReceived>) {
          heard_from_caller(now, {what.request, {}, {}}, what.bytes, effects);
        } else if constexpr (std::same_as<T, world::HostMeasured>) {
          if (what.token == client::own_measurement)
            feed_client(now, what, effects);
          else
            came(now, what.token, what, effects);
        } else if constexpr (std::same_as<T, world::AllocFileRead> || std::same_as<T, world::AllocDirListed> ||
                             std::same_as<T, world::TaskMeasured>) {
          came(now, what.token, what, effects);
        } else if constexpr (std::same_as<T, world::ProcessInspected>) {
          inspected(now, what, effects);
        } else if constexpr (std::same_as<T, world::MetricsDumpRequested>) {
          dump_metrics(now, effects);
        } else if constexpr (std::same_as<T, world::ApiRequested>) {
          if (!what.body_follows) note_asked(what);
          ApiRequest request{.caller = {what.request, {}, {}},
                             .request = {what.method, what.target, what.headers, what.body, false},
                             .node_id = {},
                             .hops = 0,
                             .asked = now.instant};
          request.request.by_task = what.by_task;
          request.request.body_follows = what.body_follows;
          route(now, std::move(request), false, effects);
        } else if constexpr (std::same_as<T, world::ApiCancelled>) {
          note_answered(what.request, effects);
          cancelled({what.request, {}, {}}, effects);
        } else if constexpr (std::same_as<T, world::Signalled>) {
          signalled(now, what.signal, effects);
        } else if constexpr (std::same_as<T, world::ConnectionRefused>) {
          connection_refused(now, what, effects);
        } else if constexpr (std::same_as<T, world::Reloaded>) {
          reloaded(now, what, effects);
        } else if constexpr (std::same_as<T, world::ReloadEnded>) {
          came(now, what.token, what, effects);
        } else {
          network_event(now, event, effects);
        }
      },
      event);
  drain(now, effects);
  if (another_leads()) {
    leave_old_leader(now, effects);
    drain(now, effects);
  }
  if (!held_.empty()) {
    release_held(now, effects);
    drain(now, effects);
  }
  filter_logs(from, effects);
}

// Stopped, or on a machine that slept: others were not silent in that time, and tasks had none of it. So the agent has
// a clock of its own, which such time is left out of (README.md). `now` is made that.
Duration Agent::Impl::leave_out_standstill(Now& now) const {
  now.instant = now.instant - stood_still_;
  if (!started_ || now.instant - now_.instant < least_standstill) return {};
  const Instant due = std::max(now_.instant, own_deadline());
  if (now.instant - due < least_standstill) return {};
  const Duration late = now.instant - due;
  now.instant = due;
  return late;
}

void Agent::Impl::start(Now now, world::Effects& effects) {
  began_ = now.instant;
  // Each asks at once for all that it reads, and the disk answers in order: so neither has written anything when the
  // other is told that its part cannot be read.
  if (client_) feed_client(now, world::Woken{}, effects);
  if (server_) feed_server(now, world::Woken{}, effects);
  begin_joins(now, effects);
  begin_consul(now, effects);
  begin_publishing(now);
}

void Agent::Impl::network_event(Now now, const world::Event& event, world::Effects& effects) {
  std::vector<Transport::Output> out;
  const auto of_serf = [&](world::StreamId stream) { return serf_streams_.contains(stream) || stream.value % 4 == 2; };
  std::visit(
      [&]<class T>(const T& what) {
        if constexpr (std::same_as<T, world::DatagramReceived>) {
          if (server_) feed_server(now, what, effects);
        } else if constexpr (std::same_as<T, world::StreamAccepted>) {
          if (what.listener == world::Listener::rpc) {
            transport_.accepted(now, what.stream, what.peer);
          } else if (server_) {
            serf_streams_.insert(what.stream);
            feed_server(now, what, effects);
          }
        } else if constexpr (std::same_as<T, world::StreamConnected>) {
          if (!transport_.connected(what.stream, effects) && server_ && of_serf(what.stream))
            feed_server(now, what, effects);
        } else if constexpr (std::same_as<T, world::StreamSecured>) {
          transport_.secured(now, what, out, effects);
        } else if constexpr (std::same_as<T, world::StreamReceived>) {
          if (!transport_.received(now, what.stream, what.bytes, out, effects) && server_ && of_serf(what.stream))
            feed_server(now, what, effects);
        } else if constexpr (std::same_as<T, world::StreamClosed>) {
          if (transport_.speaks_plain(what, next_stream_, effects)) return;
          if (!transport_.closed(now, what.stream, what.reason, out) && server_ && of_serf(what.stream)) {
            feed_server(now, what, effects);
            serf_streams_.erase(what.stream);
          }
        }
      },
      event);
  for (auto& output : out) transport_outputs_.push_back(std::move(output));
}

void Agent::Impl::feed_server(Now now, const server::Event& event, world::Effects& effects) {
  const std::size_t from = effects.size();
  std::vector<server::Output> outputs;
  server::Effects all{effects, outputs, touched_};
  server_->handle(now, event, all);
  translate(effects, from, server_part);
  for (std::size_t i = from; i < effects.size(); ++i)
    if (const auto* close = std::get_if<world::CloseStream>(&effects[i])) serf_streams_.erase(close->stream);
  for (auto& output : outputs) server_outputs_.push_back(std::move(output));
}

void Agent::Impl::feed_client(Now now, const client::Event& event, world::Effects& effects) {
  const std::size_t from = effects.size();
  std::vector<client::Call> calls;
  client::Effects all{effects, calls};
  client_->handle(now, event, all);
  translate(effects, from, client_part);
  for (auto& call : calls) client_calls_.push_back(std::move(call));
  for (const client::TaskNews& news : all.of_tasks)
    std::visit(
        [&]<class T>(const T& what) {
          if constexpr (std::same_as<T, world::SessionOutput>)
            session_says(what, effects);
          else if constexpr (std::same_as<T, world::SessionEnded>)
            session_ended(what, effects);
          else
            came(now, what.token, what, effects);
        },
        news);
  if (all.metadata_kept) came(now, all.metadata_kept->token, std::as_const(*all.metadata_kept), effects);
  for (const client::VolumeAnswered& done : all.volume_answers) came(now, done.token, done, effects);
  client_left_ = client_left_ || all.left;
  if (!all.broken.empty()) client_broken_ = std::move(all.broken);
  if (all.no_server_answers) find_servers_again(now);
  if (all.no_server_answers && consul_ && !server_) seek_at_ = std::min(seek_at_, now.instant);
  // Before its calls go out: servers reach the node's files by the connections that it opens.
  transport_.introduce(client_->node().id, effects);
}

// The parts talk to each other through these queues, one thing at a time, until nothing is left to be said.
void Agent::Impl::drain(Now now, world::Effects& effects) {
  for (;;) {
    if (!server_outputs_.empty()) {
      server::Output output = std::move(server_outputs_.front());
      server_outputs_.pop_front();
      take(now, output, effects);
    } else if (!client_calls_.empty()) {
      client::Call call = std::move(client_calls_.front());
      client_calls_.pop_front();
      put_to_server(now, std::move(call), effects);
    } else if (!client_answers_.empty()) {
      const client::Replied answer = std::move(client_answers_.front());
      client_answers_.pop_front();
      if (client_) feed_client(now, answer, effects);
    } else if (!server_answers_.empty()) {
      const server::Answered answer = std::move(server_answers_.front());
      server_answers_.pop_front();
      if (server_) feed_server(now, answer, effects);
    } else if (!transport_outputs_.empty()) {
      Transport::Output output = std::move(transport_outputs_.front());
      transport_outputs_.pop_front();
      take(now, output, effects);
    } else if (!touched_.empty()) {
      rows_touched(now, std::exchange(touched_, {}), effects);
    } else if (auto request = computations_.take_next()) {
      const bool timed_out = request->timed_out;
      route(now, std::move(*request), timed_out, effects);
    } else if (!client_broken_.empty()) {
      const std::string reason = std::exchange(client_broken_, "");
      log(effects, world::LogLevel::error, "client", "the client stops", {{"error", reason}});
      shut_down(1, reason, effects);
    } else if (std::exchange(client_left_, false)) {
      if (going_ == Going::leaving && server_)
        feed_server(now, server::LeaveRequested{}, effects);
      else
        shut_down(going_ == Going::leaving ? 0 : 1, going_ == Going::leaving ? "left" : "shut down", effects);
    } else {
      return;
    }
  }
}

void Agent::Impl::take(Now now, server::Output& output, world::Effects& effects) {
  std::visit(
      [&]<class T>(T& what) {
        if constexpr (std::same_as<T, server::Call>) {
          const auto id = transport_.call(now, what.to, std::move(what.body), what.wait, next_stream_, effects);
          calls_.emplace(id, OfServer{what.call});
        } else if constexpr (std::same_as<T, server::RegionCall>) {
          ApiRequest request{.caller = {.call = what.call, .of_server = true},
                             .request = {.method = std::move(what.request.method),
                                         .target = std::move(what.request.target),
                                         .headers = std::move(what.request.headers),
                                         .body = std::move(what.request.body)},
                             .asked = now.instant};
          request.node_id = std::move(what.request.node_id);
          if (!request.node_id.empty()) return route(now, std::move(request), false, effects);
          to_region(now, request, what.region, effects);
        } else if constexpr (std::same_as<T, server::Tell>) {
          transport_.tell(now, what.to, std::move(what.body), next_stream_, effects);
        } else if constexpr (std::same_as<T, server::Reply>) {
          if (what.connection.value != 0)
            transport_.reply(what.connection, what.call, std::move(what.body), false, effects);
          else if (client_)
            feed_client(now, client::Replied{what.call, std::move(what.body)}, effects);
        } else if constexpr (std::same_as<T, server::Refused>) {
          auto awaited = awaited_.extract(what.tag);
          if (awaited.empty()) return;
          if (awaited.mapped().refused) return awaited.mapped().refused(now, what, effects);
          answer(awaited.mapped().caller, api::failure(what.bad_request ? 400 : 500, what.error), effects);
        } else if constexpr (requires { what.tag; }) {
          came(now, what.tag, what, effects);
        } else if constexpr (std::same_as<T, server::Broken>) {
          log(effects, world::LogLevel::error, "nomad", "the server stops", {{"error", what.reason}});
          shut_down(1, what.reason, effects);
        } else if constexpr (std::same_as<T, server::Left>) {
          shut_down(0, "left", effects);
        }
      },
      output);
}

void Agent::Impl::compute(Now now, ApiRequest& request, api::Admitted admitted, const api::View& view,
                          world::Effects& effects) {
  if (!computations_.has_place(request)) {
    if (!computations_.enqueue(request))
      answer(request.caller, api::failure(429, "too many requests wait to be computed"), effects);
    return;
  }
  world::Compute work = computations_.start(std::move(request), std::move(admitted), view, now, rng_.fork());
  work.token = outward(work.token, agent_part);
  effects.push_back(std::move(work));
}

void Agent::Impl::read_reset_index(ApiRequest& request, world::Effects& effects) {
  const world::DiskToken token{++last_disk_token_};
  want_reset_index_.emplace(token, std::move(request));
  effects.push_back(world::ReadDirectory{outward(token, agent_part), "server"});
}

Instant Agent::Impl::deadline() const {
  const Instant own = own_deadline();
  return own == Instant::never() ? own : own + stood_still_;
}

Instant Agent::Impl::own_deadline() const {
  if (exiting_) return Instant::never();
  if (!started_) return Instant{};
  Instant next = std::min({transport_.deadline(), retry_join_at_, find_servers_at_, give_up_at_, blocking_.deadline()});
  if (farewell_) return consul_deadline();
  next = std::min({next, consul_deadline(), certificate_.deadline(), publish_at_});
  if (server_) next = std::min(next, server_->deadline());
  if (client_) next = std::min(next, client_->deadline());
  for (const Held& held : held_)
    next = std::min(next, held.not_before == Instant{} ? held.until : std::min(held.not_before, held.until));
  for (const auto& [id, follow] : follows_) next = std::min(next, follow.look_again);
  for (const auto& [caller, follow] : event_follows_)
    next = std::min({next, follow.last_sent + event_heartbeat, follow.token_ends});
  for (const auto& [id, measuring] : measurings_) next = std::min(next, measuring.again);
  return next;
}

void Agent::Impl::log(world::Effects& effects, world::LogLevel level, std::string module, std::string message,
                      std::vector<world::LogField> fields) {
  effects.push_back(world::Logged{level, std::move(module), std::move(message), std::move(fields)});
}

// Lines below the configured level cost nothing outside; operators who monitor may ask for more.
void Agent::Impl::filter_logs(std::size_t from, world::Effects& effects) {
  for (std::size_t i = from; i < effects.size(); ++i)
    if (const auto* line = std::get_if<world::Logged>(&effects[i]); line != nullptr && !monitors_.empty()) {
      const world::Logged copy = *line;
      monitor(copy, effects);
    }
  const auto quiet = [&](const world::Effect& effect) {
    const auto* line = std::get_if<world::Logged>(&effect);
    return line != nullptr && line->level < config_.log_level;
  };
  effects.erase(std::remove_if(effects.begin() + static_cast<std::ptrdiff_t>(from), effects.end(), quiet),
                effects.end());
}

NOMAD_COMPILE_HERE(Config)

}  // namespace core::agent
