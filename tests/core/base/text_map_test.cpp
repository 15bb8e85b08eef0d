// Compares TextMap with std::map.
#include "core/base/text_map.hpp"

#include <map>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace core::base {
namespace {

using PlainMap = std::map<std::string, std::string>;

RC_GTEST_PROP(TextMap, AgreesWithAMapAndLeavesItsCopiesAlone, ()) {
  TextMap map;
  PlainMap model;
  std::vector<std::pair<TextMap, PlainMap>> copies;
  const auto some_key =
      rc::gen::element<std::string>("", "a", "a.b", "b", "a key that is too long to be kept in place");
  for (int steps = *rc::gen::inRange(0, 60); steps > 0; --steps) {
    const std::string key = *some_key;
    const std::string value = *some_key;
    const auto has_value = [&](const auto& entry) { return entry.second == value; };
    switch (*rc::gen::inRange(0, 6)) {
      case 0:
        map.insert({key, value});
        model.insert({key, value});
        break;
      case 1:
        RC_ASSERT(map.erase(key) == model.erase(key));
        break;
      case 2:
        map.erase_if(has_value);
        std::erase_if(model, has_value);
        break;
      case 3:
        copies.emplace_back(map, model);
        break;
      default:
        map[key] = model[key] = value;
    }
    RC_ASSERT(PlainMap(map) == model);
    RC_ASSERT(map.contains(key) == model.contains(key));
  }
  for (const auto& [copy, then] : copies) {
    RC_ASSERT(PlainMap(copy) == then);
    RC_ASSERT((copy == map) == (then == model));
  }
}

TEST(TextMap, ACopySharesTheEntries) {
  const TextMap map{{"b", "2"}, {"a", "1"}, {"b", "3"}};
  TextMap copy = map;
  EXPECT_EQ(copy.begin(), map.begin());
  EXPECT_EQ(copy.erase("c"), 0U);
  EXPECT_EQ(copy.begin(), map.begin());
  EXPECT_EQ(map.begin()->first, "a");
  EXPECT_EQ(map.at("b"), "2");
  EXPECT_THROW(map.at("c"), std::out_of_range);
}

}  // namespace
}  // namespace core::base
