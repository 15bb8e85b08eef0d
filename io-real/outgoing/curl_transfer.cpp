#include "io-real/outgoing/curl_transfer.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <utility>

#include <openssl/x509_vfy.h>
#include <boost/url/parse.hpp>

#include "core/base/text.hpp"
#include "io-real/net/authorities.hpp"
#include "io-real/net/go_error.hpp"
#include "io-real/net/tls_channel.hpp"

namespace io_real::outgoing {
namespace {

// The connect timeout for all of a host's addresses together. Each address except the last gets half of the remaining
// time.
constexpr long connect_timeout_ms = 20'000;
constexpr std::uint64_t max_answer_bytes = std::uint64_t{64} << 20;
constexpr std::size_t max_header_fields = 256;

const char* or_null(const std::string& text) { return text.empty() ? nullptr : text.c_str(); }

}  // namespace

CurlTransfer::CurlTransfer(const fetch::Curl& curl, core::world::CallHttp call)
    : curl_(curl), call_(std::move(call)), easy_(curl.easy_init()) {
  answer_.token = call_.token;
}

CurlTransfer::~CurlTransfer() {
  curl_.easy_cleanup(easy_);
  curl_.slist_free_all(headers_);
  curl_.slist_free_all(connect_to_);
}

std::string CurlTransfer::prepare(const std::string& proxy) {
  if (easy_ == nullptr) return "libcurl could not be initialised";
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_QUICK_EXIT, 1L);  // otherwise cancelling waits for the DNS lookup and blocks other transfers
  set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  set(CURLOPT_FRESH_CONNECT, 1L);
  set(CURLOPT_FORBID_REUSE, 1L);
  set(CURLOPT_DNS_CACHE_TIMEOUT, 0L);  // "active.vault.service.consul" changes address on failover
  set(CURLOPT_TCP_KEEPALIVE, 1L);
  set(CURLOPT_CONNECTTIMEOUT_MS, connect_timeout_ms);
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(std::chrono::ceil<std::chrono::milliseconds>(call_.timeout).count()));
  set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  set(CURLOPT_HEADERDATA, static_cast<void*>(this));
  set(
      CURLOPT_HEADERFUNCTION, +[](char* bytes, std::size_t size, std::size_t count, void* self) {
        return static_cast<CurlTransfer*>(self)->take_header({bytes, size * count});
      });
  set(CURLOPT_WRITEDATA, static_cast<void*>(this));
  set(
      CURLOPT_WRITEFUNCTION, +[](char* bytes, std::size_t size, std::size_t count, void* self) {
        return static_cast<CurlTransfer*>(self)->take_body({bytes, size * count});
      });
  std::string error = set_destination(proxy);
  if (error.empty()) error = set_request();
  if (error.empty() && call_.url.starts_with("https:")) error = set_certificates();
  return error;
}

std::string CurlTransfer::set_destination(const std::string& proxy) {
  const auto url = boost::urls::parse_uri(call_.url);
  if (!url) return "parse \"" + call_.url + "\": " + url.error().message();
  const std::string scheme(url->scheme());
  if (scheme != "http" && scheme != "https") return "unsupported protocol scheme \"" + scheme + "\"";
  host_ = url->host();
  if (host_.empty()) return "http: no Host in request URL";
  const std::string port = url->has_port() ? std::string(url->port()) : scheme == "https" ? "443" : "80";
  address_ = host_ + ":" + port;
  has_proxy_ = !proxy.empty();
  set(CURLOPT_PROXY, proxy.c_str());
  set(CURLOPT_NOPROXY, "");
  set(CURLOPT_PATH_AS_IS, 1L);
  set(CURLOPT_URL, call_.url.c_str());
  const std::string& name = call_.tls.server_name;
  if (scheme != "https" || name.empty() || name == "*") return "";
  // libcurl verifies the URL's host, so put the TLS server name in the URL and redirect the connection to the real
  // host.
  set(CURLOPT_URL, ("https://" + name + ":" + port + std::string(url->encoded_target())).c_str());
  connect_to_ = curl_.slist_append(connect_to_, ("::" + address_).c_str());
  set(CURLOPT_CONNECT_TO, connect_to_);
  headers_ = curl_.slist_append(headers_, ("Host: " + std::string(url->encoded_host_and_port())).c_str());
  return "";
}

std::string CurlTransfer::set_request() {
  for (const auto& [name, values] : call_.headers)
    for (const std::string& value : values) {
      if ((name + value).find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos)
        return "net/http: invalid header field " + name;
      headers_ = curl_.slist_append(headers_, (value.empty() ? name + ';' : name + ": " + value).c_str());
    }
  // A header without a value suppresses libcurl's default.
  headers_ = curl_.slist_append(headers_, "Expect:");
  if (!call_.headers.contains("Content-Type")) headers_ = curl_.slist_append(headers_, "Content-Type:");
  set(CURLOPT_HTTPHEADER, headers_);
  set(CURLOPT_USERAGENT, "nomad");
  if (!call_.body.empty() || call_.method == "POST" || call_.method == "PUT") {
    set(CURLOPT_POSTFIELDS, call_.body.data());
    set(CURLOPT_POSTFIELDSIZE, static_cast<long>(call_.body.size()));
  }
  if (call_.method == "HEAD") set(CURLOPT_NOBODY, 1L);
  set(CURLOPT_CUSTOMREQUEST, call_.method.c_str());
  return "";
}

