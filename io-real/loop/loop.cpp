#include "io-real/loop/loop.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <deque>
#include <utility>
#include <variant>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>

#include "io-real/clock/alarm.hpp"
#include "io-real/clock/clock.hpp"
#include "io-real/disk/file_disk.hpp"
#include "io-real/disk/memory_disk.hpp"
#include "io-real/dns/server.hpp"
#include "io-real/loop/audit_file.hpp"
#include "io-real/loop/event_queue.hpp"
#include "io-real/loop/log_line.hpp"
#include "io-real/loop/memory.hpp"
#include "io-real/loop/relay_sockets.hpp"
#include "io-real/loop/slow_events.hpp"
#include "io-real/loop/workers.hpp"
#include "io-real/net/datagrams.hpp"
#include "io-real/net/go_error.hpp"
#include "io-real/net/intake.hpp"
#include "io-real/net/resolver.hpp"
#include "io-real/telemetry/inspector.hpp"
#include "io-real/telemetry/metric_sender.hpp"

namespace io_real::loop {
namespace asio = boost::asio;
namespace world = core::world;

namespace {

// How many events are handled, and for how long, before sockets and timers get their turn.
constexpr std::size_t events_a_turn = 256;
constexpr std::chrono::milliseconds longest_turn{50};
// After a turn with this many events, thousands of sockets may be waiting to be read.
constexpr std::size_t events_of_a_busy_turn = 32;
// The result of brief work may start more of it.
constexpr std::size_t brief_rounds_a_turn = 4;
constexpr std::chrono::milliseconds longest_brief_work{1};
constexpr int pause_after_long_work = 10;  // times its duration
constexpr unsigned request_threads = 2;
constexpr unsigned template_threads = 2;
// How long answers and streams may take to get out at the end.
constexpr std::chrono::seconds last_answers_time{2};
// The Serf port is one number for TCP and UDP; with port 0, TCP's choice may be taken for UDP.
constexpr int port_attempts = 16;

// A restore copies the log and the snapshot a few times before it builds the state.
bool holds_a_large_state(const world::DirectoryRead& read) {
  constexpr std::size_t large_bytes = std::size_t{40} << 20;
  std::size_t bytes = 0;
  for (const world::FileContents& file : read.files) bytes += file.bytes.size();
  return bytes >= large_bytes;
}

}  // namespace

struct Loop::Impl {
  explicit Impl(LoopConfig wanted) : config(std::move(wanted)) {}
  ~Impl() { queue.close(); }

  std::expected<void, std::string> open();
  std::expected<void, std::string> open_ports();
  std::int32_t run(world::Machine& machine, HostCarrier* host, Observer* observer);
  std::size_t post(world::Event event) { return queue.post(std::move(event)); }
  void take_in(world::Event event);
  void turn();
  void run_brief_work();
  void handle_next();
  void wake_if_due();
  void tell(const world::Event& event);
  void take_up(const world::Reloaded& reloaded);
  void use(const net::AgentTls& tls);
  void set_timer();
  void timer_fired();
  void wait_for_signal();
  void beat();
  void signalled(int number);
  std::string reload();
  void begin_end();

