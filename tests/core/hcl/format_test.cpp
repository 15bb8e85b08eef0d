// Tests that formatting matches `nomad fmt` of HashiCorp's Nomad.
#include <gtest/gtest.h>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/hcl/format.hpp"
#include "core/hcl/hcl.hpp"
#include "tests/support/paths.hpp"

namespace core::hcl {
namespace {

std::string laid_out(const std::string& text) { return formatted(Source("a.hcl", text)); }

struct LayoutCase {
  const char* before;
  const char* after;
};

TEST(Format, LaysTextsOutAsNomadDoes) {
  const LayoutCase cases[] = {
      {"job \"a\" {\ntype=\"batch\"\n   group   \"g\"{\ncount=1\n}\n}\n",
       "job \"a\" {\n  type = \"batch\"\n  group \"g\" {\n    count = 1\n  }\n}\n"},
      {"a=1 # one\nlonger   =  2#two\n\nb=3\n", "a      = 1 # one\nlonger = 2 #two\n\nb = 3\n"},
      {"x=[1,2 , 3]\ny={a=1}\nz={}\n", "x = [1, 2, 3]\ny = { a = 1 }\nz = {}\n"},
      {"x=max( 1,-2 )\ny=1 -2\nz=! a\n", "x = max(1, -2)\ny = 1 - 2\nz = !a\n"},
      {"x=\"${ a.b [0] }-${c}\"\n", "x = \"${a.b[0]}-${c}\"\n"},
      {"x=\"${a}${ b }%{ if c }${d}%{ endif }\"\n", "x = \"${a}${b}%{if c}${d}%{endif}\"\n"},
      {"x=<<E\n${a}${b}\nE\n", "x = <<E\n${a}${b}\nE\n"},
      {"x=[for a in [1]:a]\n", "x = [for a in [1] : a]\n"},
      {"a {\nx=<<EOF\n  text  =  kept\n ${ b }\n  EOF\ny=1\n}\n",
       "a {\n  x = <<EOF\n  text  =  kept\n ${b}\n  EOF\n  y = 1\n}\n"},
      {"x=[\n1,\n{\na=2\n}\n]\n", "x = [\n  1,\n  {\n    a = 2\n  }\n]\n"},
      {"/* one */a=1\n  // two\n", "/* one */ a = 1\n// two\n"},
      {"a=1\r\nbb=2\r\n", "a  = 1\r\nbb = 2\r\n"},
      {"", ""},
      {"x = \"$${ a }\"", "x = \"$${ a }\""},
  };
  for (const LayoutCase& one : cases) {
    EXPECT_EQ(laid_out(one.before), one.after);
    EXPECT_EQ(laid_out(one.after), one.after) << "is there already";
  }
}

// Formatting changes only spaces and tabs in the sample job files.
TEST(Format, ChangesBlanksAlone) {
  const auto without_blanks = [](std::string text) {
    std::erase_if(text, [](char c) { return c == ' ' || c == '\t'; });
    return text;
  };
  std::size_t files = 0;
  for (const auto& entry : std::filesystem::directory_iterator(tests::source_dir() + "/tests/core/hcl/jobs")) {
    std::ifstream file(entry.path());
    std::stringstream text;
    text << file.rdbuf();
    const std::string once = laid_out(text.str());
    EXPECT_EQ(without_blanks(once), without_blanks(text.str())) << entry.path();
    EXPECT_EQ(laid_out(once), once) << entry.path();
    // The formatter must also handle truncated input.
    for (std::size_t end = 0; end < text.str().size(); end += 97)
      EXPECT_EQ(without_blanks(laid_out(text.str().substr(0, end))), without_blanks(text.str().substr(0, end)));
    ++files;
  }
  EXPECT_GT(files, 0U);
}

}  // namespace
}  // namespace core::hcl
