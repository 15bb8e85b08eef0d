// Serializing and filtering rows directly gives the same results as using their JSON trees.
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/api/search/row_filter.hpp"
#include "core/api/shapes.hpp"
#include "core/base/utf8.hpp"
#include "core/describe/json_text.hpp"
#include "tests/core/api/fixture.hpp"
#include "tests/support/arbitrary.hpp"

namespace core::api::tests {
namespace {

namespace json = boost::json;

std::string written_text(describe::JsonView view, bool pretty = false) {
  describe::JsonWriter writer(pretty);
  writer.write(view);
  return writer.finish();
}

template <class T>
void assert_plain_shape_is_to_json() {
  const T value = *::tests::arbitrary<T>();
  const describe::JsonShape shape = describe::shape_of(describe::type_of<T>());
  const std::string wanted = json::serialize(describe::to_json(value));
  RC_ASSERT(written_text({&shape, &value}) == wanted);
  RC_ASSERT(json::serialize(describe::to_tree({&shape, &value})) == wanted);
}

RC_GTEST_PROP(WrittenRows, APlainShapeShowsWhatToJsonShows, ()) {
  assert_plain_shape_is_to_json<model::Allocation>();
  assert_plain_shape_is_to_json<model::Node>();
  assert_plain_shape_is_to_json<model::Evaluation>();
}

TEST(WrittenRows, EachByteAtEachPlaceIsEscapedOrReplaced) {
  for (int byte = 0; byte < 256; ++byte) {
    for (std::size_t at = 0; at < 19; ++at) {
      std::string text(19, 'a');
      text[at] = static_cast<char>(byte);
      const json::value tree = json::object{{text, text}};
      ASSERT_EQ(written_text(describe::view_of(tree)), base::valid_utf8(json::serialize(tree))) << byte << ' ' << at;
    }
  }
}

TEST(WrittenRows, PrettyTextHasFourBlanksALevel) {
  EXPECT_EQ(
      written_text(describe::view_of(json::parse(R"({"a":[1,{},[]],"b":{"c":null}})")), true),
      "{\n    \"a\": [\n        1,\n        {},\n        []\n    ],\n    \"b\": {\n        \"c\": null\n    }\n}\n");
}

// Collects a selector for every value in the tree, and for one missing child of each.
void gather_selectors(const json::value& tree, const std::string& path, std::vector<std::string>& out) {
  out.push_back(path + "/Missing");
  if (!path.empty()) out.push_back(path);
  if (const auto* const members = tree.if_object()) {
    for (const auto& one : *members) gather_selectors(one.value(), path + "/" + std::string(one.key()), out);
  } else if (tree.is_array() && !tree.get_array().empty()) {
    gather_selectors(tree.get_array().front(), path + "/0", out);
  }
}

void expect_filters_agree(describe::JsonView row) {
  const json::value tree = describe::to_tree(row);
  std::vector<std::string> selectors;
  gather_selectors(tree, "", selectors);
  base::Budget budget({std::uint64_t{1} << 60, std::uint64_t{1} << 60});
  for (const std::string& path : selectors) {
    const std::string of = '"' + path + '"';
    for (const std::string& text :
         {of + " == running", of + " != 0", of + " == -1", of + " == true", of + " is empty", of + " is not nil",
          of + " contains ID", of + " contains dc1", of + " matches `^[a-m]`", "any " + of + " as x { x is empty }",
          "all " + of + " as k, v { v is not nil and k != 1 }"}) {
      const auto over_trees = Filter::parse(text, budget);
      auto over_rows = RowFilter::parse(text, budget);
      ASSERT_TRUE(over_trees && over_rows) << text;
      const auto wanted = over_trees->matches(tree, budget);
      for (int again = 0; again < 2; ++again) ASSERT_EQ(over_rows->matches(row, nullptr, budget), wanted) << text;
    }
  }
}

using FilteredRows = Api;

TEST_F(FilteredRows, AreJudgedAsTheirJsonIs) {
  fill();
  expect_filters_agree({&alloc_shape(), view.held.alloc("3f71a3a0-9580-12c0-35db-b8290c6f6d12").get()});
  expect_filters_agree({&node_shape(), &*view.own_node});
  model::Job with_plugin = *view.held.job("default", "web");
  with_plugin.task_groups.at(0).tasks.at(0).csi_plugin_config.emplace();
  expect_filters_agree({&job_shape(), &with_plugin});
}

TEST_F(FilteredRows, DoNotTellANodesSecret) {
  fill();
  EXPECT_EQ(get("/v1/nodes?filter=SecretID+is+not+empty").body, "[]");
}

}  // namespace
}  // namespace core::api::tests
