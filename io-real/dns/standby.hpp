// The standby is a process that serves the DNS sockets while the agent does not run. core/client/dns/standby.hpp has
// its decisions.
//
// It holds copies of the listeners' sockets and does not read them until its standard input ends, so it takes over
// after a crash too, and the port is never closed. It reads parcels (handover.hpp) there. The first has the folder of
// the handover sockets. Each later one starts with a letter (standby_link.hpp).
#pragma once

namespace io_real::dns {

/// A program with a Server must call standby_main() at once if this is its first argument.
inline constexpr const char* standby_argument = "__dns";
int standby_main();

}  // namespace io_real::dns
