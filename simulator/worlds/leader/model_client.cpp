#include "simulator/worlds/leader/model_client.hpp"

#include <algorithm>
#include <utility>

#include "simulator/worlds/leader/model_node.hpp"

namespace simulator::quick {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration retry_after = 1s;
constexpr core::Duration leave_deadline = 20s;

std::shared_ptr<const core::model::Node> with_new_ids(core::model::Node node, core::Rng& rng) {
  node.id = rng.uuid();
  node.secret_id = rng.uuid();
  std::erase_if(node.host_volumes, [](const auto& volume) { return !volume.second.id.empty(); });
  node.computed_class = class_of(node);
  return std::make_shared<const core::model::Node>(std::move(node));
}

}  // namespace

ModelClient::ModelClient(Agenda& agenda, LoneLeader& leader, core::model::Node node, core::Rng rng)
    : agenda_(agenda), leader_(leader), rng_(rng), node_(with_new_ids(std::move(node), rng_)) {
  register_node();
}

template <class What>
void ModelClient::after(core::Duration delay, What what) {
  agenda_.after(delay, [this, connection = connection_, what] {
    if (connection == connection_) what();
  });
}

template <class Answered>
void ModelClient::call(const Body& body, Answered answered) {
  leader_.call(body, [this, connection = connection_, answered](const Body& answer) {
    if (connection == connection_) answered(answer);
  });
}

void ModelClient::register_node() {
  call(core::wire::rpc::NodeRegister{node_, life_}, [this](const Body& answer) {
    const auto* const heard = core::base::get_if<core::wire::rpc::NodeHeard>(&answer);
    if (heard == nullptr) return after(retry_after, [this] { register_node(); });
    is_edited_ = false;
    if (heard->stamp != 0) stamp_ = heard->stamp;
    after(10ms, [this] { heartbeat(); });
  });
}

void ModelClient::heartbeat() {
  const core::wire::rpc::NodeHeartbeat beat{node_->id, node_->secret_id, core::model::NodeStatus::ready, life_, stamp_};
  call(beat, [this](const Body& answer) {
    const auto* const heard = core::base::get_if<core::wire::rpc::NodeHeard>(&answer);
    if (heard == nullptr) return after(retry_after, [this] { register_node(); });
    if (heard->stamp != 0) stamp_ = heard->stamp;
    last_heard_ = agenda_.instant();
    if (!std::exchange(is_heard_, true)) look_after({});
    after(heard->heartbeat_ttl, [this] { heartbeat(); });
  });
}

void ModelClient::allocs_changed(bool is_own) {
  const auto waits = [](const auto& entry) { return entry.second.is_waiting(); };
  if (is_heard_ && (is_own || std::ranges::any_of(allocs_, waits))) look_after(rng_.between(1ms, 200ms));
}

void ModelClient::look_after(core::Duration delay) {
  const core::Instant at = agenda_.instant() + delay;
  if (at >= look_at_) return;
  look_at_ = at;
  agenda_.after(delay, [this, at] {
    if (look_at_ == at) look();
  });
}

void ModelClient::look() {
  look_at_ = core::Instant::never();
  if (!is_up_) return;
  if (is_heard_) read_allocs();
  const core::Now now = agenda_.now();
  core::Instant next = core::Instant::never();
  for (auto& [id, alloc] : allocs_) {
    const auto limit = alloc.group().stop_on_client_after();
    if (is_cut_off_ && !alloc.has_ended() && limit) {
      const core::Instant stop_at = last_heard_ + *limit;
      if (stop_at <= now.instant)
        alloc.stop(now);
      else
        next = std::min(next, stop_at);
    }
    if (is_heard_ && alloc.is_waiting()) alloc.prefetch(now);
    alloc.wake(now);
    if (is_heard_ && alloc.is_waiting() && !must_wait(alloc.row())) alloc.start(now);
    next = std::min(next, alloc.deadline());
  }
  if (next != core::Instant::never()) look_after(next - now.instant);
  if (is_heard_) report();
}

void ModelClient::read_allocs() {
  const core::state::State& state = leader_.state();
  std::erase_if(allocs_, [&](const auto& entry) { return state.alloc(entry.first) == nullptr; });
  state.allocs_of_node(node_->id, [&](const ModelAlloc::Alloc& alloc) {
    if (alloc->client_terminal() && !allocs_.contains(alloc->id)) return true;
    allocs_.try_emplace(alloc->id, alloc).first->second.update(agenda_.now(), alloc);
    return true;
  });
}

