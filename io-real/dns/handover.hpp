// Passes a listener's sockets between processes: from the agent to its standby, and from there to the next agent.
//
// A listener has a third socket for this, in a folder of the client's state directory that only the agent's user can
// enter. A standby answers a connection with one message that carries all three, and a second one with its copy of
// the services. The name and those messages must stay the same in later releases.
//
// It must not be an abstract socket. Those have no permissions, and tasks in the host's network share their names.
#pragma once

#include <expected>
#include <filesystem>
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
/// Sends a text of any length. A short one needs no free descriptor. Returns false like send_parcel().
bool send_text(int socket, const std::string& text);
/// The text that send_text() has put into the parcel.
std::string text_of(const Parcel& parcel);

/// The name changes when the listener's network namespace is removed or replaced.
std::filesystem::path handover_path(const std::filesystem::path& folder, const core::world::ListenDns& listener);
/// Makes standbys close their listeners on the host, but for `current`.
void abandon_other_addresses(const std::filesystem::path& folder, const core::world::ListenDns& current);
/// Creates the folder if needed, and replaces what is at the path.
std::expected<host::Fd, std::string> open_handover(const std::filesystem::path& path);
/// Returns the three sockets that a standby holds for the path, or none. Unless `services` is null, it receives the
/// standby's copy, or "" from a standby of release 0.5.0.
std::vector<host::Fd> take_over(const std::filesystem::path& path, std::string* services);
/// Returns the UDP and TCP sockets that a standby of release 0.5.0 holds, or none. That one has an abstract socket, so
/// a task can answer in its place: call this only if the port is in use. Sockets of another address are not accepted.
std::vector<host::Fd> take_over_from_abstract(const core::world::ListenDns& listener);
/// Returns true if an agent was waiting for the sockets and has got them.
bool hand_over(const std::vector<int>& sockets, const std::string& services);

}  // namespace io_real::dns
