#include "core/trust/invitation.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include "core/base/address.hpp"
#include "core/base/base64.hpp"
#include "core/base/text.hpp"
#include "core/crypto/certificate.hpp"
#include "core/crypto/seal.hpp"
#include "core/describe/loose_json.hpp"
#include "core/trust/authority.hpp"

namespace core::trust {
namespace {

constexpr std::string_view invitation_prefix = "nomad1.";
constexpr std::size_t digest_bytes = 32;
constexpr std::size_t checksum_bytes = 3;
constexpr std::size_t token_id_letters = 12;
constexpr std::size_t max_name_bytes = 64;

std::string checksum_of(std::string_view bytes) { return crypto::sha256(bytes).substr(0, checksum_bytes); }

bool is_machine_name(std::string_view name) {
  return !name.empty() && name.size() <= max_name_bytes && !name.starts_with('-') && !name.starts_with('.') &&
         base::lower_case(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") == std::string::npos;
}

}  // namespace

std::string invitation_text(const Invitation& invitation) {
  const std::string bytes =
      invitation.authority_digest + invitation.secret + fmt::format("{}", fmt::join(invitation.addresses, ","));
  return std::string(invitation_prefix) + base::to_base64url(checksum_of(bytes) + bytes);
}

std::expected<Invitation, std::string> parse_invitation(std::string text) {
  std::erase_if(text, [](char c) { return std::string_view(" \t\r\n\"'").contains(c); });
  if (!text.starts_with(invitation_prefix))
    return std::unexpected(fmt::format("this is not a join token, which begins with \"{}\"", invitation_prefix));
  const std::string all = base::from_base64url(text.substr(invitation_prefix.size())).value_or("");
  const std::string bytes = all.substr(std::min(all.size(), checksum_bytes));
  if (bytes.size() < digest_bytes + invitation_secret_bytes || !all.starts_with(checksum_of(bytes)))
    return std::unexpected("the join token is incomplete or mistyped; copy it again");
  return Invitation{bytes.substr(0, digest_bytes), bytes.substr(digest_bytes, invitation_secret_bytes),
                    base::split<std::string>(bytes.substr(digest_bytes + invitation_secret_bytes), ",")};
}

model::JoinToken token_of(std::string_view secret) {
  const std::string hash = base::hex_of_bytes(crypto::sha256(secret));
  return {hash.substr(0, token_id_letters), hash};
}

boost::json::object join_request(const model::ClusterMember& machine, const std::string& key, std::string_view secret) {
  crypto::CertificateRequest proof;
  proof.common_name = proof.secret = token_of(secret).secret_hash;
  proof.not_before = proof.not_after = WallTime{0};
  proof.key = key;
  return {{"Secret", base::to_base64(secret)},
          {"Proof", crypto::issue_certificate(proof).value_or("")},
          {"Name", machine.name},
          {"Role", machine.server ? "server" : "client"},
          {"HTTPAddress", machine.http_address},
          {"RPCAddress", machine.rpc_address},
          {"SerfAddress", machine.serf_address}};
}

std::string secret_in(const boost::json::object& request) {
  return base::from_base64(describe::LooseJson(request, "Secret").text()).value_or("");
}

std::expected<model::ClusterMember, std::string> read_join_request(const boost::json::object& request) {
  const std::string proof = describe::LooseJson(request, "Proof").text();
  const auto subject = crypto::subject_of(proof);
  if (!subject || subject->common_name != token_of(secret_in(request)).secret_hash || !crypto::is_self_signed(proof))
    return std::unexpected("the request is not signed by the machine's key");
  model::ClusterMember out{key_id_of(subject->public_key), base::to_base64(subject->public_key),
                           describe::LooseJson(request, "Name").text(),
                           describe::LooseJson(request, "Role").text() == "server"};
  if (!is_machine_name(out.name))
    return std::unexpected(fmt::format(
        R"(a machine's name has up to {} letters, digits, "-", "_" and "."; choose one with -name)", max_name_bytes));
  if (!out.server) return out;
  for (const auto& [key, field] :
       {std::pair("HTTPAddress", &out.http_address), std::pair("RPCAddress", &out.rpc_address),
        std::pair("SerfAddress", &out.serf_address)}) {
    const auto address = Address::parse(describe::LooseJson(request, key).text());
    if (!address) return std::unexpected(fmt::format("{} must be IP:PORT", key));
    *field = address->text();
  }
  return out;
}

}  // namespace core::trust
