"""Counts everything that a user may have to learn, so that adding to it is a visible decision."""
import json
import re

from herdc import Case, main

# Before you raise a number, look for something that the new item can replace. docs/decisions/commands.md lists the
# rejected commands and options.
SURFACE = {
    "commands": 35,
    "options": 98,
    "fields": 609,
    "diagnostic codes": 508,
}


class Surface(Case):
    def commands(self):
        return re.findall(r"(?m)^  ([a-z]+)  +[A-Z]", self.herdc("--help").out)

    def options(self):
        """Returns the long names. An option that several commands share counts once."""
        pages = [self.herdc(command, "--help").out for command in self.commands()]
        return {name for page in pages for name in re.findall(r"(?m)^  (?:-\w, )?(--[a-z-]+)", page)}

    def fields(self):
        """Returns the fields of all kinds of blocks, and of the records that they contain."""
        reference = json.loads(self.herdc("reference", "--format", "json").out)
        owners = [*reference["kinds"].values(), *reference["records"].values()]
        return [field for owner in owners for field in owner["fields"]]

    def codes(self):
        return re.findall(r"(?m)^HERD\d{4}", self.herdc("explain").out)

    def test_the_numbers(self):
        self.assertEqual({
            "commands": len(self.commands()),
            "options": len(self.options()),
            "fields": len(self.fields()),
            "diagnostic codes": len(self.codes()),
        }, SURFACE)


if __name__ == "__main__":
    main()
