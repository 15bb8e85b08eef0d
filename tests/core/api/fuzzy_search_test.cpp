// Tests for fuzzy search.
#include <algorithm>
#include <tuple>

#include "core/base/text.hpp"
#include "core/state/shortlists.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

class FuzzySearch : public Api {
 protected:
  json::value search(const std::string& text, const std::string& context = "all") {
    const Answer answer = get_post(R"({"Text": ")" + text + R"(", "Context": ")" + context + R"("})");
    return answer.status == 200 ? json::parse(answer.body).at("Matches") : json::value(answer.body);
  }
  Answer get_post(const std::string& body) { return answer_of(ask("PUT", "/v1/search/fuzzy", body), body); }
};

TEST_F(FuzzySearch, FindsWhatStandsInsideOfNames) {
  fill();
  const json::value found = search("BIG");
  ASSERT_EQ(found.at("jobs").as_array().size(), 1u);
  EXPECT_EQ(found.at("jobs").at(0).at("ID"), "toobig");
  EXPECT_EQ(found.at("jobs").at(0).at("Scope"), (json::array{"default", "toobig"}));
  EXPECT_FALSE(found.as_object().contains("nodes"));

  const model::Task& task = view.held.job("default", "web")->task_groups.at(0).tasks.at(0);
  const json::value tasks = search(task.name, "jobs");
  EXPECT_EQ(tasks.at("tasks").at(0).at("ID"), json::string(task.name));
  EXPECT_EQ(tasks.at("tasks").at(0).at("Scope").as_array().size(), 3u);
}

// Few letters give many matches and ties. Some names are longer than the offsets that the index tells apart, and some
// are larger than one of its blocks.
TEST_F(FuzzySearch, ShowsTheBestMatchesOfAllJobsWhateverTheirHistory) {
  const auto word = [&](std::uint64_t shortest, std::uint64_t longest) {
    std::string out(shortest + rng.below(longest - shortest + 1), ' ');
    for (char& c : out) c = "abB-"[rng.below(4)];
    return out;
  };
  const auto name = [&] {
    const std::uint64_t kind = rng.below(200);
    return std::string(kind == 0 ? 5'000 : kind < 60 ? 28 : 0, 'x') + word(1, 9);
  };
  std::map<std::string, model::Job> jobs;
  for (int round = 0; round < 6; ++round) {
    for (int change = 0; change < 500; ++change) {
      const std::string id = "job-" + std::to_string(rng.below(900));
      if (rng.below(6) < static_cast<std::uint64_t>(round) && jobs.erase(id) != 0) {
        ASSERT_EQ(apply(state::DeregisterJob{.namespace_ = "default", .job_id = id, .purge = true}).error, "");
        continue;
      }
      model::Job& job = jobs[id];
      job.namespace_ = "default";
      job.id = id;
      job.type = "service";
      job.name = name();
      job.task_groups.resize(1);
      job.task_groups[0].name = name();
      ASSERT_EQ(apply(state::RegisterJob{job, {}, {}, now.wall}).error, "");
    }
    state::JobNames rebuilt;
    for (const auto& [id, job] : jobs) rebuilt.put(job);
    EXPECT_TRUE(rebuilt == view.held.shortlists().job_names());

    for (int trial = 0; trial < 40; ++trial) {
      const std::string text = std::string(trial % 4 == 0 ? rng.below(40) : 0, 'X') + word(2, 5);
      const json::value response = json::parse(get_post(R"({"Context": "jobs", "Text": ")" + text + "\"}").body);
      for (const std::string_view kind : {"jobs", "groups"}) {
        std::vector<std::tuple<std::size_t, std::size_t, std::string, std::string>> all;
        for (const auto& [id, job] : jobs) {
          const std::string& own = kind == "jobs" ? job.name : job.task_groups[0].name;
          if (const std::size_t at = base::lower_case(own).find(base::lower_case(text)); at != std::string::npos)
            all.emplace_back(at, own.size(), own, id);
        }
        std::ranges::sort(all);
        json::array expected;
        for (const auto& [at, size, own, id] : all)
          if (expected.size() < 100) expected.push_back({{"ID", own}, {"Scope", json::array{"default", id}}});
        const json::value* const found = response.at("Matches").as_object().if_contains(kind);
        ASSERT_EQ(found != nullptr ? found->as_array() : json::array(), expected) << text;
        const json::value* const truncated = response.at("Truncations").as_object().if_contains(kind);
        ASSERT_EQ(truncated != nullptr && truncated->as_bool(), all.size() > 100) << text;
      }
    }
  }
}

TEST_F(FuzzySearch, WantsTwoLettersAndAKnownKind) {
  EXPECT_EQ(search("a"), "fuzzy search query must be at least 2 characters, got 1");
  EXPECT_EQ(get_post(R"({"Text": "web", "Context": "cars"})").status, 400);
}

}  // namespace
}  // namespace core::api::tests
