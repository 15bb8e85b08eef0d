#include "io-sim/host/dns_sockets.hpp"

#include <chrono>
#include <utility>

namespace io_sim {

void DnsSockets::on(const core::world::ListenDns& listen) {
  listeners_.erase(listen.alloc_id);
  const bool fails = !listen.alloc_id.empty() && link_.draw_fate(Service("namespaces")).kind == Fate::Kind::fails;
  if (!fails) listeners_[listen.alloc_id] = listen.address;
  link_.tell(core::world::DnsListening{listen.token, fails ? "setns: cannot allocate memory" : ""});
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
