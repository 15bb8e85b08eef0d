// A function as the work of a Compute effect. What it has captured is freed on the thread that runs it.
#pragma once

#include <functional>
#include <memory>
#include <utility>
#include "core/world/process.hpp"

namespace core::server {

class FunctionWork final : public world::Work {
 public:
  explicit FunctionWork(std::function<void()> function) : function_(std::move(function)) {}
  void run() override { std::exchange(function_, nullptr)(); }

 private:
  std::function<void()> function_;
};

inline std::shared_ptr<world::Work> work_of(std::function<void()> function) {
  return std::make_shared<FunctionWork>(std::move(function));
}

}  // namespace core::server
