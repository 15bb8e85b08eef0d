// Atomically installs a fetched artifact in the allocation directory.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "core/artifact/source.hpp"
#include "io-real/fetch/order.hpp"
#include "io-real/fetch/take_over.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/folder.hpp"

namespace io_real::fetch {

/// The destination of an artifact. It is parsed before the download so that errors are reported early.
struct Destination {
  host::Folder alloc;             // the allocation directory, limited to the paths that the task may use
  std::vector<std::string> path;  // relative to `alloc`
  Owner owner;
  std::uint64_t max_bytes = 0;
  std::string alloc_dir{};  // parent of all allocation directories
  core::world::TaskKey key{};

  static std::expected<Destination, std::string> open(const Order& order);
  /// Like open(), but leaves `alloc` closed, because the allocation directory need not exist during the download.
  static std::expected<Destination, std::string> parse(const Order& order);
};

/// Moves `result` from `workplace` to the destination. A directory is merged into an existing one, replacing files of
/// the same name. Returns "" on success. On error the destination is unchanged.
std::string install(const Destination& destination, const std::string& workplace,
                    core::artifact::Source::Result result);

}  // namespace io_real::fetch
