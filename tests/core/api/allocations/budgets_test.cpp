// Heap allocation budgets for list and register requests. The budgets catch performance regressions without measuring
// time. Lower them when the code improves, and do not raise them. SHOW_ALLOCATIONS=1 prints the counts.
#include <cstdlib>
#include <string>

#include <fmt/format.h>

#include "tests/core/api/fixture.hpp"
#include "tests/support/allocation_count.hpp"

namespace core::api::tests {
namespace {

using ::tests::AllocationCount;

constexpr std::size_t few_rows = 200;
constexpr std::size_t many_rows = 2'000;

class Allocated : public Api {
 protected:
  /// Grows each table to about `rows` rows, using copies of objects from a real Nomad.
  void grow_to(std::size_t rows) {
    if (rows_ == 0) fill();
    model::Node node = *view.own_node;
    model::Job job = *view.held.job("default", "web");
    model::Allocation alloc = *view.held.alloc("3f71a3a0-9580-12c0-35db-b8290c6f6d12");
    model::Evaluation eval = *view.held.eval(alloc.eval_id);
    alloc.job = nullptr;
    for (; rows_ < rows; ++rows_) {
      job.id = job.name = eval.job_id = alloc.job_id = fmt::format("service-number-{:05}", rows_);
      node.id = alloc.node_id = rng.uuid();
      eval.id = alloc.eval_id = rng.uuid();
      alloc.id = rng.uuid();
      ASSERT_EQ(apply(state::RegisterNode{node, {}, now.wall}).error, "");
      ASSERT_EQ(apply(state::RegisterJob{job, {}, eval, now.wall}).error, "");
      const state::ApplyPlanResult plan{eval.id, view.held.job("default", job.id), {}, {alloc}, {}, now.wall};
      ASSERT_EQ(apply(plan).error, "");
      ASSERT_EQ(apply(state::UpdateAllocsFromClient{{alloc}, {}, now.wall}).error, "");
    }
  }

  struct Counted {
    AllocationCount count;
    std::size_t rows = 0;
    std::size_t text_bytes = 0;
  };
  Counted count(const std::string& target) {
    get(target);  // warm up, so that one-time initialization is not counted
    const AllocationCount before = ::tests::allocations_so_far();
    const Outcome outcome = ask("GET", target);
    const AllocationCount used = ::tests::allocations_so_far() - before;
    const Answer answer = answer_of(outcome, target);
    EXPECT_EQ(answer.status, 200) << target << ": " << answer.body;
    const Counted out{used, boost::json::parse(answer.body).as_array().size(), answer.body.size()};
    show(fmt::format("{} ({} rows, {} bytes of text)", target, out.rows, out.text_bytes), used);
    return out;
  }
  static void show(const std::string& what, AllocationCount used) {
    if (std::getenv("SHOW_ALLOCATIONS") != nullptr)
      fmt::print("{}: {} allocations, {} bytes\n", what, used.allocations, used.bytes);
  }

 private:
  std::size_t rows_ = 0;
};

struct ListBudget {
  std::string path;
  std::uint64_t allocations_a_row;
  std::string filter;  // matches no row
};
const ListBudget list_budgets[] = {
    {"/v1/jobs", 2, "any+TaskGroups+as+g+{g.Count==77}+or+Name+contains+none"},
    {"/v1/jobs/statuses", 6, "Status==none+or+Meta.owner==none"},
    {"/v1/allocations", 3, "ClientStatus==none+or+Job.Type==none"},
    {"/v1/evaluations", 1, "TriggeredBy==none"},
    {"/v1/nodes", 7, "Attributes[`kernel.name`]==none"},
};

TEST_F(Allocated, ForEachListedRow) {
  grow_to(many_rows);
  for (const ListBudget& list : list_budgets) {
    const Counted all = count(list.path);
    ASSERT_GE(all.rows, many_rows) << list.path;
    EXPECT_LE(all.count.allocations, list.allocations_a_row * all.rows) << list.path;
    // A string that grows by doubling allocates at most four times its final size in total.
    EXPECT_LE(all.count.bytes, 4 * all.text_bytes + 512 * all.rows) << list.path;
  }
}

TEST_F(Allocated, NothingForARowThatAFilterLeavesOut) {
  grow_to(many_rows);
  for (const ListBudget& list : list_budgets) {
    const Counted none = count(list.path + "?filter=" + list.filter);
    EXPECT_EQ(none.rows, 0) << list.path;
    EXPECT_LE(none.count.allocations, 100) << list.path;
    EXPECT_LE(none.count.bytes, 16 << 10) << list.path;
  }
}

TEST_F(Allocated, TheSameForAPageOfAnyTable) {
  for (const std::size_t rows : {few_rows, many_rows}) {
    grow_to(rows);
    for (const ListBudget& list : list_budgets) {
      for (const std::string order : {"", "&reverse=true"}) {
        const std::string half = fmt::format("{}?per_page={}{}", list.path, rows / 2, order);
        const std::string from = get(half).headers.at("X-Nomad-NextToken");
        const Counted page = count(fmt::format("{}?per_page=20{}&next_token={}", list.path, order, from));
        EXPECT_EQ(page.rows, 20) << half;
        EXPECT_LE(page.count.allocations, 60 + 20 * list.allocations_a_row) << half;
        EXPECT_LE(page.count.bytes, 4 * page.text_bytes + (16 << 10)) << half;
      }
    }
  }
}

TEST_F(Allocated, ForARegistration) {
  fill();
  const std::string body = boost::json::serialize(boost::json::object{{"Job", json_of("job")}});
  ask("PUT", "/v1/jobs", body);
  const AllocationCount before = ::tests::allocations_so_far();
  const Outcome outcome = ask("PUT", "/v1/jobs", body);
  const AllocationCount used = ::tests::allocations_so_far() - before;
  show("a registration", used);
  ASSERT_TRUE(core::base::holds_alternative<Write>(outcome));
  EXPECT_LE(used.allocations, 150);
  EXPECT_LE(used.bytes, 56 << 10);
}

}  // namespace
}  // namespace core::api::tests
