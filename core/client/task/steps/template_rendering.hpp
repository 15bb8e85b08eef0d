// One rendering pass over a task's templates. It runs off the event loop, because a job can make it expensive.
//
// A template reads only the inputs in its Order. Any other dependency is treated as missing and listed in the result,
// so that a later pass can supply it. All templates in a pass share the limits on evaluation steps and output size.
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

/// Maximum number of files, keys, services and secrets that the templates of one task may read.
inline constexpr std::size_t max_template_dependencies = 10'000;

/// The time and digest of the last rendering of a template that may read the clock.
struct TimedText {
  WallTime time;
  std::string digest;
};

class TemplateRendering final : public world::Work {
 public:
  struct Order {
    std::size_t index = 0;  // index of the template in the task
    model::Template spec;
    std::map<std::string, TemplateInput> inputs;  // by input_key()
    TemplateSource::Answer source{};              // the template text, if it comes from a file
    TemplateSource::Answer destination{};         // the destination's contents, if their digest is needed
    bool keeps_destination = false;               // use an existing destination as the result
    std::optional<TimedText> earlier{};  // the previous rendering; its time is reused if that gives the same output
  };
  struct Setting {
    std::shared_ptr<const std::map<std::string, std::string>> environment;
    std::vector<std::string> denied;
    std::string name_space;
    WallTime now;
    std::string secret;            // per-task secret; see templates::Request
    std::size_t dependencies = 0;  // number of dependencies across all of the task's templates
  };
  struct Result {
    std::size_t index = 0;
    std::vector<templates::Dependency> asked;  // every dependency that the template requested
    bool asked_for_more = false;               // some inputs were not supplied, so ignore any error
    std::string error;                         // message for the task event
    std::optional<std::string> text;           // unset if an input is missing
    std::string digest;                        // digest of `text`
    std::optional<std::string> found;          // digest of Order::destination; empty if the file does not exist
    std::vector<std::string> missing;          // display names of the missing inputs
    std::map<std::string, std::string> variables;
    std::optional<TimedText> timed;                // unset if the template uses neither the clock nor Setting::secret
    std::vector<templates::Dependency> awaited{};  // the inputs that `missing` names
  };

  explicit TemplateRendering(Setting setting) : setting_(std::move(setting)) {}

  void add(Order order) { orders_.push_back(std::move(order)); }
  bool empty() const { return orders_.empty(); }

  void run() override;
  std::uint64_t steps() const override { return steps_; }
  /// Makes run() stop after the current template. Thread-safe.
  void cancel() { cancelled_.store(true, std::memory_order_relaxed); }
  /// Returns the results in the order of add(), up to and including the first error.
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
