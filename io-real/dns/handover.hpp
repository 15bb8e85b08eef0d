// Passes a listener's sockets between processes: from the agent to its standby, and from there to the next agent.
//
// A listener has a third socket for this, in the abstract namespace. A standby answers a connection from its own user
// with one message that carries all three. The name and that message must stay the same in all releases.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/world/dns.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::dns {

/// The UDP, TCP and handover sockets, in that order.
inline constexpr std::size_t sockets_of_listener = 3;

struct Parcel {
  std::string text;
  std::vector<host::Fd> files;
};
/// `text` must not be empty. Returns false and sets errno if the receiver is gone or does not read within a second.
bool send_parcel(int socket, const std::string& text, const std::vector<int>& files);
/// Blocks. Returns nullopt at the end of the connection.
std::optional<Parcel> receive_parcel(int socket);

/// The name changes when the listener's network namespace is removed or replaced.
std::string handover_name(const core::world::ListenDns& listener);
/// If the name is taken, the result is a socket under another name.
host::Fd open_handover(const core::world::ListenDns& listener);
/// Returns the sockets that a standby holds for the listener, or none.
std::vector<host::Fd> take_over(const core::world::ListenDns& listener);
/// Returns true if an agent was waiting for the sockets and has got them.
bool hand_over(const std::vector<int>& sockets);

}  // namespace io_real::dns
