// Continues a simulation in a forked process. The waiting parent is the saved state, and can be continued again.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <expected>
#include <string>
#include <string_view>

namespace simulator::search {

///   auto child = Child::fork();
///   if (child->is_this_process()) child->exit_with(play());
///   const auto output = child->wait();
///
/// No other thread may be simulating during fork(), because the child would inherit its locks.
class Child {
 public:
  /// Returns in both processes. The child is killed when the calling thread ends.
  static std::expected<Child, std::string> fork();
  Child(Child&& other) noexcept;
  Child& operator=(Child&&) = delete;
  ~Child();

  bool is_this_process() const { return pid_ == 0; }
  /// Set when the parent wants the child to finish with what it has.
  const std::atomic<bool>* stop_flag() const { return stop_; }
  [[noreturn]] void exit_with(std::string_view output) const;
  /// Returns the child's output, or how it ended without one. Passes `give_up` on to stop_flag().
  std::expected<std::string, std::string> wait(const std::atomic<bool>* give_up = nullptr) const;

 private:
  Child() = default;

  pid_t pid_ = -1;
  std::atomic<bool>* stop_ = nullptr;  // in shared memory
  int output_ = -1;                    // a file in memory; a pipe would be kept open by children of other threads
};

}  // namespace simulator::search
