// What an agent reports about its own machine, only while something is wrong. A server sets gossip tags with these
// keys, and a client sets node attributes with a prefix before them. All tags of a server share 512 bytes.
#pragma once

#include <array>
#include <string_view>

namespace core::model::machine_warning {

inline constexpr std::string_view attribute_prefix = "unique.nomad.warning.";

/// The expiry of the agent's certificate, and of its CA, in Unix seconds.
inline constexpr const char* certificate_ends = "cert_ends";
inline constexpr const char* ca_ends = "ca_ends";
/// What its disk is running out of: "space" or "inodes".
inline constexpr const char* disk_low = "disk_low";
/// The number of root keys that the server cannot decrypt.
inline constexpr const char* keys_locked = "keys_locked";
/// Why the server's scheduled backup is overdue.
inline constexpr const char* backup_overdue = "backup_overdue";

inline constexpr std::array all{certificate_ends, ca_ends, disk_low, keys_locked, backup_overdue};

/// Why a client's DNS server cannot listen. The client finds this itself, so it is not one of `all`.
inline constexpr const char* dns_down = "dns_down";
/// The allocations whose running tasks have files that a client cannot write. The client finds this itself, too.
inline constexpr const char* file_outdated = "file_outdated";

}  // namespace core::model::machine_warning
