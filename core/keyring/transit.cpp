#include "core/keyring/transit.hpp"

#include <charconv>
#include <utility>

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "core/base/base64.hpp"
#include "core/vault/request.hpp"

namespace core::keyring {
namespace {

constexpr Duration transit_timeout = 10s;  // an API request may be waiting
constexpr std::uint64_t longest_transit_answer = 64 << 10;

world::CallHttp transit_request(const Provider& provider, const std::string& path, const boost::json::object& body) {
  world::CallHttp call = vault::put(provider.vault, {provider.token, provider.vault.name_space},
                                    vault::escaped_path(vault::cleaned_path(path)), body);
  call.timeout = transit_timeout;
  call.answer_limit = longest_transit_answer;
  return call;
}

std::unexpected<std::string> transit_error(const Provider& provider, std::string_view verb, std::string_view why) {
  return std::unexpected(fmt::format("keyring provider \"{}\" failed to {}: {}", provider.id, verb, why));
}

}  // namespace

world::CallHttp encrypt_call(const Provider& provider, std::string_view plaintext) {
  return transit_request(provider, provider.mount_path + "/encrypt/" + provider.key_name,
                         {{"plaintext", base::to_base64(plaintext)}});
}

world::CallHttp decrypt_call(const Provider& provider, std::string_view ciphertext) {
  return transit_request(provider, provider.mount_path + "/decrypt/" + provider.key_name, {{"ciphertext", ciphertext}});
}

world::CallHttp renewal_call(const Provider& provider) {
  return transit_request(provider, "auth/token/renew-self", {});
}

std::expected<std::string, std::string> ciphertext_in(const Provider& provider, const world::HttpAnswered& answer) {
  if (const auto failure = vault::failure_of(answer)) return transit_error(provider, "encrypt", failure->text);
  const boost::json::object body = vault::object_of(answer);
  std::string text = vault::text_in(vault::object_in(body, "data"), "ciphertext");
  if (text.empty()) return transit_error(provider, "encrypt", "the response contains no ciphertext");
  return text;
}

std::expected<std::string, std::string> plaintext_in(const Provider& provider, const world::HttpAnswered& answer) {
  if (const auto failure = vault::failure_of(answer)) return transit_error(provider, "decrypt", failure->text);
  const boost::json::object body = vault::object_of(answer);
  auto bytes = base::from_base64(vault::text_in(vault::object_in(body, "data"), "plaintext"));
  if (!bytes || bytes->empty()) return transit_error(provider, "decrypt", "the response contains no plaintext");
  return std::move(*bytes);
}

std::uint64_t transit_key_version(std::string_view ciphertext) {
  constexpr std::string_view prefix = "vault:v";
  std::uint64_t version = 0;
  if (ciphertext.starts_with(prefix))
    std::from_chars(ciphertext.data() + prefix.size(), ciphertext.data() + ciphertext.size(), version);
  return version;
}

EncryptionStep verified_encryption(const Provider& provider, std::string_view plaintext,
                                   std::span<const world::HttpAnswered> answers) {
  if (answers.empty()) return {encrypt_call(provider, plaintext), {}};
  auto ciphertext = ciphertext_in(provider, answers[0]);
  if (!ciphertext) return {std::nullopt, std::move(ciphertext)};
  if (answers.size() == 1) return {decrypt_call(provider, *ciphertext), {}};
  auto again = plaintext_in(provider, answers[1]);
  if (!again) return {std::nullopt, std::move(again)};
  if (*again != plaintext)
    return {std::nullopt, transit_error(provider, "decrypt", "the result differs from what was encrypted")};
  return {std::nullopt, std::move(ciphertext)};
}

}  // namespace core::keyring
