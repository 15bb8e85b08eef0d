// Tests that list filters behave like HashiCorp's go-bexpr.
#include <string>

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <boost/json/parse.hpp>

#include "core/api/limits.hpp"
#include "core/api/search/filter.hpp"

namespace core::api {
namespace {

const boost::json::value job = boost::json::parse(R"({
  "Name": "web-1", "Priority": 50, "Stable": true, "Load": 0.5, "Stop": false, "Parent": "", "Update": null,
  "Datacenters": ["dc1", "dc2"], "Meta": {"owner": "ada", "the team": "red"},
  "TaskGroups": [{"Name": "front", "Count": 3}, {"Name": "back", "Count": 1}],
  "TaskStates": {"server": {"State": "running", "Failed": false}, "helper": {"State": "dead", "Failed": true}}})");

/// Evaluates a filter and returns "yes", "no" or the error message.
std::string filter_result(const std::string& text) {
  base::Budget budget(request_budget);
  const auto filter = Filter::parse(text, budget);
  if (!filter) return filter.error();
  const auto out = filter->matches(job, budget);
  return !out ? out.error() : *out ? "yes" : "no";
}

TEST(Filter, Matches) {
  for (const char* const text : {
           R"(Name == "web-1")",
           "Name==`web-1`",
           "Name != web",
           "  ( Name == \"web-1\" )\n",
           R"(Priority == 50 and Stable == true)",
           R"(Load == 0.5)",
           R"(Name == "x" or Priority == 50 and Stop != true)",
           R"(not Name == "x" and not (Priority == 49 or Priority == 51))",
           R"("web" in Name)",
           R"(Name contains "web")",
           R"("dc3" not in Datacenters)",
           R"(Datacenters contains dc2)",
           R"("owner" in Meta)",
           R"(Meta.owner == ada)",
           R"(Meta["the team"] == "red")",
           R"("/Meta/owner" == "ada")",
           R"(Meta.nobody != "ada")",
           R"(Meta.nobody is empty)",
           R"(Parent is empty and Meta is not empty)",
           R"(Update is nil and Meta is not nil)",
           R"(Name matches "^web-[0-9]$")",
           R"(Name not matches `\d{2}`)",
           R"(TaskGroups.0.Name == front)",
           R"(any TaskGroups as group { group.Count == 1 })",
           R"(all TaskGroups as i, group { group.Count != 2 and i != 7 })",
           R"(any TaskStates as name { name == "helper" })",
           R"(any TaskStates as name, state { state.Failed == true and name == "helper" })",
           R"(not all TaskStates as _, state { state.State == "running" })",
           R"(any Datacenters as dc { dc == "dc2" })",
       })
    EXPECT_EQ(filter_result(text), "yes") << text;
  for (const char* const text : {
           R"(Name == "WEB-1")",
           R"(not Priority == 50)",
           R"(Name == "x" and Priority == 50 or Stop == true)",
           R"(Meta.nobody == "ada")",
           R"(Meta.nobody is not empty)",
           R"(Datacenters contains "dc")",
           R"(all TaskGroups as group { group.Count == 1 })",
       })
    EXPECT_EQ(filter_result(text), "no") << text;
}

TEST(Filter, SaysWhereItMakesNoSense) {
  EXPECT_EQ(filter_result("Name"),
            "at character 5: expected an operator: ==, !=, [not] in, [not] contains, [not] matches, "
            "is [not] empty or is [not] nil");
  EXPECT_EQ(filter_result("Name == "), "at character 9: expected a value");
  EXPECT_EQ(filter_result("Name == \"a"), "at character 9: unterminated string");
  EXPECT_EQ(filter_result("(Name == a"), "at character 11: expected a closing parenthesis");
  EXPECT_EQ(filter_result("Name == a Stop == b"), "at character 11: expected `and`, `or` or the end of the filter");
  EXPECT_TRUE(
      filter_result("Name matches \"(\"").starts_with("at character 17: failed to compile regular expression: "));
  EXPECT_EQ(filter_result("Nome == \"a\""), "error finding value in datum: there is no field \"Nome\"");
  EXPECT_EQ(filter_result("Priority == high"),
            "error getting match value in expression: \"high\" is not a valid int64");
  EXPECT_EQ(filter_result("Priority contains 5"),
            "cannot perform in/contains operations on type int64 for selector: \"Priority\"");
  EXPECT_NE(filter_result(std::string(100'000, '(') + "Name == a").find("nested too deeply"), std::string::npos);
  EXPECT_EQ(filter_result("Name == \"\xff\""), "the filter is not valid UTF-8");
}

RC_GTEST_PROP(FilterProperty, AnyTextIsAFilterOrAnError, ()) {
  static const std::vector<std::string> pieces{
      "Name", "Meta", "TaskGroups", " ",     " ",   " ",  "==", "!=",       "and",      "or",      "not", "(", ")", "{",
      "}",    "any",  "all",        " as ",  "x",   ",",  "_",  "\"",       "`",        "a",       "5",   "-", ".", "[",
      "]",    "/",    "is",         "empty", "nil", "in", "\\", "\xc3\xa4", "contains", "matches", "*",   "+"};
  std::string text;
  for (int i = *rc::gen::inRange(0, 30); i > 0; --i) text += *rc::gen::elementOf(pieces);
  RC_ASSERT(!filter_result(text).empty());
}

}  // namespace
}  // namespace core::api
