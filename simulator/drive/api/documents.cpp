#include "simulator/drive/api/documents.hpp"

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/base/base64.hpp"
#include "core/crypto/token.hpp"
#include "simulator/rules/api/values.hpp"

namespace simulator::api_users {
namespace {

std::string hcl_body(const boost::json::value& block) {
  std::string out;
  for (const auto& member : block.as_object()) {
    const std::string_view name = member.key();
    if (!member.value().is_object())
      out += fmt::format("{} = {}\n", name, boost::json::serialize(member.value()));
    else if (!api_model::has_word("namespace node_pool host_volume path", name))
      out += fmt::format("{} {{\n{}}}\n", name, hcl_body(member.value()));
    else
      for (const auto& rule : member.value().get_object())
        out += fmt::format("{} \"{}\" {{\n{}}}\n", name, std::string_view(rule.key()), hcl_body(rule.value()));
  }
  return out;
}

const core::crypto::SigningKey& login_key(bool is_trusted) {
  const auto make = [](char seed) {
    return core::crypto::SigningKey::read(core::crypto::ed25519_key(std::string(32, seed))).value();
  };
  static const core::crypto::SigningKey trusted = make('t');
  static const core::crypto::SigningKey other = make('o');
  return is_trusted ? trusted : other;
}

}  // namespace

std::string policy_in_hcl(std::string_view escaped_json) {
  std::string rules(escaped_json);
  std::erase(rules, '\\');
  const std::string quoted =
      boost::json::serialize(boost::json::string("#" + rules + "\n" + hcl_body(api_model::parsed(rules))));
  return quoted.substr(1, quoted.size() - 2);
}

std::string trusted_public_key() {
  return fmt::format(R"(-----BEGIN PUBLIC KEY-----\n{}\n-----END PUBLIC KEY-----\n)",
                     core::base::to_base64(login_key(true).public_part().der));
}

std::string signed_jwt(std::string_view claims, core::WallTime now, bool is_trusted) {
  const std::int64_t seconds = now.unix_ns / 1'000'000'000;
  boost::json::object all = api_model::parsed(claims).as_object();
  all["auth_time"] = seconds;
  for (const char* const name : {"iat", "nbf", "exp"})
    if (boost::json::value* const time = all.if_contains(name)) time->as_int64() += seconds;
  return core::crypto::sign_token(login_key(is_trusted), is_trusted ? "trusted" : "other", all);
}

}  // namespace simulator::api_users
