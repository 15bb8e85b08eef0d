"""Tests that scripts/helpers.py refuses new copies of the small helpers, and nothing else."""

import sys
import unittest

import checkout

NUMBER = "  std::from_chars(text.data(), text.data() + text.size(), number);\n"
COPIES = [
    ("base::trimmed", "std::string_view trimmed(std::string_view text) {\n"),
    ("base::trimmed", "  const auto trim = [&](const std::string& text) {\n"),
    ("base::trimmed", '  const auto first = text.find_first_not_of(" ");\n  const auto last = text.find_last_not_of(" ");\n'),
    ("base::trimmed", "  while (text.front() == ' ') text.remove_prefix(1);\n  while (text.back() == ' ') text.pop_back();\n"),
    ("base::split", "std::vector<std::string> split_at(std::string_view words, char separator) {\n"),
    ("fmt::join", "std::string joined(const std::vector<std::string>& parts) {\n"),
    ("base::lower_case", "std::string lowered(std::string text) {\n"),
    ("base::lower_case", "  if (c == '\"' || c >= 'A') c += 'a' - 'A';  // \"\n"),
    ("base::lower_case", "  for (char& c : text) c = std::tolower(c);\n"),
    ("base::parse_number", NUMBER),
    ("base::parse_number", "  return ::strtoull(text, nullptr, 10);\n"),
    ("base::parse_number", "  return std::stoi(text);\n"),
    ("base::Backoff", "  pace.wait = std::min(2 * pace.wait, longest);\n"),
    ("base::Backoff", "  retry_after_ *= 2;\n"),
    ("base::Backoff", "  post_at = now + interval * (1 << std::min(failed_posts++, 5));\n"),
    ("describe::LooseJson", "  const auto* const value = object.if_contains(key);\n"
                            '  return value != nullptr && value->is_string() ? std::string(value->get_string()) : "";\n'),
    ("describe::LooseJson", "  return value.is_object() ? value.get_object().if_contains(name) : nullptr;\n"),
]
OTHERS = [
    'std::string trimmed(std::string_view text) {\n  return std::string(base::trimmed(text, " "));\n}\n',
    "std::string trimmed(std::string_view words);\n",
    "void Joiner::join(Turn& turn, const std::vector<std::string>& servers) {\n",
    "CallResult split(Arguments arguments, Budget& budget) {\n",
    '  text.erase(text.find_last_not_of("\\r\\n") + 1);\n',
    '  log("std::stoi(text) failed");  // as from_chars(text) does\n',
    "  const auto is_same = [](char given, char wanted) { return std::tolower(given) == wanted; };\n",
    "  limit = std::min(2 * block_bytes, max_bytes);\n  stride_ *= 2;\n",
    '  if (const auto* const found = object.if_contains("Name")) return check(*found);\n',
    "  // Not a copy: the number is followed by a unit.\n" + NUMBER,
]


class HelpersTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/helpers.py")
        self.write("core/old.cpp", "void parse() {\n" + NUMBER + "}\n")
        self.since = self.commit()

    def check(self, code: int) -> str:
        self.commit()
        return self.run_here(sys.executable, "scripts/helpers.py", self.since, code=code)

    def test_each_copy_is_refused_and_its_helper_named(self) -> None:
        for number, (_, text) in enumerate(COPIES):
            self.write(f"agent/cli/{number}.hpp", text)
        output = self.check(code=1)
        for number, (helper, text) in enumerate(COPIES):
            with self.subTest(text):
                self.assertRegex(output, rf"agent/cli/{number}\.hpp:\d: use {helper} ")

    def test_adapters_and_similar_code_pass(self) -> None:
        for number, text in enumerate(OTHERS):
            self.write(f"core/{number}.cpp", text)
        self.write("core/base/text.hpp", NUMBER)
        self.write("tests/core/some_test.cpp", NUMBER)
        self.check(code=0)

    def test_an_excuse_needs_a_reason(self) -> None:
        self.write("core/new.cpp", "  // Not a copy:\n" + NUMBER)
        self.assertIn("core/new.cpp:2: ", self.check(code=1))

    def test_a_moved_line_is_old_but_a_second_one_is_new(self) -> None:
        self.write("core/old.cpp", "void parse() {\n}\n")
        self.write("io-real/moved.cpp", "\n    " + NUMBER)
        self.check(code=0)
        self.write("simulator/again.cpp", "\n\n" + NUMBER)
        self.assertEqual(self.check(code=1).splitlines()[:-1],
                         ["simulator/again.cpp:3: use base::parse_number (core/base/text.hpp)"])

    def test_a_clone_without_the_commit_fails(self) -> None:
        self.assertIn("git fetch --unshallow", self.run_here(sys.executable, "scripts/helpers.py", code=1))


if __name__ == "__main__":
    unittest.main()
