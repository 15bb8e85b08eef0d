// Host operations for tasks: reading and writing files, fetching artifacts, running short programs, finding leftover
// tasks and serving task sockets.
//
// The client assigns a token to each operation, except for the socket effects. An operation with a token is answered
// once, by the event named in its comment, unless EndWork cancels it. Unless stated otherwise, paths are relative to
// the allocation directory ("web/local/app.conf", "alloc/data/x") and cannot escape it, even through symlinks.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/world/error_code.hpp"
#include "core/world/host.hpp"

namespace core::world {

using WorkToken = base::Strong<struct WorkTokenTag>;

/// Limits for fetching an artifact; zero means unlimited. Exceeding a limit fails with an error that names it.
struct FetchLimits {
  Duration time{};            // in FetchArtifact, the limit for one attempt; in the configuration, for all attempts
  std::uint64_t bytes = 0;    // applies separately to the download and to the unpacked size
  std::uint64_t files = 0;    // number of files unpacked from an archive
  std::uint32_t retries = 0;  // retries of a failed transfer; used only by core
};
/// The metadata service of the cloud instance that the agent runs on.
struct MetadataService {
  std::string cloud{};  // "aws", "azure", "digitalocean" or "gce"; if empty, no metadata service may be contacted
  std::string url{};    // the prefix of all requests, which ends with "/"; empty for the cloud's standard address
};
/// Effect: make one attempt to download, verify and unpack `source` in a staging area. `destination` is not modified.
/// Answered by ArtifactFetched.
///
/// After a success or a resumable failure, the staging area is kept under this token until InstallArtifact or another
/// FetchArtifact uses it. The staging area is discarded when the agent exits or on EndWork, even if EndWork comes after
/// the answer.
struct FetchArtifact {
  WorkToken token;
  TaskKey key;
  std::string source;                          // a URL or path in go-getter's syntax
  std::map<std::string, std::string> options;  // checksum, archive, ref, depth, sshkey, ...
  std::map<std::string, std::string> headers;
  std::string mode;         // "any", "file" or "dir"
  std::string destination;  // relative to the allocation directory
  bool insecure = false;    // certificates are not verified
  std::string owner;        // owner of the files; defaults to the agent's user
  FetchLimits limits;
  /// The token of a failed attempt at the same artifact, or zero. Its staging area is reused, and the download resumes
  /// if the server supports that. Otherwise the download starts over.
  WorkToken resumes{};
  MetadataService instance{};  // the last source of credentials for S3 and Google Cloud Storage
};
/// Event: the artifact is staged, unless `error` is set. On error, at most one of `status` and `interrupted` is set.
/// Neither is set for a wrong checksum, a bad archive, an exceeded limit or a git failure.
struct ArtifactFetched {
  WorkToken token;
  std::string error;
  bool recoverable = false;         // a restart of the task may succeed; the real host sets it with every error
  std::uint16_t status = 0;         // the HTTP error status, such as 404 or 503
  bool interrupted = false;         // the DNS lookup or the connection failed, or the transfer was cut short
  std::uint64_t requests_done = 0;  // the requests to an object store that have succeeded, in all attempts
};
/// Effect: atomically move a staged artifact to its destination and sync it. On error the destination is unchanged. The
/// staging area must exist and is always removed. Answered by TaskFileWritten. After EndWork the artifact is installed
/// either completely or not at all.
struct InstallArtifact {
  WorkToken token;
  TaskKey key;
  WorkToken staged;  // token of the successful FetchArtifact
};

/// Effect: replace a whole file, creating its parent directories. After an error, the old file is unchanged. Answered
/// by TaskFileWritten.
struct WriteTaskFile {
  WorkToken token;
  TaskKey key;
  std::string path;
  std::string bytes;
  std::uint32_t mode = 0644;
  std::optional<std::int64_t> uid;
  std::optional<std::int64_t> gid;
  /// If set, this user owns the file and only the owner bits of `mode` apply. If the owner cannot be changed, all of
  /// `mode` applies.
  std::string owner{};
  bool is_trial = false;  // only finds out whether the file could be written, and leaves nothing behind
};
struct TaskFileWritten {
  WorkToken token;
  std::string error;
};

/// One change to the files of an allocation. No symbolic link is followed in `path`, and its parent folder must exist.
struct AllocFileChange {
  enum class Kind {
    make_folder,   // creates a directory with mode 0700; no error if it exists
    write,         // writes `bytes` at `offset`; offset 0 first creates (mode 0600) or truncates the file
    make_link,     // creates a symlink whose target is `bytes`; no error if the name exists
    set_owner,     // sets `uid` and `gid` without following symlinks; a no-op unless the agent is root
    set_mode,      // sets the `mode` of a file or directory
    empty_folder,  // removes the directory's contents; no error if it does not exist
    sync,          // makes all writes below this directory durable
    make_file,     // creates a file with `bytes` and `mode`, unless a non-empty one exists
  };
  BOOST_DESCRIBE_NESTED_ENUM(Kind, make_folder, write, make_link, set_owner, set_mode, empty_folder, sync, make_file)
  Kind kind = Kind::make_folder;
  std::string path;
  std::string bytes{};
  std::uint64_t offset = 0;
  std::uint32_t mode = 0;
  std::uint32_t uid = 0;
  std::uint32_t gid = 0;
};
/// Effect: apply the changes in order and stop at the first error, without undoing earlier changes. Effects for one
/// allocation are executed in the order they were sent. EndWork cannot cancel this effect. Answered by TaskFileWritten.
struct ChangeAllocFiles {
  WorkToken token;
  std::string alloc_id;
  std::vector<AllocFileChange> changes;
};

/// Effect: read a file. A file larger than `limit` bytes is an error. Answered by TaskFileRead.
struct ReadTaskFile {
  WorkToken token;
  TaskKey key;
  std::string path;
  std::uint64_t limit = 0;
  /// Treats `path` as a host path and ignores `key`. Set it only if the operator allows host access. This also works on
  /// an agent without a client.
  bool on_host = false;
};
struct TaskFileRead {
  WorkToken token;
  std::string bytes;
  std::string error;
  bool may_pass = false;  // the error was caused by the host and not by the file, so a retry may succeed
};

/// Effect: run a program on the host, or with the root, namespaces and user of the task `inside`. Answered by
/// ProgramRan. An agent without a client can also run programs on the host.
struct RunProgram {
  WorkToken token;
  std::vector<std::string> argv;
  std::map<std::string, std::string> env;
  std::string input;
  std::optional<TaskKey> inside;
  Duration timeout{};
  std::uint64_t output_limit = 0;  // stdout and stderr are each truncated to this size
  bool inherits_env = false;       // also passes the agent's whole environment
  bool ends_at_limit = false;      // host only: kills the program when stdout or stderr reaches the limit
};
/// The path of the agent's own binary, for use with RunProgram (see volume_program.hpp).
inline constexpr const char* own_program = "/proc/self/exe";

struct ProgramRan {
  WorkToken token;
  std::int32_t exit_code = 0;
  std::string output;
  std::string errors;
  std::string error;  // set if the program failed to start or did not finish
  ErrorCode code{};
};

/// A running task that was started by this or an earlier agent process with the same state directory. Containers are
/// not included.
struct FoundTask {
  TaskKey key;
  TaskHandle supervisor;  // the supervisor process; distinguishes tasks with the same key
  /// True if the record in the state directory refers to this task or is unreadable. False after the directory was
  /// emptied or restored from an older copy; RecoverTask cannot find such a task.
  bool recorded = false;
};
/// Effect: scan the host's processes for running tasks. Answered by TasksFound.
struct FindTasks {
  WorkToken token;
};
/// Effect: kill all processes of these tasks, and wait up to ten seconds for each task to exit. No TaskExited follows.
/// Tasks that have already exited are skipped. Answered by TasksFound, with the tasks that are still running.
struct KillFoundTasks {
  WorkToken token;
  std::vector<FoundTask> tasks;
};
struct TasksFound {
  WorkToken token;
  std::vector<FoundTask> tasks;
  std::string error;  // the processes could not be listed
};

/// Effect: cancel an operation and remove its partial results.
struct EndWork {
  WorkToken token;
};

/// Effect: serve the agent's API at `path`, a Unix socket in the task's `secrets` directory, which only the task's user
/// can enter. An existing file is replaced. Each request arrives as an ApiRequested with `by_task`. Answered only on
/// failure, by TaskSocketFailed.
struct OpenTaskSocket {
  TaskKey key;
  std::string path;
};
struct TaskSocketFailed {
  TaskKey key;
  std::string error;
};
/// Effect: stop serving the Task API and remove the socket.
struct CloseTaskSocket {
  TaskKey key;
  std::string path;
};

/// Effect: listen at `path`, a Unix socket that the task can access, and proxy each connection to `address`
/// ("HOST:PORT" or "unix:///PATH"). The data does not pass through core. If the socket is already open, only the
/// address changes. Answered only on failure, by TaskSocketFailed.
struct OpenRelaySocket {
  TaskKey key;
  std::string path;
  std::string address;
};
/// Effect: remove the relay socket and close its connections.
struct CloseRelaySocket {
  TaskKey key;
  std::string path;
};

BOOST_DESCRIBE_STRUCT(FetchLimits, (), (time, bytes, files, retries))
BOOST_DESCRIBE_STRUCT(MetadataService, (), (cloud, url))
BOOST_DESCRIBE_STRUCT(FetchArtifact, (),
                      (token, key, source, options, headers, mode, destination, insecure, owner, limits, resumes,
                       instance))
BOOST_DESCRIBE_STRUCT(ArtifactFetched, (), (token, error, recoverable, status, interrupted, requests_done))
BOOST_DESCRIBE_STRUCT(InstallArtifact, (), (token, key, staged))
BOOST_DESCRIBE_STRUCT(AllocFileChange, (), (kind, path, bytes, offset, mode, uid, gid))
BOOST_DESCRIBE_STRUCT(ChangeAllocFiles, (), (token, alloc_id, changes))
BOOST_DESCRIBE_STRUCT(FoundTask, (), (key, supervisor, recorded))
BOOST_DESCRIBE_STRUCT(FindTasks, (), (token))
BOOST_DESCRIBE_STRUCT(KillFoundTasks, (), (token, tasks))
BOOST_DESCRIBE_STRUCT(TasksFound, (), (token, tasks, error))
BOOST_DESCRIBE_STRUCT(WriteTaskFile, (), (token, key, path, bytes, mode, uid, gid, owner, is_trial))
BOOST_DESCRIBE_STRUCT(TaskFileWritten, (), (token, error))
BOOST_DESCRIBE_STRUCT(ReadTaskFile, (), (token, key, path, limit, on_host))
BOOST_DESCRIBE_STRUCT(TaskFileRead, (), (token, bytes, error, may_pass))
BOOST_DESCRIBE_STRUCT(RunProgram, (),
                      (token, argv, env, input, inside, timeout, output_limit, inherits_env, ends_at_limit))
BOOST_DESCRIBE_STRUCT(ProgramRan, (), (token, exit_code, output, errors, error, code))
BOOST_DESCRIBE_STRUCT(EndWork, (), (token))
BOOST_DESCRIBE_STRUCT(OpenTaskSocket, (), (key, path))
BOOST_DESCRIBE_STRUCT(TaskSocketFailed, (), (key, error))
BOOST_DESCRIBE_STRUCT(CloseTaskSocket, (), (key, path))
BOOST_DESCRIBE_STRUCT(OpenRelaySocket, (), (key, path, address))
BOOST_DESCRIBE_STRUCT(CloseRelaySocket, (), (key, path))

}  // namespace core::world
