// Compares the parsing of templates with `env = true` against Nomad's parser.
#include <gtest/gtest.h>

#include "core/template/env_file.hpp"

namespace tests::templates {
namespace {

using Variables = std::map<std::string, std::string>;

std::string error_of(std::string_view text) {
  const auto parsed = core::templates::parse_env_file(text);
  return parsed ? "none" : parsed.error().message;
}

TEST(EnvFile, Values) {
  const std::pair<std::string_view, Variables> cases[] = {
      {"A=b", {{"A", "b"}}},
      {"A = b c ", {{"A", "b c"}}},
      {"export FOO=bar", {{"FOO", "bar"}}},
      {"export=1", {{"export", "1"}}},
      {"A=\"x y\" # c", {{"A", "x y"}}},
      {"A='x # y' z", {{"A", "x # y z"}}},
      {"A=a#b", {{"A", "a"}}},
      {"A=x \"y\"   # c", {{"A", "x y"}}},
      {"A=\"a\\tb\\n\\\"\\u00e4\\ud83d\\ude00\"", {{"A", "a\tb\n\"ä😀"}}},
      {"A=\"\\ud83d\\u0041\"", {{"A", "\xef\xbf\xbd"}}},
      {"A=\n\n# c\n  B=2\r\nA=3", {{"A", "3"}, {"B", "2"}}},
      {"A.b/c_1=a=b", {{"A.b/c_1", "a=b"}}},
      {"A=\"a\"b'c'", {{"A", "abc"}}},
      {"A=\\n", {{"A", "\\n"}}},
      {"A=\" a \"", {{"A", " a "}}},
      {"A= 'a' # 'b'", {{"A", "a"}}},
      {"", {}},
      // Nomad's parser splits the last multi-byte character here.
      {"A=é # c", {{"A", "é"}}},
      {"\xef\xbb\xbf"
       "A=1",
       {{"A", "1"}}},
      {"A=", {{"A", ""}}},
  };
  for (const auto& [text, expected] : cases) {
    const auto parsed = core::templates::parse_env_file(text);
    ASSERT_TRUE(parsed) << text << ": " << parsed.error().message;
    EXPECT_EQ(*parsed, expected) << text;
  }
}

TEST(EnvFile, Errors) {
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"A", "missing ="},
      {"=x", "empty key"},
      {"1A=x", "key must start with [A-Za-z_] but found '1'"},
      {"É=1", "key must start with [A-Za-z_] but found 'Ã'"},
      {"export  A=1", "key must start with [A-Za-z_] but found ' '"},
      {"A-B=x", "key characters must be [A-Za-z0-9/_.] but found '-'"},
      {"A=\"x", "unmatched \""},
      {"A='x", "unmatched '"},
      {"A=\"x\\", "incomplete escape sequence"},
      {"A=\"\\q\"", "invalid escape sequence: \"q\""},
      {"A=\"\\u12\"", "incomplete hex sequence"},
      {"A=\"\\u12x4\"", "invalid hex character: \"x\""},
      {"A=\"\\ud83d\"", "incomplete Unicode surrogate pair"},
      {"A=\"\\ud83dabcdef\"", "incomplete Unicode surrogate pair"},
      {"A=a\tb", "0x09 is an invalid value character"},
      {"A=\"\\é\"", "multibyte characters disallowed in escape sequences"},
  };
  for (const auto& [text, expected] : cases)
    EXPECT_EQ(error_of(text), "error on line 1: " + std::string(expected)) << text;
  const auto later = core::templates::parse_env_file("\n\nB=1\nC");
  ASSERT_FALSE(later);
  EXPECT_EQ(later.error().line, 4U);
  EXPECT_EQ(later.error().message, "error on line 4: missing =");
}

}  // namespace
}  // namespace tests::templates
