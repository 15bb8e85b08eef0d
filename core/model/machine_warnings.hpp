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
/// Why the machine's server has stopped, after it met a newer or a rival generation of its managed cluster.
inline constexpr const char* superseded = "superseded";
/// The error of the machine's attempts to fetch or store its certificate.
inline constexpr const char* renewal_failed = "renewal_failed";
/// The ports of other servers that do not answer a server of a managed cluster, although their other ports do.
inline constexpr const char* ports_closed = "ports_closed";
/// Why the server's last backup was not copied off the machine.
inline constexpr const char* backup_not_copied = "backup_not_copied";
/// The IP address that a member of a managed cluster advertises, while none of its interfaces has it.
inline constexpr const char* stale_address = "stale_address";
/// The last error of the leader's requests to the problem webhook, and to the heartbeat URL.
inline constexpr const char* webhook_fails = "webhook_fails";
inline constexpr const char* heartbeat_fails = "heartbeat_fails";

inline constexpr std::array all{
    certificate_ends, ca_ends,       disk_low,     keys_locked,       backup_overdue, superseded,
    renewal_failed,   stale_address, ports_closed, backup_not_copied, webhook_fails,  heartbeat_fails,
};

/// Why a client's DNS server cannot listen. The client finds this itself, so it is not one of `all`.
inline constexpr const char* dns_down = "dns_down";
/// Set if a client's DNS server cannot tell the tasks in the host's network from other programs, and so refuses them.
inline constexpr const char* dns_refuses = "dns_refuses";
/// Why a client cannot write the nftables rules that close its ports, and those of short names.
inline constexpr const char* guard_fails = "guard_fails";
inline constexpr const char* rules_fail = "rules_fail";
/// The bridge whose containers a host firewall keeps from the client's DNS server, and from the host's other ports.
inline constexpr const char* firewall_dns = "firewall_dns";
inline constexpr const char* firewall_ports = "firewall_ports";
/// Why a client has no address for the ports of jobs.
inline constexpr const char* no_address = "no_address";
/// A public address of a machine in a managed cluster whose configuration lacks `listen_on`.
inline constexpr const char* open_to_public = "open_to_public";
/// The allocations whose running tasks have files that a client cannot write. The client finds this itself, too.
inline constexpr const char* file_outdated = "file_outdated";

}  // namespace core::model::machine_warning
