// A deployment: one version of a service job on its way out (http-api.md §11).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/describe/type.hpp"

namespace core::model {

enum class DeploymentStatus {
  running,
  paused,
  failed,
  successful,
  cancelled,
  initializing,
  pending,
  blocked,
  unblocking
};
BOOST_DESCRIBE_ENUM(DeploymentStatus, running, paused, failed, successful, cancelled, initializing, pending, blocked,
                    unblocking)

/// How far one group is.
struct DeploymentState {
  bool auto_revert = false;
  bool auto_promote = false;
  Duration progress_deadline{};
  WallTime require_progress_by;
  bool promoted = false;
  std::vector<std::string> placed_canaries;
  std::int32_t desired_canaries = 0;
  std::int32_t desired_total = 0;
  std::int32_t placed_allocs = 0;
  std::int32_t healthy_allocs = 0;
  std::int32_t unhealthy_allocs = 0;

  /// So many are healthy that nothing of the group is waited for.
  bool is_done() const {
    const bool canarying = desired_canaries > 0 && !promoted;
    return healthy_allocs >= (canarying ? desired_canaries : desired_total);
  }
};
BOOST_DESCRIBE_STRUCT(DeploymentState, (),
                      (auto_revert, auto_promote, progress_deadline, require_progress_by, promoted, placed_canaries,
                       desired_canaries, desired_total, placed_allocs, healthy_allocs, unhealthy_allocs))

struct Deployment {
  std::string id;
  std::string namespace_;
  std::string job_id;
  std::uint64_t job_version = 0;
  std::uint64_t job_modify_index = 0;
  std::uint64_t job_spec_modify_index = 0;
  std::uint64_t job_create_index = 0;
  bool is_multiregion = false;
  std::map<std::string, DeploymentState> task_groups;
  DeploymentStatus status = DeploymentStatus::running;
  std::string status_description;
  std::int32_t eval_priority = 0;
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
  std::int64_t create_time = 0;  // Unix nanoseconds
  std::int64_t modify_time = 0;

  /// It is not over yet.
  bool active() const {
    return status != DeploymentStatus::failed && status != DeploymentStatus::successful &&
           status != DeploymentStatus::cancelled;
  }
  /// Canaries wait for somebody to let the rest follow.
  bool requires_promotion() const;
  /// ... which the leader does when all of them are healthy.
  bool promotes_itself() const;
};
BOOST_DESCRIBE_STRUCT(Deployment, (),
                      (id, namespace_, job_id, job_version, job_modify_index, job_spec_modify_index, job_create_index,
                       is_multiregion, task_groups, status, status_description, eval_priority, create_index,
                       modify_index, create_time, modify_time))

/// A deployment's next status, and why.
struct DeploymentChange {
  std::string deployment_id;
  DeploymentStatus status = DeploymentStatus::running;
  std::string status_description;
};
BOOST_DESCRIBE_STRUCT(DeploymentChange, (), (deployment_id, status, status_description))

/// What one group of a system job's deployment waits for, after nodes have joined or left.
struct DeploymentSize {
  std::string deployment_id;
  std::string group;
  std::int32_t desired_total = 0;
  std::int32_t desired_canaries = 0;
};
BOOST_DESCRIBE_STRUCT(DeploymentSize, (), (deployment_id, group, desired_total, desired_canaries))

// What operators and their scripts read as StatusDescription.
namespace deployment_text {
inline constexpr std::string_view running = "Deployment is running";
inline constexpr std::string_view needs_promotion = "Deployment is running but requires manual promotion";
inline constexpr std::string_view promotes_itself = "Deployment is running pending automatic promotion";
inline constexpr std::string_view paused = "Deployment is paused";
inline constexpr std::string_view successful = "Deployment completed successfully";
inline constexpr std::string_view stopped_job = "Cancelled because job is stopped";
inline constexpr std::string_view newer_job = "Cancelled due to newer version of job";
inline constexpr std::string_view unhealthy = "Failed due to unhealthy allocations";
inline constexpr std::string_view no_progress = "Failed due to progress deadline";
inline constexpr std::string_view failed_by_user = "Deployment marked as failed";
}  // namespace deployment_text

}  // namespace core::model

// Their tables are made once, in tables.cpp: a big one costs the compiler seconds.
namespace core::describe {
extern template const Type& type_of<model::Deployment>();
}  // namespace core::describe
