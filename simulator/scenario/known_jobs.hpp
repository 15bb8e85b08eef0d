// The jobs that a scenario registers, as far as they are known before the run.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job.hpp"
#include "simulator/scenario/reading.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator {

/// Calls `each(place, action)` for all timeline entries and nemeses.
void each_action(const Scenario& scenario, const std::function<void(Place, const Action&)>& each);

/// The scenario must outlive this object.
class KnownJobs {
 public:
  struct Known {
    std::string id;  // a trailing "*" stands for a number
    const core::model::Job* job;

    /// Whether `name` is the ID of this job or of one of its children.
    bool is_called(std::string_view name) const;
  };

  explicit KnownJobs(const Scenario& scenario);

  const std::vector<Known>& all() const { return all_; }
  /// Whether there may be other jobs: generated ones, or those of a restored snapshot.
  bool has_others() const { return has_unknown_ || !generated_prefixes_.empty(); }
  /// Fails unless some job may have this ID.
  void check_id(Place place, const std::string& id, Reading& reading) const;
  /// The same for a prefix that is followed by "*".
  void check_pattern(Place place, const std::string& pattern, Reading& reading) const;

 private:
  bool accepts_any(Place place, const Reading& reading) const;
  void refuse(Place place, const std::string& id, Reading& reading) const;

  std::vector<Known> all_;
  std::vector<std::string_view> generated_prefixes_;
  bool has_unknown_ = false;
  bool has_commands_or_patterns_ = false;
};

/// The names by which a container engine may know an image: with and without the default registry and tag.
std::vector<std::string> image_spellings(const std::string& image);

}  // namespace simulator
