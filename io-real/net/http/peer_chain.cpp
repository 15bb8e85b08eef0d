#include "io-real/net/http/peer_chain.hpp"

#include "io-real/net/http/http_client.hpp"
#include "io-real/net/http/line.hpp"

namespace io_real::net::http {

std::string peer_chain(const core::Address& address) {
  constexpr std::chrono::seconds limit{3};
  HttpCall call;
  call.url = "https://" + address.text() + "/v1/agent/health";
  call.tls.skip_verify = true;
  const auto line = send_request(call, std::chrono::steady_clock::now() + limit);
  return line ? line->peer_chain() : "";
}

}  // namespace io_real::net::http
