// What a task needs done on its host before it starts and while it runs: files, artifacts, short programs.
//
// The client numbers each piece of work. It is answered once, by the event named beside it, unless EndWork came first.
// A path is relative to the allocation's folder ("web/local/app.conf", "alloc/data/x"); nothing outside that folder is
// reached by it, whatever links lie on the way.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/world/error_code.hpp"
#include "core/world/host.hpp"

namespace core::world {

using WorkToken = base::Strong<struct WorkTokenTag>;

/// What fetching may take. Past a limit it ends with an error that names it.
struct FetchLimits {
  Duration time{};            // for all of it
  std::uint64_t bytes = 0;    // that come in, and that an archive unpacks to, each
  std::uint64_t files = 0;    // that an archive unpacks to
  std::uint32_t retries = 0;  // of a transfer that broke
};
/// Effect: fetch what `source` names, unpack it where it is an archive, and put it at `destination` whole or not at
/// all. Answered by ArtifactFetched.
struct FetchArtifact {
  WorkToken token;
  TaskKey key;
  std::string source;                          // a URL, or a path, as go-getter reads it
  std::map<std::string, std::string> options;  // checksum, archive, ref, depth, sshkey, ...
  std::map<std::string, std::string> headers;
  std::string mode;         // any, file, dir
  std::string destination;  // a path
  bool insecure = false;    // certificates are not verified
  std::string owner;        // the user that the files are given to; empty: the agent's
  FetchLimits limits;
};
struct ArtifactFetched {
  WorkToken token;
  std::string error;
  bool recoverable = false;  // another try may succeed
};

/// Effect: replace a file as a whole. Folders on the way are made. Answered by TaskFileWritten.
struct WriteTaskFile {
  WorkToken token;
  TaskKey key;
  std::string path;
  std::string bytes;
  std::uint32_t mode = 0644;
  std::optional<std::int64_t> uid;
  std::optional<std::int64_t> gid;
  std::string owner{};  // a user who alone is to read it; where that cannot be, it is as `mode` says
};
struct TaskFileWritten {
  WorkToken token;
  std::string error;
};

/// Effect: read a file, `limit` bytes at the most (a larger one is an error). Answered by TaskFileRead.
struct ReadTaskFile {
  WorkToken token;
  TaskKey key;
  std::string path;
  std::uint64_t limit = 0;
  bool on_host = false;  // `path` is any absolute path of the host: only where the operator has allowed that
};
struct TaskFileRead {
  WorkToken token;
  std::string bytes;
  std::string error;
};

/// Effect: run a program on the host, or within what `inside` runs in: its root, namespaces and user. Answered by
/// ProgramRan.
struct RunProgram {
  WorkToken token;
  std::vector<std::string> argv;
  std::map<std::string, std::string> env;
  std::string input;
  std::optional<TaskKey> inside;
  Duration timeout{};
  std::uint64_t output_limit = 0;  // of each of its outputs; what is more is dropped
};
/// The agent's own program, for RunProgram. `own_program migrate_argument ADDRESS ALLOC_DIR FROM TO TASK...` copies the
/// data of allocation FROM, which is on another node, into that of TO (io-real/migrate).
inline constexpr const char* own_program = "/proc/self/exe";
inline constexpr const char* migrate_argument = "__migrate";

struct ProgramRan {
  WorkToken token;
  std::int32_t exit_code = 0;
  std::string output;
  std::string errors;
  std::string error;  // why it could not run, or did not end
  ErrorCode code{};
};

/// Effect: nobody waits for it any more. What it has left unfinished is removed.
struct EndWork {
  WorkToken token;
};

/// Effect: take requests to the agent's API at `path`, a Unix socket in the task's folder `secrets`, which nobody but
/// the task's user can enter. What is there already is replaced. Each request comes as an ApiRequested with `by_task`.
/// Answered only when it fails, by TaskSocketFailed.
struct OpenTaskSocket {
  TaskKey key;
  std::string path;
};
struct TaskSocketFailed {
  TaskKey key;
  std::string error;
};
/// Effect: take no more requests there, and remove the socket.
struct CloseTaskSocket {
  TaskKey key;
  std::string path;
};

BOOST_DESCRIBE_STRUCT(FetchLimits, (), (time, bytes, files, retries))
BOOST_DESCRIBE_STRUCT(FetchArtifact, (),
                      (token, key, source, options, headers, mode, destination, insecure, owner, limits))
BOOST_DESCRIBE_STRUCT(ArtifactFetched, (), (token, error, recoverable))
BOOST_DESCRIBE_STRUCT(WriteTaskFile, (), (token, key, path, bytes, mode, uid, gid, owner))
BOOST_DESCRIBE_STRUCT(TaskFileWritten, (), (token, error))
BOOST_DESCRIBE_STRUCT(ReadTaskFile, (), (token, key, path, limit, on_host))
BOOST_DESCRIBE_STRUCT(TaskFileRead, (), (token, bytes, error))
BOOST_DESCRIBE_STRUCT(RunProgram, (), (token, argv, env, input, inside, timeout, output_limit))
BOOST_DESCRIBE_STRUCT(ProgramRan, (), (token, exit_code, output, errors, error, code))
BOOST_DESCRIBE_STRUCT(EndWork, (), (token))
BOOST_DESCRIBE_STRUCT(OpenTaskSocket, (), (key, path))
BOOST_DESCRIBE_STRUCT(TaskSocketFailed, (), (key, error))
BOOST_DESCRIBE_STRUCT(CloseTaskSocket, (), (key, path))

}  // namespace core::world
