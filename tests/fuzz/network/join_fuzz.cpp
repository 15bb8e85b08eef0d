// Fuzzes what a machine can send before it has joined: a join token, a join request and a certificate chain. Nothing
// may crash, and no chain may be admitted, because the fuzzer does not have the CA's key.
#include <cstdint>
#include <cstdlib>

#include <boost/json/parse.hpp>
#include <tuple>

#include "core/base/base64.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/credentials.hpp"
#include "core/trust/invitation.hpp"

namespace trust = core::trust;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const trust::Credentials own = [] {
    core::model::ClusterTrust trusted;
    trust::add_authority(trusted, "secret", core::WallTime{0});
    return trust::Credentials{.authorities = trusted.authorities.back().certificate};
  }();
  const std::string text(reinterpret_cast<const char*>(data), size);
  if (const auto read = trust::parse_invitation(text); read && !trust::parse_invitation(trust::invitation_text(*read)))
    std::abort();
  boost::system::error_code ignored;
  if (const auto body = boost::json::parse(text, ignored); body.is_object())
    std::ignore = trust::read_join_request(body.get_object());
  std::ignore = trust::parse_credentials(text);
  for (const std::string& chain :
       {text, "-----BEGIN CERTIFICATE-----\n" + core::base::to_base64(text) + "\n-----END CERTIFICATE-----\n"})
    if (trust::admit(own, nullptr, trust::Peer(chain))) std::abort();
  return 0;
}