std::string CurlTransfer::set_certificates() {
  const core::world::ClientTls& tls = call_.tls;
  auto authorities = net::trusted_authorities(tls);
  if (!authorities) return authorities.error();
  for (const std::string* const path : {&tls.cert_file, &tls.key_file})
    if (!path->empty() && ::access(path->c_str(), R_OK) != 0) return "open " + *path + ": " + net::go_error(errno);
  set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  set(CURLOPT_SSL_VERIFYPEER, tls.skip_verify ? 0L : 1L);
  set(CURLOPT_SSL_VERIFYHOST, tls.skip_verify || tls.server_name == "*" ? 0L : 2L);
  set(CURLOPT_SSLCERT, or_null(tls.cert_file));
  set(CURLOPT_SSLKEY, or_null(tls.key_file));
  // With no CA directory set, libcurl caches the system's CA bundle instead of reading it for each connection.
  set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  if (authorities->empty()) {
    if (const char* const file = std::getenv("SSL_CERT_FILE")) set(CURLOPT_CAINFO, file);
    return "";
  }
  set(CURLOPT_CA_CACHE_TIMEOUT, 0L);  // a renewed CA file takes effect immediately
  set(CURLOPT_CAINFO, static_cast<const char*>(nullptr));
  curl_blob blob{authorities->data(), authorities->size(), CURL_BLOB_COPY};
  set(CURLOPT_CAINFO_BLOB, &blob);
  return "";
}

std::size_t CurlTransfer::take_header(std::string_view line) {
  const std::size_t size = line.size();
  line = line.substr(0, line.find_last_not_of(" \t\r\n") + 1);
  if (line.starts_with("HTTP/")) answer_.headers.clear();  // discard the headers of "100 Continue"
  if (line.empty()) has_head_ = number(CURLINFO_RESPONSE_CODE) >= 200;
  const std::size_t colon = line.find(':');
  if (line.starts_with("HTTP/") || colon == std::string_view::npos) return size;
  const std::string name = core::base::lower_case(line.substr(0, colon));
  answer_.headers[name] = line.substr(std::min(line.find_first_not_of(" \t", colon + 1), line.size()));
  return answer_.headers.size() <= max_header_fields ? size : 0;
}

std::size_t CurlTransfer::take_body(std::string_view bytes) {
  const std::uint64_t limit = call_.answer_limit == 0 ? max_answer_bytes : call_.answer_limit;
  answer_.body += bytes.substr(0, limit - answer_.body.size());
  is_full_ = answer_.body.size() == limit;
  return is_full_ ? 0 : bytes.size();  // returning less than the full size aborts the transfer
}

long CurlTransfer::number(CURLINFO what) const {
  long out = 0;
  curl_.easy_getinfo(easy_, what, &out);
  return out;
}

std::string CurlTransfer::error_of(CURLcode result) const {
  const std::string dial = has_proxy_ ? "proxyconnect tcp" : "dial tcp " + address_;
  if (const long status = number(CURLINFO_HTTP_CONNECTCODE); status >= 300)
    return "proxyconnect tcp: the proxy returned HTTP status " + std::to_string(status);
  switch (result) {
    case CURLE_COULDNT_RESOLVE_HOST:
      return "dial tcp: lookup " + host_ + ": no such host";
    case CURLE_COULDNT_RESOLVE_PROXY:
      return "proxyconnect tcp: failed to resolve the proxy: no such host";
    case CURLE_COULDNT_CONNECT:
      return dial + ": connect: " + net::go_error(static_cast<int>(number(CURLINFO_OS_ERRNO)));
    case CURLE_OPERATION_TIMEDOUT:
      if (number(CURLINFO_REQUEST_SIZE) == 0) return dial + ": i/o timeout";
      return has_head_ ? "context deadline exceeded (Client.Timeout or context cancellation while reading body)"
                       : "context deadline exceeded (Client.Timeout exceeded while awaiting headers)";
    case CURLE_PEER_FAILED_VERIFICATION: {
      // libcurl checks the hostname itself, so an OpenSSL result of "ok" or "unspecified" means a hostname mismatch.
      const long verified = number(CURLINFO_SSL_VERIFYRESULT);
      return net::certificate_problem(verified > X509_V_ERR_UNSPECIFIED ? verified : X509_V_ERR_HOSTNAME_MISMATCH,
                                      call_.tls.server_name.empty() ? host_ : call_.tls.server_name);
    }
    case CURLE_GOT_NOTHING:
      return "EOF";
    case CURLE_PARTIAL_FILE:
      return "unexpected EOF";
    default:
      return address_ + ": " + curl_.easy_strerror(result);
  }
}

core::world::HttpAnswered CurlTransfer::finish(CURLcode result) {
  if (has_head_) answer_.status = static_cast<std::uint16_t>(number(CURLINFO_RESPONSE_CODE));
  if (result == CURLE_OK || is_full_) return std::move(answer_);
  answer_.error = error_of(result);
  if (result == CURLE_OPERATION_TIMEDOUT) answer_.code = core::world::ErrorCode::timed_out;
  if (result == CURLE_COULDNT_RESOLVE_HOST || result == CURLE_COULDNT_RESOLVE_PROXY || result == CURLE_COULDNT_CONNECT)
    answer_.code = core::world::ErrorCode::not_connected;
  return std::move(answer_);
}

}  // namespace io_real::outgoing
