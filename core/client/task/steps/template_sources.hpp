// Where a task's templates read from, beside files: one class, and one row in client.cpp, for each source.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/client/task/steps/step.hpp"
#include "core/template/source.hpp"

namespace core::client {

/// One source, for one task.
class TemplateSource {
 public:
  /// Nothing while the template has to wait for the value.
  using Found = std::expected<std::optional<templates::Value>, std::string>;
  /// For a source with calls of its own: a template may read something else now.
  using Changed = std::function<void(StepTurn&)>;

  virtual ~TemplateSource() = default;
  virtual bool serves(const StepTurn& turn, const templates::Dependency& wanted) const = 0;
  /// What is known by now. The dependency is watched from then on.
  virtual Found find(StepTurn& turn, const templates::Dependency& wanted) = 0;
  /// Sends the requests that are due. It is called after find(), at the deadline, and when credentials have changed.
  virtual void ask(StepTurn& /*turn*/) {}
  virtual Instant deadline() const { return Instant::never(); }
  /// Nothing is watched any more.
  virtual void stop(StepTurn& turn) = 0;
};

using MakeTemplateSource = std::unique_ptr<TemplateSource> (*)(const TemplateSource::Changed& changed);
std::span<const MakeTemplateSource> template_source_rows();

/// All sources of one task.
class TemplateSources {
 public:
  explicit TemplateSources(const TemplateSource::Changed& changed);

  /// An error if no source serves the dependency.
  TemplateSource::Found find(StepTurn& turn, const templates::Dependency& wanted);
  void ask(StepTurn& turn);
  Instant deadline() const;
  void stop(StepTurn& turn);

 private:
  std::vector<std::unique_ptr<TemplateSource>> all_;
};

}  // namespace core::client
