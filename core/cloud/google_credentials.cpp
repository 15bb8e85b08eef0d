#include "core/cloud/google_credentials.hpp"

#include <cstdint>

#include "core/base/base64.hpp"
#include "core/cloud/requests.hpp"
#include "core/crypto/token.hpp"
#include "core/template/text.hpp"

namespace core::cloud {

std::optional<world::CallHttp> google_token_request(const std::string& file, const std::string& scope, WallTime now) {
  const boost::json::value account = json_of(file).value_or(nullptr);
  std::string url = text_at(account, "/token_uri");
  if (url.empty()) url = "https://oauth2.googleapis.com/token";
  if (text_at(account, "/type") == "authorized_user")
    return form_post(url, {{"grant_type", "refresh_token"},
                           {"client_id", text_at(account, "/client_id")},
                           {"client_secret", text_at(account, "/client_secret")},
                           {"refresh_token", text_at(account, "/refresh_token")}});
  // A service account exchanges a signed JWT for the token (RFC 7523).
  std::string key;
  for (const std::string& line : templates::split(text_at(account, "/private_key"), "\n"))
    if (!line.starts_with("-----")) key += line;
  constexpr std::int64_t valid_seconds = 600;
  const std::int64_t seconds = Duration{now.unix_ns} / 1s;
  const std::string assertion =
      crypto::sign_token(base::from_base64(key).value_or(""), text_at(account, "/private_key_id"),
                         {{"iss", text_at(account, "/client_email")},
                          {"scope", scope},
                          {"aud", url},
                          {"iat", seconds},
                          {"exp", seconds + valid_seconds}});
  if (assertion.empty()) return std::nullopt;
  return form_post(url, {{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"}, {"assertion", assertion}});
}

}  // namespace core::cloud
