// Stored allocations are small, and nothing that reads them can tell.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "core/base/rng.hpp"
#include "core/describe/compare.hpp"
#include "core/describe/hash.hpp"
#include "core/describe/json.hpp"
#include "core/describe/json_shape.hpp"
#include "core/state/dump.hpp"
#include "core/state/restore.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "tests/core/state/builders.hpp"
#include "tests/support/arbitrary.hpp"

namespace core::state::compact_allocs {
namespace {

using namespace tests;

template <class T>
bool is_unread(const T& value) {
  return describe::type_of<T>().packing->unpacked(&value) != nullptr;
}

RC_GTEST_PROP(CompactAllocs, ReadLikeTheOriginal, ()) {
  const model::Allocation plain = *::tests::arbitrary<model::Allocation>();
  const Ref<model::Allocation> stored = Tables().compacted(plain);
  const describe::JsonShape shape = describe::shape_of(describe::type_of<model::Allocation>());
  RC_ASSERT(describe::equal(*stored, plain));
  RC_ASSERT(describe::hash_of(*stored) == describe::hash_of(plain));
  RC_ASSERT(wire::protobuf::encode(*stored) == wire::protobuf::encode(plain));
  RC_ASSERT(describe::to_json(*stored) == describe::to_json(plain));

  // None of these has left anything unpacked.
  RC_ASSERT(is_unread(stored->metrics) == (plain.metrics != nullptr));
  for (const auto& [name, task] : stored->task_states) {
    RC_ASSERT(task.events.size() == plain.task_states.at(name).events.size());
    RC_ASSERT(is_unread(task.events) == !task.events.empty());
    RC_ASSERT(describe::equal(task.events.read(), plain.task_states.at(name).events.read()));
  }
  RC_ASSERT(describe::to_tree({&shape, stored.get()}) == describe::to_tree({&shape, &plain}));
  RC_ASSERT(is_unread(stored->metrics) == (plain.metrics != nullptr));
}

TEST(CompactAllocs, StringsThatResembleShortFormsComeBackUnchanged) {
  const std::vector<std::string> texts{"",
                                       "Started",
                                       "Started ",
                                       "01234567-89ab-cdef-0123-456789abcdef",
                                       "01234567-89AB-cdef-0123-456789abcdef",
                                       "01234567-89ab-cdef-0123-456789abcde-",
                                       "01234567_89ab-cdef-0123-456789abcdef",
                                       std::string(200, '\0')};
  model::CompactList<std::string> list = texts;
  list.pack();
  EXPECT_EQ(list.read(), texts);
}

TEST(CompactAllocs, AWriteToACopyLeavesTheStoredRowAlone) {
  model::Allocation plain = alloc("a", "n1", "e");
  plain.task_states["t"].events = {{.type = "Received"}, {.type = "Started"}};
  plain.allocated_resources.tasks["t"].memory.memory_mb = 10;
  plain.network_status = model::AllocNetworkStatus{.address = "10.0.0.1"};
  const Ref<model::Allocation> stored = Tables().compacted(plain);

  model::Allocation copy = *stored;
  auto& events = copy.task_states["t"].events;
  events.erase(events.cbegin());
  events.push_back({.type = "Killed"});
  copy.allocated_resources.tasks["t"].memory.memory_mb = 20;
  copy.network_status->address = "10.0.0.2";

  EXPECT_TRUE(describe::equal(*stored, plain));
  ASSERT_EQ(events.size(), 2U);
  EXPECT_EQ(events.front().type, "Started");
  EXPECT_EQ(events.back().type, "Killed");
}

TEST(CompactAllocs, AGroupSharesItsResourcesAlsoAfterASnapshot) {
  Store store;
  store.ok(RegisterJob{job("j"), std::nullopt, eval("e", "j"), at(10)});
  ApplyPlanResult plan{.eval_id = "e", .job = store.state.job("default", "j"), .time = at(11)};
  for (int i = 0; i < 20; ++i) {
    plan.placements.push_back(alloc(fmt::format("a{}", i), "n1", "e"));
    plan.placements.back().allocated_resources.tasks["t"].memory.memory_mb = i == 7 ? 20 : 10;
  }
  store.ok(plan);
  store.ok(UpdateAllocsFromClient{.allocs = {report("a3", model::ClientStatus::running)}});
  Restore restore;
  store.state.dump([&](const Record& record) { return restore.add(record).has_value(); });
  const State restored = std::move(restore).finish().value();

  for (const State* state : {&std::as_const(store.state), &restored}) {
    const auto first = state->alloc("a0");
    state->allocs("", [&](const Ref<model::Allocation>& one) {
      const auto& tasks = one->allocated_resources.tasks;
      EXPECT_EQ(tasks.is_shared_with(first->allocated_resources.tasks), one->id != "a7") << one->id;
      EXPECT_EQ(tasks.at("t").memory.memory_mb, one->id == "a7" ? 20 : 10);
      return true;
    });
  }
}

TEST(CompactAllocs, ARestoreInBulkGivesTheSameStateAndRefusesAnAllocationTwice) {
  Store store;
  store.ok(RegisterJob{job("j"), std::nullopt, eval("e", "j"), at(10)});
  ApplyPlanResult plan{.eval_id = "e", .job = store.state.job("default", "j"), .time = at(11)};
  for (int i = 0; i < 600; ++i) {  // half of the IDs share their first eight bytes
    const std::string id = fmt::format("{}{}", i % 2 == 0 ? "a-common-prefix-" : "", i * 7'919 % 1'000);
    plan.placements.push_back(alloc(id, fmt::format("n{}", i % 7), "e"));
    plan.placements.back().allocated_resources.tasks["t"].memory.memory_mb = 10 + i % 3;
  }
  store.ok(plan);
  const auto restored = [&](int times) {
    Restore restore;
    store.state.dump([&](const Record& record) {
      const auto* const row = base::get_if<AllocRecord>(&record);
      if (row == nullptr) return restore.add(record).has_value();
      for (int i = 0; i < times; ++i)
        EXPECT_TRUE(restore.add_decoded(AllocRecord{std::make_shared<model::Allocation>(*row->alloc), row->job}));
      return true;
    });
    return std::move(restore).finish();
  };

  const State once = restored(1).value();
  EXPECT_EQ(once.hash(), store.state.hash());
  EXPECT_EQ(once.recomputed_hash(), once.hash());
  for (const model::Allocation& placed : plan.placements) EXPECT_NE(once.alloc(placed.id), nullptr) << placed.id;
  EXPECT_EQ(restored(2).error(), "the snapshot contains an allocation twice");
}

RC_GTEST_PROP(AllocIndex, AgreesWithAMapAndItsCopiesNeverChange, ()) {
  using Model = std::map<std::pair<std::string, std::string>, std::uint64_t>;
  const auto listed = [](const AllocIndex& index) {
    Model out;
    for_each_prefixed(index, "", [&](const Ref<model::Allocation>& one) {
      RC_ASSERT((out.lower_bound({one->node_id, one->id}) == out.end()));
      return out.emplace(std::pair(one->node_id, one->id), one->alloc_modify_index).second;
    });
    return out;
  };
  Rng rng(*rc::gen::arbitrary<std::uint64_t>());
  std::vector<std::pair<AllocIndex, Model>> versions(1);
  for (std::uint64_t step = 1; step <= 1000; ++step) {
    if (rng.below(100) == 0) versions.push_back(versions.back());
    auto& [index, expected] = versions.back();
    const std::string id = fmt::format("long-prefix-{}", rng.below(150));
    model::Allocation one = alloc(id, fmt::format("n{}", rng.below(2)), "e");
    one.alloc_modify_index = step;
    if (rng.below(1000) < step) {
      index.erase(one.node_id, id);
      expected.erase({one.node_id, id});
    } else {
      const bool is_new = expected.insert_or_assign({one.node_id, id}, step).second;
      RC_ASSERT(index.put(one.node_id, std::make_shared<const model::Allocation>(one)) == is_new);
    }
  }
  for (const auto& [index, expected] : versions) RC_ASSERT(listed(index) == expected);
}

RC_GTEST_PROP(AllocIndex, ReadsLikeTheMapOfEarlierReleases, ()) {
  Rng rng(*rc::gen::arbitrary<std::uint64_t>());
  const auto word = [&] { return std::string(1 + rng.below(2), static_cast<char>('a' + rng.below(3))); };
  const auto group = [&] {
    const std::string namespace_ = word();
    return job_key(namespace_, word());
  };
  AllocIndex index;
  PersistentMap<AllocIndex::Alloc> map;
  for (std::uint64_t steps = rng.below(200); steps > 0; --steps) {
    const std::string name = group();
    const auto one = std::make_shared<const model::Allocation>(alloc(word(), "n", "e"));
    if (rng.below(3) == 0) {
      index.erase(name, one->id);
      map.erase(pair_key(name, one->id));
    } else {
      index.put(name, one);
      map.insert_or_assign(pair_key(name, one->id), one);
    }
  }
  const auto read = [](const auto& either, const std::string& key) {
    std::vector<std::pair<std::string, AllocIndex::Alloc>> out;
    out.emplace_back("found", either.contains(key) ? *either.find(key) : nullptr);
    for (const auto& entry : either) out.emplace_back(entry.key, entry.value);
    either.for_each_from(key, [&](const std::string& at, const AllocIndex::Alloc& one) {
      out.emplace_back(at, one);
      return out.size() < either.size() + 10;
    });
    return out;
  };
  RC_ASSERT(index.size() == map.size());
  const std::string name = group();
  const std::string key = pair_key(name, word());
  for (std::size_t length = 0; length <= key.size(); ++length)
    RC_ASSERT((read(index, key.substr(0, length)) == read(map, key.substr(0, length))));
}

TEST(Dump, PausesChangeNoRecord) {
  Store store;
  store.ok(RegisterNode{.node = node("n1")});
  store.running_job("hot", {"a1", "a3"});
  store.running_job("cold", {"a2", "a4"});
  store.ok(DeregisterJob{.namespace_ = "default", .job_id = "cold"});
  store.ok(UpdateAllocsFromClient{
      .allocs = {report("a2", model::ClientStatus::complete), report("a4", model::ClientStatus::complete)}});
  const State state = store.state.with_dead_jobs_cold(true);
  std::vector<std::uint64_t> whole;
  std::vector<std::uint64_t> paused;
  state.dump([&](const Record& record) { return whole.push_back(describe::hash_of(SnapshotEntry{record})), true; });
  Dump dump(state);
  std::size_t pauses = 0;
  while (!dump.resume(
      [&](const Record& record) { return paused.push_back(describe::hash_of(SnapshotEntry{record})), false; }))
    ++pauses;
  EXPECT_EQ(paused, whole);
  EXPECT_GE(pauses, 10U);
}

}  // namespace
}  // namespace core::state::compact_allocs
