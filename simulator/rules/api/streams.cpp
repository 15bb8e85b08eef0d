// Judges event streams against the order of the writes.
#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "simulator/rules/api/order.hpp"
#include "simulator/rules/violation.hpp"

namespace simulator::api_model {
namespace {

constexpr std::uint64_t buffered_entries = 100;  // Nomad's event_buffer_size

struct EventName {
  std::uint64_t index = 0;
  std::string topic;
  std::string namespace_;
  std::string key;

  friend auto operator<=>(const EventName&, const EventName&) = default;
};

class StreamJudge {
 public:
  StreamJudge(const Order& order, const Call& call)
      : order_(order), call_(call), exchange_(call.exchange), start_(number_in(call.parameter("index"))) {}

  std::optional<Finding> run() {
    for (const Exchange::Line& line : exchange_.lines) {
      const json::value batch = parsed(line.text);
      for (const json::value& event : items_at(batch, "Events"))
        if (auto finding = receive(event, line.received)) return finding;
    }
    for (const auto& step : order_.steps)
      if (!step->event_type.empty() && step->call->succeeded())
        if (auto finding = look_for(*step)) return finding;
    return judge_end();
  }

 private:
  struct Received {
    Instant time;
    json::value event;
  };

  Finding wrong(const char* rule, const EventName& name, const std::string& why) const {
    return {rule, fmt::format("{}: the {} event for \"{}\" at index {} {}", exchange_.text(), name.topic, name.key,
                              name.index, why)};
  }

  bool is_subscribed(const EventName& name) const {
    if (name.index < start_ ||
        (!name.namespace_.empty() && call_.namespace_ != "*" && name.namespace_ != call_.namespace_))
      return false;
    return std::ranges::any_of(call_.query, [&](const auto& pair) {
      return pair.first == "topic" &&
             (pair.second == "*" || pair.second == name.topic || pair.second == name.topic + ":" + name.key);
    });
  }

  // Whether the token's permission to see the event can have been `wanted` between the write and `time`.
  bool can_be_allowed(bool wanted, const EventName& name, Instant time) const {
    const auto kind = std::ranges::find(kinds(), name.topic, &Kind::topic);
    const std::string_view other = name.topic == "Node"         ? "node:read"
                                   : name.topic == "Evaluation" ? "namespace:read-job"
                                                                : "token";
    std::size_t first = call_.history.has_one_agent ? order_.last_before(exchange_.sent) : 0;
    Instant written = exchange_.sent;
    for (std::size_t i = first + 1; i < order_.steps.size(); ++i)
      if (const Call& write = *order_.steps[i]->call;
          write.succeeded() && write.index <= name.index && write.route->effect == Route::Effect::write) {
        first = i;
        written = std::max(written, write.exchange.sent);
      }
    for (std::size_t i = first; i <= order_.last_possible(time); ++i) {
      Attempt attempt(call_, order_.steps[i]->rows, Attempt::Phase::check);
      const bool is_allowed =
          attempt.has(kind != kinds().end() ? kind->event_permission : other, name.namespace_, name.key) &&
          attempt.expected.status == 200;
      const bool is_expired = wanted ? written > attempt.expiry().second : time >= attempt.expiry().first;
      if ((is_allowed && !is_expired) == wanted || order_.is_uncertain(attempt)) return true;
    }
    return false;
  }

  std::optional<Finding> receive(const json::value& event, Instant time) {
    const EventName name{number_at(event, "Index"), text_at(event, "Topic"), text_at(event, "Namespace"),
                         text_at(event, "Key")};
    if (!received_.empty() && name.index < received_.rbegin()->first.index)
      return wrong("STREAM", name, "came after a later one");
    if (!received_.emplace(name, Received{time, event}).second) return wrong("STREAM", name, "came twice");
    if (!judged(is_subscribed(name), "STREAM")) return wrong("STREAM", name, "is not part of the subscription");
    for (const char* const secret :
         {"Payload.ACLToken.SecretID", "Payload.Metadata.Lock", "Payload.Metadata.Items", "Payload.Node.SecretID"})
      if (!difference(nullptr, at(event, secret)).empty())
        return wrong("ACCESS", name, fmt::format("contains {}", secret));
    if (exchange_.secret != call_.history.root_secret && !can_be_allowed(true, name, time))
      return wrong("ACCESS", name, "is not allowed by the token");
    return std::nullopt;
  }

