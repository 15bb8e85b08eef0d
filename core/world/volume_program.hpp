// What the agent's own program does for volumes when it is run by RunProgram (io-real/volumes).
#pragma once

namespace core::world {

/// `own_program volume_argument` and one of these. A failure is a line on standard error and exit code 1.
///
///   plugins FOLDER           prints the names of the executable files in it, each followed by a NUL
///   mkdir PATH MODE UID GID  makes the folder unless it is there; numbers are decimal, -1 keeps the owner
///   remove PATH              removes it with all that is in it
///   stat PATH                fails unless it is there
///   folders TOP PATH...      makes TOP for the agent alone, and the folders below it for any user
///   prune TOP PATH...        removes the sockets and empty folders from each path up to TOP
///   grpc SOCKET METHOD       makes one call: the request comes on standard input, the response is printed;
///                            the variable GRPC_TIMEOUT is sent as the header `grpc-timeout`
inline constexpr const char* volume_argument = "__volume";

}  // namespace core::world