  void on(world::SendDatagram& effect) {
    if (datagrams) datagrams->carry_out(effect);
  }
  void on(world::OpenStream& effect) { streams->carry_out(effect); }
  void on(world::OpenTlsStream& effect) { streams->carry_out(effect); }
  void on(world::SendStream& effect) { streams->carry_out(std::move(effect)); }
  void on(world::CloseStream& effect) { streams->carry_out(effect); }
  void on(world::ResolveName& effect) { resolver->carry_out(std::move(effect)); }
  void on(world::ReloadConfig& effect) { post(world::ReloadEnded{effect.token, reload()}); }
  void on(world::UseCertificate& effect) {
    for (const net::TlsContext& port : {config.tls.http, config.tls.rpc})
      if (port && !net::use_certificate(port, effect.chain))
        log->write(now.wall,
                   {world::LogLevel::error, "agent", "the new TLS certificate does not fit this machine's key", {}});
  }
  void on(world::AppendAudit& effect) { audit->carry_out(std::move(effect)); }
  void on(world::DiskBatch& effect) { disk->carry_out(std::move(effect)); }
  void on(world::ReadDirectory& effect) { disk->carry_out(std::move(effect)); }
  void on(world::ApiAnswered& effect) { http->carry_out(std::move(effect)); }
  void on(world::ApiStreamed& effect) { http->carry_out(std::move(effect)); }
  void on(world::OpenTaskSocket& effect) {
    auto socket = host ? host->open(effect) : std::unexpected("this agent does not run tasks");
    if (!socket) return static_cast<void>(post(world::TaskSocketFailed{effect.key, std::move(socket.error())}));
    http->listen_for(effect.key, *socket);
  }
  void on(world::CloseTaskSocket& effect) {
    http->close_for(effect.key);
    if (host) host->remove(effect);
  }
  void on(world::OpenRelaySocket& effect) {
    if (relays.redirect(effect)) return;
    auto socket = host ? host->open({effect.key, effect.path}) : std::unexpected("this agent does not run tasks");
    if (!socket) return static_cast<void>(post(world::TaskSocketFailed{effect.key, std::move(socket.error())}));
    relays.open(effect, *socket);
  }
  void on(world::CloseRelaySocket& effect) {
    relays.close(effect);
    if (host) host->remove({effect.key, effect.path});
  }
  void on(world::ListenDns& effect) { name_server.carry_out(effect); }
  void on(world::CloseDns& effect) { name_server.carry_out(effect); }
  void on(world::AnswerDns& effect) { name_server.carry_out(effect); }
  void on(world::SetDnsFallback& effect) { name_server.carry_out(effect); }
  void on(world::UpdateDnsCopy& effect) { name_server.carry_out(effect); }
  void on(world::ForwardDns& effect) { name_server.carry_out(effect); }
  void on(world::Logged& effect) { log->write(now.wall, effect); }
  void on(world::Exited& effect) {
    exit_code = effect.code;
    context.stop();
  }
  void on(world::Compute& effect) {
    if (effect.is_brief)
      brief.push_back(std::move(effect));
    else
      hand_over(std::move(effect));
  }
  void hand_over(world::Compute compute) {
    Workers& pool = *workers.at(static_cast<std::size_t>(compute.pool));
    pool.carry_out(std::move(compute));
  }
  void on(world::SendMetrics& effect) {
    if (effect.to.protocol != world::MetricsProtocol::console) return metrics.carry_out(std::move(effect));
    for (const std::string_view lines : effect.packets) log->say(lines.substr(0, lines.rfind('\n')));
  }
  void on(world::InspectProcess& effect) { inspector->carry_out(effect); }
  void on(world::ContinueInspection& effect) { inspector->carry_out(effect); }
  void on(world::EndInspection& effect) { inspector->carry_out(effect); }
  template <core::base::AlternativeOf<WorkEffectKinds> Work>
  void on(Work& effect) {
    if (host) host->carry_out(WorkEffect(std::move(effect)));
  }
  template <core::base::AlternativeOf<ClientEffectKinds> OfClient>
  void on(OfClient& effect) {
    if (host) host->carry_out(ClientEffect(std::move(effect)));
  }

  LoopConfig config;
  asio::io_context context{1};
  clock::Alarm alarm{context, [this] { timer_fired(); }};
  asio::signal_set signals{context};
  ServiceNotifier service{config.service};
  asio::steady_timer beat_timer{context};

  EventQueue queue{[this] { asio::post(context, [this] { turn(); }); }};
  std::vector<world::Compute> brief;  // waits until the events before it are told
  core::Instant brief_paused_until;
  std::deque<net::AgentTls> read_again;  // for each Reloaded that is not told yet
  std::shared_ptr<net::Intake> intake = std::make_shared<net::Intake>();
  int startup_events_left = 64;
  bool was_busy = false;  // in the last turn
  world::Machine* machine = nullptr;
  HostCarrier* host = nullptr;
  Observer* observer = nullptr;
  core::Now now;
  core::Instant timer_at = core::Instant::never();
  world::Effects effects;
  SlowEvents slow_events{config.slow_event};
  std::optional<std::int32_t> exit_code;

