// Structs with NOMAD_COMPILED_ONCE are not zeroed by `T{}`, so each of their members needs a default value.
#include <array>
#include <cstddef>
#include <memory>
#include <string>

#include <gtest/gtest.h>

#include "core/describe/text.hpp"
#include "core/model/acl.hpp"
#include "core/model/deployment.hpp"
#include "core/model/node.hpp"
#include "core/model/plan.hpp"
#include "core/model/volume.hpp"

namespace core::model {
namespace {

template <class T>
std::string default_in_memory_of(std::byte fill) {
  alignas(T) std::array<std::byte, sizeof(T)> memory;
  memory.fill(fill);
  T* const value = std::construct_at(reinterpret_cast<T*>(memory.data()));
  std::string text = describe::text_of(*value);
  std::destroy_at(value);
  return text;
}

template <class... T>
void expect_defaults() {
  const auto expect_same = [](const std::string& a, const std::string& b) { EXPECT_EQ(a, b); };
  (expect_same(default_in_memory_of<T>(std::byte{0}), default_in_memory_of<T>(std::byte{1})), ...);
}

TEST(CompiledOnce, DefaultValuesDoNotDependOnWhatWasInMemory) {
  expect_defaults<AclToken, AllocMetric, AllocatedResources, Allocation, AuthMethod, AuthMethodConfig, CsiVolume,
                  Deployment, DynamicHostVolume, Evaluation, Job, JobSummary, NetworkResource, Node, NodeResources,
                  Plan, PlanResult, Resources, Service, ServiceCheck, Task, TaskEvent, TaskGroup, TaskState,
                  Template>();
}

}  // namespace
}  // namespace core::model
