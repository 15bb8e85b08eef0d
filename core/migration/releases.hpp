// How the releases of HashiCorp's Nomad differ, as far as a migration or a rehearsal has to know. The source is Nomad's
// changelog. A version is a string such as "2.0.5" or "1.10.3+ent".
#pragma once

#include <string>
#include <string_view>

#include <boost/json/value.hpp>

namespace core::migration {

inline constexpr std::string_view supported_releases = "1.9 to 2.1";

/// Returns why a cluster of this version cannot move, with the remedy, or "".
std::string refusal_of_release(std::string_view version);
/// Returns a warning if no program of this version was tested, or "".
std::string warning_of_release(std::string_view version);

/// What older releases do, and Nomad 2.0 does not.
enum class OldBehaviour {
  follows_old_disconnect_keys,     // max_client_disconnect, prevent_reschedule_on_lost
  replaces_for_new_preferences,    // a changed spread or affinity replaces the allocations
  deletes_services_of_down_nodes,  // also while it is paused
  drains_batch_jobs_differently,
  updates_system_jobs_blindly,     // without waiting for health; 1.11.0 to 1.11.2 wait unreliably
  overlooks_self_stopping_groups,  // on a disconnected node; seen in 1.9.7 and not in 1.11.3
};
/// An unknown version may have any of them.
bool has_behaviour(std::string_view version, OldBehaviour behaviour);

/// Whether a field that our `type` lacks is one that Nomad 1.9 to 2.0 derive, no longer use, or need only for
/// themselves.
bool is_dispensable_field(std::string_view type, std::string_view field);
/// Nomad writes every field, so null, false, zero and empty values mean "unset". An empty block inside another is set,
/// such as the `fifo {}` of a queue.
bool is_set(const boost::json::value& field);

}  // namespace core::migration