bool ModelClient::must_wait(const core::model::Allocation& alloc) const {
  const auto is_stopping = [&](const std::string& id) {
    const auto other = leader_.state().alloc(id);
    return other != nullptr && other->server_terminal() && other->client_status == core::model::ClientStatus::running;
  };
  if (alloc.handover && !alloc.handover->overlaps()) {
    const auto old = leader_.state().alloc(alloc.handover->from);
    if (old != nullptr && (!old->server_terminal() || is_stopping(old->id))) return true;
  }
  return is_stopping(alloc.previous_allocation) || std::ranges::any_of(alloc.preempted_allocations, is_stopping);
}

void ModelClient::report() {
  if (is_reporting_) return;
  core::wire::rpc::AllocsUpdate update{node_->id, node_->secret_id, {}, life_, 0};
  for (const auto& [id, alloc] : allocs_)
    if (alloc.has_news()) update.allocs.push_back(alloc.report());
  if (update.allocs.empty()) return;
  update.number = ++reports_;
  is_reporting_ = true;
  call(update, [this](const Body& answer) {
    is_reporting_ = false;
    look_after(core::base::holds_alternative<core::wire::rpc::Failure>(answer) ? retry_after : 200ms);
  });
}

void ModelClient::cut_off() {
  ++connection_;
  is_cut_off_ = true;
  is_heard_ = is_reporting_ = false;
  look_after({});
}

void ModelClient::lose_power() {
  cut_off();
  is_up_ = is_leaving_ = false;
}

void ModelClient::leave() {
  is_leaving_ = true;
  call(core::wire::rpc::NodeLeave{node_->id, node_->secret_id, life_, leave_deadline}, [](const Body&) {});
  after(leave_deadline, [this] { lose_power(); });
}

void ModelClient::come_back() {
  if (is_leaving_) lose_power();
  is_cut_off_ = false;
  if (std::exchange(is_up_, true)) return is_edited_ ? register_node() : heartbeat();
  ++life_;
  for (auto& [id, alloc] : allocs_)
    if (!alloc.is_waiting()) alloc.start(agenda_.now());
  register_node();
}

void ModelClient::become_new_node() {
  lose_power();
  allocs_.clear();
  stamp_ = 0;
  node_ = with_new_ids(*node_, rng_);
  come_back();
}

void ModelClient::relabel(const std::string& key, const std::optional<std::string>& value) {
  if (!works()) return;
  core::model::Node node = *node_;
  if (value)
    node.meta[key] = *value;
  else
    node.meta.erase(key);
  change_node(std::move(node));
}

void ModelClient::offer_volume(const core::model::DynamicHostVolume& volume) {
  if (!works()) return;
  core::model::Node node = *node_;
  node.host_volumes[volume.name] = {volume.name, "/srv/" + volume.id, false, volume.id};
  change_node(std::move(node));
}

void ModelClient::edit_node(core::base::FunctionRef<void(core::model::Node&)> edit) {
  core::model::Node node = *node_;
  edit(node);
  is_edited_ = true;
  if (works()) return change_node(std::move(node));
  node.computed_class = class_of(node);
  node_ = std::make_shared<const core::model::Node>(std::move(node));
}

void ModelClient::restart_agent() {
  if (!works()) return;
  ++life_;
  change_node(*node_);
}

void ModelClient::change_node(core::model::Node node) {
  node.computed_class = class_of(node);
  node_ = std::make_shared<const core::model::Node>(std::move(node));
  ++connection_;
  is_heard_ = is_reporting_ = false;
  register_node();
}

void ModelClient::crash_task(const std::string& alloc_id) {
  const auto alloc = allocs_.find(alloc_id);
  if (alloc == allocs_.end() || !is_up_) return;
  alloc->second.crash(agenda_.now());
  look_after({});
}

void ModelClient::fail_checks(const std::string& alloc_id, core::Duration lasts, core::Duration flaps_every) {
  const auto alloc = allocs_.find(alloc_id);
  if (alloc == allocs_.end() || !is_up_) return;
  alloc->second.fail_checks(agenda_.now(), lasts, flaps_every);
  look_after({});
}

}  // namespace simulator::quick
