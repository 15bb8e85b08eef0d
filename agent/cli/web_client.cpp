#include "agent/cli/web_client.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <boost/url/parse.hpp>
#include <boost/url/url.hpp>

#include "core/base/base64.hpp"
#include "core/base/release.hpp"
#include "core/base/text.hpp"
#include "io-real/outgoing/proxies.hpp"
#include "io-real/outgoing/redirects.hpp"

namespace agent::cli {
namespace {

bool is_redirect_status(std::uint16_t status) {
  return (status >= 301 && status <= 303) || status == 307 || status == 308;
}

std::expected<void, std::string> redirect_call(io_real::net::http::HttpCall& call, std::uint16_t status,
                                               const std::string& location) {
  const auto from = boost::urls::parse_uri(call.url);
  const auto reference = boost::urls::parse_uri_reference(location);
  boost::urls::url to;
  if (!from || !reference || !boost::urls::resolve(*from, *reference, to))
    return std::unexpected("redirected to an invalid URL: " + location);
  if (from->scheme() == "https" && to.scheme() != "https")
    return std::unexpected("redirected from https to " + location);
  if (status < 307 && call.method != "GET" && call.method != "HEAD")
    return std::unexpected(fmt::format("redirected to {} with status {}, which cannot repeat a write. Use that address",
                                       location, status));
  if (to.encoded_host_and_port() != from->encoded_host_and_port()) call.unix_socket.clear();
  if (to.host() != from->host()) call.headers.erase("Authorization");
  if (to.has_userinfo())
    call.headers["Authorization"] = "Basic " + core::base::to_base64(to.user() + ':' + to.password());
  to.remove_userinfo();
  to.remove_fragment();
  call.url = to.c_str();
  return {};
}

}  // namespace

std::string user_agent() { return "Nomad/" NOMAD_VERSION; }

std::string proxy_for(const Streams& io, const std::string& url) {
  const auto variable = [&](const std::string& name) -> std::string {
    for (const std::string& spelling : {name, core::base::lower_case(name)})
      if (const auto found = io.environment.find(spelling); found != io.environment.end() && !found->second.empty())
        return found->second;
    return "";
  };
  return io_real::outgoing::Proxies{variable("HTTP_PROXY"), variable("HTTPS_PROXY"), variable("NO_PROXY")}.of(url);
}

std::expected<io_real::net::http::HttpAnswer, std::string> web_request(const Streams& io,
                                                                       io_real::net::http::HttpCall& call,
                                                                       bool is_direct) {
  const auto is_agent = [](const auto& header) { return core::base::lower_case(header.first) == "user-agent"; };
  if (std::ranges::none_of(call.headers, is_agent)) call.headers["User-Agent"] = user_agent();
  for (int redirects = 0; redirects <= io_real::outgoing::max_redirects; ++redirects) {
    call.proxy = is_direct || !call.unix_socket.empty() ? "" : proxy_for(io, call.url);
    auto answer = io.http(call);
    if (!answer || !is_redirect_status(answer->status) || !answer->headers.contains("location")) return answer;
    if (auto moved = redirect_call(call, answer->status, answer->headers["location"]); !moved)
      return std::unexpected(std::move(moved.error()));
  }
  return std::unexpected(fmt::format("stopped after {} redirects", io_real::outgoing::max_redirects));
}

}  // namespace agent::cli
