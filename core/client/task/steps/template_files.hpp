// The files that a task's templates read: their sources, and what the function `file` names.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/client/task/steps/step.hpp"
#include "core/client/task/steps/template_vault.hpp"
#include "core/template/source.hpp"

namespace core::client {

/// Where a template reads what it calls `written`: relative to the allocation's folder, or an absolute path of the host
/// where the operator has switched the sandbox off. Nothing: it may not.
std::optional<std::string> readable_path(const StepTurn& turn, const TaskPaths& paths, std::string_view written,
                                         bool is_source);

class TemplateFiles {
 public:
  /// The file's text; an inner nothing where there is no such file. Nothing while it is not known: it is being read.
  std::optional<std::optional<std::string>> find(StepTurn& turn, const std::string& path);
  /// An answer to what was read. False: none of these.
  bool read(StepTurn& turn, const world::TaskFileRead& answer);
  /// Did the last answers tell anything new of a file that was known? Asked once.
  bool changed() { return std::exchange(changed_, false); }

  /// From now on what has been read is looked at again and again.
  void watch(const StepTurn& turn);
  void look_again(StepTurn& turn);
  Instant deadline() const { return look_at_; }
  void stop(StepTurn& turn);
  void forget() { *this = {}; }

 private:
  struct File {
    std::optional<std::optional<std::string>> text;
    std::optional<world::WorkToken> reading;
  };
  void read(StepTurn& turn, const std::string& path, File& file);

  std::map<std::string, File> files_;
  std::size_t held_bytes_ = 0;
  bool changed_ = false;
  Instant look_at_ = Instant::never();
};

/// What templates find while a task's are rendered.
class TemplateSource final : public templates::Source {
 public:
  TemplateSource(TemplateFiles& files, TemplateVault& vault, const TaskPaths& paths, StepTurn& turn)
      : files_(files), vault_(vault), paths_(paths), turn_(turn) {}
  std::expected<std::optional<templates::Value>, std::string> find(const templates::Dependency& wanted) const override;

 private:
  TemplateFiles& files_;
  TemplateVault& vault_;
  const TaskPaths& paths_;
  StepTurn& turn_;
};

}  // namespace core::client
