// Prints text that may contain users' names, which must not control the terminal.
#pragma once

#include <fmt/format.h>

#include <cstdio>
#include <utility>

#include "core/base/printable.hpp"

namespace simulator {

template <class... Args>
void print_safely(std::FILE* out, fmt::format_string<Args...> format, Args&&... args) {
  fmt::print(out, "{}", core::base::printable(fmt::format(format, std::forward<Args>(args)...), true));
}

}  // namespace simulator
