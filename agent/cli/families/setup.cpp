// nomad setup: other programs, made ready for jobs.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int setup_vault(Call& call);
int setup_consul(Call& call);

namespace {

constexpr Command setup_commands[] = {
    family("setup", "Other programs, made ready for jobs"),
    {.name = "setup consul",
     .arguments = "[options]",
     .synopsis = "Make Consul accept workload identities",
     .help = "Creates an auth method, two binding rules, a policy and a role in Consul. CONSUL_HTTP_ADDR "
             "and\nCONSUL_HTTP_TOKEN say where Consul is, and who asks. Asks no agent.",
     .run = setup_consul,
     .asks = false,
     .examples = "nomad setup consul -jwks-url https://nomad.example.com:4646/.well-known/jwks.json"},
    {.name = "setup vault",
     .arguments = options,
     .synopsis = "Let the tasks of jobs log in to Vault",
     .help = "Creates an auth method, a role and a policy in Vault, by which tasks get secrets with their workload "
             "identities:\nthose below secret/NAMESPACE/JOB. VAULT_ADDR and VAULT_TOKEN say where Vault is, and who "
             "asks.\nOnly -check asks an agent.",
     .run = setup_vault,
     .examples = "nomad setup vault -jwks-url https://nomad.example.com:4646/.well-known/jwks.json"},
};

}  // namespace

std::span<const Command> setup_family() { return setup_commands; }

}  // namespace agent::cli
