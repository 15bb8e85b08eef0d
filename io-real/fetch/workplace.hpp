// The staging directory of a fetch. It is on the same file system as the allocations, so the result can be renamed into
// place. It is removed when the fetch ends or, after a kill, by the next fetch.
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
  /// Creates the directory and copies in the agent user's files that this source needs: netrc, git configuration, ssh
  /// keys and cloud credentials.
  static std::expected<Workplace, std::string> make(const Order& order, const core::artifact::Source& source);
  Workplace(Workplace&&) = default;
  Workplace& operator=(Workplace&&) = delete;
  ~Workplace();

  /// The sandboxed worker's directory.
  std::string path() const { return (root_ / "work").string(); }

 private:
  Workplace(std::filesystem::path root, host::Fd lock) : root_(std::move(root)), lock_(std::move(lock)) {}

  std::filesystem::path root_;
  host::Fd lock_;  // held for the duration of the fetch
};

}  // namespace io_real::fetch
