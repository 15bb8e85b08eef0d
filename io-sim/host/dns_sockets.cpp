#include "io-sim/host/dns_sockets.hpp"

#include <chrono>
#include <utility>

namespace io_sim {

void DnsSockets::on(const core::world::ListenDns& listen) {
  listeners_.erase(listen.alloc_id);
  const bool is_host = listen.alloc_id.empty();
  if (link_.draw_fate(is_host ? Service("dns_port") : Service("namespaces")).kind == Fate::Kind::fails)
    return link_.tell(core::world::DnsListening{
        listen.token, is_host ? "bind: address already in use" : "setns: cannot allocate memory"});
  listeners_[listen.alloc_id] = listen.address;
  link_.tell(core::world::DnsListening{listen.token, ""});
}

void DnsSockets::on(const core::world::ForwardDns& forward) {
  const core::world::WorkToken token = forward.token;
  link_.call({.service = Service("dns"),
              .takes = std::chrono::milliseconds(5),
              .timeout = forward.timeout,
              .serve = [token] { return core::world::DnsForwarded{token, ""}; },
              .fail = [token](const CallFailure& why) { return core::world::DnsForwarded{token, why.text()}; }});
}

void DnsSockets::ask(const core::Address& to, core::world::DnsQueried query) {
  const auto listener = listeners_.find(query.alloc_id);
  if (listener == listeners_.end() || listener->second != to) return;
  query.query = ++last_query_;
  query.message_id = static_cast<std::uint16_t>(last_query_.value);
  link_.tell(std::move(query));
}

}  // namespace io_sim
