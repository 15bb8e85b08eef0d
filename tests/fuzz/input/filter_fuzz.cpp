// Fuzzes list filters. An invalid filter must be rejected with a message. Evaluating a valid filter twice must give the
// same result and cost. A filter that exceeds its budget has no result.
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include <boost/json/parse.hpp>

#include "core/api/search/filter.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const boost::json::value object = boost::json::parse(R"({
    "Name": "web", "Count": 3, "Index": 18446744073709551615, "Share": 0.5, "Stop": false, "Parent": null,
    "Tags": ["a", "b", ""], "Ports": [80, 443], "Meta": {"owner": "ops", "a/b": "c"}, "Empty": {},
    "Groups": [{"Name": "g", "Tasks": [{"Driver": "exec", "Env": {"A": "1"}}, {"Driver": "docker", "Env": null}]}]})");
  constexpr core::base::Cost limit{.steps = 200'000, .bytes = std::uint64_t{16} << 20};
  core::base::Budget parsing(limit);
  const auto filter = core::api::Filter::parse({reinterpret_cast<const char*>(data), size}, parsing);
  if (!filter && filter.error().empty()) std::abort();
  if (!filter) return 0;
  core::base::Budget first(limit), second(limit);
  const auto matches = filter->matches(object, first);
  if (matches ? first.is_used_up() : matches.error().empty()) std::abort();
  if (matches != filter->matches(object, second) || first.spent().steps != second.spent().steps) std::abort();
  return 0;
}
