// Fuzzes task records and their string fields. A record must round-trip unchanged, so that no field can inject a line.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include <fuzzer/FuzzedDataProvider.h>

#include "io-real/host/tasks/task_record.hpp"

namespace {

using io_real::host::TaskRecord;

void expect_round_trip(const TaskRecord& record) {
  if (io_real::host::parse_record(io_real::host::format_record(record)) != record) std::abort();
}

TaskRecord record_of(FuzzedDataProvider& bytes) {
  TaskRecord record;
  record.supervisor = {bytes.ConsumeIntegralInRange<std::int64_t>(1, INT64_MAX), 7};
  record.task = {2, bytes.ConsumeIntegral<std::uint64_t>()};
  if (bytes.ConsumeBool()) record.user = {bytes.ConsumeIntegral<std::uint64_t>(), 100, {4, 27}};
  if (bytes.ConsumeBool()) record.capabilities.emplace(bytes.ConsumeIntegralInRange<std::size_t>(0, 3), 5);
  if (bytes.ConsumeBool()) record.end = {bytes.ConsumeIntegral<std::int32_t>(), 9, bytes.ConsumeBool(), -1};
  record.limit_groups.resize(bytes.ConsumeIntegralInRange<std::size_t>(0, 2));
  record.directory = bytes.ConsumeRandomLengthString();
  record.cgroup = bytes.ConsumeRandomLengthString();
  for (std::string& folder : record.limit_groups) folder = bytes.ConsumeRandomLengthString();
  record.boot_id = bytes.ConsumeRemainingBytesAsString() + "b";  // a boot ID is never empty
  return record;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (const auto read = io_real::host::parse_record({reinterpret_cast<const char*>(data), size}))
    expect_round_trip(*read);
  FuzzedDataProvider bytes(data, size);
  expect_round_trip(record_of(bytes));
  return 0;
}
