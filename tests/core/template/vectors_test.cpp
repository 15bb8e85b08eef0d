// The files in vectors/ contain templates and their output from Go's text/template with consul-template's functions.
//
//     == template
//     {{ toUpper "a" }}
//     == text            or: == error
//     A
//
// An empty line follows each text. All cases use the same environment: NAME=web, PORT=8080 and EMPTY="".
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/core/template/support.hpp"
#include "tests/support/paths.hpp"

namespace tests::templates {
namespace {

struct Vector {
  std::string text, expected;
  bool fails = false;
  int line = 0;
};

std::vector<Vector> read_vectors(const std::filesystem::path& file) {
  std::ifstream in(file);
  std::vector<Vector> out;
  std::string* into = nullptr;
  std::string line;
  for (int number = 1; std::getline(in, line); ++number) {
    if (line == "== template") {
      out.push_back({.line = number});
      into = &out.back().text;
    } else if (line == "== text" || line == "== error") {
      out.back().fails = line == "== error";
      into = &out.back().expected;
    } else if (into) {
      *into += line + "\n";
    }
  }
  for (auto& one : out) {
    one.text.resize(one.text.size() - 1);
    one.expected.resize(one.expected.size() - 2);
  }
  return out;
}

std::vector<std::filesystem::path> vector_files() {
  std::vector<std::filesystem::path> out;
  for (const auto& entry : std::filesystem::directory_iterator(tests::source_dir() + "/tests/core/template/vectors")) {
    out.push_back(entry.path());
  }
  std::ranges::sort(out);
  return out;
}

class TemplateVectors : public testing::TestWithParam<std::filesystem::path> {};

TEST_P(TemplateVectors, AreRenderedAsByGo) {
  const auto vectors = read_vectors(GetParam());
  ASSERT_FALSE(vectors.empty());
  const auto missing_key =
      GetParam().stem() == "missing_key" ? core::templates::MissingKey::error : core::templates::MissingKey::zero;
  for (const auto& one : vectors) {
    const auto outcome = core::templates::render(
        {.text = one.text, .environment = &environment, .missing_key = missing_key, .denied = denied});
    const std::string text = outcome ? text_of(*outcome) : outcome.error().message;
    EXPECT_EQ(text, one.expected) << GetParam().filename() << ":" << one.line << ": " << one.text;
    EXPECT_EQ(!outcome, one.fails) << GetParam().filename() << ":" << one.line;
  }
}

INSTANTIATE_TEST_SUITE_P(Template, TemplateVectors, testing::ValuesIn(vector_files()),
                         [](const auto& file) { return file.param.stem().string(); });

}  // namespace
}  // namespace tests::templates
