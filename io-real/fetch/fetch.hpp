// Fetches artifacts: each by a process of its own (`nomad __fetch`), confined and without privileges, so that nothing
// that a server or an archive holds is read by the agent. Linux 5.6 or later.
//
// The program that makes a Fetcher calls fetch_main first thing in `main` when argv[1] is fetch_argument.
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

inline constexpr std::size_t max_fetches = 32;  // staging areas at a time; further fetches wait

class Fetcher {
 public:
  /// What the client's `artifact` block says for all fetches; other limits come with each.
  struct Config {
    std::filesystem::path alloc_dir;  // holds a folder for each allocation, and `.fetch`, where fetches work
    /// In place of the effect's limit of what archives unpack to. 0: no limit; absent: the effect's.
    std::optional<std::uint64_t> decompression_size_limit;
    std::string set_environment_variables;  // names of the agent's variables that fetches see, with commas or spaces
    bool disable_filesystem_isolation = false;
    std::vector<std::string> filesystem_isolation_extra_paths;  // "d:r:/srv/git", "f:rw:/etc/x"
  };
  /// Called on the loop's thread, never from within carry_out.
  using Deliver = std::function<void(core::world::Event)>;

  /// `loop` must outlive the fetcher; all calls are made on its thread.
  Fetcher(boost::asio::io_context& loop, Config config, Deliver deliver);
  /// Ends the fetches that are under way.
  ~Fetcher();
  Fetcher(const Fetcher&) = delete;
  Fetcher& operator=(const Fetcher&) = delete;

  /// Answered by one ArtifactFetched, unless EndWork comes first.
  void carry_out(const core::world::FetchArtifact& effect);
  /// Answered by one TaskFileWritten, unless EndWork comes first.
  void carry_out(const core::world::InstallArtifact& effect);
  /// Discards what is still staged for that allocation.
  void carry_out(const core::world::RemoveAllocDir& effect);
  /// Tokens of other work are ignored.
  void carry_out(const core::world::EndWork& effect);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;  // shared so that what comes back late can see that it is gone
};

}  // namespace io_real::fetch
