// Opens loops for tests.
#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

#include "io-real/loop/loop.hpp"

namespace tests::loop {

inline const core::Address loopback{std::string("\x7f\0\0\1", 4), 0};

inline io_real::loop::LoopConfig quiet() {
  io_real::loop::LoopConfig config;
  config.log.to_stdout = false;
  config.workers = 2;
  return config;
}

inline std::unique_ptr<io_real::loop::Loop> open(io_real::loop::LoopConfig config) {
  auto loop = io_real::loop::Loop::open(std::move(config));
  if (!loop) throw std::runtime_error(loop.error());
  return std::move(*loop);
}

}  // namespace tests::loop
