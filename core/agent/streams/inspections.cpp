#include "core/agent/streams/inspections.hpp"

#include <utility>

#include <boost/json/serialize.hpp>

#include "core/agent/world_calls.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"

namespace core::agent {
namespace {

constexpr std::size_t max_inspections = 16;  // each uses one shell thread

}  // namespace

void Inspections::on(Turn& turn, const Routed<api::Inspect>& routed) {
  start(turn, routed.what.what, routed.what.what.duration + host_timeout,
        {.caller = routed.request.caller, .answer = std::move(routed.what.answer)});
}

// An export has no timeout, because its speed depends on the reader and an export that follows the journal never ends.
void Inspections::on(Turn& turn, const Routed<api::ExportLogs>& routed) {
  start(turn, routed.what.what, no_limit,
        {.caller = routed.request.caller, .plain = routed.what.plain, .is_paced = routed.request.is_paced()});
}

void Inspections::start(Turn& turn, const world::InspectProcess& what, Duration limit, Open open) {
  if (open_.size() >= max_inspections)
    return replies_.fail(turn, open.caller, 429, "too many concurrent profiles and log exports");
  const parts::Ticket ticket =
      ask(turn, calls_, what, limit,
          [this](Turn& later, const world::ProcessInspected& result) { inspected(later, result); });
  open_.emplace(ticket, std::move(open));
}

void Inspections::inspected(Turn& turn, const world::ProcessInspected& result) {
  const parts::Ticket ticket{result.token.value};
  Open& open = open_.at(ticket);
  if (open.answer)
    replies_.answer(turn, open.caller,
                    result.error.empty() ? open.answer(result.bytes) : api::failure(500, result.error));
  else if (!open.has_begun && !result.error.empty())
    replies_.fail(turn, open.caller, 400, result.error);
  else
    export_part(turn, open, result);
  if (!result.more) open_.erase(ticket);
}

void Inspections::export_part(Turn& turn, Open& open, const world::ProcessInspected& part) {
  if (!std::exchange(open.has_begun, true)) {
    api::Answer head{200, {{"Content-Type", open.plain ? "text/plain" : "application/json"}}, ""};
    if (open.is_paced && open.caller.is_another_agent()) head.headers[paced_header] = "true";
    replies_.answer(turn, open.caller, std::move(head), true);
  }
  std::string bytes = part.error.empty() ? part.bytes : "\nthe export is incomplete: " + part.error + "\n";
  const bool is_empty = bytes.empty();
  if (!open.plain && !is_empty)
    bytes = boost::json::serialize(boost::json::object{{"Data", describe::to_base64(bytes)}});
  const bool is_cut = !part.more && !part.error.empty();
  if (!is_empty || !part.more) replies_.stream(turn, open.caller, std::move(bytes), part.more || is_cut);
  if (is_cut) replies_.cut(turn, open.caller, part.error);
  open.waits_for_reader = open.is_paced && !is_empty;
  if (part.more && !open.waits_for_reader) turn.out.emplace_back(world::ContinueInspection{part.token});
}

void Inspections::on(Turn& turn, const CallerSent& sent) {
  if (!sent.message.empty()) return;
  for (auto& [ticket, open] : open_)
    if (open.caller == sent.caller && std::exchange(open.waits_for_reader, false))
      turn.out.emplace_back(world::ContinueInspection{{ticket.value}});
}

void Inspections::on(Turn&, const CallersLeft& left) {
  for (const auto& [ticket, open] : open_)
    if (left.includes(open.caller)) calls_.cancel(ticket);
  std::erase_if(open_, [&](const auto& entry) { return left.includes(entry.second.caller); });
}

}  // namespace core::agent
