// A region's scheduler configuration. Operators set it, and it is part of the replicated state.
#pragma once

#include <cstdint>
#include <string>

#include <boost/describe/class.hpp>

#include "core/describe/type.hpp"

namespace core::model {

/// Which job types may preempt lower-priority allocations.
struct PreemptionConfig {
  bool system_scheduler_enabled = false;
  bool sysbatch_scheduler_enabled = false;
  bool batch_scheduler_enabled = false;
  bool service_scheduler_enabled = false;
};
BOOST_DESCRIBE_STRUCT(PreemptionConfig, (),
                      (system_scheduler_enabled, sysbatch_scheduler_enabled, batch_scheduler_enabled,
                       service_scheduler_enabled))

struct SchedulerConfig {
  std::string scheduler_algorithm = "binpack";  // "binpack" or "spread"
  PreemptionConfig preemption_config;
  bool memory_oversubscription_enabled = true;  // tasks may use their memory_max
  bool reject_job_registration = false;
  bool pause_eval_broker = false;                       // no evaluations are processed
  std::uint64_t node_limit_for_feasibility_checks = 0;  // node limit for groups with affinities or spreads; 0 means 100
  std::uint64_t create_index = 0;
  std::uint64_t modify_index = 0;
};
BOOST_DESCRIBE_STRUCT(SchedulerConfig, (),
                      (scheduler_algorithm, preemption_config, memory_oversubscription_enabled, reject_job_registration,
                       pause_eval_broker, node_limit_for_feasibility_checks, create_index, modify_index))

}  // namespace core::model

namespace core::describe {
template <>
struct JsonRules<model::PreemptionConfig> {
  static constexpr std::array rules{JsonRule{"sysbatch_scheduler_enabled", "SysBatchSchedulerEnabled"}};
};
// The type table is instantiated once, in tables.cpp.
extern template const Type& type_of<model::SchedulerConfig>();
}  // namespace core::describe
