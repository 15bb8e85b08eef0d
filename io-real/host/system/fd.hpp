// A file descriptor with one owner.
#pragma once

#include <unistd.h>

#include <string>
#include <utility>

namespace io_real::host {

class Fd {
 public:
  Fd() = default;
  explicit Fd(int number) : number_(number) {}
  Fd(Fd&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Fd& operator=(Fd&& other) noexcept {
    reset(std::exchange(other.number_, -1));
    return *this;
  }
  ~Fd() { reset(); }

  int get() const { return number_; }
  int release() { return std::exchange(number_, -1); }
  void reset(int number = -1) {
    if (number_ >= 0) ::close(number_);
    number_ = number;
  }
  explicit operator bool() const { return number_ >= 0; }

 private:
  int number_ = -1;
};

/// A path to what is open, for calls that take none but paths.
inline std::string link_to(const Fd& file) { return "/proc/self/fd/" + std::to_string(file.get()); }

}  // namespace io_real::host