  // A server may no longer have the events from before the subscription.
  bool is_after_start(const Call& write) const {
    if (write.exchange.sent > exchange_.opened || (!received_.empty() && received_.begin()->first.index <= write.index))
      return true;
    if (!call_.history.has_one_agent) return false;
    for (const auto& step : order_.steps) {
      if (step->call == nullptr || step->call->index < write.index) continue;
      if (step->call->is_restore()) return false;
      if (step->call->exchange.sent > exchange_.opened) return step->call->index < write.index + buffered_entries;
    }
    return false;
  }

  std::optional<Finding> look_for(const Step& step) const {
    const Call& write = *step.call;
    const auto parts = split(step.key, ' ');
    const EventName name{write.index, std::string(kind_named(parts[0]).topic), std::string(parts[1]),
                         std::string(parts[2])};
    if (!is_subscribed(name)) return std::nullopt;
    const auto is_uncertain = [&] {
      return !order_.uncertain_writes.empty() &&
             order_.is_uncertain(Attempt(write, step.previous->rows, Attempt::Phase::commit));
    };
    if (const auto found = received_.find(name); found != received_.end()) {
      const std::string why = difference(expected_event(step, name.topic), found->second.event);
      if (why.empty() || is_uncertain()) return std::nullopt;
      return wrong("STREAM", name, "is wrong: event" + why);
    }
    const auto later = received_.lower_bound({name.index + 1, "", "", ""});
    const Instant due = later != received_.end()
                            ? later->second.time
                            : std::max(write.exchange.answered, exchange_.opened) + call_.history.max_delay;
    if (later == received_.end() && (due >= exchange_.answered || exchange_.calm_since > exchange_.sent))
      return std::nullopt;
    if (!is_after_start(write) || is_uncertain() || can_be_allowed(false, name, due)) return std::nullopt;
    return wrong("STREAM", name, "is missing");
  }

  static json::value expected_event(const Step& step, const std::string& topic) {
    const bool is_deleted = !step.rows.contains(step.key);
    json::object row = (is_deleted ? step.previous->rows : step.rows).at(step.key)->as_object();
    for (const char* const field : {"Items", "Lock", "SecretID", "Roles", "ExpirationTTL"}) row.erase(field);
    json::object payload;
    payload[topic == "Variable" ? "Metadata" : topic == "ACLAuthMethod" ? "AuthMethod" : topic] = std::move(row);
    if (topic == "Variable" || (topic == "Job" && is_deleted)) payload["Deleted"] = is_deleted;
    return json::object{{"Type", step.event_type}, {"Payload", std::move(payload)}};
  }

  // A single agent closes a stream only if its token no longer allows it, or after a restore.
  std::optional<Finding> judge_end() const {
    if (exchange_.hung_up || !call_.history.has_one_agent) return std::nullopt;
    for (std::size_t i = order_.last_before(exchange_.sent); i <= order_.last_possible(exchange_.answered); ++i) {
      Attempt attempt(call_, order_.steps[i]->rows, Attempt::Phase::check);
      const bool is_restore = i > 0 && order_.steps[i]->call->is_restore();
      if (is_restore || attempt.expected.status != 200 || exchange_.answered >= attempt.expiry().first)
        return std::nullopt;
    }
    return Finding{"ACCESS", exchange_.text() + ": the server closed a stream that the token allows"};
  }

  const Order& order_;
  const Call& call_;
  const Exchange& exchange_;
  std::uint64_t start_;
  std::map<EventName, Received> received_;
};

}  // namespace

Expected open_stream(Attempt& attempt) {
  for (const auto& [name, value] : attempt.call.query) {
    if (name != "topic" || value.starts_with("Variable")) continue;
    const auto kind = std::ranges::find(kinds(), split(value, ':')[0], &Kind::topic);
    const std::string_view other = value == "Node" ? "node:read" : "namespace:read-job";
    if (!attempt.has(kind != kinds().end() ? kind->event_permission : other, attempt.call.namespace_, "*"))
      return {403};
  }
  return {};
}

std::optional<Finding> judge_stream(const Order& order, const Call& call) { return StreamJudge(order, call).run(); }

}  // namespace simulator::api_model
