// The volume subcommands of the agent binary, run through RunProgram (io-real/volumes).
#pragma once

namespace core::world {

/// Run `own_program volume_argument` with one of these subcommands. On failure it prints a line to stderr and exits
/// with 1.
///
///   plugins FOLDER           prints the names of the executable files, each followed by a NUL
///   mkdir PATH MODE UID GID  creates the directory if missing; numbers are decimal, -1 keeps the owner
///   remove PATH              removes the path recursively
///   stat PATH                fails if the path does not exist
///   folders TOP PATH...      creates TOP, private to the agent, and directories below it for any user
///   prune TOP PATH...        removes sockets and empty directories from each path up to TOP
///   grpc SOCKET METHOD       makes one call, with the request from stdin, and prints the response;
///                            the variable GRPC_TIMEOUT is sent as the header `grpc-timeout`
inline constexpr const char* volume_argument = "__volume";

}  // namespace core::world
