#include "io-real/outgoing/redirects.hpp"

#include <boost/url/parse.hpp>
#include <boost/url/url.hpp>

namespace io_real::outgoing {
namespace {

bool has_login_secrets(const core::world::CallHttp& call) {
  const auto type = call.headers.find("Content-Type");
  return call.headers.contains("Authorization") ||
         (type != call.headers.end() && type->second == std::vector<std::string>{"application/x-www-form-urlencoded"});
}

}  // namespace

std::optional<core::world::CallHttp> redirected(const core::world::CallHttp& call,
                                                const core::world::HttpAnswered& answer) {
  namespace urls = boost::urls;
  const bool repeats = answer.status == 307 || answer.status == 308;
  if (!answer.error.empty() || (!repeats && (answer.status < 301 || answer.status > 303))) return std::nullopt;
  if (!repeats && call.method == "POST") return std::nullopt;
  const auto location = answer.headers.find("location");
  if (location == answer.headers.end() || has_login_secrets(call)) return std::nullopt;
  const auto from = urls::parse_uri(call.url);
  const auto reference = urls::parse_uri_reference(location->second);
  urls::url to;
  if (!from || !reference || !urls::resolve(*from, *reference, to)) return std::nullopt;
  if (to.scheme() != "https" && (to.scheme() != "http" || from->scheme() == "https")) return std::nullopt;
  to.remove_fragment();

  core::world::CallHttp next = call;
  next.url.assign(to.data(), to.size());
  if (to.encoded_host_and_port() != from->encoded_host_and_port()) next.unix_socket.clear();
  if (!repeats && call.method != "HEAD") {
    next.method = "GET";
    next.body.clear();
    next.headers.erase("Content-Type");
  }
  return next;
}

}  // namespace io_real::outgoing
