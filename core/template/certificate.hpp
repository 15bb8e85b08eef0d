// The certificate issuer under the names that the template functions use.
#pragma once

#include "core/crypto/certificate.hpp"

namespace core::templates {

using crypto::CertificateRequest;
using crypto::generate_key;
using crypto::is_certificate;
using crypto::is_private_key;
using crypto::issue_certificate;
using crypto::KeyKind;

}  // namespace core::templates
