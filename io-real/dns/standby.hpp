// The standby is a process that forwards the tasks' DNS queries while the agent does not run.
//
// It sleeps with copies of the listeners' sockets until its standard input ends, so it takes over after a crash too,
// and the port is never closed. It reads parcels (handover.hpp) there. The first has the folder of the handover
// sockets. Each later one has a file with SetDnsFallback as JSON, or three lines with a listener's allocation, address
// and namespace, which come without sockets if it has closed.
#pragma once

namespace io_real::dns {

/// A program with a Server must call standby_main() at once if this is its first argument.
inline constexpr const char* standby_argument = "__dns";
int standby_main();

}  // namespace io_real::dns
