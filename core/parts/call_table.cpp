#include "core/parts/call_table.hpp"

#include "core/base/check.hpp"
#include "core/describe/text.hpp"

namespace core::parts {

bool CallSection::has(Ticket ticket) const {
  const auto found = table->open_.find(ticket);
  return found != table->open_.end() && found->second.section == number;
}

void CallSection::describe(Ticket ticket, std::string what, Instant since) const {
  const auto found = table->open_.find(ticket);
  if (found == table->open_.end()) return;
  found->second.waiting.what = std::move(what);
  found->second.waiting.since = since;
  found->second.is_listed = true;
}

Ticket CallTable::open(OwnerId owner, const Kind& kind, Instant now, Wait wait, Then then, Ticket reserved) {
  check(!wait.what.empty() && wait.limit > Duration{}, "a call has a description and a positive timeout");
  std::map<Ticket, Call>& calls = whole().open_;
  check(reserved == Ticket{} || (reserved <= whole().last_ticket_ && !calls.contains(reserved)),
        "a reserved ticket comes from this table and opens one call");
  const Ticket ticket = reserved != Ticket{} ? reserved : reserve();
  const Instant deadline = wait.limit == Duration::max() ? Instant::never() : now + wait.limit;
  calls.emplace_hint(calls.end(), ticket,
                     Call{section_.number,
                          owner,
                          &kind,
                          {std::move(wait.what), now, deadline},
                          std::move(then),
                          wait.gives_up,
                          wait.is_listed});
  by_owner_.emplace(owner, ticket);
  if (wait.is_enforced && deadline != Instant::never()) deadlines_.emplace(deadline, ticket);
  return ticket;
}

CallTable::Call* CallTable::own(Ticket ticket) {
  const auto found = whole().open_.find(ticket);
  return found != whole().open_.end() && found->second.section == section_.number ? &found->second : nullptr;
}

CallTable::Call CallTable::close(Ticket ticket) {
  Call call = std::move(whole().open_.extract(ticket).mapped());
  by_owner_.erase({call.owner, ticket});
  deadlines_.erase({call.waiting.deadline, ticket});
  return call;
}

// The continuation is copied or moved out of the table before it runs, because it may open or cancel calls, or destroy
// its owner.
bool CallTable::deliver(void* turn, Ticket ticket, const Kind& kind, void* answer, bool more) {
  const Call* const call = own(ticket);
  if (call == nullptr || call->kind != &kind) return false;
  const Then then = more ? Then(call->then) : std::move(close(ticket).then);
  then(turn, answer);
  return true;
}

void CallTable::cancel(Ticket ticket) {
  if (!is_open(ticket)) return;
  const Call call = close(ticket);
  cancelled_.emplace_back(ticket, call.kind);
}

void CallTable::forget(Ticket ticket) {
  if (is_open(ticket)) close(ticket);
}

void CallTable::lift_deadline(Ticket ticket) {
  if (Call* const call = own(ticket))
    deadlines_.erase({std::exchange(call->waiting.deadline, Instant::never()), ticket});
}

const Waiting* CallTable::find(Ticket ticket) const {
  const Call* const call = const_cast<CallTable*>(this)->own(ticket);
  return call == nullptr ? nullptr : &call->waiting;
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
    if (Call& kept = whole().open_.at(ticket); !kept.gives_up) {
      deadlines_.erase(deadlines_.begin());
      kept.waiting.deadline = now + (now - kept.waiting.since);
      deadlines_.emplace(kept.waiting.deadline, ticket);
      overdue_.push_back(kept.waiting);
      continue;
    }
    const Call call = close(ticket);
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
  for (const auto& [ticket, call] : whole().open_)
    if (call.is_listed && (section_.table == nullptr || call.section == section_.number))
      out.push_back({call.waiting.what, call.waiting.since, call.gives_up ? call.waiting.deadline : Instant::never()});
  return out;
}

}  // namespace core::parts
