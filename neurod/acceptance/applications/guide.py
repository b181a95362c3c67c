"""Reads the examples in the guides, so that the tests run exactly what the guides show."""

import re

from system import REPOSITORY, expect


def example(guide, text):
    """Returns the one fenced code block of a guide that contains the text."""
    page = (REPOSITORY / "docs/guides" / guide).read_text()
    blocks = [block for block in re.findall(r"^```\w+\n(.*?)^```", page, re.M | re.S) if text in block]
    expect(len(blocks) == 1, f"{guide} has {len(blocks)} examples that contain {text!r}")
    return blocks[0]
