#include "core/client/client.hpp"

#include <algorithm>

#include "core/client/impl.hpp"
#include "core/client/node/node.hpp"

namespace core::client {

Client::Client(Config config, Rng rng) : impl_(std::make_unique<Impl>(std::move(config), rng)) {}
Client::~Client() = default;
Client::Client(Client&&) noexcept = default;

void Client::handle(Now now, const Event& event, Effects& effects) { impl_->handle(now, event, effects); }
Instant Client::deadline() const { return impl_->deadline(); }
void Client::set_api_tls(world::ClientTls tls) { impl_->config_.api_tls = std::move(tls); }
Status Client::status() const { return impl_->status(); }
AllocCounts Client::counts(const std::string& alloc_id) const { return impl_->allocs_.at(alloc_id)->counts(); }
const StepCounts& Client::step_counts() const { return impl_->step_counts_; }
const model::Node& Client::node() const { return impl_->node_; }
const std::string& Client::identity() const { return impl_->identity_; }
const std::string& Client::credential() const { return impl_->credential(); }
const Metadata& Client::metadata() const { return impl_->metadata_; }

const model::Allocation* Client::alloc(std::string_view id) const {
  const auto found = impl_->allocs_.find(std::string(id));
  return found == impl_->allocs_.end() ? nullptr : &found->second->alloc();
}

std::vector<CheckResult> Client::check_results(const std::string& alloc_id) const {
  return impl_->check_results(alloc_id);
}

std::vector<const model::Allocation*> Client::allocs() const {
  std::vector<const model::Allocation*> out;
  for (const auto& [id, runner] : impl_->allocs_) out.push_back(&runner->alloc());
  return out;
}

void Client::Impl::handle(Now now, const Event& event, Effects& effects) {
  if (stage_ == Stage::left) return;
  if (stage_ == Stage::fresh) start(effects);
  std::visit([&](const auto& what) { on(now, what, effects); }, event);
  hear_drivers(now, effects);
  // Whatever has come due meanwhile is done now, so that a deadline never lies in the past.
  if (!std::holds_alternative<world::Woken>(event) && stage_ != Stage::left) on(now, world::Woken{}, effects);
  effects.no_server_answers = std::exchange(no_server_answers_, false);
}

void Client::Impl::on(Now now, const Replied& event, Effects& effects) {
  for (std::size_t i = 0; i < matters; ++i)
    if (calls_[i] && calls_[i]->id == event.call) return answered(now, static_cast<Matter>(i), event.body, effects);
  if (VolumeTurn turn = volume_turn(now, effects); volumes_.mounts.claim_answered(turn, event)) return;
  catalogue_answered(now, event, effects);
}

void Client::Impl::on(Now now, const ServersSet& event, Effects&) {
  const bool had = can_call();
  servers_.set(event.servers, rng_);
  tries_ = {};
  if (!had && can_call() && stage_ == Stage::up && !registered_) register_at_ = now.instant;
}

void Client::Impl::on(Now now, const TasksTold& event, Effects& effects) {
  const auto found = allocs_.find(event.alloc_id);
  if (found == allocs_.end()) return;
  Turn turn = this->turn(now, effects);
  if (event.in_turn)
    found->second->begin_again(turn);
  else
    found->second->told(turn, event.task, event.signal);
  report_later(now, event.alloc_id);
}

void Client::Impl::on(Now now, const LeaveRequested&, Effects& effects) {
  if (leaving_ != Leaving::no) return;
  log(effects, world::LogLevel::info, "leaving");
  ask_to_leave(now, effects);
}

void Client::Impl::on(Now now, const ShutdownRequested&, Effects& effects) {
  log(effects, world::LogLevel::info, "shutting down");
  if (!config_.dev || allocs_.empty()) return leave(now, effects);
  leaving_ = Leaving::killing_tasks;
  leave_limit_ = now.instant + config_.max_kill_timeout + 5s;  // what the host needs to end them
  Turn turn = this->turn(now, effects);
  for (auto& [id, runner] : allocs_) runner->destroy(turn);
}

void Client::Impl::on(Now now, const world::Woken&, Effects& effects) {
  if (start_again_at_ <= now.instant) {
    start_again_at_ = Instant::never();
    ids_write_ = store_.put_ids(node_.id, node_.secret_id, effects.world);
  }
  if (drivers_.deadline() <= now.instant) drivers_.wake(now, effects.world);
  if (stage_ != Stage::up) return go_on_leaving(now, effects);
  for (std::size_t i = 0; i < matters; ++i)
    if (calls_[i] && calls_[i]->until <= now.instant)
      answered(now, static_cast<Matter>(i), wire::rpc::Failure{"rpc error: timed out"}, effects);
  Turn turn = this->turn(now, effects);
  for (auto& [id, runner] : allocs_)
    if (runner->deadline() <= now.instant) {
      runner->wake(turn);
      report_later(now, id);
    }
  for (auto& [id, stray] : strays_) stray.wake(turn);
  for (auto& [id, runner] : allocs_)
    if (runner->is_held_back()) hold_back(now, *runner, effects);
  stop_those_alone(now, effects);
  forget_removed(now, effects);
  do {
    follow_checks(now, effects);
    wake_checks(now, effects);
  } while (!changed_.empty());
  if (register_at_ <= now.instant) register_node(now, effects);
  if (heartbeat_at_ <= now.instant) heartbeat(now, effects);
  if (watch_at_ <= now.instant) watch(now, effects);
  if (report_at_ <= now.instant) report(now, effects);
  if (catalogue_.deadline() <= now.instant) ask_catalogue(now, effects);
  if (measure_disk_at_ <= now.instant) {
    measure_disk_at_ = Instant::never();
    effects.world.push_back(world::MeasureHost{own_measurement});
  }
  wake_consul(now, effects);
  wake_vaults(now, effects);
  hear_drivers(now, effects);
  settle_volumes(now, effects);
  go_on_leaving(now, effects);
}

void Client::Impl::on(Now now, const world::DiskBatchDone& event, Effects& effects) {
  if (stage_ == Stage::keeping_ids && event.token == ids_write_) {
    if (event.error.empty()) return come_up(now, effects);
    log(effects, world::LogLevel::error, "could not write the node's ids, trying again", {{"error", event.error}});
    start_again_at_ = now.instant + 15s;
    return;
  }
  if (stage_ == Stage::up && event.token == ids_write_) {
    if (event.error.empty())
      register_at_ = now.instant;
    else
      effects.broken = event.error;
    return;
  }
  if (volumes_.write == event.token) return volumes_saved(now, event.error, effects);
  if (!metadata_changes_.empty() && event.token == metadata_write_) return metadata_kept(now, event.error, effects);
  Turn turn = this->turn(now, effects);
  for (auto& [id, runner] : allocs_)
    if (runner->disk_done(turn, event.token, event.error)) return report_later(now, id);
}

void Client::Impl::on(Now now, const world::AllocDirMade& event, Effects& effects) {
  const auto found = allocs_.find(event.alloc_id);
  if (found == allocs_.end()) return;
  Turn turn = this->turn(now, effects);
  found->second->dir_made(turn, event.error);
  report_later(now, event.alloc_id);
}

void Client::Impl::on(Now now, const world::TaskStarted& event, Effects& effects) {
  tell_task(now, event.key, TaskRunner::Started{event.handle}, effects);
  for (const std::string& warning : event.warnings)
    tell_task(now, event.key, TaskRunner::Noted{task_event::driver_message(warning, {})}, effects);
}
void Client::Impl::on(Now now, const world::TaskStartFailed& event, Effects& effects) {
  tell_task(now, event.key, TaskRunner::StartFailed{event.error, event.recoverable, false}, effects);
}
void Client::Impl::on(Now now, const world::TaskExited& event, Effects& effects) {
  tell_task(now, event.key, TaskRunner::Exited{event.exit_code, event.signal, event.oom_killed}, effects);
}
void Client::Impl::on(Now now, const world::TaskLost& event, Effects& effects) {
  tell_task(now, event.key, TaskRunner::Lost{event.error}, effects);
}

void Client::Impl::on(Now, const world::TaskSocketFailed& event, Effects& effects) {
  log(effects, world::LogLevel::warn, "a task has no socket to the API",
      {{"alloc_id", event.key.alloc_id}, {"task", event.key.task}, {"error", event.error}});
}

void Client::Impl::on(Now now, const world::EngineAnswered& event, Effects& effects) {
  drivers_.handle(now, event, effects.world);
}

void Client::Impl::on(Now now, const drivers::NetworkHeld& event, Effects& effects) {
  const auto found = allocs_.find(event.alloc_id);
  if (found == allocs_.end()) return;
  Turn turn = this->turn(now, effects);
  found->second->network_held(turn, event);
  report_later(now, event.alloc_id);
}

void Client::Impl::work_done(Now now, world::WorkToken token, const WorkAnswer& answer, Effects& effects) {
  if (const auto* ran = std::get_if<world::ProgramRan>(&answer); ran != nullptr && ran_for_consul(now, *ran, effects))
    return;
  const auto owner = work_.take(token);
  if (const auto* ran = std::get_if<world::ProgramRan>(&answer); ran != nullptr && ran_for_volumes(now, *ran, effects))
    return;
  if (const auto* ran = std::get_if<world::ProgramRan>(&answer); ran != nullptr && !owner)
    drivers_.handle(now, *ran, effects.world);
  const auto found = owner ? allocs_.find(owner->alloc_id) : allocs_.end();
  Turn turn = this->turn(now, effects);
  if (const auto stray = owner ? strays_.find(owner->alloc_id) : strays_.end(); stray != strays_.end()) {
    stray->second.handle(turn, answer);
    if (stray->second.is_gone()) strays_.erase(stray);
  }
  if (found == allocs_.end()) return;
  found->second->work_done(turn, owner->task, answer);
  report_later(now, owner->alloc_id);
}

// What is done about it may make drivers say more.
void Client::Impl::hear_drivers(Now now, Effects& effects) {
  for (auto news = drivers_.take_news(); !news.empty(); news = drivers_.take_news())
    for (const drivers::News& one : news)
      std::visit(
          [&]<class T>(const T& what) {
            if constexpr (std::same_as<T, drivers::Found>)
              driver_found(now, what, effects);
            else if constexpr (std::same_as<T, drivers::Said>)
              tell_task(now, what.key, TaskRunner::Noted{task_event::driver_message(what.message, what.details)},
                        effects);
            else if constexpr (std::same_as<T, drivers::NotStarted>)
              tell_task(now, what.key, TaskRunner::StartFailed{what.why.error, what.why.recoverable, what.why.invalid},
                        effects);
            else
              on(now, what, effects);
          },
          one);
}

void Client::Impl::driver_found(Now now, const drivers::Found& found, Effects& effects) {
  const model::Node before = node_;
  set_driver(node_, found, now.wall);
  const bool is_first = drivers_.judged(found.driver);
  if (stage_ != Stage::up) return;
  if (is_first) {
    Turn turn = this->turn(now, effects);
    for (auto& [id, runner] : allocs_) runner->wake(turn);
    if (registration_waits_ && !waits_for_drivers(now)) register_at_ = now.instant;
  }
  tell_of_changes(now, before);
}

void Client::Impl::tell_of_changes(Now now, const model::Node& before) { tell_of_node(now, before); }

void Client::Impl::tell_of_node(Now now, const model::Node& before) {
  if (!differs_for_servers(before, node_)) return;
  // Before the node is registered the news go out with it.
  if (is_open(Matter::registration))
    has_news_ = true;
  else if (registered_ && register_at_ == Instant::never())
    register_at_ = now.instant;
}

void Client::Impl::tell_task(Now now, const world::TaskKey& key, const TaskRunner::Event& event, Effects& effects) {
  const auto found = allocs_.find(key.alloc_id);
  if (found == allocs_.end()) return;
  Turn turn = this->turn(now, effects);
  found->second->task_event(turn, key.task, event);
  report_later(now, key.alloc_id);
}

Instant Client::Impl::deadline() const {
  if (stage_ == Stage::left) return Instant::never();
  Instant earliest = std::min(
      {start_again_at_, register_at_, heartbeat_at_, watch_at_, report_at_, leave_at_, leave_limit_, measure_disk_at_});
  earliest = std::min({earliest, drivers_.deadline(), consul_deadline(), vaults_deadline()});
  if (can_call()) earliest = std::min(earliest, catalogue_.deadline());
  earliest = std::min({earliest, checks_.deadline(), volumes_.mounts.deadline(), volumes_.write_again_at});
  for (const auto& [id, health] : healths_) earliest = std::min(earliest, health.deadline());
  for (const auto& call : calls_)
    if (call) earliest = std::min(earliest, call->until);
  for (const auto& [id, stray] : strays_) earliest = std::min(earliest, stray.deadline());
  for (const auto& [id, runner] : allocs_) earliest = std::min({earliest, runner->deadline(), stop_alone_at(*runner)});
  return earliest;
}

Status Client::Impl::status() const {
  Status out;
  out.node_id = node_.id;
  out.registered = ever_registered_;
  for (const Address& server : servers_.all()) out.servers.push_back(server.text());
  out.heartbeat_ttl = heartbeat_ttl_;
  out.last_heartbeat = last_heartbeat_.value_or(Instant{});
  out.allocations = allocs_.size();
  out.eligible = eligible_;
  return out;
}

void Client::Impl::log(Effects& effects, world::LogLevel level, std::string message,
                       std::vector<world::LogField> fields) {
  effects.world.push_back(world::Logged{level, "client", std::move(message), std::move(fields)});
}

Duration Client::Impl::retry(Duration base) {
  return config_.dev ? Duration{1s} : base + rng_.between(Duration{}, base);
}

NOMAD_COMPILE_HERE(Config)

}  // namespace core::client

template class core::base::Variant<core::client::EventKinds>;
