// Tests for fuzzy search.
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

TEST_F(FuzzySearch, WantsTwoLettersAndAKnownKind) {
  EXPECT_EQ(search("a"), "fuzzy search query must be at least 2 characters, got 1");
  EXPECT_EQ(get_post(R"({"Text": "web", "Context": "cars"})").status, 400);
}

}  // namespace
}  // namespace core::api::tests