  // The carriers, whose threads and handlers use all of the above.
  std::unique_ptr<LogSink> log;
  std::unique_ptr<disk::Disk> disk;
  std::optional<AuditFile> audit;
  std::unique_ptr<net::Streams> streams;
  std::unique_ptr<net::Datagrams> datagrams;
  std::unique_ptr<net::http::HttpServer> http;
  std::unique_ptr<net::Resolver> resolver;
  RelaySockets relays{context};
  dns::Server name_server{context, config.dns_folder, [this](world::Event event) { post(std::move(event)); },
                          [this](const world::Logged& line) { log->write(now.wall, line); }};
  std::array<std::unique_ptr<Workers>, 5> workers;  // by world::Pool
  std::unique_ptr<telemetry::Inspector> inspector;
  telemetry::MetricSender metrics{[this](const world::Logged& line) { log->write(now.wall, line); }};
};

std::expected<void, std::string> Loop::Impl::open() {
  if (!alarm.open()) return std::unexpected("failed to create a timer: " + net::go_error(errno));
  auto sink = LogSink::open(config.log);
  if (!sink) return std::unexpected(sink.error());
  log = std::move(*sink);
  const auto report = [this](world::Event event) { post(std::move(event)); };
  if (config.data_dir.empty()) {
    // Raft's log and snapshots are read only at a start, which this disk never sees again.
    disk = std::make_unique<disk::MemoryDisk>(report, "server/raft");
  } else {
    auto opened = disk::FileDisk::open(config.data_dir, report);
    if (!opened) return std::unexpected(opened.error());
    disk = std::move(*opened);
  }
  if (config.audit) {
    const std::string error = audit.emplace(*config.audit, report).open();
    if (!error.empty() && config.is_audit_enforced) return std::unexpected("audit log: " + error);
    if (!error.empty())
      log->write(clock::wall_now(),
                 {world::LogLevel::error, "audit", "failed to open the audit log", {{"error", error}}});
  }
  if (auto listening = open_ports(); !listening) return listening;
  auto server = net::http::HttpServer::open(
      context, {config.http, config.http_limits, config.http_headers, config.http_files, config.binds_absent}, report);
  if (!server) return std::unexpected(server.error());
  http = std::move(*server);
  use(config.tls);
  resolver = std::make_unique<net::Resolver>(report);
  workers = {std::make_unique<Workers>(config.workers, report), std::make_unique<Workers>(request_threads, report),
             std::make_unique<Workers>(1, report), std::make_unique<Workers>(template_threads, report),
             std::make_unique<Workers>(0, report, Workers::Idle::end)};
  inspector = std::make_unique<telemetry::Inspector>(config.log.file ? config.log.file->current_file() : "", report);
  return {};
}

std::expected<void, std::string> Loop::Impl::open_ports() {
  const auto report = [this](world::Event event) { take_in(std::move(event)); };
  for (int attempt = 1;; ++attempt) {
    auto opened = net::Streams::open(context, {config.rpc, config.serf, config.stream_limits, config.binds_absent},
                                     report, intake);
    if (!opened) return std::unexpected(opened.error());
    streams = std::move(*opened);
    const auto serf = streams->address(world::Listener::serf);
    if (!serf) return {};
    auto socket = net::Datagrams::open(context, {config.serf->ip, serf->port}, report, intake, config.binds_absent);
    if (socket) {
      datagrams = std::move(*socket);
      return {};
    }
    if (config.serf->port != 0 || attempt == port_attempts) return std::unexpected(socket.error());
  }
}

std::int32_t Loop::Impl::run(world::Machine& driven, HostCarrier* host_carrier, Observer* watcher) {
  machine = &driven;
  host = host_carrier;
  observer = watcher;
  std::signal(SIGPIPE, SIG_IGN);
  use_huge_pages_when_large();
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGUSR1}) {
    boost::system::error_code ignored;  // fails only when out of memory
    signals.add(number, ignored);
  }
  wait_for_signal();
  auto work = asio::make_work_guard(context);
  tell(world::Woken{});
  if (!exit_code) {
    streams->start();
    if (datagrams) datagrams->start();
    http->start();
    set_timer();
    if (service.is_heard()) beat();
    context.run();
  }
  work.reset();
  begin_end();
  context.restart();
  context.run_for(last_answers_time);
  disk.reset();  // carries out what is queued
  return *exit_code;
}

