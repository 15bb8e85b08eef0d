#include "core/cloud/aws_signature.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "core/crypto/seal.hpp"
#include "core/describe/text.hpp"
#include "core/template/digest.hpp"
#include "core/template/text.hpp"

namespace core::cloud {

void sign_for_aws(world::CallHttp& call, const AwsCredentials& credentials, const std::string& region,
                  const std::string& service, WallTime now) {
  const auto digest = [](std::string_view text) { return templates::hex_digest(templates::Digest::sha256, text); };
  std::string moment = describe::wall_time_text({now.unix_ns - (Duration{now.unix_ns} % 1s).count()});
  std::erase_if(moment, [](char c) { return c == '-' || c == ':'; });  // "20261126T093000Z"
  const std::size_t host_at = call.url.find("://") + 3;
  const std::size_t path_at = call.url.find('/', host_at);
  const std::size_t query_at = std::min(call.url.find('?'), call.url.size());
  const std::string path = call.url.substr(path_at, query_at - path_at);
  const std::string query = call.url.substr(std::min(query_at + 1, call.url.size()));
  std::map<std::string, std::string> signed_headers{{"host", call.url.substr(host_at, path_at - host_at)},
                                                    {"x-amz-date", moment}};
  if (service == "s3") signed_headers["x-amz-content-sha256"] = digest(call.body);
  if (!credentials.session_token.empty()) signed_headers["x-amz-security-token"] = credentials.session_token;
  for (const auto& [name, values] : call.headers)
    if (name.starts_with("x-amz-")) signed_headers.emplace(name, values.front());
  std::string names;
  std::string lines;
  for (const auto& [name, value] : signed_headers) {
    names += (names.empty() ? "" : ";") + name;
    lines += name + ':' + value + '\n';
    call.headers[name] = {value};
  }
  const std::string request =
      fmt::format("{}\n{}\n{}\n{}\n{}\n{}", call.method, path, query, lines, names, digest(call.body));
  const std::string scope = fmt::format("{:.8}/{}/{}/aws4_request", moment, region, service);
  std::string key = "AWS4" + credentials.secret;
  for (const std::string& part : templates::split(scope, "/")) key = crypto::hmac_sha256(key, part);
  const std::string signature =
      templates::hex_hmac_sha256(key, fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", moment, scope, digest(request)));
  call.headers["Authorization"] = {fmt::format("AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
                                               credentials.key_id, scope, names, signature)};
}

}  // namespace core::cloud
