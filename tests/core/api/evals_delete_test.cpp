// Tests for deleting evaluations.
#include "core/server/leader/garbage.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

class EvalsDelete : public Api {
 protected:
  void pause() {
    model::SchedulerConfig config = view.held.scheduler_config();
    config.pause_eval_broker = true;
    EXPECT_EQ(apply(state::SetSchedulerConfig{config, {}, now.wall}).error, "");
  }
};

TEST_F(EvalsDelete, OnlyWhileTheSchedulersStandStill) {
  fill();
  const std::string all = R"({"Filter": "JobID == \"toobig\""})";
  EXPECT_NE(write("DELETE", "/v1/evaluations", all).body.find("eval broker is enabled"), std::string::npos);
  pause();
  std::size_t before = 0;
  view.held.evals_of_job("default", "toobig", [&](const auto&) { return ++before > 0; });
  ASSERT_GT(before, 0u);
  EXPECT_EQ(write("DELETE", "/v1/evaluations", all).status, 200);
  view.held.evals_of_job("default", "toobig", [&](const auto& eval) {
    ADD_FAILURE() << eval->id;
    return true;
  });
}

TEST_F(EvalsDelete, SystemGcGoesOnWhenOneEntryDoesNotHoldAll) {
  state::UpdateEvals finished{{}, now.wall};
  for (std::size_t i = 0; i <= server::max_garbage_an_entry; ++i) {
    model::Evaluation& eval = finished.evals.emplace_back();
    eval.id = std::to_string(i);
    eval.namespace_ = "default";
    eval.job_id = "gone";
    eval.status = model::EvalStatus::complete;
  }
  ASSERT_EQ(apply(finished).error, "");
  for (const bool is_more : {true, false}) {
    const Outcome outcome = ask("PUT", "/v1/system/gc");
    EXPECT_EQ(core::base::get<Write>(outcome).then_again, is_more);
    apply(core::base::get<Write>(outcome).command);
  }
  EXPECT_EQ(view.held.eval_count(), 0U);
}

TEST_F(EvalsDelete, RefusesWhatMakesNoSense) {
  fill();
  pause();
  EXPECT_EQ(write("DELETE", "/v1/evaluations", "{}").status, 400);
  EXPECT_EQ(write("DELETE", "/v1/evaluations", R"({"Filter": "x", "EvalIDs": ["y"]})").status, 400);
  EXPECT_EQ(write("DELETE", "/v1/evaluations", R"({"EvalIDs": ["8e231cf4-ca48-43ff-b694-5801e69e22fa"]})").body,
            "eval not found");
}

}  // namespace
}  // namespace core::api::tests
