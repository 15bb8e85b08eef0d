"""scripts/check-clean detects files that a test run leaves in the checkout."""

import unittest

import checkout


class CheckCleanTest(checkout.TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy("scripts/check-clean")
        self.write("source", "one\n")
        self.run_here("git", "add", ".", code=0)

    def after(self, shell: str, code: int) -> str:
        return self.run_here("scripts/check-clean", "sh", "-c", shell, code=code)

    def test_files_in_build_are_allowed(self) -> None:
        self.after("mkdir build; touch build/one.replay", code=0)
        self.run_here("scripts/check-clean", code=0)

    def test_a_new_file_is_named_even_if_git_ignores_it(self) -> None:
        self.write(".git/info/exclude", "*.replay\n")
        self.assertIn("  one.replay\n", self.after("touch one.replay", code=1))
        self.assertIn("  one.replay\n", self.run_here("scripts/check-clean", code=1))

    def test_earlier_edits_are_allowed_but_further_changes_are_not(self) -> None:
        self.write("source", "edited\n")
        self.write("notes", "new\n")
        self.after("true", code=0)
        for change in ("echo more >>source", "rm source"):
            self.assertEqual(self.after(change, code=1).splitlines()[1:], ["  source"])

    def test_a_command_that_fails_keeps_its_exit_code(self) -> None:
        self.after("exit 7", code=7)
        self.assertIn("  left\n", self.after("touch left; exit 7", code=7))


if __name__ == "__main__":
    unittest.main()
