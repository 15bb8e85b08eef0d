#include "core/plugins/schema.hpp"

#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/wire/plugin/hclspec.hpp"
#include "core/wire/protobuf/protobuf.hpp"
#include "core/wire/serf/msgpack.hpp"

namespace core::plugins {
namespace {

namespace json = boost::json;
using wire::plugin::HclSpec;

std::string spec(const HclSpec& from) { return wire::protobuf::encode(from); }
std::string object(std::map<std::string, std::string> members) { return spec({.object = {{std::move(members)}}}); }
std::string attribute(std::string type, bool required = false) {
  return spec({.attribute = {{"", std::move(type), required}}});
}
std::string block(std::string nested, bool required = false) {
  return spec({.block = {{"", required, std::move(nested)}}});
}
std::string literal(std::string text) { return spec({.literal = {{std::move(text)}}}); }
std::string with_default(std::string primary, std::string text) {
  return spec({.with_default = {{std::move(primary), literal(std::move(text))}}});
}

json::value unpack(wire::serf::Reader& in) {
  const auto first = static_cast<std::uint8_t>(in.rest().at(0));
  if (in.take_nil()) return nullptr;
  if (first == 0xc2 || first == 0xc3) return in.read_bool();
  if (first == 0xcb) return in.read_real();
  if ((first & 0xe0) == 0xa0 || first == 0xda) return json::value(in.read_text());
  if ((first & 0xf0) == 0x90) {
    json::array items;
    for (std::size_t left = in.read_array(15); left > 0; --left) items.push_back(unpack(in));
    return items;
  }
  if ((first & 0xf0) != 0x80) return in.read_int();
  json::object entries;
  for (std::size_t left = in.read_map(15); left > 0; --left) {
    const std::string key = in.read_text();
    entries[key] = unpack(in);
  }
  return entries;
}

// Returns what the plugin receives, as JSON, or the error.
std::string received(const std::string& bytes, std::string_view config) {
  const auto schema = Schema::read(bytes);
  if (!schema) return "schema: " + schema.error();
  const auto packed = schema->encode(json::parse(config));
  if (!packed) return packed.error();
  wire::serf::Reader in(*packed);
  return json::serialize(unpack(in));
}

TEST(Schema, EveryAttributeIsPresentAndNullIsTheSameAsAbsent) {
  const std::string inner = object({{"f", attribute("string", true)}});
  const std::string schema = object({{"a", attribute("list(string)")},
                                     {"b", block(inner)},
                                     {"c", spec({.block_list = {{.nested = inner}}})},
                                     {"d", spec({.block_attributes = {{.type = "string"}}})},
                                     {"e", spec({.block_map = {{.labels = {"name"}, .nested = inner}}})}});
  for (const char* const config : {"null", "{}", R"({"a":null,"b":null,"c":null,"d":[],"e":null})"})
    EXPECT_EQ(received(schema, config), R"({"a":null,"b":null,"c":[],"d":null,"e":{}})") << config;
  EXPECT_EQ(received(schema, R"({"a":[1],"b":[{"f":true}],"c":{"f":"x"},"d":[{"k":2}],"e":[{"n":[{"f":"y"}]}]})"),
            R"({"a":["1"],"b":{"f":"true"},"c":[{"f":"x"}],"d":{"k":"2"},"e":{"n":{"f":"y"}}})");
}

TEST(Schema, NumbersAreIntegersDoublesOrDigits) {
  const std::string schema = object({{"n", attribute("list(number)")}});
  EXPECT_EQ(received(schema, R"({"n":["2",-300,3.0,0.5,0.1,18446744073709551615]})"),
            R"({"n":[2,-300,3,5E-1,"0.1","18446744073709551615"]})");
}

TEST(Schema, AMapMayBeWrittenAsABlockOrAsAnAttribute) {
  const std::string schema = object({{"labels", attribute("list(map(string))")}, {"env", attribute("map(string)")}});
  for (const char* const config : {R"({"labels":{"a":1},"env":{"b":2}})", R"({"labels":[{"a":1}],"env":[{"b":2}]})"})
    EXPECT_EQ(received(schema, config), R"({"env":{"b":"2"},"labels":[{"a":"1"}]})") << config;
}

TEST(Schema, DefaultsApplyToAbsentBlocksAndWithinPresentOnes) {
  const std::string gc = object({{"on", with_default(attribute("bool"), "true")}, {"after", attribute("string")}});
  const std::string schema = object({{"gc", with_default(block(gc), "{\n  on = true\n  after = \"3m\"\n}")}});
  EXPECT_EQ(received(schema, "{}"), R"({"gc":{"after":"3m","on":true}})");
  EXPECT_EQ(received(schema, R"({"gc":{}})"), R"({"gc":{"after":null,"on":true}})");
  EXPECT_EQ(received(schema, R"({"gc":{"on":false}})"), R"({"gc":{"after":null,"on":false}})");
}

TEST(Schema, SetsArraysAndLabels) {
  const std::string inner = object({{"v", attribute("number")}});
  EXPECT_EQ(received(object({{"s", spec({.block_set = {{.nested = inner}}})}}), R"({"s":[{"v":2},{"v":1},{"v":"2"}]})"),
            R"({"s":[{"v":1},{"v":2}]})");
  EXPECT_EQ(received(spec({.array = {{{spec({.attribute = {{"x", "any"}}}), literal("7")}}}}), R"({"x":[true]})"),
            "[[true],7]");
  const std::string labelled = object({{"m", spec({.block_map = {{.labels = {"kind", "name"}, .nested = inner}}})}});
  EXPECT_EQ(received(labelled, R"({"m":[{"a":[{"b":[{"v":1}]}]},{"a":{"c":{}}}]})"),
            R"({"m":{"a":{"b":{"v":1},"c":{"v":null}}}})");
  EXPECT_EQ(received(labelled, R"({"m":[{"a":{"b":{}}},{"a":{"b":{}}}]})"),
            R"(Duplicate block: Only one "m.a.b" block is allowed.)");
  EXPECT_EQ(received(labelled, R"({"m":{"a":{"v":1}}})"),
            R"(Missing block label: A "m.a" block needs a label for its name.)");
}

TEST(Schema, LiteralsMayCallTheProtocolsFunctionsOnly) {
  EXPECT_EQ(
      received(literal(R"([abs(-1), coalesce(null, "a"), concat([1], [2]), hasindex([1], 1), hasindex({a = 1}, "a"),
                                 int(-2.5), jsondecode("[1]"), jsonencode(true), length([1]), lower("A"), max(1, 2) + min(1, 2),
                                 reverse("ab"), strlen("é"), substr("abc", 1, 1), upper("a")])"),
               "{}"),
      R"([1,"a",[1,2],false,true,-2,[1],"true",1,"a",3,"ba",1,"b","A"])");
  EXPECT_TRUE(received(object({{"a", literal("sha1(\"a\")")}}), "{}").starts_with("schema: a: "));
}

TEST(Schema, ErrorsNameTheKey) {
  const std::string mount = object({{"target", attribute("string", true)}, {"size", attribute("number")}});
  const std::string schema =
      object({{"auth", block(object({}), true)},
              {"mount", spec({.block_list = {{.min_items = 1, .max_items = 2, .nested = mount}}})}});
  const std::map<std::string, std::string> cases{
      {R"({"mount":{"target":"/"}})", R"(Missing block: A "auth" block is required.)"},
      {R"({"auth":[{},{}]})", R"(Duplicate block: Only one "auth" block is allowed.)"},
      {R"({"auth":"x"})", "Incorrect value type: auth: a block is required"},
      {R"({"auth":{}})", R"(Insufficient blocks: The minimum number of "mount" blocks is 1.)"},
      {R"({"auth":{},"mount":[{},{},{}]})", R"(Too many blocks: The maximum number of "mount" blocks is 2.)"},
      {R"({"auth":{},"mount":[{"target":"/"},{}]})",
       R"(Missing required argument: The argument "mount[1].target" is required, but no definition was found.)"},
      {R"({"auth":{},"mount":{"target":"/","size":"big"}})",
       "Incorrect attribute value type: mount[0].size: a number is required"},
      {R"({"auth":{},"mount":{"taget":"/"}})",
       R"(Invalid label: No argument or block type is named "mount[0].taget". Did you mean "target"?)"},
      {"[]", "the configuration must be an object"}};
  for (const auto& [config, error] : cases) EXPECT_EQ(received(schema, config), error);
}

TEST(Schema, APluginWithoutOneTakesNoConfiguration) {
  EXPECT_EQ(Schema::read("").value().encode(json::object{}), "");
  EXPECT_EQ(received("", R"({"a":1})"), R"(Invalid label: No argument or block type is named "a".)");
}

TEST(Schema, AFaultySchemaIsRefusedWithItsPlace) {
  EXPECT_EQ(received(object({{"a", block(object({{"b", attribute("list(")}}))}}), "{}"),
            R"(schema: a.b: "list(" is not a valid type)");
  EXPECT_EQ(received(object({{"a", block("")}}), "{}"), "schema: a: an entry is missing or of an unknown kind");
  EXPECT_EQ(received(attribute("string"), "{}"), "schema: an attribute or block has no name");
  EXPECT_TRUE(received("\x0a\x05x", "{}").starts_with("schema: invalid response from the plugin"));
}

TEST(Schema, DepthAndSizeAreBounded) {
  std::string deep = literal("1");
  for (std::size_t level = 0; level < max_schema_depth; ++level) deep = spec({.array = {{{deep}}}});
  EXPECT_EQ(received(deep, "{}"), "schema: the schema has more than 32 levels");
  EXPECT_EQ(received(spec({.array = {{std::vector(max_schema_nodes, literal("1"))}}}), "{}"),
            "schema: the schema has more than 4096 entries");
  EXPECT_EQ(received(literal(std::string(max_schema_bytes, '1')), "{}"),
            "schema: the schema is larger than 262144 bytes");

  const std::string large_default = object({{"d", literal('"' + std::string(100'000, 'x') + '"')}});
  const std::string blocks = json::serialize(json::object{{"b", json::array(100, json::object{})}});
  EXPECT_EQ(received(object({{"b", spec({.block_list = {{.nested = large_default}}})}}), blocks),
            "the configuration with its defaults is larger than 2097152 bytes");
}

}  // namespace
}  // namespace core::plugins
