// Fetches each artifact in a separate, sandboxed and unprivileged process (`nomad __fetch`), so that the agent never
// parses a response or an archive. Requires Linux 5.6 or later.
//
// A program that creates a Fetcher must call fetch_main at the start of `main` if argv[1] is fetch_argument.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/world/world.hpp"

namespace boost::asio {
class io_context;
}

namespace io_real::fetch {

inline constexpr const char* fetch_argument = "__fetch";
int fetch_main(int argc, char** argv);

inline constexpr std::size_t max_fetches = 32;  // maximum concurrent downloads; further fetches wait

class Fetcher {
 public:
  /// Settings from the client's `artifact` block that apply to all fetches. Other limits are passed with each effect.
  struct Config {
    std::filesystem::path alloc_dir;  // contains the allocation directories and the staging directory `.fetch`
    /// If set, overrides the effect's limit on the unpacked size. 0 means unlimited.
    std::optional<std::uint64_t> decompression_size_limit;
    std::string set_environment_variables;  // variables passed to fetches, separated by commas or spaces
    bool disable_filesystem_isolation = false;
    std::vector<std::string> filesystem_isolation_extra_paths;  // "d:r:/srv/git", "f:rw:/etc/x"
  };
  /// Called on the loop's thread, never from within carry_out.
  using Deliver = std::function<void(core::world::Event)>;

  /// `loop` must outlive the fetcher; all calls are made on its thread.
  Fetcher(boost::asio::io_context& loop, Config config, Deliver deliver);
  /// Cancels all running fetches.
  ~Fetcher();
  Fetcher(const Fetcher&) = delete;
  Fetcher& operator=(const Fetcher&) = delete;

  /// Answered by one ArtifactFetched, unless EndWork comes first.
  void carry_out(const core::world::FetchArtifact& effect);
  /// Answered by one TaskFileWritten, unless EndWork comes first.
  void carry_out(const core::world::InstallArtifact& effect);
  /// Discards any artifacts that are still staged for the allocation.
  void carry_out(const core::world::RemoveAllocDir& effect);
  /// Cancels a fetch and discards its staging area. Tokens that do not belong to a fetch are ignored.
  void carry_out(const core::world::EndWork& effect);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;  // shared so that queued handlers can detect that the Fetcher is gone
};

}  // namespace io_real::fetch
