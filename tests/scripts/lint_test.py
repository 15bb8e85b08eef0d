"""scripts/lint does not pass when it cannot tell what to lint."""

import unittest

import checkout


class LintTest(checkout.TestCase):
    def test_it_fails_in_a_clone_without_the_first_release(self) -> None:
        self.copy("scripts/lint")
        self.assertIn("git fetch --unshallow", self.run_here("scripts/lint", code=1))


if __name__ == "__main__":
    unittest.main()