// What peers send, on the loop's thread.
void Loop::Impl::take_in(world::Event event) {
  if (post(std::move(event)) + queue.size() >= max_waiting_events) intake->shut();
}

void Loop::Impl::turn() {
  if (exit_code) return;
  if (was_busy)
    for (const world::StreamId stream : machine->urgent_streams()) streams->read_now(stream);
  queue.take_posted();
  const bool is_crowded = queue.size() >= events_of_a_busy_turn;
  const core::Instant began = clock::instant_now();
  if (was_busy || is_crowded)
    for (std::size_t left = queue.prioritize(machine->urgent_streams()); left != 0 && !exit_code; --left) handle_next();
  const core::Instant ends = std::max(began, now.instant) + longest_turn;
  for (std::size_t count = 0; count < events_a_turn && queue.size() != 0 && now.instant < ends && !exit_code; ++count)
    handle_next();
  was_busy = is_crowded || queue.size() != 0;
  for (std::size_t round = 0; round < brief_rounds_a_turn && !brief.empty(); ++round) run_brief_work();
  if (exit_code) return;
  if (queue.size() <= max_waiting_events / 2 && intake->is_shut()) intake->open();
  wake_if_due();
  if (exit_code) return;
  if (queue.size() != 0) queue.request_turn();
  set_timer();
}

// Brief work that takes long after all sends the work after it to the workers for a while.
void Loop::Impl::run_brief_work() {
  std::vector<world::ComputeToken> done;
  for (world::Compute& compute : std::exchange(brief, {})) {
    const core::Instant began = clock::instant_now();
    if (was_busy || began < brief_paused_until) {
      hand_over(std::move(compute));
      continue;
    }
    compute.work->run();
    done.push_back(compute.token);
    if (const core::Duration took = clock::instant_now() - began; took > longest_brief_work)
      brief_paused_until = began + took * pause_after_long_work;
  }
  for (const world::ComputeToken token : done)
    if (!exit_code) tell(world::Computed{token});
}

void Loop::Impl::handle_next() {
  const EventQueue::Item item = queue.pop();
  if (const auto* const event = std::get_if<world::Event>(&item))
    tell(*event);
  else
    std::get<std::function<void()>>(item)();
}

// A machine that gathers what comes together wants to be woken as soon as all of that is told: no timer is that soon.
void Loop::Impl::wake_if_due() {
  if (machine->deadline() <= std::max(now.instant, clock::instant_now())) tell(world::Woken{});
}

void Loop::Impl::tell(const world::Event& event) {
  if (startup_events_left > 0) {
    --startup_events_left;
    limit_mapped_code();
  }
  const auto read = clock::now();
  now = {std::max(now.instant, read.instant), read.wall};
  slow_events.begin(read.instant);
  if (const auto* reloaded = core::base::get_if<world::Reloaded>(&event)) take_up(*reloaded);
  if (const auto* found = core::base::get_if<world::DirectoryRead>(&event);
      found != nullptr && holds_a_large_state(*found))
    use_huge_pages();
  if (observer) observer->on_event(now, event);
  effects.clear();
  machine->handle(now, event, effects);
  if (observer) observer->on_effects(now, effects);
  if (service.is_heard()) service.follow(machine->phase());
  for (auto& effect : effects) {
    core::base::visit([this](auto& each) { on(each); }, effect);
    if (exit_code) return;
  }
  const core::Instant ended_at = clock::instant_now();
  if (inspector->trace().is_recording()) inspector->trace().add(event, read.instant, ended_at, effects.size());
  if (auto slow = slow_events.end(event, ended_at)) post(std::move(*slow));
}

void Loop::Impl::take_up(const world::Reloaded& reloaded) {
  log->set_level(reloaded.log_level);
  if (read_again.empty()) return;  // it was posted by another than us
  use(read_again.front());
  read_again.pop_front();
  service.reloaded("");
}

