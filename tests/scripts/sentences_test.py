"""Tests that scripts/sentences.py refuses new searches of a sentence, and nothing else."""

import sys
import unittest

import checkout

SEARCH = '  if (line.starts_with("Node marked as")) return;\n'
SEARCHES = [
    SEARCH,
    '  return failure.find("port collision") != std::string::npos;\n',
    '  return cause.contains(fmt::format("Waiting for {}", id));\n',
    '  return event.restart_reason.starts_with("Template");\n',
    "  return logged->message.contains(words);\n",
    '  return event.message == "Node drain complete";\n',
    '  if (note.text != "refusing to replace an entry") return;\n',
]
OTHERS = [
    '  return event.type == "Restart Signaled";\n',
    "  return event.message == node_event::drain_complete || event.message == \"\";\n",
    '  return text.starts_with("${") || object.contains("TaskGroups");\n',
    "  return message.substr(0, message.find('\\n'));\n",
    "  // Never " + SEARCH,
    "  // Not our words: Docker's.\n" + SEARCH,
]


class SentencesTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/helpers.py")
        self.copy("scripts/sentences.py")
        self.write("core/old.cpp", SEARCH)
        self.since = self.commit()

    def check(self, code: int) -> str:
        self.commit()
        return self.run_here(sys.executable, "-B", "scripts/sentences.py", self.since, code=code)

    def test_each_new_search_is_refused(self) -> None:
        for number, text in enumerate(SEARCHES):
            self.write(f"simulator/rules/{number}.cpp", text)
        output = self.check(code=1)
        for number, text in enumerate(SEARCHES):
            with self.subTest(text):
                self.assertIn(f"simulator/rules/{number}.cpp:1: ", output)

    def test_fields_constants_and_excused_lines_pass(self) -> None:
        for number, text in enumerate(OTHERS):
            self.write(f"core/{number}.cpp", text)
        self.write("agent/cli/other.cpp", SEARCH)
        self.check(code=0)


if __name__ == "__main__":
    unittest.main()
