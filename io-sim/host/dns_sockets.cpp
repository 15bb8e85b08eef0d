#include "io-sim/host/dns_sockets.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/client/dns/standby.hpp"
#include "io-sim/world.hpp"

namespace io_sim {

void DnsSockets::on(const core::world::ListenDns& listen) {
  listeners_.erase(listen.alloc_id);
  const bool is_host = listen.alloc_id.empty();
  core::world::DnsListening result{listen.token, ""};
  // Another program can have the host's port only if somebody has killed the standby.
  if (is_host && link_.draw_fate(Service("dns_port")).kind == Fate::Kind::fails) {
    result.error = "bind: address already in use";
    left_.clear();
  } else if (has_standby(listen.address, listen.alloc_id)) {
    if (!std::exchange(has_inherited_, true)) result.services = left_.at(listen.alloc_id).standby->services();
  } else if (!is_host && link_.draw_fate(Service("namespaces")).kind == Fate::Kind::fails) {
    result.error = "setns: cannot allocate memory";
  }
  left_.erase(listen.alloc_id);
  if (result.error.empty()) listeners_[listen.alloc_id] = listen.address;
  link_.tell(std::move(result));
}

void DnsSockets::on(const core::world::UpdateDnsCopy& update) {
  if (standby_ == nullptr) standby_ = std::make_shared<core::client::DnsStandby>();
  standby_->on(update);
}

void DnsSockets::on(const core::world::AnswerDns& answer) {
  if (auto open = open_.extract(answer.query))
    link_.after({}, [then = std::move(open.mapped().then), answer] { then(answer); });
}

void DnsSockets::on(const core::world::ForwardDns& forward) {
  open_.erase(forward.query);
  const core::world::WorkToken token = forward.token;
  link_.call({.service = Service("dns"),
              .takes = std::chrono::milliseconds(5),
              .timeout = forward.timeout,
              .serve = [token] { return core::world::DnsForwarded{token, ""}; },
              .fail = [token](const CallFailure& why) { return core::world::DnsForwarded{token, why.text()}; }});
}

void DnsSockets::ask(const core::Address& to, core::world::DnsQueried query) { ask(to, std::move(query), nullptr); }

bool DnsSockets::ask(const core::Address& to, core::world::DnsQueried query, Answered then) {
  const auto listener = listeners_.find(query.alloc_id);
  if (listener != listeners_.end() && listener->second == to) {
    query.query = ++last_query_;
    query.message_id = static_cast<std::uint16_t>(last_query_.value);
    if (then) open_.emplace(last_query_, Open{to, query, std::move(then)});
    link_.tell(std::move(query));
    return true;
  }
  if (!has_standby(to, query.alloc_id)) return false;
  query.query = ++last_query_;
  if (auto answer = standby_answer(query); answer && then)
    link_.after({}, [then = std::move(then), answer = std::move(*answer)] { then(answer); });
  return true;
}

// A standby gives up a listener with its network, and ends when the directories of all its senders are gone.
bool DnsSockets::has_standby(const core::Address& to, const std::string& alloc_id) const {
  const auto left = left_.find(alloc_id);
  if (left == left_.end() || left->second.address != to) return false;
  const Host& host = link_.world().host(link_.node());
  return (alloc_id.empty() || host.networks().contains(alloc_id)) &&
         std::ranges::any_of(left->second.standby->fallback().senders,
                             [&](const auto& sender) { return host.folders().contains(sender.second.alloc_id); });
}

std::optional<core::world::AnswerDns> DnsSockets::standby_answer(const core::world::DnsQueried& query) const {
  core::Rng rng(query.query.value);
  auto decision = left_.at(query.alloc_id).standby->decide(query, rng);
  if (const auto* const rules = std::get_if<core::client::DnsStandby::WriteRules>(&decision))
    return filter_ != nullptr && filter_->run(rules->program).exit_code == 0 ? rules->after_success
                                                                             : rules->after_failure;
  auto* const answer = std::get_if<core::world::AnswerDns>(&decision);
  return answer != nullptr ? std::optional(std::move(*answer)) : std::nullopt;
}

void DnsSockets::agent_ended() {
  // The first SetDnsFallback starts the standby.
  if (!fallback_.upstreams.empty()) {
    if (standby_ == nullptr) standby_ = std::make_shared<core::client::DnsStandby>();
    standby_->on(std::exchange(fallback_, {}));
    for (const auto& [alloc_id, address] : listeners_) left_[alloc_id] = {address, standby_};
  }
  listeners_.clear();
  standby_.reset();
  has_inherited_ = false;
  // They wait in the socket, or a stopping agent has passed them on. The machine may be about to lose power.
  for (auto& [id, open] : std::exchange(open_, {}))
    link_.after({}, [this, again = std::move(open)] { ask(again.to, again.query, again.then); });
}

}  // namespace io_sim
