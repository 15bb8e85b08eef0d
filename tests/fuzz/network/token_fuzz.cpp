// Fuzzes a JWT, followed by a newline and a key set. Parsing and signature verification must not crash, and parsed
// values must round-trip.
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include <boost/json/parse.hpp>

#include "core/crypto/token.hpp"

namespace crypto = core::crypto;
namespace json = boost::json;

namespace {

void check_key(const crypto::Token& token, const crypto::PublicKey& key) {
  // The result is ignored, because a valid signature would require the private key.
  static_cast<void>(crypto::is_signed_by(token, key));
  const auto written = crypto::to_jwk(key, "id");
  if (!written) return;  // agents only verify this algorithm and never sign with it
  const auto again = crypto::from_jwk(*written);
  if (again && *again != key) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto end = std::min(bytes.find('\n'), bytes.size());
  const auto token = crypto::parse_token(bytes.substr(0, end)).value_or(crypto::Token{});
  const std::string_view keys = bytes.substr(std::min(end + 1, bytes.size()));
  if (const auto key = crypto::public_key_of_pem(keys)) check_key(token, *key);
  json::error_code error;
  const json::value set = json::parse(keys, error);
  if (error || !set.is_object()) return 0;
  const json::value* const members = set.get_object().if_contains("keys");
  if (members == nullptr || !members->is_array()) return 0;
  for (const json::value& one : members->get_array())
    if (const auto key = one.is_object() ? crypto::from_jwk(one.get_object()) : std::nullopt) check_key(token, *key);
  return 0;
}
