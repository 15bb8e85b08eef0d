// The folder that a fetch works in: on the disk of the allocations, so that what is done can be moved to its place. It
// goes with the fetch; what a killed one left is removed by the next.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "core/artifact/source.hpp"
#include "io-real/fetch/order.hpp"
#include "io-real/host/system/fd.hpp"

namespace io_real::fetch {

class Workplace {
 public:
  /// With the files of the agent's user that a fetch of this kind needs: passwords, git's settings, ssh's keys.
  static std::expected<Workplace, std::string> make(const Order& order, const core::artifact::Source& source);
  Workplace(Workplace&&) = default;
  Workplace& operator=(Workplace&&) = delete;
  ~Workplace();

  /// For the confined process.
  std::string path() const { return (root_ / "work").string(); }

 private:
  Workplace(std::filesystem::path root, host::Fd lock) : root_(std::move(root)), lock_(std::move(lock)) {}

  std::filesystem::path root_;
  host::Fd lock_;  // held as long as the fetch lives
};

}  // namespace io_real::fetch
