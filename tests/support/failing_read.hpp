// Injects file system errors into a child process. It intercepts system calls with seccomp user notification, and fails
// calls that list, stat, open, read or sync a given path. It needs no privileges, no special file system and no support
// from the tested program.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace tests {

struct FailingRead {
  enum class Call : std::uint8_t {
    list,  // listing a directory
    stat,
    open,  // opening for reading
    read,
    end,   // a premature end of file
    sync,  // syncing a directory, or a file with its metadata
  };
  Call call = Call::list;
  std::string path;         // absolute
  int error = 5;            // the errno to return; 5 is EIO
  std::uint64_t times = 1;  // number of calls that fail
};

/// Parses "list", "stat", "open", "read", "end" or "sync".
std::optional<FailingRead::Call> call_of(std::string_view word);

/// Runs `body` in a child with the given fault. Returns the child's exit code, or 128 plus the signal that killed it.
/// The child is killed when this process exits.
int run_with(const FailingRead& failing, const std::function<int()>& body);

}  // namespace tests
