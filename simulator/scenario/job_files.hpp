// Reads job files as `nomad job run` does, but from a scenario's files and with random numbers from a seed.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>

#include "agent/cli/streams.hpp"
#include "core/model/job.hpp"
#include "simulator/scenario/actions.hpp"
#include "simulator/scenario/files.hpp"

namespace simulator {

/// Makes commands read and list `files`, with `folder` as their working directory. `files` must outlive `streams`.
void read_from(Files& files, const std::filesystem::path& folder, std::uint64_t seed, agent::cli::Streams& streams);

/// Whether `run` has a key that changes how its file is read.
bool has_job_options(const RunJob& run);

/// The job that `run` registers, without defaults and without the overrides of count, ID, memory and region.
std::expected<core::model::Job, std::string> read_job(const RunJob& run, Files& files, std::uint64_t seed);

/// The same job with its defaults, in the JSON of the HTTP API. Empty if it cannot be read.
std::string read_job_json(const RunJob& run, Files& files, std::uint64_t seed);

}  // namespace simulator
