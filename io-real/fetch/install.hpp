// Puts what was fetched into its place in an allocation's folder: all of it, or nothing.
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

/// Where an order's artifact goes. Opened before the download begins, so that what cannot work is told at once.
struct Destination {
  host::Folder alloc;             // the allocation's folder, bounded by the task
  std::vector<std::string> path;  // from there
  Owner owner;
  std::uint64_t max_bytes = 0;
  std::string alloc_dir{};  // of all allocations
  core::world::TaskKey key{};

  static std::expected<Destination, std::string> open(const Order& order);
};

/// Takes `result` from the folder `workplace`. A folder is merged into one that is there: files of the same name are
/// replaced, others stay. "" or the error; then all is as it was.
std::string install(const Destination& destination, const std::string& workplace,
                    core::artifact::Source::Result result);

}  // namespace io_real::fetch
