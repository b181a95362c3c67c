"""Reads the examples in the guides, so that the tests run exactly what the guides show."""

import re

from system import REPOSITORY, expect


def example(guide, text):
    """Returns the one fenced code block of a guide that contains the text."""
    page = (REPOSITORY / "docs/guides" / guide).read_text()
    blocks = [block for block in re.findall(r"^```\w+\n(.*?)^```", page, re.M | re.S) if text in block]
    expect(len(blocks) == 1, f"{guide} has {len(blocks)} examples that contain {text!r}")
    return blocks[0]


def command(guide, label):
    """Returns the one `neuroctl` command of a guide that follows a comment which starts with the label."""
    page = (REPOSITORY / "docs/guides" / guide).read_text()
    commands = re.findall(rf"^# {re.escape(label)}\b.*\n(neuroctl .*)", page, re.M)
    expect(len(commands) == 1, f"{guide} has {len(commands)} commands for {label}")
    return commands[0]
