#include "io-sim/outside/vault_transit.hpp"

#include <string>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "core/base/base64.hpp"
#include "core/crypto/seal.hpp"

namespace io_sim::vault_transit {
namespace {

constexpr std::string_view transit_key = "the simulated Vault's secret key";
static_assert(transit_key.size() == core::crypto::key_bytes);
constexpr std::string_view ciphertext_prefix = "vault:v1:";

std::string field_of_request(std::string_view body, std::string_view name) {
  boost::system::error_code error;
  const boost::json::value request = boost::json::parse(body, error);
  const boost::json::value* const found = request.is_object() ? request.get_object().if_contains(name) : nullptr;
  return found != nullptr && found->is_string() ? std::string(found->get_string()) : "";
}

// Returns "" for input that Vault would reject.
std::string transit_encrypted(const std::string& plaintext) {
  const std::string bytes = core::base::from_base64(plaintext).value_or("");
  if (bytes.empty()) return "";
  return std::string(ciphertext_prefix) + core::base::to_base64(core::crypto::wrap_key(transit_key, bytes));
}

}  // namespace

std::string decrypted(std::string_view ciphertext) {
  if (!ciphertext.starts_with(ciphertext_prefix)) return "";
  const std::string bytes = core::base::from_base64(ciphertext.substr(ciphertext_prefix.size())).value_or("");
  return core::crypto::unwrap_key(transit_key, bytes).value_or("");
}

void answer(std::string_view path, std::string_view body, core::world::HttpAnswered& out) {
  const auto is = [&](const char* verb) { return path == std::string("/v1/") + mount_path + verb + key_name; };
  const auto give = [&](const char* field, const std::string& value) {
    if (value.empty()) out.status = 400;
    out.body = value.empty() ? R"({"errors":["invalid input"]})"
                             : boost::json::serialize(boost::json::value{{"data", {{field, value}}}});
  };
  if (is("/encrypt/")) return give("ciphertext", transit_encrypted(field_of_request(body, "plaintext")));
  if (is("/decrypt/")) return give("plaintext", core::base::to_base64(decrypted(field_of_request(body, "ciphertext"))));
  if (path == "/v1/auth/token/renew-self") {
    out.body = R"({"auth":{"renewable":true,"lease_duration":60}})";
    return;
  }
  out.status = 403;
  out.body = R"({"errors":["permission denied"]})";
}

}  // namespace io_sim::vault_transit
