// Decides at each start whether a member's agent may run on this machine, in which role, and at which address.
#pragma once

#include <expected>
#include <functional>
#include <map>

#include "core/base/subnet.hpp"
#include "core/trust/credentials.hpp"

namespace core::trust {

/// In `folder`. It has the MachineRecord, as JSON.
inline constexpr const char* machine_file = "machine.json";
/// In `folder`. While it exists, the agent does not start. It says how this disk was found to be a copy.
inline constexpr const char* copy_file = "copied";

/// Where a member's disk was last used.
struct MachineRecord {
  std::string machine_id{};
  std::string configured_ip{};  // the configuration's at that time, so that an edit is noticed
  std::string address{};        // such as "10.0.0.5/24"; empty if no interface had it, as behind NAT
  std::string interface{};
};
BOOST_DESCRIBE_STRUCT(MachineRecord, (), (machine_id, configured_ip, address, interface))

struct HostAddress {
  std::string interface;
  base::Subnet subnet;
};

struct MachineFacts {
  std::string machine_id{};  // empty if the machine has none
  std::vector<HostAddress> addresses{};
  /// Those of start_files() that exist, by their path in the data directory.
  std::map<std::string, std::string> files{};
  /// Returns the ID of the key that answers a TLS handshake at this HTTP address, or "". It is called at most once, and
  /// only for an address that this member had and this machine lacks.
  std::function<std::string(const Address&)> key_at{};
};
std::vector<std::string> start_files();

struct Start {
  Credentials credentials;
  bool runs_server = false;
  std::string superseded;  // why a server's machine runs only its client
  MachineRecord record;
  Address ip;             // to advertise; not set if the configuration has a name or a template
  bool lacks_ip = false;  // it belongs on an interface, and none has it
  Address last_ip;        // at the previous start; not set if that is unknown
  std::string notice;     // for the operator
  std::string refusal;    // why the agent must not start, and what to run; only a copied disk is refused
  /// To store in `folder` before the agent starts or is refused.
  std::vector<world::FileContents> writes;

  bool has_moved() const { return last_ip.is_set() && last_ip != ip; }
};

/// `configured` is the advertised IP address as the configuration has it, with the HTTP port. Fails if the credentials
/// are missing or damaged.
std::expected<Start, std::string> decide_start(const Address& configured, const MachineFacts& facts);
/// The IP address that a start would choose now that the machine has these addresses.
Address address_now(const Start& start, const std::vector<HostAddress>& addresses);
/// The file that ties the disk to this machine and address. Joining and `nomad cluster move` write it.
world::FileContents machine_file_for(const Address& configured, const MachineFacts& facts);
/// What to tell of a copied disk. `evidence` is a clause.
std::string copy_refusal(const std::string& name, const std::string& evidence);

}  // namespace core::trust
