#include "core/parts/call_table.hpp"

#include "core/base/check.hpp"
#include "core/describe/text.hpp"

namespace core::parts {

Ticket CallTable::open(OwnerId owner, const Kind& kind, Instant now, Wait wait, Then then) {
  check(!wait.what.empty() && wait.limit > Duration{}, "a call has a description and a positive timeout");
  const Ticket ticket = ++last_ticket_;
  const Instant deadline = wait.limit == Duration::max() ? Instant::never() : now + wait.limit;
  open_.emplace_hint(
      open_.end(), ticket,
      Call{owner, &kind, {std::move(wait.what), now, deadline}, std::move(then), wait.gives_up, wait.is_listed});
  by_owner_.emplace(owner, ticket);
  if (wait.is_enforced && deadline != Instant::never()) deadlines_.emplace(deadline, ticket);
  return ticket;
}

CallTable::Call CallTable::close(std::map<Ticket, Call>::iterator call) {
  by_owner_.erase({call->second.owner, call->first});
  deadlines_.erase({call->second.waiting.deadline, call->first});
  return std::move(open_.extract(call).mapped());
}

// The continuation is copied or moved out of the table before it runs, because it may open or cancel calls, or destroy
// its owner.
bool CallTable::deliver(void* turn, Ticket ticket, const Kind& kind, void* answer, bool more) {
  const auto found = open_.find(ticket);
  if (found == open_.end() || found->second.kind != &kind) return false;
  const Then then = more ? Then(found->second.then) : std::move(close(found).then);
  then(turn, answer);
  return true;
}

void CallTable::cancel(Ticket ticket) {
  const auto found = open_.find(ticket);
  if (found == open_.end()) return;
  const Call call = close(found);
  cancelled_.emplace_back(ticket, call.kind);
}

void CallTable::forget(Ticket ticket) {
  if (const auto found = open_.find(ticket); found != open_.end()) close(found);
}

void CallTable::lift_deadline(Ticket ticket) {
  const auto found = open_.find(ticket);
  if (found == open_.end()) return;
  deadlines_.erase({std::exchange(found->second.waiting.deadline, Instant::never()), ticket});
}

const Waiting* CallTable::find(Ticket ticket) const {
  const auto found = open_.find(ticket);
  return found == open_.end() ? nullptr : &found->second.waiting;
}

bool CallTable::has_open(OwnerId owner) const {
  const auto first = by_owner_.lower_bound({owner, Ticket{}});
  return first != by_owner_.end() && first->first == owner;
}

void CallTable::cancel_all(OwnerId owner) {
  while (has_open(owner)) cancel(by_owner_.lower_bound({owner, Ticket{}})->second);
}

std::vector<Waiting> CallTable::wake(void* turn, Instant now) {
  std::vector<Waiting> timed_out;
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
    const Ticket ticket = deadlines_.begin()->second;
    if (Call& kept = open_.at(ticket); !kept.gives_up) {
      deadlines_.erase(deadlines_.begin());
      kept.waiting.deadline = now + (now - kept.waiting.since);
      deadlines_.emplace(kept.waiting.deadline, ticket);
      overdue_.push_back(kept.waiting);
      continue;
    }
    const Call call = close(open_.find(ticket));
    const Waiting& waited = call.waiting;
    call.kind->cancel(turn, ticket);
    call.kind->time_out(
        call.then, turn, ticket,
        "timed out after " + describe::duration_text(waited.deadline - waited.since) + " waiting for " + waited.what);
    timed_out.push_back(waited);
  }
  return timed_out;
}

void CallTable::flush(void* turn) {
  if (cancelled_.empty()) return;
  for (const auto& [ticket, kind] : std::exchange(cancelled_, {})) kind->cancel(turn, ticket);
}

std::vector<Waiting> CallTable::waits() const {
  std::vector<Waiting> out;
  out.reserve(open_.size());
  for (const auto& [ticket, call] : open_)
    if (call.is_listed)
      out.push_back({call.waiting.what, call.waiting.since, call.gives_up ? call.waiting.deadline : Instant::never()});
  return out;
}

}  // namespace core::parts
