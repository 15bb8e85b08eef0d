#include "agent/cli/jobs/download.hpp"

#include <strings.h>

#include <array>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <openssl/evp.h>
#include <boost/url/parse.hpp>
#include <boost/url/url.hpp>

#include "agent/cli/web_client.hpp"
#include "core/describe/json.hpp"

namespace agent::cli {
namespace {

std::expected<io_real::net::http::HttpAnswer, std::string> download_from(const Streams& io, boost::urls::url url) {
  if (url.scheme() != "http" && url.scheme() != "https")
    return std::unexpected(
        fmt::format("unsupported URL scheme \"{}\": expected http or https", std::string(url.scheme())));
  io_real::net::http::HttpCall call;
  if (url.has_userinfo())
    call.headers["Authorization"] = "Basic " + core::describe::to_base64(url.user() + ":" + url.password());
  url.remove_userinfo();
  url.remove_fragment();
  call.url = url.c_str();
  std::string body;
  call.on_chunk = [&body](std::string_view chunk) { return body.append(chunk).size() <= max_input_bytes; };
  auto answer = web_request(io, call);
  if (body.size() > max_input_bytes)
    return std::unexpected(fmt::format("the file is larger than {} bytes", max_input_bytes));
  if (answer) answer->body = std::move(body);
  return answer;
}

/// Returns the bytes if they match the checksum. The checksum is "TYPE:HEX", such as "sha256:HEX", or bare hex digits
/// whose length selects the algorithm.
std::expected<std::string, std::string> with_checksum(std::string bytes, std::string checksum) {
  for (const auto& [digits, kind] : {std::pair{32U, "md5:"}, {40U, "sha1:"}, {64U, "sha256:"}, {128U, "sha512:"}})
    if (checksum.size() == digits && !checksum.contains(':')) checksum.insert(0, kind);
  const auto colon = checksum.find(':');
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  std::size_t length = 0;
  if (colon == std::string::npos || EVP_Q_digest(nullptr, checksum.substr(0, colon).c_str(), nullptr, bytes.data(),
                                                 bytes.size(), digest.data(), &length) != 1)
    return std::unexpected(
        fmt::format("invalid checksum \"{}\": expected TYPE:HEX, where TYPE is md5, sha1, sha256 or sha512", checksum));
  const std::string wanted = checksum.substr(colon + 1);
  const std::string found = fmt::format("{:02x}", fmt::join(std::span(digest).first(length), ""));
  if (::strcasecmp(found.c_str(), wanted.c_str()) != 0)
    return std::unexpected(fmt::format("checksums did not match: found {}, expected {}", found, wanted));
  return bytes;
}

}  // namespace

bool is_url(std::string_view argument) {
  const auto end_of_scheme = argument.find("://");
  return end_of_scheme != std::string_view::npos && argument.find('/') > end_of_scheme;
}

std::string without_password(const std::string& argument) {
  const auto parsed = boost::urls::parse_uri(argument);
  if (!parsed || !parsed->has_password()) return argument;
  boost::urls::url url(*parsed);
  url.remove_password();
  return {url.data(), url.size()};
}

std::expected<std::string, std::string> download(const Streams& io, const std::string& address) {
  const auto parsed = boost::urls::parse_uri(address);
  if (!parsed) return std::unexpected("invalid URL: " + parsed.error().message());
  boost::urls::url url(*parsed);
  std::optional<std::string> checksum;
  if (const auto given = url.params().find("checksum"); given != url.params().end()) {
    checksum = (*given).value;
    url.params().erase(given);
  }
  auto answer = download_from(io, url);
  if (!answer) return std::unexpected(answer.error());
  if (answer->status != 200) return std::unexpected(fmt::format("bad response code: {}", answer->status));
  return checksum ? with_checksum(std::move(answer->body), *checksum) : std::move(answer->body);
}

}  // namespace agent::cli
