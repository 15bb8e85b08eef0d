#include "core/agent/telemetry/incidents.hpp"

#include <utility>

#include "core/describe/text.hpp"

namespace core::agent {

void Incidents::on(Turn& turn, const world::ConnectionRefused& event) {
  static constexpr std::array modules{"nomad.rpc", "nomad.serf", "http"};
  const auto listener = static_cast<std::size_t>(event.listener);
  std::vector<world::LogField> fields{{"error", event.reason}};
  if (event.peer.is_set()) fields.insert(fields.begin(), {"from", event.peer.ip_text()});
  refused_.at(listener).log(
      turn, {world::LogLevel::error, modules.at(listener), "failed to accept a connection", std::move(fields)});
}

// Counts every slow event, but warns only if the agent spent the time computing, because any event can be slow on an
// overloaded machine.
void Incidents::on(Turn& turn, const world::LoopWasSlow& event) {
  ++slow_events_;
  const bool warns = event.computed && next_slow_warning_at_ <= turn.now.instant;
  if (warns) next_slow_warning_at_ = turn.now.instant + LogRateLimit::interval;
  turn.log(warns ? world::LogLevel::warn : world::LogLevel::debug, "agent", "one event kept the event loop busy",
           {{"event", event.event}, {"duration", describe::duration_text(event.took)}});
}

void Incidents::on(Turn& turn, const CallTimedOut& event) {
  timeouts_.log(turn, {world::LogLevel::warn,
                       "agent",
                       "a call timed out",
                       {{"waiting_for", event.call.what},
                        {"after", describe::duration_text(turn.now.instant - event.call.since)}}});
}

void Incidents::add_metrics(Now, std::vector<base::Metric>& out) const {
  out.push_back(base::Metric::counter_of("nomad.agent.slow_events", slow_events_));
  static constexpr std::array names{"rpc", "serf", "http"};
  for (std::size_t listener = 0; listener < names.size(); ++listener) {
    out.push_back(base::Metric::counter_of("nomad.refused_connections", refused_[listener].count()));
    out.back().labels["listener"] = names[listener];
  }
}

}  // namespace core::agent
