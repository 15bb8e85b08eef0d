// The `nomad setup` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int setup_vault(Call& call);
int setup_consul(Call& call);

namespace {

constexpr Command setup_commands[] = {
    family("setup", "Set up Consul and Vault for workload identities"),
    {.name = "setup consul",
     .arguments = "[options]",
     .synopsis = "Configure Consul to accept workload identities",
     .help = "Creates an auth method, two binding rules, a policy and a role in Consul. Connects to Consul with\n"
             "CONSUL_HTTP_ADDR and CONSUL_HTTP_TOKEN. Needs no agent.",
     .run = setup_consul,
     .asks = false,
     .examples = "nomad setup consul -jwks-url https://nomad.example.com:4646/.well-known/jwks.json"},
    {.name = "setup vault",
     .arguments = options,
     .synopsis = "Configure Vault to accept workload identities",
     .help = "Creates an auth method, a role and a policy in Vault, so that tasks can read secrets under\n"
             "secret/NAMESPACE/JOB with their workload identities. Connects to Vault with VAULT_ADDR and\n"
             "VAULT_TOKEN. Only -check needs an agent.",
     .run = setup_vault,
     .examples = "nomad setup vault -jwks-url https://nomad.example.com:4646/.well-known/jwks.json"},
};

}  // namespace

std::span<const Command> setup_family() { return setup_commands; }

}  // namespace agent::cli
