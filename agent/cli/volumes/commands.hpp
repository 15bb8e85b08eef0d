// Declares the `nomad volume` and `nomad plugin` commands.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include "agent/cli/call.hpp"

namespace agent::cli::volumes {

std::span<const Command> volume_family();

/// Shows a result of `nomad status ID`. `context` is the search context: "volumes", "host_volumes" or "plugins".
int show_found(Call& call, std::string_view context, const std::string& id, bool verbose);

int plugin_status(Call& call);
int volume_claim_delete(Call& call);
int volume_claim_list(Call& call);
int volume_create(Call& call);
int volume_delete(Call& call);
int volume_deregister(Call& call);
int volume_detach(Call& call);
int volume_init(Call& call);
int volume_register(Call& call);
int volume_snapshot_create(Call& call);
int volume_snapshot_delete(Call& call);
int volume_snapshot_list(Call& call);
int volume_status(Call& call);

}  // namespace agent::cli::volumes
