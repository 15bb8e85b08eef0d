// The client's DNS server. The shell owns the sockets and the wire format, and rejects malformed messages itself. Core
// decides who may ask, and what the answer is.
//
// Each DnsQueried is finished by one AnswerDns, or by a ForwardDns that succeeds.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <map>

#include "core/base/address.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/world/work.hpp"

namespace core::world {

using DnsQueryId = base::Strong<struct DnsQueryIdTag>;

/// Record types, by their numbers on the wire. A query may name any other number too.
namespace dns_type {
inline constexpr std::uint16_t a = 1;
inline constexpr std::uint16_t ns = 2;
inline constexpr std::uint16_t soa = 6;
inline constexpr std::uint16_t aaaa = 28;
inline constexpr std::uint16_t srv = 33;
inline constexpr std::uint16_t any = 255;
}  // namespace dns_type

/// Effect: listen on UDP and TCP, replacing any listener of the same `alloc_id`. Answered by DnsListening.
struct ListenDns {
  WorkToken token;
  std::string alloc_id;           // empty for the host's network
  std::string network_namespace;  // the path of the allocation's namespace
  Address address;
};
struct DnsListening {
  WorkToken token;
  std::string error;
  std::string services{};      // the standby's copy (UpdateDnsCopy), with the first listener that is taken over from it
  bool lacks_cgroups = false;  // on the host: the kernel does not tell the cgroups of local senders
};
/// Effect: stop listening.
struct CloseDns {
  std::string alloc_id;
};

/// Event: a well-formed query of class IN.
struct DnsQueried {
  DnsQueryId query;
  std::string alloc_id;  // of the listener
  Address from;
  bool is_local = false;            // it came from a socket in the host's own network
  std::string cgroup;               // the cgroup v2 path of that socket; empty if the kernel does not tell
  std::vector<std::string> labels;  // the name, in the case in which it was sent
  std::uint16_t type = dns_type::a;
  std::uint16_t message_id = 0;  // as the sender chose it
};

struct DnsRecord {
  std::string name;  // empty for the name in the query
  std::uint16_t type = dns_type::a;
  Address address{};     // A and AAAA use the IP address, and SRV uses the port
  std::string target{};  // SRV and NS only
};
enum class DnsCode { no_error, server_failure, no_such_name, refused };
BOOST_DESCRIBE_ENUM(DnsCode, no_error, server_failure, no_such_name, refused)
/// Effect: send a response. The shell omits the records that do not fit, and marks the response if they are answers.
struct AnswerDns {
  DnsQueryId query;
  DnsCode code = DnsCode::no_error;
  std::vector<DnsRecord> answers{};
  std::vector<DnsRecord> authority{};
  std::vector<DnsRecord> additional{};
  std::uint32_t ttl_seconds = 0;  // of every record, and of a negative answer
  bool recursion_available = false;
};

/// Effect: send the query to another server over the protocol by which it came, and relay the response. Answered by
/// DnsForwarded.
struct ForwardDns {
  WorkToken token;
  DnsQueryId query;
  Address to;
  Duration timeout{};
  std::string zone{};  // the interface of a link-local address
};
/// Event: with an error, nothing was relayed. Responses after which a resolver asks its next server are errors too.
struct DnsForwarded {
  WorkToken token;
  std::string error;
  bool is_refusal = false;  // the server declined to answer, as opposed to SERVFAIL or no response
};

/// The name servers that a task would ask without the client's, and the options of resolv.conf(5) that concern them.
struct DnsUpstream {
  std::vector<std::string> servers{};  // "10.0.0.53:53" or "[fe80::1]:53%eth0"
  Duration timeout = std::chrono::seconds(5);
  bool rotate = false;
  friend bool operator==(const DnsUpstream&, const DnsUpstream&) = default;
};
/// What the short names of services mean to a sender (core/client/dns/short_names.hpp).
struct ServiceCaller {
  std::string job{};  // empty if the sender has no short names
  std::string namespace_{};
  std::vector<std::string> own_services{};  // those that its job declares, as "namespace/name" in lower case
  std::string network{};                    // the path of its own network namespace, if it has one
  std::string bridge{};                     // the interface behind which that is, or else its allocation's ID
  friend bool operator==(const ServiceCaller&, const ServiceCaller&) = default;
};
/// Where a port of the host leads, for the callers on the same bridge.
struct Shortcut {
  std::string bridge;
  Address to;
  friend bool operator==(const Shortcut&, const Shortcut&) = default;
};
using Shortcuts = std::map<std::string, Shortcut>;  // by the host's "IP:PORT"
struct DnsSender {
  std::string alloc_id;
  std::uint32_t upstream = 0;  // a position in SetDnsFallback::upstreams
  std::string namespace_{};
  bool may_forward = true;
  ServiceCaller caller{};
};
/// Effect: tell the standby how to serve queries once the agent's process has ended. It keeps the listeners open until
/// the next ListenDns takes them over, or until the directories of the senders' allocations are gone.
struct SetDnsFallback {
  std::string domain;
  std::string alloc_dir;
  std::vector<std::string> allow_from{};
  std::vector<DnsUpstream> upstreams{};        // the first is for local senders that are not tasks
  std::map<std::string, DnsSender> senders{};  // by mark (dns_relay.hpp)
  Duration ttl{};
  bool acl_enabled = false;
  Shortcuts shortcuts{};
};
/// Effect: change the standby's copy of the services, which it keeps in memory. A new agent's standby starts empty.
struct UpdateDnsCopy {
  std::string services;  // those that have changed, as in core/client/dns/copy.hpp
};

BOOST_DESCRIBE_STRUCT(DnsUpstream, (), (servers, timeout, rotate))
BOOST_DESCRIBE_STRUCT(ServiceCaller, (), (job, namespace_, own_services, network, bridge))
BOOST_DESCRIBE_STRUCT(Shortcut, (), (bridge, to))
BOOST_DESCRIBE_STRUCT(DnsSender, (), (alloc_id, upstream, namespace_, may_forward, caller))
BOOST_DESCRIBE_STRUCT(SetDnsFallback, (),
                      (domain, alloc_dir, allow_from, upstreams, senders, ttl, acl_enabled, shortcuts))
BOOST_DESCRIBE_STRUCT(UpdateDnsCopy, (), (services))
BOOST_DESCRIBE_STRUCT(ListenDns, (), (token, alloc_id, network_namespace, address))
BOOST_DESCRIBE_STRUCT(DnsListening, (), (token, error, services, lacks_cgroups))
BOOST_DESCRIBE_STRUCT(CloseDns, (), (alloc_id))
BOOST_DESCRIBE_STRUCT(DnsQueried, (), (query, alloc_id, from, is_local, cgroup, labels, type, message_id))
BOOST_DESCRIBE_STRUCT(DnsRecord, (), (name, type, address, target))
BOOST_DESCRIBE_STRUCT(AnswerDns, (), (query, code, answers, authority, additional, ttl_seconds, recursion_available))
BOOST_DESCRIBE_STRUCT(ForwardDns, (), (token, query, to, timeout, zone))
BOOST_DESCRIBE_STRUCT(DnsForwarded, (), (token, error, is_refusal))

}  // namespace core::world
