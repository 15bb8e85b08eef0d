// Talks to the HashiCorp Nomad cluster that is being migrated.
//
// A paused cluster processes no evaluations, so it neither replaces what has moved nor runs its periodic launches. It
// still marks a moved node as down, but keeps that node's allocations and service registrations. The pause is stored in
// Raft, and thus survives elections and restarts.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/call.hpp"

namespace agent::cli::migrate {

/// A cluster of combined servers and clients loses its quorum during the migration, so reports use stale reads. A
/// decision to write must not: a server that has just started answers from an empty state.
enum class Reads { stale, consistent };

/// Returns a client for the address, with the call's token and TLS settings. Fails if no agent answers there, or if the
/// agent is not HashiCorp's.
std::expected<Api, std::string> connect_to_old_cluster(Call& call, const std::string& address);

std::expected<bool, std::string> is_paused(Api& old, Reads reads = Reads::stale);
/// Pauses the evaluation broker and rejects job registrations. Does nothing if that has been done.
std::expected<void, std::string> pause_old_cluster(Api& old);
/// Undoes pause_old_cluster().
std::expected<void, std::string> resume_old_cluster(Api& old);

/// Returns all pages of a list, from all namespaces. It works with either cluster.
std::expected<std::vector<Json>, ApiError> list_all(Api& api, std::string_view path, Reads reads = Reads::stale);

/// These take items of the lists /v1/allocations and /v1/jobs.
bool is_live_alloc(const Json& alloc);
bool is_periodic_launch(const Json& job);

}  // namespace agent::cli::migrate
