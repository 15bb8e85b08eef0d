// One pass over templates of a task, off the event loop: a job decides how much work that is.
//
// A template reads nothing but what its order gives it. What it asks for beyond that reads as missing, and is listed in
// its result, so that a later pass can be given it. All templates of the pass share one budget.
#pragma once

#include <atomic>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/client/task/steps/template_inputs.hpp"
#include "core/model/task.hpp"
#include "core/template/template.hpp"
#include "core/world/process.hpp"

namespace core::client {

/// Files, keys, services and secrets that the templates of one task may read.
inline constexpr std::size_t max_template_dependencies = 10'000;

/// Of a template that may read the clock: when it was last rendered, and to what.
struct TimedText {
  WallTime time;
  std::string digest;
};

class TemplateRendering final : public world::Work {
 public:
  struct Order {
    std::size_t index = 0;  // among the task's templates
    model::Template spec;
    std::map<std::string, TemplateInput> inputs;  // by input_key()
    TemplateSource::Answer source{};              // the text, if it is in a file
    TemplateSource::Answer destination{};         // what the file holds, if its digest is wanted
    bool keeps_destination = false;               // if that is a text, it is the result
    std::optional<TimedText> earlier{};           // if that time gives the same text again, it is the result
  };
  struct Setting {
    std::shared_ptr<const std::map<std::string, std::string>> environment;
    std::vector<std::string> denied;
    std::string name_space;
    WallTime now;
    std::string secret;            // of this task: see templates::Request
    std::size_t dependencies = 0;  // that all templates of the task have so far
  };
  struct Result {
    std::size_t index = 0;
    std::vector<templates::Dependency> asked;  // all that it read or tried to
    bool asked_for_more = false;               // than it was given: an error means nothing then
    std::string error;                         // for the task's event
    std::optional<std::string> text;           // nothing: something is missing
    std::string digest;                        // of `text`
    std::optional<std::string> found;          // the digest of the order's `destination`; empty: there is no file
    std::vector<std::string> missing;          // as operators are told
    std::map<std::string, std::string> variables;
    std::optional<TimedText> timed;  // nothing: it can use neither the clock nor the setting's `secret`
  };

  explicit TemplateRendering(Setting setting) : setting_(std::move(setting)) {}

  void add(Order order) { orders_.push_back(std::move(order)); }
  bool empty() const { return orders_.empty(); }

  void run() override;
  std::uint64_t steps() const override { return steps_; }
  /// From any thread: run() ends after the template at hand.
  void cancel() { cancelled_.store(true, std::memory_order_relaxed); }
  /// In the order of add(). They end with the first error.
  const std::vector<Result>& results() const { return results_; }
  std::vector<Result> take() { return std::move(results_); }

 private:
  class Given;
  Result make(const Order& order, templates::Limits& left);
  Result render(const Order& order, WallTime time, templates::Limits& left);

  Setting setting_;
  std::vector<Order> orders_;
  std::vector<Result> results_;
  std::uint64_t steps_ = 0;
  std::atomic<bool> cancelled_{false};
};

}  // namespace core::client
