// Tests service lookups for running allocations, and which watchers a change wakes.
#include <gtest/gtest.h>

#include "core/state/restore.hpp"
#include "core/state/watch.hpp"
#include "tests/core/state/builders.hpp"

namespace core::state {
namespace {

using namespace tests;
using model::ClientStatus;

model::Allocation offering(const std::string& id, const std::vector<std::string>& names) {
  model::Allocation out = report(id, ClientStatus::running);
  for (const std::string& name : names)
    out.services.push_back({.id = id + name, .name = name, .tags = {}, .address = "10.0.0.1", .port = 80});
  return out;
}

std::vector<std::string> who_offers(const State& state, const std::string& name) {
  std::vector<std::string> out;
  state.allocs_of_service("default", name, [&](const auto& alloc) {
    out.push_back(alloc->id);
    return true;
  });
  return out;
}

using Ids = std::vector<std::string>;

TEST(StateServices, AreThoseOfRunningAllocations) {
  Store store;
  store.running_job("web", {"a1", "a2"});
  EXPECT_EQ(store.state.table_index(Table::services), 0U);
  auto wakes =
      store.ok(UpdateAllocsFromClient{{offering("a1", {"api", "metrics"}), offering("a2", {"api"})}, {}, at(20)});
  EXPECT_TRUE(touched(wakes, watch::service("default", "api")));
  EXPECT_EQ(who_offers(store.state, "api"), (Ids{"a1", "a2"}));
  EXPECT_EQ(who_offers(store.state, "metrics"), (Ids{"a1"}));
  const auto index = store.state.table_index(Table::services);

  // A repeated update, or a desired transition that leaves the services unchanged, wakes no watchers.
  wakes = store.ok(UpdateAllocsFromClient{{offering("a2", {"api"})}, {}, at(21)});
  EXPECT_FALSE(touched(wakes, watch::service("default", "api")));
  EXPECT_EQ(store.state.table_index(Table::services), index);

  wakes = store.ok(UpdateAllocsFromClient{{report("a1", ClientStatus::failed)}, {}, at(22)});
  EXPECT_TRUE(touched(wakes, watch::service("default", "metrics")));
  EXPECT_EQ(who_offers(store.state, "api"), (Ids{"a2"}));
  EXPECT_EQ(who_offers(store.state, "metrics"), Ids{});
  EXPECT_GT(store.state.table_index(Table::services), index);
  EXPECT_EQ(store.state.hash(), store.state.recomputed_hash());
}

TEST(StateServices, ASnapshotKeepsThem) {
  Store store;
  store.running_job("web", {"a1"});
  store.ok(UpdateAllocsFromClient{{offering("a1", {"api"})}, {}, at(20)});
  Restore restore;
  store.state.dump([&](const Record& record) { return restore.add(record).has_value(); });
  const auto restored = std::move(restore).finish();
  ASSERT_TRUE(restored.has_value());
  EXPECT_EQ(who_offers(*restored, "api"), (Ids{"a1"}));
  EXPECT_EQ(restored->table_index(Table::services), store.state.table_index(Table::services));
  EXPECT_EQ(restored->hash(), store.state.hash());
}

// Servers of earlier releases reject a snapshot that has an index for a table that they do not know.
TEST(StateServices, ASnapshotWithoutAnyHasNoIndexOfThem) {
  Store store;
  store.running_job("web", {"a1"});
  std::size_t indexes = 0;
  store.state.dump([&](const Record& record) {
    if (const auto* head = core::base::get_if<SnapshotHead>(&record)) indexes = head->table_indexes.size();
    return true;
  });
  EXPECT_EQ(indexes, 9U);
}

}  // namespace
}  // namespace core::state
