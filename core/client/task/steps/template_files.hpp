// The files that a task's templates read: their sources, and what the function `file` names.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "core/client/task/steps/step.hpp"

namespace core::client {

/// Where a template reads what it calls `written`: relative to the allocation's folder, or an absolute path of the host
/// where the operator has switched the sandbox off. Nothing: it may not.
std::optional<std::string> readable_path(const StepTurn& turn, const TaskPaths& paths, std::string_view written,
                                         bool is_source);

class TemplateFiles {
 public:
  /// Hears each read that has ended. `has_changed`: a file that was known has other contents now.
  using OnRead = std::function<void(StepTurn&, bool has_changed)>;
  explicit TemplateFiles(OnRead on_read) : on_read_(std::move(on_read)) {}

  /// The file's text; an inner nothing where there is no such file. Nothing while it is not known: it is being read.
  std::optional<std::optional<std::string>> find(StepTurn& turn, const std::string& path);

  /// From now on what has been read is looked at again and again.
  void watch(const StepTurn& turn);
  void look_again(StepTurn& turn);
  Instant deadline() const { return look_at_; }
  /// Ends all reads, and forgets all files.
  void stop();

 private:
  struct File {
    std::optional<std::optional<std::string>> text;
    bool is_being_read = false;
  };
  void read(StepTurn& turn, const std::string& path, File& file);
  void take(StepTurn& turn, File& file, const world::TaskFileRead& answer);

  OnRead on_read_;
  StepCalls calls_;
  std::map<std::string, File> files_;
  std::size_t held_bytes_ = 0;
  Instant look_at_ = Instant::never();
};

}  // namespace core::client
