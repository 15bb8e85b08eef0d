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
#include <boost/describe/enum.hpp>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/world/error_code.hpp"
#include "core/world/host.hpp"

namespace core::world {

using WorkToken = base::Strong<struct WorkTokenTag>;

/// What fetching may take; zero: no limit. Past a limit it ends with an error that names it.
struct FetchLimits {
  Duration time{};            // in an effect: for this attempt; in the configuration: for all attempts together
  std::uint64_t bytes = 0;    // that come in, and that an archive unpacks to, each
  std::uint64_t files = 0;    // that an archive unpacks to
  std::uint32_t retries = 0;  // of a transfer that broke; core counts them, and the host ignores this
};
/// Effect: make one attempt to download what `source` names, verify it and unpack it, all in a staging area. Nothing
/// changes at `destination`. Answered by ArtifactFetched.
///
/// Whatever the answer, the staging area stays under this token until InstallArtifact or another FetchArtifact takes
/// it over. EndWork with the token discards it, also after the answer. So does the end of the agent.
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
  /// The token of a failed attempt at the same artifact, or zero. Its staging area is taken over, and the download
  /// continues where it broke off if the server allows that. Without such an area the download starts from nothing.
  WorkToken resumes{};
};
/// Event: without `error` the artifact is staged. With one, at most one of `status` and `interrupted` is set; neither
/// is for a wrong checksum, a bad archive, a limit or a failure of git.
struct ArtifactFetched {
  WorkToken token;
  std::string error;
  bool recoverable = false;  // a restart of the task may succeed; the real host sets it with every error
  std::uint16_t status = 0;  // the HTTP status with which the server refused: 404, 503
  bool interrupted = false;  // the name lookup or the connection failed, or the transfer broke off
};
/// Effect: move a staged artifact to its destination and sync it. It is atomic: after an error the destination is as it
/// was. The staging area is gone afterwards in both cases; if there is none, that is an error. Answered by
/// TaskFileWritten. After EndWork the artifact is there whole or not at all.
struct InstallArtifact {
  WorkToken token;
  TaskKey key;
  WorkToken staged;  // of the FetchArtifact that succeeded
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
  /// A user who gets the file, and alone keeps the rights of `mode`. If the host cannot do that, `mode` holds whole.
  std::string owner{};
};
struct TaskFileWritten {
  WorkToken token;
  std::string error;
};

/// One change to the files of an allocation. No symbolic link is followed in `path`, and its parent folder must exist.
struct AllocFileChange {
  enum class Kind {
    make_folder,   // with mode 0700; no error if the folder exists
    write,         // `bytes` at `offset`; at offset 0 the file is first created with mode 0600, or emptied
    make_link,     // a symbolic link to `bytes`; no error if the name exists
    set_owner,     // `uid` and `gid`, of a link itself; an agent that is not root changes nothing, without an error
    set_mode,      // `mode`, of a file or a folder
    empty_folder,  // removes all that is in it; no error if there is no such folder
    sync,          // all that was written below this folder survives a power loss
    make_file,     // with `bytes` and `mode`; a file that exists and is not empty stays as it is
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
/// Effect: make the changes in order, and stop at the first error; earlier changes stay. Effects for one allocation are
/// carried out in the order they were sent. EndWork does not stop it. Answered by TaskFileWritten.
struct ChangeAllocFiles {
  WorkToken token;
  std::string alloc_id;
  std::vector<AllocFileChange> changes;
};

/// Effect: read a file, `limit` bytes at the most (a larger one is an error). Answered by TaskFileRead.
struct ReadTaskFile {
  WorkToken token;
  TaskKey key;
  std::string path;
  std::uint64_t limit = 0;
  /// `path` is any path of the host, and `key` is not used: only where the operator has allowed that. An agent without
  /// a client can do this too.
  bool on_host = false;
};
struct TaskFileRead {
  WorkToken token;
  std::string bytes;
  std::string error;
  bool may_pass = false;  // the error is the host's, and says nothing about the file
};

/// Effect: run a program on the host, or within what `inside` runs in: its root, namespaces and user. Answered by
/// ProgramRan. An agent without a client can run programs on the host too.
struct RunProgram {
  WorkToken token;
  std::vector<std::string> argv;
  std::map<std::string, std::string> env;
  std::string input;
  std::optional<TaskKey> inside;
  Duration timeout{};
  std::uint64_t output_limit = 0;  // of each of its outputs; what is more is dropped
  bool inherits_env = false;       // it also gets the agent's whole environment
  bool ends_at_limit = false;      // on the host: it is killed when its standard output has reached that limit
};
/// The agent's own program, for RunProgram (volume_program.hpp).
inline constexpr const char* own_program = "/proc/self/exe";

struct ProgramRan {
  WorkToken token;
  std::int32_t exit_code = 0;
  std::string output;
  std::string errors;
  std::string error;  // why it could not run, or did not end
  ErrorCode code{};
};

/// A running task that an agent with this state folder started on the host, in this life or an earlier one. Containers
/// are not among them.
struct FoundTask {
  TaskKey key;
  TaskHandle supervisor;  // of the process that watches it; tells two tasks with one key apart
  /// The host's record in the state folder names this very task, or cannot be read. False after an older copy of the
  /// folder was put back, or the folder was emptied: RecoverTask does not find such a task.
  bool recorded = false;
};
/// Effect: look through the host's processes for such tasks. Answered by TasksFound.
struct FindTasks {
  WorkToken token;
};
/// Effect: kill all processes of these tasks, and wait for their end, ten seconds at most for each. No TaskExited
/// follows. A task that has ended already is skipped. Answered by TasksFound, with all tasks that still run then.
struct KillFoundTasks {
  WorkToken token;
  std::vector<FoundTask> tasks;
};
struct TasksFound {
  WorkToken token;
  std::vector<FoundTask> tasks;
  std::string error;  // the processes could not be listed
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

/// Effect: listen at `path`, a Unix socket in a folder that the task can reach, and join each connection to a new one
/// to `address`: "HOST:PORT" or "unix:///PATH". The bytes are passed on as they are, and core sees none of them. For a
/// socket that is open already only the address changes. Answered only when it fails, by TaskSocketFailed.
struct OpenRelaySocket {
  TaskKey key;
  std::string path;
  std::string address;
};
/// Effect: remove that socket, and end its connections.
struct CloseRelaySocket {
  TaskKey key;
  std::string path;
};

BOOST_DESCRIBE_STRUCT(FetchLimits, (), (time, bytes, files, retries))
BOOST_DESCRIBE_STRUCT(FetchArtifact, (),
                      (token, key, source, options, headers, mode, destination, insecure, owner, limits, resumes))
BOOST_DESCRIBE_STRUCT(ArtifactFetched, (), (token, error, recoverable, status, interrupted))
BOOST_DESCRIBE_STRUCT(InstallArtifact, (), (token, key, staged))
BOOST_DESCRIBE_STRUCT(AllocFileChange, (), (kind, path, bytes, offset, mode, uid, gid))
BOOST_DESCRIBE_STRUCT(ChangeAllocFiles, (), (token, alloc_id, changes))
BOOST_DESCRIBE_STRUCT(FoundTask, (), (key, supervisor, recorded))
BOOST_DESCRIBE_STRUCT(FindTasks, (), (token))
BOOST_DESCRIBE_STRUCT(KillFoundTasks, (), (token, tasks))
BOOST_DESCRIBE_STRUCT(TasksFound, (), (token, tasks, error))
BOOST_DESCRIBE_STRUCT(WriteTaskFile, (), (token, key, path, bytes, mode, uid, gid, owner))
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
