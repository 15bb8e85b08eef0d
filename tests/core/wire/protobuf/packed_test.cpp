// Task events and scores go between protobuf and their packed form directly. Nothing may depend on that.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "core/describe/compare.hpp"
#include "core/describe/hash.hpp"
#include "core/model/allocation.hpp"
#include "core/model/packing.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "tests/support/arbitrary.hpp"

namespace tests::packed_fields {
namespace {

namespace describe = core::describe;
namespace model = core::model;
using core::wire::protobuf::decode;
using core::wire::protobuf::encode;

template <class T>
bool is_packed(const T& value) {
  return describe::type_of<T>().packing->is_packed(&value);
}

model::Allocation packed(model::Allocation alloc) {
  alloc.metrics.pack();
  for (auto& [name, task] : alloc.task_states) task.events.pack();
  return alloc;
}

model::Allocation usual() {
  model::AllocMetric metric{.nodes_evaluated = 13, .nodes_filtered = -1, .nodes_available = {{"dc1", 0}, {"dc2", 7}}};
  metric.quota_exhausted = {"", "cpu"};
  metric.score_meta_data.resize(2);
  metric.score_meta_data[0].node_id = "01234567-89ab-cdef-0123-456789abcdef";
  metric.score_meta_data[0].scores["binpack"] = 0.5;
  metric.score_meta_data[0].scores["node-affinity"] = 0;
  metric.score_meta_data[0].norm_score = -0.0;
  model::Allocation alloc{.id = "a"};
  alloc.metrics = model::CompactPointer(std::move(metric));
  alloc.task_states["t"].events = {{.type = "Received", .time = 1, .details = {{"", ""}, {"message", "x"}}},
                                   {},
                                   {.message = std::string(300, 'm'), .fails_task = true, .exit_code = -9}};
  return alloc;
}

TEST(PackedFields, AUsualAllocationIsDecodedStraightIntoThePackedForm) {
  const model::Allocation plain = usual();
  const model::Allocation read = decode<model::Allocation>(encode(plain)).value();
  EXPECT_TRUE(is_packed(read.metrics));
  EXPECT_TRUE(is_packed(read.task_states.at("t").events));
  EXPECT_EQ(describe::hash_of(read), describe::hash_of(plain));
  EXPECT_EQ(encode(read), encode(plain));
  EXPECT_TRUE(describe::equal(read, plain));
}

RC_GTEST_PROP(PackedFields, BytesAndHashesAreThoseOfThePlainValue, (bool is_convertible)) {
  model::Allocation plain = *arbitrary<model::Allocation>();
  if (is_convertible && plain.metrics != nullptr) {
    model::AllocMetric metric = *plain.metrics;
    metric.resources_exhausted.clear();
    metric.volume_waits.clear();
    plain.metrics = model::CompactPointer(std::move(metric));
  }
  plain.job = nullptr;  // its JSON numbers may not round-trip
  const std::string bytes = encode(plain);
  RC_ASSERT(encode(packed(plain)) == bytes);
  RC_ASSERT(describe::hash_of(decode<model::Allocation>(bytes).value()) == describe::hash_of(plain));
}

// Servers compare hashes of packed bytes, so a value must have one packed form, however it was written.
RC_GTEST_PROP(PackedFields, AlteredBytesGiveAnErrorOrTheOnePackedForm, ()) {
  std::string bytes = encode(usual());
  for (int changes = *rc::gen::inRange(1, 4); changes > 0; --changes)
    bytes[*rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, bytes.size()))] = *rc::gen::arbitrary<char>();
  const auto read = decode<model::Allocation>(bytes);
  if (!read) return;
  model::Allocation unpacked = *read;
  if (unpacked.metrics != nullptr) unpacked.metrics = model::CompactPointer(model::AllocMetric(*unpacked.metrics));
  for (auto& [name, task] : unpacked.task_states) task.events.write();
  RC_ASSERT(describe::hash_of(*read) == describe::hash_of(unpacked));
  RC_ASSERT(encode(*read) == encode(unpacked));
}

TEST(PackedFields, OnlyALowerCaseUuidIsShortened) {
  const std::string uuid = "01234567-89ab-cdef-fedc-ba9876543210";
  for (std::size_t at = 0; at < uuid.size(); ++at) {
    for (int byte = 0; byte < 256; ++byte) {
      std::string text = uuid;
      text[at] = static_cast<char>(byte);
      const bool is_uuid = uuid[at] == '-' ? byte == '-' : std::string_view("0123456789abcdef").contains(text[at]);
      std::array<char, 64> bytes{};
      std::string_view packed_text(bytes.data(), model::pack_string(bytes.data(), text));
      ASSERT_EQ(packed_text.size(), is_uuid ? 17U : 37U) << at << ' ' << byte;
      model::UuidText room{};
      ASSERT_EQ(model::unpack_string(packed_text, room), text);
    }
  }
}

TEST(PackedFields, AFieldThatComesTwiceIsMerged) {
  model::Allocation second;
  second.metrics = model::CompactPointer(model::AllocMetric{.nodes_in_pool = 4});
  const auto read = decode<model::Allocation>(encode(usual()) + encode(second)).value();
  model::AllocMetric both = *usual().metrics;
  both.nodes_in_pool = 4;
  EXPECT_EQ(describe::hash_of(read.metrics), describe::hash_of(model::CompactPointer(both)));

  const model::TaskState task = usual().task_states.at("t");
  const std::string between = encode(model::TaskState{.failed = true});
  EXPECT_EQ(decode<model::TaskState>(encode(task) + between + encode(task))->events.size(), 2 * task.events.size());
}

TEST(PackedFields, TheirItemsCountAgainstTheLimits) {
  const std::string bytes = encode(usual().task_states.at("t"));  // three events and two details
  EXPECT_TRUE(decode<model::TaskState>(bytes, {.elements = 5}));
  EXPECT_FALSE(decode<model::TaskState>(bytes, {.elements = 4}));
  EXPECT_FALSE(decode<model::TaskState>(bytes, {.memory = 3 * sizeof(model::TaskEvent)}));
}

}  // namespace
}  // namespace tests::packed_fields
