#include "core/crypto/token.hpp"

#include <boost/json/serialize.hpp>

#include "core/base/base64.hpp"
#include "core/describe/loose_json.hpp"

namespace core::crypto {
namespace {

namespace json = boost::json;

std::optional<json::object> object_in(std::string_view part) {
  const auto text = base::from_base64url(part);
  if (!text) return std::nullopt;
  json::value value = describe::parse_or_null(*text);
  if (!value.is_object()) return std::nullopt;
  return std::move(value.get_object());
}

}  // namespace

std::string sign_token(std::string_view private_key, std::string_view key_id, const json::object& claims) {
  const auto key = SigningKey::read(private_key);
  return key ? sign_token(*key, key_id, claims) : "";
}

std::string sign_token(const SigningKey& key, std::string_view key_id, const json::object& claims) {
  const json::object head{{"alg", key.public_part().algorithm}, {"kid", key_id}, {"typ", "JWT"}};
  const std::string text =
      base::to_base64url(json::serialize(head)) + '.' + base::to_base64url(json::serialize(claims));
  const std::string signature = key.sign(text);
  return signature.empty() ? "" : text + '.' + base::to_base64url(signature);
}

std::optional<Token> parse_token(std::string_view text) {
  if (text.size() > longest_token) return std::nullopt;
  const std::size_t first = text.find('.');
  const std::size_t last = text.rfind('.');
  if (first == last || text.find('.', first + 1) != last) return std::nullopt;  // also rejects text without a dot
  const auto head = object_in(text.substr(0, first));
  auto claims = object_in(text.substr(first + 1, last - first - 1));
  auto signature = base::from_base64url(text.substr(last + 1));
  if (!head || !claims || !signature) return std::nullopt;
  return Token{describe::LooseJson(*head, "alg").text(), describe::LooseJson(*head, "kid").text(), std::move(*claims),
               std::string(text.substr(0, last)), std::move(*signature)};
}

bool is_signed_by(const Token& token, const PublicKey& key) {
  return token.algorithm == key.algorithm && is_signature(key, token.signed_text, token.signature);
}

}  // namespace core::crypto
