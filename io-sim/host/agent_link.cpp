#include "io-sim/host/agent_link.hpp"

#include <utility>

#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

std::string CallFailure::text() const {
  if (kind == Kind::timed_out) return "context deadline exceeded";
  return kind == Kind::answer_lost ? "EOF" : "connect: connection refused";
}

world::ErrorCode CallFailure::code() const {
  if (kind == Kind::timed_out) return world::ErrorCode::timed_out;
  return kind == Kind::refused ? world::ErrorCode::not_connected : world::ErrorCode::unspecified;
}

TrueTime AgentLink::now() const { return world_.now(); }

void AgentLink::after(core::Duration delay, std::function<void()> what) const {
  world_.at(now() + delay, std::move(what));
}

std::uint64_t AgentLink::life() const { return world_.life(node_); }

void AgentLink::tell(world::Event event, core::Duration delay) const {
  if (world_.is_up(node_)) world_.deliver(node_, std::move(event), now() + delay);
}

Stream& AgentLink::chance() const { return world_.nodes_[node_]->chance.host; }

core::Duration AgentLink::program_time() const { return world_.timings_.task_start.draw(chance()) + world_.lag(node_); }

core::Duration AgentLink::file_time() const {
  return world_.timings_.disk_write.draw(world_.nodes_[node_]->chance.disk) + world_.lag(node_);
}

bool AgentLink::is_disk_full() const {
  const Disk& disk = world_.disk(node_);
  if (disk.faults().is_read_only || disk.faults().no_descriptors) return true;
  return disk.faults().capacity_bytes != DiskFaults::no_end && disk.used_bytes() >= disk.faults().capacity_bytes;
}

bool AgentLink::lacks_descriptors() const { return world_.disk(node_).faults().no_descriptors; }

void AgentLink::when_disk_responds(std::function<void()> what) const {
  if (!world_.disk(node_).faults().is_frozen && world_.nodes_[node_]->until_thawed.empty()) return what();
  world_.when_thawed(node_, std::move(what));
}

Fate AgentLink::draw_fate(Service service) {
  const TroubleId trouble = world_.troubles().find(service, node_);
  if (trouble == 0) return {};
  if (!fates_) fates_ = std::make_unique<Stream>(world_.choices().stream("outside", world_.name(node_)));
  return world_.troubles().draw(trouble, *fates_);
}

AgentLink::Shared AgentLink::open(OutsideCall call) {
  if (call.token != world::WorkToken{}) open_.insert(call.token);
  return std::make_shared<Pending>(Pending{std::move(call), life()});
}

void AgentLink::arm_timeout(const Shared& pending) {
  if (pending->call.timeout <= core::Duration{}) return;
  after(pending->call.timeout,
        [this, pending] { answer(*pending, pending->call.fail({CallFailure::Kind::timed_out})); });
}

bool AgentLink::is_awaited(const Pending& pending) const {
  const world::WorkToken token = pending.call.token;
  return !pending.answered && pending.life == life() && (token == world::WorkToken{} || open_.contains(token));
}

void AgentLink::call(OutsideCall call) {
  const Fate fate = call.service ? draw_fate(*call.service) : Fate{};
  const Shared pending = open(std::move(call));
  if (fate.kind == Fate::Kind::hangs || fate.before + fate.after + pending->call.takes >= pending->call.timeout)
    arm_timeout(pending);
  if (fate.kind == Fate::Kind::hangs)
    world_.troubles().when_over(fate.trouble, [this, pending] { arrive(pending, {}); });
  else if (fate.before > core::Duration{})
    after(fate.before, [this, pending, fate] { arrive(pending, fate); });
  else
    arrive(pending, fate);
}

std::function<void(world::Event)> AgentLink::await(OutsideCall call) {
  const Shared pending = open(std::move(call));
  arm_timeout(pending);
  return [this, pending](world::Event event) { answer(*pending, std::move(event)); };
}

void AgentLink::arrive(const Shared& pending, const Fate& fate) {
  const OutsideCall& call = pending->call;
  if (!is_awaited(*pending) && !(call.service && call.service->row().outlives_agent)) return;
  const auto carry_out = [pending, kind = fate.kind]() -> world::Event {
    if (kind == Fate::Kind::fails) return pending->call.fail({CallFailure::Kind::refused});
    world::Event served = pending->call.serve();
    return kind == Fate::Kind::loses_answer ? pending->call.fail({CallFailure::Kind::answer_lost}) : std::move(served);
  };
  const core::Duration takes = fate.after + call.takes;
  if (!call.done_at_its_end) return after(takes, [this, pending, event = carry_out()] { answer(*pending, event); });
  after(takes, [this, pending, carry_out] {
    if (is_awaited(*pending)) answer(*pending, carry_out());
  });
}

void AgentLink::answer(Pending& pending, world::Event event) {
  if (!is_awaited(pending)) return;
  pending.answered = true;
  open_.erase(pending.call.token);
  const bool is_lost = pending.call.is_cut_off && pending.call.is_cut_off();
  tell(is_lost ? pending.call.fail({CallFailure::Kind::answer_lost}) : std::move(event));
}

}  // namespace io_sim
