// Encodes profiles in pprof's file format (profile.proto in github.com/google/pprof).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.hpp"

namespace io_real::telemetry {

struct Mapping {
  std::uint64_t start = 0;
  std::uint64_t limit = 0;
  std::uint64_t offset = 0;  // file offset
  std::string file;
};

struct Profile {
  struct Sample {
    std::uint64_t value = 0;
    // The stack, innermost frame first: either names or addresses.
    std::vector<std::string> names{};
    std::vector<std::uint64_t> addresses{};
  };

  std::string type;  // what the samples measure, such as "cpu"
  std::string unit;  // the unit of the sample values, such as "nanoseconds"
  std::string comment;
  std::uint64_t period = 1;
  core::Duration duration{};
  std::vector<Mapping> mappings{};  // the main executable comes first
  std::vector<Sample> samples{};
  std::map<std::uint64_t, std::string> functions{};  // mangled names, by address
};

/// Encodes the profile as gzipped protobuf.
std::string encode(const Profile& profile);
/// Formats the profile as text: a header, then each sample's value and `names` on one line, largest value first.
std::string as_text(Profile profile);

}  // namespace io_real::telemetry