void Loop::Impl::use(const net::AgentTls& tls) {
  config.tls = tls;
  streams->use(tls.rpc);
  http->use(tls.http);
}

void Loop::Impl::set_timer() {
  const auto deadline = machine->deadline();
  if (deadline <= now.instant || !brief.empty()) return queue.request_turn();  // sockets get theirs before
  // A timer that fires too early is set anew then: cheaper than moving it at every event.
  if (deadline >= timer_at) return;
  timer_at = deadline;
  alarm.set(deadline);
}

void Loop::Impl::timer_fired() {
  timer_at = core::Instant::never();
  if (exit_code) return;
  wake_if_due();
  if (!exit_code) set_timer();
}

void Loop::Impl::beat() {
  service.follow(machine->phase());
  service.beat();
  beat_timer.expires_after(service.beat_interval());
  beat_timer.async_wait([this](boost::system::error_code stopped) {
    if (!stopped && !exit_code) beat();
  });
}

void Loop::Impl::wait_for_signal() {
  signals.async_wait([this](boost::system::error_code stopped, int number) {
    if (stopped || exit_code) return;
    signalled(number);
    wait_for_signal();
  });
}

void Loop::Impl::signalled(int number) {
  if (number == SIGUSR1) return static_cast<void>(post(world::MetricsDumpRequested{}));
  const auto signal = number == SIGINT    ? world::Signal::interrupt
                      : number == SIGTERM ? world::Signal::terminate
                                          : world::Signal::hangup;
  post(world::Signalled{signal, signal != world::Signal::hangup && config.machine_stops && config.machine_stops()});
  if (signal == world::Signal::hangup) reload();
}

// Gives why the configuration is not fit for use; empty: it is.
std::string Loop::Impl::reload() {
  if (!config.reload) return "";
  service.reloading();
  auto reread = config.reload();
  if (!reread) {
    service.reloaded(without_arrow(reread.error()));
    asio::post(context, [this, why = reread.error()] {  // after what is said of a signal itself
      log->say(why);
      // That line has no level, and reaches neither the log file nor syslog.
      log->write(clock::wall_now(), {world::LogLevel::error,
                                     "agent",
                                     "the previous configuration stays in use",
                                     {{"error", std::string(without_arrow(why))}}});
    });
    return std::string(without_arrow(reread.error()));
  }
  read_again.push_back(std::move(reread->tls));
  post(reread->event);
  return "";
}

void Loop::Impl::begin_end() {
  queue.close();
  boost::system::error_code ignored;
  // Whoever asks again while the end takes its time means it: back to what the system does with these.
  signals.remove(SIGINT, ignored);
  signals.remove(SIGTERM, ignored);
  signals.cancel(ignored);
  beat_timer.cancel();
  alarm.close();
  if (datagrams) datagrams->stop();
  streams->stop();
  http->stop();
  relays.close_all();
  name_server.stop();
  intake->open();  // for streams that wait with their last bytes
}

Loop::Loop(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Loop::~Loop() = default;

std::expected<std::unique_ptr<Loop>, std::string> Loop::open(LoopConfig config) {
  auto impl = std::make_unique<Impl>(std::move(config));
  if (auto opened = impl->open(); !opened) return std::unexpected(opened.error());
  return std::unique_ptr<Loop>(new Loop(std::move(impl)));
}

std::optional<core::Address> Loop::rpc_address() const { return impl_->streams->address(world::Listener::rpc); }
std::optional<core::Address> Loop::serf_address() const { return impl_->streams->address(world::Listener::serf); }
std::vector<core::Address> Loop::http_addresses() const { return impl_->http->addresses(); }

void Loop::post(world::Event event) { impl_->post(std::move(event)); }
void Loop::when_handled(std::function<void()> then) { impl_->queue.post(std::move(then)); }
void Loop::log(world::Logged logged) { impl_->log->write(clock::wall_now(), logged); }

void Loop::say(std::string_view line) { impl_->log->say(line); }

std::int32_t Loop::run(world::Machine& machine, HostCarrier* host, Observer* observer) {
  return impl_->run(machine, host, observer);
}

}  // namespace io_real::loop
