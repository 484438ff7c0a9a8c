"""Tests that a misspelled member of a report is an error, and that the known members are the documented ones."""
import re
import unittest

from situation import ROOT, Report, control


class Members(unittest.TestCase):
    def test_a_missing_member_is_empty(self):
        self.assertEqual(Report(kind="service")["needs_planner"], ())
        self.assertEqual(Report(kind="service").action, "keep")

    def test_a_misspelled_member_is_an_error(self):
        for kind in Report, control.TaskResult:
            for use in lambda: kind()["needs_planer"], lambda: kind().get("helth"), lambda: kind(runing=True):
                self.assertRaisesRegex(KeyError, "has no member", use)

    def test_a_host_may_report_further_members(self):
        self.assertEqual(Report({"kind": "service", "further": True})["kind"], "service")

    def test_each_member_is_documented(self):
        pages = "docs/reference/host-reports.md", "docs/contributing/internal_formats.md"
        documented = {word for page in pages for word in re.findall(r"`(\w+)`", (ROOT / page).read_text())}
        self.assertEqual(Report.NAMES - documented, set())


if __name__ == "__main__":
    unittest.main()
