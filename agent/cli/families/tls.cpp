// The `nomad tls` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int tls_ca_create(Call& call);
int tls_ca_info(Call& call);
int tls_cert_create(Call& call);
int tls_cert_info(Call& call);

namespace {

constexpr Command tls_commands[] = {
    family("tls", "Create and inspect TLS certificates"),
    family("tls ca", "Manage certificate authorities"),
    {.name = "tls ca create",
     .arguments = "[options]",
     .synopsis = "Create a certificate authority",
     .help = "Creates a certificate authority in the current directory: DOMAIN-agent-ca.pem, which all agents\n"
             "need, and the signing key DOMAIN-agent-ca-key.pem. Needs no agent.",
     .run = tls_ca_create,
     .asks = false},
    {.name = "tls ca info",
     .arguments = "<file>",
     .synopsis = "Show a CA certificate",
     .help = "Shows the name, expiry date and permitted domains of a CA certificate. Needs no agent.",
     .run = tls_ca_info,
     .asks = false},
    family("tls cert", "Manage server, client and CLI certificates"),
    {.name = "tls cert create",
     .arguments = "[options]",
     .synopsis = "Create a certificate",
     .help = "Creates a certificate and its key in the current directory, signed by the CA in that directory.\n"
             "The file is REGION-server-DOMAIN.pem, REGION-client-DOMAIN.pem or REGION-cli-DOMAIN.pem. Needs no\n"
             "agent.",
     .run = tls_cert_create,
     .asks = false},
    {.name = "tls cert info",
     .arguments = "<file>",
     .synopsis = "Show a certificate",
     .help = "Shows the subject, expiry date and issuer of a certificate. Needs no agent.",
     .run = tls_cert_info,
     .asks = false},
};

}  // namespace

std::span<const Command> tls_family() { return tls_commands; }

}  // namespace agent::cli
